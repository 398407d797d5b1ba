package io.flotilla.wire.record;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;

/** Compresses the records of a batch in another way, for topics that say how ({@code compression.type}). */
public final class Recompression {
    private Recompression() {}

    /**
     * A copy of a batch, otherwise the same, whose records are compressed in a given way and numbered from 0.
     *
     * @param batch one that a {@link BatchValidator} found valid
     * @param level see {@link Compression#defaultLevel}
     * @param maxDecompressedBytes refuse to decompress the batch into more than this
     * @return a buffer that the caller releases
     * @throws InvalidBatchException if the batch cannot be decompressed
     */
    public static ByteBuf recompress(
            ByteBufAllocator allocator, RecordBatch batch, Compression wanted, int level, int maxDecompressedBytes) {
        ByteBuf records = numberedRecords(batch, maxDecompressedBytes);
        ByteBuf copy = null;
        try {
            copy = allocator.buffer(RecordBatch.HEADER_BYTES + records.readableBytes());
            copy.writeBytes(batch.buffer(), batch.position(), RecordBatch.HEADER_BYTES);
            wanted.compress(records, copy, level);
            copy.setInt(RecordBatch.BATCH_LENGTH, copy.readableBytes() - RecordBatch.SIZE_PREFIX_BYTES);
            int others = batch.attributes() & ~RecordBatch.COMPRESSION_MASK;
            copy.setShort(RecordBatch.ATTRIBUTES, others | wanted.id());
            new RecordBatch().wrap(copy, 0).writeCrc();
            return copy;
        } catch (RuntimeException | OutOfMemoryError e) {
            // Memory outside the heap is bounded; running out of it must not lose what is held of it.
            if (copy != null) {
                copy.release();
            }
            throw e;
        } finally {
            records.release();
        }
    }

    private static ByteBuf numberedRecords(RecordBatch batch, int maxBytes) {
        ByteBuf records = batch.compression()
                .decompress(batch.buffer(), batch.recordsPosition(), batch.recordsSizeInBytes(), maxBytes);
        RecordCursor cursor = new RecordCursor();
        if (isNumbered(cursor.wrap(batch, records))) {
            return records;
        }
        try {
            ByteBuf numbered = Unpooled.buffer(records.readableBytes());
            cursor.wrap(batch, records);
            while (cursor.next() == RecordCursor.Step.RECORD) {
                cursor.writeTo(numbered, 0, cursor.index());
            }
            return numbered;
        } finally {
            records.release();
        }
    }

    private static boolean isNumbered(RecordCursor cursor) {
        while (cursor.next() == RecordCursor.Step.RECORD) {
            if (cursor.offsetDelta() != cursor.index()) {
                return false;
            }
        }
        return true;
    }
}
