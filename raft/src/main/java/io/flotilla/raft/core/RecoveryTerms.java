package io.flotilla.raft.core;

import org.jspecify.annotations.NullMarked;

/**
 * A {@linkplain RaftCore#forceSoleVoter forced recovery} leaves a gap in a group's terms, by which replicas tell the history that it
 * gave up from the one that it began. In a group that was recovered before, 500 elections look like another gap, so whatever follows
 * from a gap must be safe without a recovery too.
 */
@NullMarked
public final class RecoveryTerms {
    /** Elections alone never reach this term. */
    private static final int MIN_TERM = 100_000_000;

    /** A group's terms stay at or below this one until its first recovery, and above it from then on. */
    public static final int LAST_BEFORE_RECOVERY = MIN_TERM - 1;

    /** A recovery skips at least this many terms. The lost voters may have used up to half of them. */
    static final int SKIPPED = 1_000;

    /** For {@link RaftOptions#maxSkippedTerms}. Several such skips in a row still look like no recovery. */
    public static final int MAX_SKIPPED_AFTER_RESTART = 64;

    /** The time since 1970 in this unit grows faster than a group's terms, and fits a term until 2106. */
    private static final long TERM_MS = 2_000;

    private RecoveryTerms() {}

    /**
     * The term for a recovery. It follows the clock, because the survivor may not know the highest term that brokers and clients
     * remember.
     *
     * @param nowMs milliseconds since the epoch
     */
    public static int next(int currentTerm, long nowMs) {
        return Math.max(currentTerm + SKIPPED, at(nowMs));
    }

    /** Returns the lowest term that a recovery takes at a time, in milliseconds since the epoch. */
    public static int at(long timeMs) {
        int time = (int) (timeMs / TERM_MS);
        // A clock that was never set starts in 1970.
        return time < MIN_TERM ? MIN_TERM + time : time;
    }

    /** Returns the highest term that follows this one without a recovery. */
    public static int lastBeforeGap(int term) {
        return Math.max(LAST_BEFORE_RECOVERY, term + SKIPPED / 2 - 1);
    }

    /**
     * Returns the highest term that is sure to follow this one without a restart of all replicas. A restarted group of several voters
     * skips at least twice as many terms.
     */
    public static int lastBeforeRestart(int term) {
        return term + MAX_SKIPPED_AFTER_RESTART / 8;
    }

    /** Whether a recovery lies between two terms of a group. */
    public static boolean isRecoveryBetween(int earlier, int later) {
        return later > lastBeforeGap(earlier);
    }
}
