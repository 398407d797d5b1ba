package io.flotilla.broker.objectstore.write;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Measures for how long a leader's oldest unsaved record has been committed. Not thread-safe. */
final class BackupLag {
    /** Beyond this, newer records count as old as the last sample. */
    private static final int MAX_SAMPLES = 64;

    private record Sample(long endOffset, long ms) {}

    /** The unsaved high watermarks, oldest first. */
    private final Deque<Sample> samples = new ArrayDeque<>(0);

    /** The records below its offset were unsaved at its time already, under an earlier leader. */
    private @Nullable Sample inherited;

    /** Counts the records below an offset as unsaved since an earlier time. */
    void inherit(long endOffset, long sinceMs) {
        inherited = new Sample(endOffset, sinceMs);
    }

    /**
     * Returns the lag in milliseconds; 0 only if everything is saved.
     *
     * @param savedOffset where a restore would end, or -1
     */
    long measure(long highWatermark, long savedOffset, long nowMs) {
        if (samples.isEmpty() || samples.getLast().endOffset() < highWatermark) {
            samples.add(new Sample(
                    highWatermark,
                    samples.size() < MAX_SAMPLES ? nowMs : samples.removeLast().ms()));
        }
        samples.removeIf(sample -> sample.endOffset() <= savedOffset);
        if (inherited != null && inherited.endOffset() <= savedOffset) {
            inherited = null;
        }
        long inheritedMs = inherited == null ? nowMs : inherited.ms();
        return samples.isEmpty()
                ? 0
                : Math.max(1, nowMs - Math.min(inheritedMs, samples.getFirst().ms()));
    }
}
