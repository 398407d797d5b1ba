package io.flotilla.log;

import io.flotilla.log.compact.KeptTombstone;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** When a log needs a compaction only to remove tombstones. Held in memory; used on the log's loop only. */
@NullMarked
final class TombstoneSchedule {
    private static final long MIN_RETRY_MS = 5_000;
    private static final long MAX_RETRY_MS = 600_000;

    /** The tombstone that expires first; null until the log is first asked or compacted. */
    private @Nullable KeptTombstone next;

    private long retryAtMs;

    /**
     * When the next tombstone is due, in milliseconds since the epoch, or {@link Long#MAX_VALUE}.
     *
     * @param lastOffset of the log's last committed record, which compaction keeps
     */
    long dueMs(long nowMs, long deleteRetentionMs, long lastOffset) {
        if (next == null) {
            // Every horizon that was set before the log was opened has passed by then.
            next = new KeptTombstone(0, nowMs + Math.min(deleteRetentionMs, Long.MAX_VALUE - nowMs));
        }
        return next.offset() < lastOffset ? Math.max(next.horizonMs(), retryAtMs) : Long.MAX_VALUE;
    }

    /**
     * Whether a compaction could remove the tombstone that is due. Either way the next attempt waits for as long as that is overdue,
     * so a replica that stays offline costs few of them.
     *
     * @param tombstonesBelow other replicas still need the tombstones from this offset on
     */
    boolean attempt(long nowMs, long tombstonesBelow) {
        if (next == null) {
            return false;
        }
        retryAtMs = nowMs + Math.min(Math.max(nowMs - next.horizonMs(), MIN_RETRY_MS), MAX_RETRY_MS);
        return next.offset() < tombstonesBelow;
    }

    /** Records what a compaction left. */
    void compacted(KeptTombstone kept) {
        next = kept;
        retryAtMs = 0;
    }
}
