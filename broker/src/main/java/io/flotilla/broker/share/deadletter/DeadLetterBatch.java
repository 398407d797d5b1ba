package io.flotilla.broker.share.deadletter;

import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.BatchFault;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.RecordHeader;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds one batch from the first of a list of dead letters, as many as fit. Used once; not thread-safe. */
final class DeadLetterBatch implements AutoCloseable {
    /** Bounds the lengths, deltas and header names of one record. */
    private static final int RECORD_OVERHEAD_BYTES = 256;

    private final RecordBatchBuilder builder = new RecordBatchBuilder(new UnpooledByteBufAllocator(false));
    private final Origin origin;
    private final List<DeadLetter> letters;
    private final int maxBytes;
    private final boolean compacted;
    private final long nowMs;
    private boolean full;

    /** The share partition that gave up on the records. */
    record Origin(String groupId, String topic, int partition) {}

    /** The letters are in the order of their offsets. {@code maxBytes} and {@code compacted} describe the dead-letter topic. */
    DeadLetterBatch(Origin origin, List<DeadLetter> letters, int maxBytes, boolean compacted, long nowMs) {
        this.origin = origin;
        this.letters = letters;
        this.maxBytes = maxBytes;
        this.compacted = compacted;
        this.nowMs = nowMs;
    }

    /** Adds the letters below an offset, without keys and values. */
    void addBelow(long offset) {
        while (isNextBelow(offset)) {
            add(null, null);
        }
    }

    /** Adds the letters up to the end of the source's batches, with the keys and values of the records that are in them. */
    void addCopies(ByteBuf source, int maxDecompressedBytes) {
        BatchCursor cursor = new BatchCursor().wrap(source);
        while (cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            if (batch.recordCount() > 0 && isNextBelow(batch.nextOffset())) {
                try {
                    Records.forEach(batch, maxDecompressedBytes, this::addCopy);
                } catch (InvalidBatchException e) {
                    // The letters of a batch that is too large to buffer only say where their records are.
                    if (e.fault() != BatchFault.DECOMPRESSED_TOO_LARGE) {
                        throw e;
                    }
                }
            }
            addBelow(batch.nextOffset());
        }
    }

    private void addCopy(Record record) {
        addBelow(record.offset());
        if (isNextBelow(record.offset() + 1)) {
            add(record.key(), record.value());
        }
    }

    private boolean isNextBelow(long offset) {
        return !full && count() < letters.size() && letters.get(count()).offset() < offset;
    }

    private void add(@Nullable ByteBuf key, @Nullable ByteBuf value) {
        List<RecordHeader> headers = headers(letters.get(count()));
        long size = RECORD_OVERHEAD_BYTES + size(key == null ? standInKey() : key) + size(value);
        for (RecordHeader header : headers) {
            size += size(header.value());
        }
        if (builder.sizeInBytes() + size <= maxBytes) {
            append(key, value, headers);
        } else if (count() == 0) {
            // Too large for the topic. The headers still say where the record is.
            append(null, null, headers);
        } else {
            full = true;
        }
    }

    private void append(@Nullable ByteBuf key, @Nullable ByteBuf value, List<RecordHeader> headers) {
        if (key == null && compacted) {
            // Without a value the letter would be a tombstone, which compaction removes.
            builder.append(nowMs, standInKey(), value == null ? Unpooled.EMPTY_BUFFER : value, headers);
        } else {
            builder.append(nowMs, key, value, headers);
        }
    }

    /** A compacted topic refuses a record without a key, so there the next letter gets one that no other letter has. */
    private @Nullable ByteBuf standInKey() {
        if (!compacted) {
            return null;
        }
        String key = origin.groupId() + ":" + origin.topic() + ":" + origin.partition() + ":"
                + letters.get(count()).offset();
        return Unpooled.wrappedBuffer(key.getBytes(StandardCharsets.UTF_8));
    }

    private static long size(@Nullable ByteBuf bytes) {
        return bytes == null ? 0 : bytes.readableBytes();
    }

    private List<RecordHeader> headers(DeadLetter letter) {
        return List.of(
                RecordHeader.of("__dlq.errors.topic", origin.topic()),
                RecordHeader.of("__dlq.errors.partition", Integer.toString(origin.partition())),
                RecordHeader.of("__dlq.errors.offset", Long.toString(letter.offset())),
                RecordHeader.of("__dlq.errors.group", origin.groupId()),
                RecordHeader.of("__dlq.errors.delivery.count", Integer.toString(letter.deliveries())),
                // Kafka's words, for tools that tell the two causes apart by them.
                RecordHeader.of(
                        "__dlq.errors.message",
                        letter.rejected()
                                ? "Offset rejected by client."
                                : "Offset delivery count exceeded the threshold."));
    }

    /** Returns how many letters it holds. */
    int count() {
        return builder.recordCount();
    }

    /** Returns the batch in a plain array, which need not be released: a peer link does that, but a local handler does not. */
    ByteBuf build() {
        ByteBuf batch = builder.build();
        byte[] bytes = ByteBufUtil.getBytes(batch);
        batch.release();
        return Unpooled.wrappedBuffer(bytes);
    }

    @Override
    public void close() {
        builder.close();
    }
}
