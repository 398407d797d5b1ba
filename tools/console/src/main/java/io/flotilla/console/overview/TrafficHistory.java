package io.flotilla.console.overview;

import io.flotilla.client.admin.Traffic;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The last five minutes of a cluster's traffic, sampled only while somebody looks at the overview. Thread-safe. */
final class TrafficHistory {
    private static final long WINDOW_MS = 300_000;

    /** Rates over a shorter time are mostly noise. */
    private static final long MIN_INTERVAL_MS = 900;

    /** A longer interval means that nobody looked. A line across it would show traffic that was never measured. */
    private static final long MAX_INTERVAL_MS = 20_000;

    private static final double MILLIS_PER_SECOND = 1e3;

    private final Deque<Point> points = new ArrayDeque<>();
    private @Nullable Traffic last;
    private long lastMs;

    private record Point(long timeMs, String json) {}

    synchronized void add(long nowMs, Traffic reading) {
        if (last != null && Math.abs(nowMs - lastMs) < MIN_INTERVAL_MS) {
            return;
        }
        points.removeIf(point -> point.timeMs() < nowMs - WINDOW_MS || point.timeMs() >= nowMs);
        if (nowMs - lastMs > MAX_INTERVAL_MS) {
            if (!points.isEmpty()) {
                points.add(new Point(
                        nowMs,
                        String.format(Locale.ROOT, "[%.1f,null,null,null,null,null]", nowMs / MILLIS_PER_SECOND)));
            }
        } else if (last != null) {
            reading.since(last).ifPresent(rates -> points.add(new Point(nowMs, json(nowMs, rates))));
        }
        last = reading;
        lastMs = nowMs;
    }

    /** Returns rows of Unix seconds, produced and fetched bytes/s, records/s, and the median and 99th percentile of commits in ms. Null is a gap. */
    synchronized String json() {
        return points.stream().map(Point::json).collect(Collectors.joining(",", "[", "]"));
    }

    private static String json(long timeMs, Traffic.Rates rates) {
        return String.format(
                Locale.ROOT,
                "[%.1f,%.0f,%.0f,%.1f,%s,%s]",
                timeMs / MILLIS_PER_SECOND,
                rates.producedBytesPerSecond(),
                rates.fetchedBytesPerSecond(),
                rates.producedRecordsPerSecond(),
                millis(rates.commitSeconds(0.5)),
                millis(rates.commitSeconds(0.99)));
    }

    private static String millis(OptionalDouble seconds) {
        return seconds.isEmpty()
                ? "null"
                : String.format(Locale.ROOT, "%.2f", seconds.getAsDouble() * MILLIS_PER_SECOND);
    }
}
