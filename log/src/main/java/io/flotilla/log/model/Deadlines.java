package io.flotilla.log.model;

import org.jspecify.annotations.NullMarked;

/** Deadlines in milliseconds since the epoch. */
@NullMarked
public final class Deadlines {
    public static final long NEVER = Long.MAX_VALUE;

    private Deadlines() {}

    /** Adds a delay that is not negative to a time. Settings allow delays whose sum overflows: that is {@link #NEVER}. */
    public static long after(long timeMs, long delayMs) {
        long sum = timeMs + delayMs;
        return sum < timeMs ? NEVER : sum;
    }
}
