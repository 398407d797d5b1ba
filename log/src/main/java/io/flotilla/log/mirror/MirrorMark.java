package io.flotilla.log.mirror;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The value of a mirror entry: the whole state of the copy from that entry on. The position of the copy is the log's end.
 *
 * @param generation from 1; rises each time that the topic becomes a mirror
 * @param sourceTopicId zero if the source has no topic ids
 * @param end how the copy ended; null exactly while it goes on
 * @param clearsProducers whether this entry makes the log forget its producers and open transactions
 * @param hold null until the copy follows its source's cuts, and from its promotion on
 * @param removals those of all failovers, oldest first, because a replica may have been away since before any of them
 */
public record MirrorMark(
        int generation,
        String sourceClusterId,
        UUID sourceTopicId,
        Progress progress,
        @Nullable End end,
        boolean clearsProducers,
        @Nullable Hold hold,
        List<Removal> removals) {
    /** The source's leader epoch is not known. */
    public static final int NO_EPOCH = -1;

    /** The first mark of a generation. */
    public MirrorMark(
            int generation, String sourceClusterId, UUID sourceTopicId, Progress progress, List<Removal> removals) {
        this(generation, sourceClusterId, sourceTopicId, progress, null, false, null, removals);
    }

    /**
     * What a new leader needs to go on.
     *
     * @param startOffset where the copy began
     * @param resumeOffset where the copy began, or the end of its last skip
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

        /** The end of the last skip, or 0. An adopted log resumes at its own end, and has skipped nothing. */
        public long skippedTo() {
            return skippedOffsets > 0 ? resumeOffset : 0;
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
        return new MirrorMark(generation, sourceClusterId, sourceTopicId, next, end, false, hold, removals);
    }

    public MirrorMark endedBy(End next) {
        return new MirrorMark(generation, sourceClusterId, sourceTopicId, progress, next, false, hold, removals);
    }

    public MirrorMark clearingProducers() {
        return new MirrorMark(generation, sourceClusterId, sourceTopicId, progress, end, true, hold, removals);
    }

    public MirrorMark with(Hold next) {
        return new MirrorMark(generation, sourceClusterId, sourceTopicId, progress, end, false, next, removals);
    }

    /** Begins the promotion at the copy's end. The removal, if there is one, takes the hold's place. */
    public MirrorMark opening(long offset, @Nullable Removal removal) {
        List<Removal> all =
                Stream.concat(removals.stream(), Stream.ofNullable(removal)).toList();
        return new MirrorMark(
                generation, sourceClusterId, sourceTopicId, progress, new Opening(offset), false, null, all);
    }

    public boolean isHolding() {
        return hold != null && hold.isActive();
    }

    /**
     * The first offset that a failover may still remove, or {@link Long#MAX_VALUE}.
     *
     * @param releasedOffset the stable offset of any cut that the link has stored
     */
    public long heldOffset(long releasedOffset, long logStartOffset) {
        if (hold == null || !hold.isActive()) {
            return Long.MAX_VALUE;
        }
        // The records before a skip may have lost their markers, so no later cut releases them.
        return logStartOffset < progress.skippedTo() ? hold.offset() : Math.max(hold.offset(), releasedOffset);
    }

    /** After a promotion at {@code endOffset}: the offset below which the log has all that this generation copied. */
    public long intactOffset(long endOffset) {
        return removals.stream()
                .mapToLong(Removal::startOffset)
                .filter(start -> start >= progress.startOffset())
                .reduce(endOffset, Math::min);
    }
}
