package io.flotilla.log;

import io.flotilla.log.model.Deadlines;
import io.flotilla.log.read.FileRanges;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Which parts of a log's files are known to be as they were written, because this process wrote or checked them a short time
 * ago. What a disk changes after that is not noticed before the knowledge has expired, so it expires soon, all at once.
 * Touched by the log's loop only.
 */
final class CheckedRanges {
    private final LongSupplier lastingMs;
    private final Runnable needsTick;
    private final Map<Long, FileRanges> bySegment = new HashMap<>();
    private long expiredMs;
    private long lastSegment = -1;
    private FileRanges last;

    /** @param lastingMs how long to know it, in milliseconds; 0: not at all */
    CheckedRanges(LongSupplier lastingMs, Runnable needsTick) {
        this.needsTick = needsTick;
        this.lastingMs = lastingMs;
    }

    /** The positions from one to before another were written or found good just now. */
    void add(long segment, long from, long to) {
        if (to <= from || lastingMs.getAsLong() == 0) {
            return;
        }
        if (segment != lastSegment) {
            needsTick.run();
            last = bySegment.computeIfAbsent(segment, base -> new FileRanges());
            lastSegment = segment;
        }
        last.add(from, to);
    }

    /** The positions from one to before another need a new check. */
    void remove(long segment, long from, long to) {
        bySegment.computeIfPresent(segment, (base, ranges) -> ranges.without(from, to));
        lastSegment = -1;
    }

    /** What is known of a segment, for another thread. */
    FileRanges of(long segment) {
        FileRanges ranges = bySegment.get(segment);
        return ranges == null ? FileRanges.NONE : ranges.copy();
    }

    /** Nothing is known any more. */
    void clear() {
        bySegment.clear();
        last = null;
        lastSegment = -1;
    }

    /** When {@link #tick} has something to forget. */
    long nextTickMs() {
        return bySegment.isEmpty() ? Deadlines.NEVER : Deadlines.after(expiredMs, lastingMs.getAsLong());
    }

    /** To be called every few seconds. Nothing is known for longer because the clock was set back. */
    void tick(long nowMs) {
        if (Math.abs(nowMs - expiredMs) >= lastingMs.getAsLong()) {
            expiredMs = nowMs;
            clear();
        }
    }
}
