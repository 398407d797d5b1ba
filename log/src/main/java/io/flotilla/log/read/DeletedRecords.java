package io.flotilla.log.read;

import io.flotilla.wire.record.BatchFault;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.KeptRecords;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.NullMarked;

/** Takes the records below the log's start out of a read. A trim may end within a batch, which the log keeps whole. */
@NullMarked
public final class DeletedRecords {
    private DeletedRecords() {}

    /** Whether the first of these batches begins below an offset. Blocks if they are in a file. */
    public static boolean beginBelow(ByteBuf batches, long startOffset) {
        return batches.isReadable() && first(batches).baseOffset() < startOffset;
    }

    private static RecordBatch first(ByteBuf batches) {
        return new RecordBatch().wrap(batches, batches.readerIndex());
    }

    /**
     * Copies batches without their records below an offset, and releases them. Blocks.
     *
     * @throws InvalidBatchException if a batch with such records is corrupt
     */
    public static ByteBuf remove(ByteBuf batches, long startOffset, ByteBufAllocator allocator) {
        ByteBuf kept = null;
        try {
            kept = allocator.directBuffer(batches.readableBytes());
            copy(batches.duplicate(), startOffset, kept);
            return kept.retain();
        } finally {
            batches.release();
            if (kept != null) {
                kept.release();
            }
        }
    }

    private static void copy(ByteBuf unread, long startOffset, ByteBuf out) {
        while (beginBelow(unread, startOffset)) {
            byte[] bytes = ByteBufUtil.getBytes(unread.readSlice(first(unread).sizeInBytes()));
            RecordBatch batch = new RecordBatch().wrap(Unpooled.wrappedBuffer(bytes), 0);
            // The copy gets a new CRC, which must not hide a flipped bit.
            if (!batch.isCrcValid()) {
                throw new InvalidBatchException(BatchFault.CRC_MISMATCH, "the batch at the log's start fails its CRC");
            }
            int start = out.writerIndex();
            KeptRecords.writeFrom(batch, startOffset, out);
            // Many clients fail on an empty batch unless it is the last.
            if (out.writerIndex() - start == RecordBatch.HEADER_BYTES && unread.isReadable()) {
                out.writerIndex(start);
            }
        }
        out.writeBytes(unread);
    }
}
