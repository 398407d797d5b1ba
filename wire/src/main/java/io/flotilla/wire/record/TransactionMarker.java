package io.flotilla.wire.record;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The control batch that ends a producer's transaction in one partition (KIP-98). It takes one offset. Its only record has the key
 * version int16, type int16 (0 abort, 1 commit) and the value version int16, coordinator epoch int32.
 *
 * @param commit whether the transaction commits; otherwise it aborts
 * @param coordinatorEpoch the term of the coordinator that wrote it
 */
@NullMarked
public record TransactionMarker(long producerId, short producerEpoch, boolean commit, int coordinatorEpoch) {
    private static final short VERSION = 0;
    private static final short ABORT = 0;
    private static final short COMMIT = 1;
    private static final int KEY_BYTES = 4;
    private static final int VALUE_BYTES = 6;

    /** Whether a batch is a marker. Reads only its header. */
    public static boolean is(RecordBatch batch) {
        return batch.isControl() && batch.isTransactional();
    }

    /**
     * Reads a marker.
     *
     * @throws InvalidBatchException {@link BatchFault#MALFORMED_RECORDS} if the batch is not one
     */
    public static TransactionMarker parse(RecordBatch batch) {
        if (is(batch) && batch.compressionId() == Compression.NONE.id()) {
            RecordCursor cursor = new RecordCursor().wrap(batch);
            if (cursor.next() == RecordCursor.Step.RECORD
                    && cursor.keyLength() >= KEY_BYTES
                    && cursor.hasValue()
                    && cursor.value().readableBytes() >= VALUE_BYTES) {
                short type = cursor.key().getShort(Short.BYTES);
                if (type == ABORT || type == COMMIT) {
                    return new TransactionMarker(
                            batch.producerId(),
                            batch.producerEpoch(),
                            type == COMMIT,
                            cursor.value().getInt(Short.BYTES));
                }
            }
        }
        throw new InvalidBatchException(BatchFault.MALFORMED_RECORDS, "not a transaction marker: " + batch);
    }

    /** Builds the batch, which the caller releases. The timestamp is in milliseconds since the epoch. */
    public ByteBuf toBatch(ByteBufAllocator allocator, long timestampMs) {
        ByteBuf key = Unpooled.buffer(KEY_BYTES).writeShort(VERSION).writeShort(commit ? COMMIT : ABORT);
        ByteBuf value = Unpooled.buffer(VALUE_BYTES).writeShort(VERSION).writeInt(coordinatorEpoch);
        try (RecordBatchBuilder builder = new RecordBatchBuilder(allocator)) {
            return builder.producer(producerId, producerEpoch, RecordBatch.NO_SEQUENCE)
                    .transactional()
                    .control()
                    .append(timestampMs, key, value, List.of())
                    .build();
        }
    }
}
