package io.flotilla.log.remote.format;

import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;

/** A range of offsets that an {@link ObjectScan} has read, or has failed to read. */
public sealed interface Piece {
    /** The offset after the range. */
    long endOffset();

    /** Returns this piece without what lies outside two offsets, which it must overlap. A batch that spans the first one stays. */
    Piece between(long fromOffset, long toOffset);

    /**
     * Whole batches that passed their checksum.
     *
     * @param aborted the aborted transactions that overlap them
     */
    record Batches(long endOffset, ByteBuffer bytes, List<AbortedTransaction> aborted) implements Piece {
        @Override
        public Batches between(long fromOffset, long toOffset) {
            ByteBuf kept = Unpooled.buffer(bytes.remaining());
            BatchCursor cursor = new BatchCursor().wrap(Unpooled.wrappedBuffer(bytes));
            while (cursor.next() == BatchCursor.Step.BATCH && cursor.batch().baseOffset() < toOffset) {
                RecordBatch batch = cursor.batch();
                if (batch.nextOffset() > toOffset) {
                    // Only the empty batches that compaction merges span a former end of the log.
                    EmptyBatch.write(kept, batch.baseOffset(), toOffset, batch.partitionLeaderEpoch());
                } else if (batch.nextOffset() > fromOffset) {
                    kept.writeBytes(batch.buffer(), batch.position(), batch.sizeInBytes());
                }
            }
            return new Batches(Math.min(endOffset, toOffset), kept.nioBuffer(), aborted);
        }

        /** Returns where the source has the abort marker of one of these batches; empty unless it was aborted. */
        public OptionalLong abortOffset(RecordBatch batch) {
            return aborted.stream()
                    .filter(each -> each.producerId() == batch.producerId()
                            && each.firstOffset() <= batch.baseOffset()
                            && each.markerOffset() > batch.baseOffset())
                    .mapToLong(AbortedTransaction::markerOffset)
                    .min();
        }
    }

    /**
     * Offsets that cannot be read.
     *
     * @param reason names the object
     */
    record Lost(long baseOffset, long endOffset, Cause cause, String reason) implements Piece {
        public static Lost missing(long baseOffset, long endOffset, String key) {
            return new Lost(baseOffset, endOffset, Cause.MISSING, "Object " + key + " is missing");
        }

        @Override
        public Lost between(long fromOffset, long toOffset) {
            return new Lost(Math.max(baseOffset, fromOffset), Math.min(endOffset, toOffset), cause, reason);
        }

        /** For an operator. */
        public String describe() {
            return "offsets " + baseOffset + " to " + (endOffset - 1) + ": " + reason;
        }
    }

    /** Why offsets cannot be read. */
    enum Cause {
        /** The list of objects has a gap. */
        UNLISTED,
        MISSING,
        /** See {@link ObjectScan#skippingArchived}. */
        ARCHIVED,
        CORRUPT
    }
}
