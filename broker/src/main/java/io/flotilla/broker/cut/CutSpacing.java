package io.flotilla.broker.cut;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/** Spaces the cuts of mirror links, so that they hold commits for 1 % of the time at most. Times are monotonic nanoseconds. Not thread-safe. */
final class CutSpacing {
    private static final int TIME_PER_HOLD = 100;
    /** Unused time counts up to this much, so that one slow hold does not leave the standbys without a cut for long. */
    private static final long MAX_CREDIT_NANOS = SECONDS.toNanos(20);
    /** Even a cut that holds nothing costs each partition a round of messages. */
    private static final long MIN_PAUSE_NANOS = MILLISECONDS.toNanos(100);

    /** When the holds so far will have been 1 % of the time. */
    private long paidNanos;

    private long nextNanos;

    CutSpacing(long nowNanos) {
        paidNanos = nowNanos - MAX_CREDIT_NANOS;
        nextNanos = nowNanos;
    }

    /** The milliseconds until the next cut may begin, or 0. */
    long waitMs(long nowNanos) {
        return Math.max(0, Math.ceilDiv(nextNanos - nowNanos, MILLISECONDS.toNanos(1)));
    }

    /** Counts an attempt that has just ended, with or without a cut. */
    void ended(long nowNanos, long heldNanos) {
        paidNanos = Math.max(paidNanos, nowNanos - MAX_CREDIT_NANOS) + TIME_PER_HOLD * heldNanos;
        nextNanos = Math.max(paidNanos, nowNanos + MIN_PAUSE_NANOS);
    }
}
