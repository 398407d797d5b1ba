package io.flotilla.broker.maintenance;

import io.flotilla.broker.model.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * How long partitions have been due for compaction without the cleaner gaining on them. The cleaner gains when a pass leaves no more
 * dirty bytes than it found. A running pass counts as lag only once the dirty bytes have doubled, because a large log takes long even
 * on a healthy broker. Not thread-safe.
 */
@NullMarked
final class CleanerLag {
    private static final class Due {
        final long sinceNanos;

        /** The dirty bytes at {@link #sinceNanos}. */
        final long firstBytes;

        /** The dirty bytes at the last survey that found no pass running. */
        long bytesBeforePass;

        /** Whether a pass has completed since the last survey. */
        boolean completed;

        Due(long sinceNanos, long firstBytes) {
            this.sinceNanos = sinceNanos;
            this.firstBytes = firstBytes;
        }
    }

    private final Map<PartitionId, Due> due = new HashMap<>();

    /** Partitions whose pass runs, due or not. */
    private final Set<PartitionId> running = new HashSet<>();

    /** Takes the dirty bytes of all partitions that are due now, and returns the longest lag in seconds. */
    long survey(Map<PartitionId, Long> dirtyBytes, long nowNanos) {
        due.keySet().retainAll(dirtyBytes.keySet());
        long maxNanos = 0;
        for (Map.Entry<PartitionId, Long> found : dirtyBytes.entrySet()) {
            long bytes = found.getValue();
            Due entry = due.get(found.getKey());
            if (entry == null || (entry.completed && bytes <= entry.bytesBeforePass)) {
                entry = new Due(nowNanos, bytes);
                due.put(found.getKey(), entry);
            }
            entry.completed = false;
            boolean waits = !running.contains(found.getKey());
            if (waits) {
                entry.bytesBeforePass = bytes;
            }
            if (waits || bytes > 2 * entry.firstBytes) {
                maxNanos = Math.max(maxNanos, nowNanos - entry.sinceNanos);
            }
        }
        return TimeUnit.NANOSECONDS.toSeconds(maxNanos);
    }

    void started(PartitionId partition) {
        running.add(partition);
    }

    /** Notes the end of a pass, which {@code completed} or was given up. */
    void ended(PartitionId partition, boolean completed) {
        running.remove(partition);
        Due entry = due.get(partition);
        if (entry != null) {
            entry.completed = completed;
        }
    }
}
