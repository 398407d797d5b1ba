package io.flotilla.broker.env;

import org.jspecify.annotations.NullMarked;

/** Delays that double with each failure in a row, in milliseconds. Not thread-safe. */
@NullMarked
public final class Backoff {
    /** After so many doublings, every delay has reached its maximum, and none has overflowed. */
    private static final int MAX_DOUBLINGS = Integer.SIZE - 1;

    private final long firstMs;
    private final long maxMs;
    private int failures;

    /** A delay lasts at least 1 ms, so that a failure never keeps a loop busy. */
    public Backoff(long firstMs, long maxMs) {
        this.maxMs = Math.max(1, Math.min(maxMs, Integer.MAX_VALUE));
        this.firstMs = Math.max(1, Math.min(firstMs, this.maxMs));
    }

    /** Counts a failure, and returns the delay after it. */
    public long nextMs() {
        long delayMs = delayMs(failures);
        failures = Math.min(failures + 1, MAX_DOUBLINGS);
        return delayMs;
    }

    /** Returns the delay after a failure, for a caller that counts the earlier ones itself. */
    public long delayMs(int earlierFailures) {
        return Math.min(firstMs << Math.min(earlierFailures, MAX_DOUBLINGS), maxMs);
    }

    /** Uses the longest delay until the next {@link #reset}. */
    public void skipToMax() {
        failures = MAX_DOUBLINGS;
    }

    public void reset() {
        failures = 0;
    }
}
