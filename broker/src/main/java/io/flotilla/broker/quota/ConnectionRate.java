package io.flotilla.broker.quota;

import io.flotilla.broker.env.Clock;
import io.flotilla.log.rate.RateLimiter;
import org.jspecify.annotations.Nullable;

/** Decides when a new connection is served, by the rate of its address and of the whole broker (KIP-612). Thread-safe. */
final class ConnectionRate {
    /** How long a connection may wait for the rate of its address. A refused one is held as long, to slow down its retries. */
    static final long MAX_IP_WAIT_MS = 1_000;

    /** How long it may wait for the broker's rate: less than the 10 s after which Java clients give up. */
    static final long MAX_BROKER_WAIT_MS = 5_000;

    /** After the delay, the connection is served if it is admitted, and closed if not. */
    record Admission(boolean admitted, long delayMs) {}

    private final Buckets buckets;
    private final QuotaMetrics metrics;
    private final QuotaWindows windows;
    private final Clock clock;
    private int brokerRate = Integer.MAX_VALUE;
    /** Null while the broker's rate is unlimited. */
    private volatile @Nullable RateLimiter broker;

    ConnectionRate(Buckets buckets, QuotaMetrics metrics, QuotaWindows windows, Clock clock) {
        this.buckets = buckets;
        this.metrics = metrics;
        this.windows = windows;
        this.clock = clock;
    }

    void setBrokerRate(int perSecond) {
        if (perSecond != brokerRate) {
            brokerRate = perSecond;
            broker = perSecond == Integer.MAX_VALUE
                    ? null
                    : new RateLimiter(() -> perSecond, windows.clientMs(), clock::nanoTime);
        }
    }

    boolean limitsBroker() {
        return broker != null;
    }

    /** Charges a new connection. A refused one costs nothing, so one address cannot use up the broker's rate. */
    Admission admit(@Nullable Limit ipLimit) {
        RateLimiter ofIp = ipLimit == null ? null : buckets.of(ipLimit);
        RateLimiter ofBroker = broker;
        boolean refused = (ofIp != null && ofIp.pauseMs() >= MAX_IP_WAIT_MS)
                || (ofBroker != null && ofBroker.pauseMs() >= MAX_BROKER_WAIT_MS);
        if (refused) {
            metrics.connectionRefused();
            return new Admission(false, MAX_IP_WAIT_MS);
        }
        long ipDelayMs = ofIp == null ? 0 : ofIp.record(1);
        long brokerDelayMs = ofBroker == null ? 0 : ofBroker.record(1);
        if (ipLimit != null && ipDelayMs > 0) {
            metrics.throttled(ipLimit, ipDelayMs);
        } else if (brokerDelayMs > 0) {
            metrics.throttled(QuotaKey.CONNECTION);
        }
        return new Admission(true, Math.max(ipDelayMs, brokerDelayMs));
    }
}
