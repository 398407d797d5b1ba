package io.flotilla.broker.coordinator;

import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Hands out the records of a partition's log, which comes chunk after chunk. Not thread-safe. */
public final class Replay {
    /** The largest batch is far below; a batch that grows beyond this is damage. */
    private static final int MAX_DECOMPRESSED_BYTES = 64 << 20;

    private final Consumer<Record> consumer;
    private final BiConsumer<Long, Record> pending;
    private final Consumer<TransactionMarker> markers;
    private final BatchCursor cursor = new BatchCursor();
    private long next;

    /** @param consumer gets each record once, in order, but no control records */
    public Replay(Consumer<Record> consumer) {
        this(consumer, (producerId, record) -> consumer.accept(record), marker -> {});
    }

    /**
     * @param pending gets the records of transactions, with their producer id, in place of {@code consumer}
     * @param markers gets the ends of transactions
     */
    Replay(Consumer<Record> consumer, BiConsumer<Long, Record> pending, Consumer<TransactionMarker> markers) {
        this.consumer = consumer;
        this.pending = pending;
        this.markers = markers;
    }

    /** The offset to read from next. */
    public long next() {
        return next;
    }

    /** Leaves out what comes before an offset. */
    public void skipTo(long offset) {
        next = Math.max(next, offset);
    }

    /**
     * Takes what was read from {@link #next} on, which stays the caller's.
     *
     * @throws RuntimeException when it is not readable, or the consumer fails; {@link #next} tells where
     */
    public void take(ByteBuf chunk) {
        long from = next;
        cursor.wrap(chunk);
        BatchCursor.Step step = cursor.next();
        for (; step == BatchCursor.Step.BATCH; step = cursor.next()) {
            RecordBatch batch = cursor.batch();
            if (!batch.isControl()) {
                Records.forEach(batch, MAX_DECOMPRESSED_BYTES, record -> {
                    if (record.offset() < from) {
                        return; // a batch may begin below the log start
                    }
                    if (batch.isTransactional()) {
                        pending.accept(batch.producerId(), record);
                    } else {
                        consumer.accept(record);
                    }
                });
            } else if (TransactionMarker.is(batch)) {
                markers.accept(TransactionMarker.parse(batch));
            }
            next = batch.nextOffset();
        }
        if (step != BatchCursor.Step.END || next == from) {
            throw new IllegalStateException("unreadable log at offset " + next + ": " + step);
        }
    }
}
