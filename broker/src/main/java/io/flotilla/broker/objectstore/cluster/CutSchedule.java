package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.model.PartitionId;
import java.util.Map;

/**
 * Decides when the metadata leader takes a cut, and for how long that may hold commits. Times are monotonic milliseconds. An
 * <em>activity</em> is the high watermark of each transaction coordinator. Not thread-safe.
 */
final class CutSchedule {
    /** The limit of a hold between close and idle brokers. */
    static final int MIN_HOLD_MS = 500;
    /** Well below the time-outs of clients. */
    static final int MAX_HOLD_MS = 5_000;

    /** A probe takes one or two round trips. A hold takes up to three to finish the commits under way, and three for its steps. */
    private static final int PROBES_PER_HOLD = 6;

    private static final int RETRIES_PER_INTERVAL = 4;
    /** Commits have paused after this part of the interval. */
    private static final int WATCHES_PER_INTERVAL = 12;

    private final long intervalMs;

    private long nextMs = Long.MIN_VALUE;
    private long nextWatchMs = Long.MIN_VALUE;
    /** Each cut uploads all saved partitions, so pauses add at most one per interval. */
    private long nextEarlyMs = Long.MIN_VALUE;

    private long retryMs;
    /** How long the last attempt took to read the offsets and mark the logs. */
    private long workMs;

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

    /** @param probeMs how long all brokers have just taken to confirm their transaction coordinators */
    int holdLimitMs(long probeMs) {
        return Math.clamp(MIN_HOLD_MS + PROBES_PER_HOLD * probeMs + 2 * workMs, MIN_HOLD_MS, MAX_HOLD_MS);
    }

    void worked(long durationMs) {
        workMs = durationMs;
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
