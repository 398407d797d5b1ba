package io.flotilla.console.topics;

import io.flotilla.client.admin.Traffic;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The throughput of one page of topics, from one refresh to the next. Thread-safe. */
final class TopicThroughput {
    /** Rates over a shorter time are mostly noise. */
    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

    /** An average over a longer time does not say what happens now. */
    private static final long MAX_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private @Nullable Traffic last;
    private long lastNanos;
    private Map<UUID, Traffic.TopicRates> rates = Map.of();

    /** Takes a reading, and returns the latest rates by topic id; none at first. */
    synchronized Map<UUID, Traffic.TopicRates> add(long nowNanos, Traffic reading) {
        if (last == null || nowNanos - lastNanos >= MIN_INTERVAL_NANOS) {
            rates = last == null || nowNanos - lastNanos > MAX_INTERVAL_NANOS ? Map.of() : reading.topicsSince(last);
            last = reading;
            lastNanos = nowNanos;
        }
        return rates;
    }
}
