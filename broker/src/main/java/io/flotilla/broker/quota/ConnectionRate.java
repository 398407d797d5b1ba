package io.flotilla.broker.quota;

import io.flotilla.broker.env.Clock;
import io.flotilla.log.rate.AdjustableRate;
import io.flotilla.log.rate.RateLimiter;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Decides when a new connection is served, by the rates of its address, its listener and the whole broker (KIP-612). Thread-safe. */
final class ConnectionRate {
    /** How long a connection may wait for the rate of its address. A refused one is held as long, to slow down its retries. */
    static final long MAX_IP_WAIT_MS = 1_000;

    /** How long it may wait for the broker's or the listener's rate: less than the 10 s after which Java clients give up. */
    static final long MAX_BROKER_WAIT_MS = 5_000;

    /** After the delay, the connection is served if it is admitted, and closed if not. */
    record Admission(boolean admitted, long delayMs) {}

    private final Buckets buckets;
    private final QuotaMetrics metrics;
    private final QuotaWindows windows;
    private final Clock clock;
    private final AdjustableRate broker;
    private final Map<String, AdjustableRate> listeners = new ConcurrentHashMap<>();

    ConnectionRate(Buckets buckets, QuotaMetrics metrics, QuotaWindows windows, Clock clock) {
        this.buckets = buckets;
        this.metrics = metrics;
        this.windows = windows;
        this.clock = clock;
        this.broker = newRate();
    }

    void setBrokerRate(int perSecond) {
        set(broker, perSecond);
    }

    void setListenerRate(String listener, int perSecond) {
        set(rateOf(listener), perSecond);
    }

    /** Whether a listener's connections have a rate besides those of their addresses. */
    boolean limits(String listener) {
        return broker.isLimited() || rateOf(listener).isLimited();
    }

    private static void set(AdjustableRate rate, int perSecond) {
        rate.set(perSecond == Integer.MAX_VALUE ? AdjustableRate.UNLIMITED : perSecond);
    }

    private AdjustableRate rateOf(String listener) {
        return listeners.computeIfAbsent(listener, first -> newRate());
    }

    private AdjustableRate newRate() {
        return new AdjustableRate(windows.clientMs(), clock::nanoTime);
    }

    /** Charges a new connection. A refused one costs nothing, so one address cannot use up the broker's rate. */
    Admission admit(String listener, @Nullable Limit ipLimit) {
        RateLimiter ofIp = ipLimit == null ? null : buckets.of(ipLimit);
        AdjustableRate ofListener = rateOf(listener);
        boolean refused = (ofIp != null && ofIp.pauseMs() >= MAX_IP_WAIT_MS)
                || Math.max(broker.pauseMs(), ofListener.pauseMs()) >= MAX_BROKER_WAIT_MS;
        if (refused) {
            metrics.connectionRefused();
            return new Admission(false, MAX_IP_WAIT_MS);
        }
        long ipDelayMs = ofIp == null ? 0 : ofIp.record(1);
        long brokerDelayMs = Math.max(broker.record(1), ofListener.record(1));
        if (ipLimit != null && ipDelayMs > 0) {
            metrics.throttled(ipLimit, ipDelayMs);
        } else if (brokerDelayMs > 0) {
            metrics.throttled(QuotaKey.CONNECTION);
        }
        return new Admission(true, Math.max(ipDelayMs, brokerDelayMs));
    }
}
