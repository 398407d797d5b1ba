package io.flotilla.broker.env;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;

/**
 * For routine log lines that come once for each partition, as at a start, a stop or a decommission. The first few of a burst go to
 * INFO; the rest go to DEBUG, and their count to INFO every few seconds. It starts no timer. Thread-safe.
 */
@NullMarked
public final class LogBursts {
    static final int MAX_LINES = 3;
    static final long SUMMARY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A burst ends after this long without a line, so that a steady trickle is one burst. */
    static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Clock clock;
    private final Map<Kind, Burst> bursts = new LinkedHashMap<>();

    /**
     * One kind of line.
     *
     * @param summary with a place for the count
     */
    public record Kind(Logger logger, String summary) {}

    private static final class Burst {
        int listed;
        int unlisted;
        long firstUnlistedNanos;
        long lastNanos;
    }

    public LogBursts(Clock clock) {
        this.clock = clock;
    }

    public synchronized void log(Kind kind, String text, Object... arguments) {
        long now = clock.nanoTime();
        Burst burst = bursts.computeIfAbsent(kind, first -> new Burst());
        if (now - burst.lastNanos >= QUIET_NANOS) {
            burst.listed = 0;
        }
        burst.lastNanos = now;
        if (burst.listed < MAX_LINES) {
            burst.listed++;
            kind.logger().info(text, arguments);
            return;
        }
        if (burst.unlisted++ == 0) {
            burst.firstUnlistedNanos = now;
        }
        kind.logger().debug(text, arguments);
    }

    /** Writes the summaries that are due. Call it about once a second. */
    public void summarize() {
        summarize(SUMMARY_NANOS);
    }

    /** Writes all summaries, as the broker stops. */
    public void flush() {
        summarize(0);
    }

    private synchronized void summarize(long minAgeNanos) {
        long now = clock.nanoTime();
        bursts.forEach((kind, burst) -> {
            if (burst.unlisted > 0 && now - burst.firstUnlistedNanos >= minAgeNanos) {
                kind.logger().info(kind.summary() + "; DEBUG lists them", burst.unlisted);
                burst.unlisted = 0;
            }
        });
    }
}
