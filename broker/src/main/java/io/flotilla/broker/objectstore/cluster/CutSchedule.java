package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.model.PartitionId;
import java.util.Map;

/**
 * Decides when the metadata leader takes a backup's cut. Times are monotonic milliseconds. An
 * <em>activity</em> is the high watermark of each transaction coordinator. Not thread-safe.
 */
final class CutSchedule {
    private static final int RETRIES_PER_INTERVAL = 4;
    /** Commits have paused after this part of the interval. */
    private static final int WATCHES_PER_INTERVAL = 12;

    private final long intervalMs;

    private long nextMs = Long.MIN_VALUE;
    private long nextWatchMs = Long.MIN_VALUE;
    /** Each cut uploads all saved partitions, so pauses add at most one per interval. */
    private long nextEarlyMs = Long.MIN_VALUE;

    private long retryMs;

    private Map<PartitionId, Long> savedActivity = Map.of();
    private Map<PartitionId, Long> watchedActivity = Map.of();

    CutSchedule(long intervalMs) {
        this.intervalMs = intervalMs;
        this.retryMs = intervalMs / RETRIES_PER_INTERVAL;
    }

    boolean isDue(long nowMs) {
        return nowMs >= nextMs;
    }

    void begun(long nowMs) {
        nextMs = nowMs + intervalMs;
        watchedActivity = Map.of();
    }

    /** @param activity as of the cut */
    void saved(Map<PartitionId, Long> activity) {
        savedActivity = activity;
        retryMs = intervalMs / RETRIES_PER_INTERVAL;
    }

    /** Each attempt whose hold has reached its limit doubles the next pause, up to the interval. */
    void failed(long nowMs, boolean hasUsedUpHold) {
        nextMs = nowMs + retryMs;
        if (hasUsedUpHold) {
            retryMs = Math.min(intervalMs, 2 * retryMs);
        }
    }

    /** Whether to ask for the activity now. */
    boolean watches(long nowMs) {
        return nowMs >= nextWatchMs && nowMs >= nextEarlyMs;
    }

    /** Makes a cut due if the activity has changed since the saved cut, but not since the last watch. */
    void watched(long nowMs, Map<PartitionId, Long> activity) {
        if (!activity.isEmpty() && activity.equals(watchedActivity) && !activity.equals(savedActivity)) {
            nextMs = nowMs;
            nextEarlyMs = nowMs + intervalMs;
        }
        watchedActivity = activity;
        nextWatchMs = nowMs + intervalMs / WATCHES_PER_INTERVAL;
    }
}
