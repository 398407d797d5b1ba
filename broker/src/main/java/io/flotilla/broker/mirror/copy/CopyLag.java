package io.flotilla.broker.mirror.copy;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * How far a copy is behind its source, in one term of its leader. Times are in milliseconds since the epoch, and -1 is unknown.
 *
 * <p>The source keeps a tombstone or marker for {@code delete.retention.ms} after compaction first meets it. So a copy misses none as long
 * as it reaches, within that time, every end that the source had.
 */
final class CopyLag {
    private static final int MAX_GOALS = 16;

    private long sourceEnd = -1;
    private long sourceSeenMs = -1;
    private long newestCopiedMs = -1;

    /** The copy has all that the source had at this time. */
    private long reachedMs = -1;

    /** The copy held no record at this time, so it needs no tombstone that the source met earlier. */
    private long emptyMs = -1;

    /** The ends that the copy has yet to reach, each with the last time when the source had no more. */
    private final NavigableMap<Long, Long> goals = new TreeMap<>();

    /** The {@code delete.retention.ms} last seen, and the lowest one that a raise at {@link #raisedMs} has replaced. */
    private long retentionMs = Long.MAX_VALUE;

    private long formerRetentionMs = Long.MAX_VALUE;
    private long raisedMs = -1;

    /**
     * Notes a fetch that has been copied.
     *
     * @param askedMs when the fetch was sent
     */
    void fetched(long highWatermark, long logEnd, long askedMs, long nowMs) {
        // A new leader's high watermark may lag behind its predecessor's.
        sourceEnd = Math.max(sourceEnd, highWatermark);
        sourceSeenMs = nowMs;
        goals.put(sourceEnd, askedMs);
        reached(logEnd);
        if (goals.size() > MAX_GOALS) {
            dropClosestGoal();
        }
    }

    /** The copy has all offsets below this one. */
    void reached(long offset) {
        while (!goals.isEmpty() && goals.firstKey() <= offset) {
            reachedMs = goals.pollFirstEntry().getValue();
        }
    }

    /** Keeps the first and the last goal, and the others evenly spread in time. */
    private void dropClosestGoal() {
        List<Map.Entry<Long, Long>> all = List.copyOf(goals.entrySet());
        int closest = IntStream.range(1, all.size() - 1)
                .boxed()
                .min(Comparator.comparingLong(
                        i -> all.get(i + 1).getValue() - all.get(i - 1).getValue()))
                .orElseThrow();
        goals.remove(all.get(closest).getKey());
    }

    /**
     * Returns how long the source keeps a tombstone that it has met since a time. Compaction fixes that when it meets one, so raising the
     * setting does not save those that it met before.
     */
    long retentionSince(long sinceMs, long currentRetentionMs, long nowMs) {
        if (sinceMs >= raisedMs) {
            formerRetentionMs = Long.MAX_VALUE;
        }
        if (currentRetentionMs > retentionMs) {
            formerRetentionMs = Math.min(formerRetentionMs, retentionMs);
            raisedMs = nowMs;
        }
        retentionMs = currentRetentionMs;
        return Math.min(formerRetentionMs, retentionMs);
    }

    void wasEmptyAt(long millis) {
        emptyMs = millis;
    }

    void copied(long timestampMs) {
        newestCopiedMs = timestampMs;
    }

    /** Before this time, the source's compaction had met nothing that the copy still needs. */
    long completeMs() {
        return Math.max(reachedMs, emptyMs);
    }

    long sourceEnd() {
        return sourceEnd;
    }

    long sourceSeenMs() {
        return sourceSeenMs;
    }

    /** About the age of the oldest missing record, which is younger than the last copied one and than the last end that was reached. */
    long lagMs(long copiedOffset, long nowMs) {
        if (sourceEnd >= 0 && copiedOffset >= sourceEnd) {
            return 0;
        }
        long sinceMs = Math.max(reachedMs, newestCopiedMs);
        return sinceMs < 0 ? -1 : Math.max(1, nowMs - sinceMs);
    }
}
