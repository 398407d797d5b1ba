package io.flotilla.log.mirror;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The value of a mirror entry: the whole state of the copy from that entry on. The position of the copy is the log's end.
 *
 * @param generation from 1; rises each time that the topic becomes a mirror
 * @param sourceTopicId zero if the source has no topic ids
 * @param end how the copy ended; null exactly while it goes on
 * @param clearsProducers whether this entry makes the log forget its producers and open transactions
 */
public record MirrorMark(
        int generation,
        String sourceClusterId,
        UUID sourceTopicId,
        Progress progress,
        @Nullable End end,
        boolean clearsProducers) {
    /** The source's leader epoch is not known. */
    public static final int NO_EPOCH = -1;

    /**
     * What a new leader needs to go on.
     *
     * @param startOffset where the copy began
     * @param resumeOffset the source had nothing below this offset when the copy began, or last skipped
     * @param skippedOffsets how many the source deleted before they were copied
     * @param epoch the source's leader epoch of the offsets from {@code epochOffset} on
     * @param previousEpoch that of the offset before {@code epochOffset}
     * @param completeMs the source's compaction had removed nothing that this copy needs before this time, in ms since the epoch
     */
    public record Progress(
            long startOffset,
            long resumeOffset,
            long skippedOffsets,
            int epoch,
            long epochOffset,
            int previousEpoch,
            long completeMs) {
        public static Progress startingAt(long offset, long completeMs) {
            return new Progress(offset, offset, 0, NO_EPOCH, offset, NO_EPOCH, completeMs);
        }

        /** The source's epoch of the last offset of a log that ends here. A truncation may leave an epoch's entry without batches. */
        public int lastEpoch(long endOffset) {
            return endOffset > epochOffset ? epoch : previousEpoch;
        }

        /** The source's next epoch begins at the log's end. */
        public Progress withEpoch(int next, long endOffset) {
            return new Progress(
                    startOffset, resumeOffset, skippedOffsets, next, endOffset, lastEpoch(endOffset), completeMs);
        }

        /** The source has deleted the offsets from the log's end up to its start. */
        public Progress skipping(long endOffset, long sourceStart) {
            long skipped = skippedOffsets + sourceStart - Math.max(endOffset, resumeOffset);
            return new Progress(startOffset, sourceStart, skipped, NO_EPOCH, endOffset, NO_EPOCH, completeMs);
        }

        public Progress completeAt(long millis) {
            return new Progress(startOffset, resumeOffset, skippedOffsets, epoch, epochOffset, previousEpoch, millis);
        }
    }

    /** Why a copy does not go on. */
    public sealed interface End {}

    /**
     * It cannot follow its source.
     *
     * @param cause one word
     * @param problem what happened, and what to do
     */
    public record Stopped(String cause, String problem) implements End {}

    /** It ended at this offset, and the abort markers of the promotion follow. */
    public record Opening(long offset) implements End {}

    /** It ended at this offset. The partition takes writes once the entry is committed. */
    public record Promoted(long offset) implements End {}

    public boolean isPromoted() {
        return end instanceof Promoted;
    }

    public MirrorMark with(Progress next) {
        return new MirrorMark(generation, sourceClusterId, sourceTopicId, next, end, false);
    }

    public MirrorMark endedBy(End next) {
        return new MirrorMark(generation, sourceClusterId, sourceTopicId, progress, next, false);
    }

    public MirrorMark clearingProducers() {
        return new MirrorMark(generation, sourceClusterId, sourceTopicId, progress, end, true);
    }
}
