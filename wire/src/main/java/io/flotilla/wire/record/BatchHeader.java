package io.flotilla.wire.record;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The fields of a batch's header that a walk over a log needs, decoded once and not validated. {@link RecordBatch} defines them, but reads
 * its buffer at each use. For batches of 1 KB, that costs more than their CRCs.
 */
@NullMarked
public record BatchHeader(
        long baseOffset,
        int sizeInBytes,
        int partitionLeaderEpoch,
        byte magic,
        long crc,
        boolean isRaftEntry,
        int lastOffsetDelta,
        int recordCount) {

    public static BatchHeader of(RecordBatch batch) {
        return new BatchHeader(
                batch.baseOffset(),
                batch.sizeInBytes(),
                batch.partitionLeaderEpoch(),
                batch.magic(),
                batch.crc(),
                batch.isRaftEntry(),
                batch.lastOffsetDelta(),
                batch.recordCount());
    }

    /**
     * Decodes the header at an absolute index of a big-endian buffer.
     *
     * @throws IndexOutOfBoundsException if the header ends after the buffer's limit
     */
    public static BatchHeader read(ByteBuffer bytes, int index) {
        return new BatchHeader(
                bytes.getLong(index + RecordBatch.BASE_OFFSET),
                RecordBatch.SIZE_PREFIX_BYTES + bytes.getInt(index + RecordBatch.BATCH_LENGTH),
                bytes.getInt(index + RecordBatch.PARTITION_LEADER_EPOCH),
                bytes.get(index + RecordBatch.MAGIC),
                Integer.toUnsignedLong(bytes.getInt(index + RecordBatch.CRC)),
                RecordBatch.isControlOutsideTransaction(bytes.getShort(index + RecordBatch.ATTRIBUTES))
                        && bytes.getLong(index + RecordBatch.PRODUCER_ID) == RecordBatch.NO_PRODUCER_ID,
                bytes.getInt(index + RecordBatch.LAST_OFFSET_DELTA),
                bytes.getInt(index + RecordBatch.RECORD_COUNT));
    }

    /** See {@link RecordBatch#offsetCount}. */
    public long offsetCount() {
        return isRaftEntry ? 0 : lastOffsetDelta + 1L;
    }

    /** See {@link RecordBatch#nextOffset}. */
    public long nextOffset() {
        return baseOffset + offsetCount();
    }
}
