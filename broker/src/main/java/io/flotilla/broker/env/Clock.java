package io.flotilla.broker.env;

/** The time, as a broker sees it. Thread-safe. */
public interface Clock {
    /** Wall-clock time in milliseconds since the epoch; may jump either way. For timestamps and their ages. */
    long millis();

    /** Monotonic time in nanoseconds from an arbitrary origin; for durations and deadlines. */
    long nanoTime();

    /** How far the system clock is ahead of {@link #millis}, in milliseconds; 0 unless this clock overrides it. */
    default long skewMs() {
        return 0;
    }
}
