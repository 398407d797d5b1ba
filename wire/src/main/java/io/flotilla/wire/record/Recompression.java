package io.flotilla.wire.record;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/** Compresses the records of a batch in another way, for topics that say how ({@code compression.type}). */
public final class Recompression {
    private Recompression() {}

    /**
     * A copy of a batch, otherwise the same, whose records are compressed in a given way and numbered from 0.
     *
     * @param batch one that a {@link BatchValidator} found valid
     * @param level see {@link Compression#defaultLevel}
     * @param maxDecompressedBytes refuse to decompress the batch into more than this
     * @param maxMessageBytes the limit for the copy
     * @return a buffer that the caller releases
     * @throws InvalidBatchException if the batch cannot be decompressed, or the copy is too large
     */
    public static ByteBuf recompress(
            ByteBufAllocator allocator,
            RecordBatch batch,
            Compression wanted,
            int level,
            int maxDecompressedBytes,
            int maxMessageBytes) {
        RewrittenRecords records = new RewrittenRecords(batch.recordsSizeInBytes(), out -> {
            try (RecordReader reader = new RecordReader(batch, maxDecompressedBytes)) {
                while (reader.next()) {
                    reader.writeTo(out, 0, reader.index());
                }
            }
        });
        ByteBuf copy = allocator.buffer(
                RecordBatch.HEADER_BYTES + (int) Math.min(records.plainBytes(), RewrittenRecords.MAX_GATHERED_BYTES));
        try {
            copy.writeBytes(batch.buffer(), batch.position(), RecordBatch.HEADER_BYTES);
            long size = RecordBatch.HEADER_BYTES + records.compressTo(copy, wanted, level, maxMessageBytes);
            if (size > maxMessageBytes) {
                throw new InvalidBatchException(
                        BatchFault.TOO_LARGE,
                        "batch of " + size + " bytes as " + wanted + ", max.message.bytes is " + maxMessageBytes);
            }
            copy.setInt(RecordBatch.BATCH_LENGTH, copy.readableBytes() - RecordBatch.SIZE_PREFIX_BYTES);
            int others = batch.attributes() & ~RecordBatch.COMPRESSION_MASK;
            copy.setShort(RecordBatch.ATTRIBUTES, others | wanted.id());
            new RecordBatch().wrap(copy, 0).writeCrc();
            return copy;
        } catch (RuntimeException | Error e) {
            // Memory outside the heap is bounded; running out of it must not lose what is held of it.
            copy.release();
            throw e;
        }
    }
}
