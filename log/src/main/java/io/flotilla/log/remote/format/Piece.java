package io.flotilla.log.remote.format;

import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;

/** A range of offsets that an {@link ObjectScan} has read, or has failed to read. */
public sealed interface Piece {
    /** The offset after the range. */
    long endOffset();

    /**
     * Whole batches that passed their checksum.
     *
     * @param aborted the aborted transactions that overlap them
     */
    record Batches(long endOffset, ByteBuffer bytes, List<AbortedTransaction> aborted) implements Piece {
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
