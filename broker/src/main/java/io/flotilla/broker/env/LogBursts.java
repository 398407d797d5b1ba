package io.flotilla.broker.env;

import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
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
    private final Map<Kind, Burst> bursts = new ConcurrentSkipListMap<>(Comparator.comparing(Kind::summary));

    /**
     * One kind of line.
     *
     * @param summary with a place for the count
     */
    public record Kind(Logger logger, String summary) {}

    /** Every line is either listed or counted; a race can only list one more, or bring a summary forward. */
    private static final class Burst {
        final AtomicInteger listed = new AtomicInteger();
        final AtomicInteger unlisted = new AtomicInteger();
        volatile long firstUnlistedNanos;
        volatile long lastNanos;
    }

    public LogBursts(Clock clock) {
        this.clock = clock;
    }

    public void log(Kind kind, String text, Object... arguments) {
        long now = clock.nanoTime();
        Burst burst = bursts.computeIfAbsent(kind, first -> new Burst());
        if (now - burst.lastNanos >= QUIET_NANOS) {
            burst.listed.set(0);
        }
        burst.lastNanos = now;
        if (burst.listed.get() < MAX_LINES) {
            burst.listed.incrementAndGet();
            kind.logger().info(text, arguments);
            return;
        }
        if (burst.unlisted.getAndIncrement() == 0) {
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

    private void summarize(long minAgeNanos) {
        long now = clock.nanoTime();
        bursts.forEach((kind, burst) -> {
            if (burst.unlisted.get() > 0 && now - burst.firstUnlistedNanos >= minAgeNanos) {
                kind.logger().info(kind.summary() + "; DEBUG lists them", burst.unlisted.getAndSet(0));
            }
        });
    }
}
