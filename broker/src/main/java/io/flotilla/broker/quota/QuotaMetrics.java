package io.flotilla.broker.quota;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Metrics;
import java.math.BigDecimal;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows operators that quotas bite: how often in metrics, and whom in the log. Thread-safe. */
final class QuotaMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(Quotas.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<QuotaKey, Counter> throttled = new EnumMap<>(QuotaKey.class);
    private final Counter refusedConnections;
    private final Clock clock;
    private volatile long loggedAtNanos;

    QuotaMetrics(Metrics metrics, Clock clock) {
        for (QuotaKey key : QuotaKey.values()) {
            String name = "flotilla_quota_" + key.name().toLowerCase(Locale.ROOT) + "_throttled";
            throttled.put(key, metrics.counter(name, "Times that a client was over its " + key.title()));
        }
        this.refusedConnections = metrics.counter(
                "flotilla_quota_connections_refused", "New connections closed because they came too fast");
        this.clock = clock;
        this.loggedAtNanos = clock.nanoTime() - LOG_INTERVAL_NANOS;
    }

    void throttled(QuotaKey key) {
        Objects.requireNonNull(throttled.get(key)).increment();
    }

    void throttled(Limit limit, long pauseMs) {
        throttled(limit.key());
        long now = clock.nanoTime();
        if (now - loggedAtNanos >= LOG_INTERVAL_NANOS) {
            loggedAtNanos = now;
            LOG.info(
                    "Throttling {} for {} ms: it is over {}={}, the quota of {}",
                    limit.owner(),
                    pauseMs,
                    limit.key().title(),
                    BigDecimal.valueOf(limit.value()).stripTrailingZeros().toPlainString(),
                    limit.entity());
        }
    }

    void connectionRefused() {
        refusedConnections.increment();
    }
}
