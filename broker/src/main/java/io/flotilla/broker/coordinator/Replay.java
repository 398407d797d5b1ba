package io.flotilla.broker.coordinator;

import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/** Hands out the records of a partition's log, which comes chunk after chunk. Not thread-safe. */
public final class Replay {
    /** The largest batch is far below; a batch that grows beyond this is damage. */
    private static final int MAX_DECOMPRESSED_BYTES = 64 << 20;

    private final Consumer<Record> consumer;
    private final BatchCursor cursor = new BatchCursor();
    private long next;

    /** @param consumer gets each record once, in order, but no control records */
    public Replay(Consumer<Record> consumer) {
        this.consumer = consumer;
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
            if (!cursor.batch().isControl()) {
                Records.forEach(cursor.batch(), MAX_DECOMPRESSED_BYTES, record -> {
                    if (record.offset() >= from) { // a batch may begin below the log start
                        consumer.accept(record);
                    }
                });
            }
            next = cursor.batch().nextOffset();
        }
        if (step != BatchCursor.Step.END || next == from) {
            throw new IllegalStateException("unreadable log at offset " + next + ": " + step);
        }
    }
}
