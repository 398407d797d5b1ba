package io.flotilla.broker.quota;

import io.flotilla.broker.env.Clock;
import io.flotilla.log.rate.RateLimiter;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The token buckets of the clients that were active lately. Thread-safe. */
final class Buckets {
    /** Past this number, new clients of a default quota share one bucket, so that inventing client ids cannot exhaust the heap. */
    static final int MAX_BUCKETS = 20_000;

    private static final long EXPIRY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<Limit, RateLimiter> buckets = new ConcurrentHashMap<>();
    private final Clock clock;
    private final QuotaWindows windows;
    private volatile long expiredAtNanos;

    Buckets(Clock clock, QuotaWindows windows) {
        this.clock = clock;
        this.windows = windows;
        this.expiredAtNanos = clock.nanoTime();
    }

    RateLimiter of(Limit limit) {
        RateLimiter bucket = buckets.get(limit);
        if (bucket != null) {
            return bucket;
        }
        long now = clock.nanoTime();
        if (now - expiredAtNanos >= EXPIRY_INTERVAL_NANOS) {
            expiredAtNanos = now;
            // A full bucket equals a new one, so expiry forgives nothing.
            buckets.values().removeIf(RateLimiter::isFull);
        }
        return buckets.computeIfAbsent(buckets.size() < MAX_BUCKETS ? limit : limit.shared(), this::create);
    }

    private RateLimiter create(Limit limit) {
        long burstMs = limit.key() == QuotaKey.MUTATION ? windows.mutationMs() : windows.clientMs();
        return new RateLimiter(limit::perSecond, burstMs, clock::nanoTime);
    }

    /** Drops the buckets of quotas that were changed or removed, and their debt with them. */
    void retain(QuotaTable table) {
        buckets.keySet()
                .removeIf(limit -> !Objects.equals(table.of(limit.entity()).get(limit.key()), limit.value()));
    }

    int size() {
        return buckets.size();
    }
}
