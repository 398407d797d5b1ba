package io.flotilla.client.mirror;

import io.flotilla.client.TopicPartition;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import org.jspecify.annotations.Nullable;

/**
 * One partition of a mirror topic, as its leader reports it. A null figure is unknown.
 *
 * @param cause why it stopped, in one word
 * @param problem what happened, and what to do
 * @param startOffset where the copy began
 * @param copiedOffset the end of the copy, with its held records
 * @param sourceEnd the source's high watermark at {@code sourceSeenMs}, in milliseconds since 1970
 * @param lagMs about the age of the oldest missing record
 * @param skippedOffsets those that the source deleted before they were copied
 * @param logStartOffset the first offset that the mirror still has
 * @param transactional whether the copy has transactions
 * @param heldOffset consumers get no records from here on until a cut releases them; null without a hold
 * @param cutEnd a failover at the cut removes the records from here on; null if it keeps all
 */
public record MirrorPartition(
        TopicPartition id,
        MirrorState state,
        @Nullable String cause,
        @Nullable String problem,
        @Nullable Long startOffset,
        @Nullable Long copiedOffset,
        @Nullable Long sourceEnd,
        @Nullable Long sourceSeenMs,
        @Nullable Long lagMs,
        int openTransactions,
        long skippedOffsets,
        @Nullable Long logStartOffset,
        boolean transactional,
        @Nullable Long heldOffset,
        @Nullable Long cutEnd) {

    static MirrorPartition unreported(TopicPartition id, MirrorState state) {
        return new MirrorPartition(id, state, null, null, null, null, null, null, null, 0, 0, null, false, null, null);
    }

    static MirrorPartition of(TopicPartition id, DescribeMirrorsResponse.Partition report) {
        return new MirrorPartition(
                id,
                state(report),
                report.cause(),
                report.problem(),
                known(report.startOffset()),
                known(report.promotedAt() >= 0 ? report.promotedAt() : report.copiedOffset()),
                known(report.sourceEnd()),
                known(report.sourceSeenMs()),
                known(report.lagMs()),
                report.openTransactions(),
                report.skippedOffsets(),
                known(report.logStartOffset()),
                report.transactional(),
                known(report.heldOffset()),
                known(report.cutEnd()));
    }

    private static MirrorState state(DescribeMirrorsResponse.Partition report) {
        boolean caughtUp = report.sourceEnd() >= 0 && report.copiedOffset() >= report.sourceEnd();
        return switch (report.state()) {
            case 0 -> MirrorState.STARTING;
            case 1 -> caughtUp ? MirrorState.CAUGHT_UP : MirrorState.COPYING;
            case 2 -> MirrorState.PAUSED;
            case 3 -> MirrorState.SOURCE_UNAVAILABLE;
            case 4 -> MirrorState.STOPPED;
            case 5 -> MirrorState.PROMOTED;
            default -> MirrorState.UNKNOWN;
        };
    }

    static @Nullable Long known(long figure) {
        return figure < 0 ? null : figure;
    }

    /** Returns the offsets that were missing when the leader last saw the source; null if unknown. */
    public @Nullable Long lag() {
        // A stopped partition may follow another log than the source's, so their offsets do not compare.
        if (sourceEnd == null || copiedOffset == null || state == MirrorState.STOPPED) {
            return null;
        }
        return Math.max(0, sourceEnd - Math.max(copiedOffset, startOffset == null ? 0 : startOffset));
    }

    /** Returns the offsets copied so far. */
    long copied() {
        return startOffset == null || copiedOffset == null ? 0 : Math.max(0, copiedOffset - startOffset);
    }

    /** Returns the copied offsets that a failover at the cut gives up. */
    long beyondCut() {
        return cutEnd == null || copiedOffset == null ? 0 : Math.max(0, copiedOffset - cutEnd);
    }
}
