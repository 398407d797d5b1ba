package io.flotilla.broker.cut;

/** Decides for how long a cut may hold commits, in milliseconds. Not thread-safe. */
public final class HoldLimit {
    /** The limit between close and idle brokers. */
    public static final int MIN_MS = 500;
    /** Well below the time-outs of clients. */
    private static final int MAX_MS = 5_000;
    /** A probe takes one or two round trips. A hold takes up to three to finish the commits under way, and three for its steps. */
    private static final int PROBES_PER_HOLD = 6;

    /** How long the last attempt took to read the offsets and mark the logs. */
    private long workMs;

    /** @param probeMs how long all brokers have just taken to confirm their transaction coordinators */
    int after(long probeMs) {
        return Math.clamp(MIN_MS + PROBES_PER_HOLD * probeMs + 2 * workMs, MIN_MS, MAX_MS);
    }

    void worked(long durationMs) {
        workMs = durationMs;
    }
}
