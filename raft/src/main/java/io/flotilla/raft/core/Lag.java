package io.flotilla.raft.core;

import org.jspecify.annotations.NullMarked;

/** Measures how long ago a follower last held everything that was committed. Times are nanoseconds of a monotonic clock. */
@NullMarked
final class Lag {
    /** The lag of a follower that has not held everything since measuring began. */
    static final long UNKNOWN = Long.MAX_VALUE;

    private static final long NO_TARGET = -1;

    /** An index that was committed at {@link #targetNanos} and that the follower lacks, or {@link #NO_TARGET}. */
    private long target = NO_TARGET;

    private long targetNanos;

    /** The follower holds everything that was committed at this time; valid while {@link #known}. */
    private long caughtUpNanos;

    private boolean known;
    private long lastMatchIndex;
    private long lastLag = UNKNOWN;

    /**
     * Takes a measurement. Under steady load a follower that commits do not wait for is always a little behind, so it is compared
     * with what was committed earlier.
     *
     * @return the lag, or {@link #UNKNOWN}
     */
    long measure(long matchIndex, long commitIndex, long nowNanos) {
        if (matchIndex < lastMatchIndex) {
            reset(); // The follower lost entries that it had acknowledged.
        }
        lastMatchIndex = matchIndex;
        if (matchIndex >= commitIndex) {
            target = NO_TARGET;
            known = true;
            lastLag = 0;
            return lastLag;
        }
        if (target == NO_TARGET || matchIndex >= target) {
            known |= target != NO_TARGET;
            caughtUpNanos = target == NO_TARGET ? nowNanos : targetNanos;
            target = commitIndex;
            targetNanos = nowNanos;
        }
        lastLag = known ? nowNanos - caughtUpNanos : UNKNOWN;
        return lastLag;
    }

    /** The result of the last measurement. */
    long last() {
        return lastLag;
    }

    /** Discards all measurements. */
    void reset() {
        known = false;
        lastLag = UNKNOWN;
        target = NO_TARGET;
    }

    /** True if the follower lacked committed entries at the last measurement. */
    boolean isGrowing() {
        return target != NO_TARGET;
    }
}
