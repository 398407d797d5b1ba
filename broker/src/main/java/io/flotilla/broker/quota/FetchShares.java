package io.flotilla.broker.quota;

import io.flotilla.broker.env.Clock;
import io.flotilla.log.rate.RateLimiter;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Divides a fetch quota among the connections that find it in debt. Their pauses end together, so the nearest would otherwise take
 * the whole quota every time.
 *
 * <p>A connection's first fetch during a debt gets nothing, so reconnecting evades no pause. Each later one gets an equal share,
 * whatever others have taken meanwhile: the connection was muted until the debt that it saw was paid. Thread-safe.
 */
final class FetchShares {
    /** How long after its pause a connection keeps its share without fetching. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Further connections of a bucket get records only while it has no debt. */
    private static final int MAX_CONNECTIONS = 10_000;

    /** For each bucket, when the share of each connection expires. */
    private final Map<RateLimiter, Map<Long, Long>> shares = new ConcurrentHashMap<>();

    private final Clock clock;
    private volatile long expiredAtNanos;

    FetchShares(Clock clock) {
        this.clock = clock;
        this.expiredAtNanos = clock.nanoTime();
    }

    /** Returns how many of a window's bytes a connection may fetch now. */
    int allowedBytes(RateLimiter bucket, long connectionId, int windowBytes) {
        long debtNanos = TimeUnit.MILLISECONDS.toNanos(bucket.pauseMs());
        if (debtNanos == 0) {
            return windowBytes;
        }
        long now = clock.nanoTime();
        expire(now);
        Map<Long, Long> connections = shares.computeIfAbsent(bucket, any -> new ConcurrentHashMap<>());
        int count = Math.max(1, connections.size());
        boolean hasPaused = connections.containsKey(connectionId);
        if (hasPaused || count < MAX_CONNECTIONS) {
            connections.put(connectionId, now + debtNanos + GRACE_NANOS);
        }
        return hasPaused ? Math.max(1, windowBytes / count) : 0;
    }

    /** A race with {@link #allowedBytes} costs a connection one more pause. */
    private void expire(long now) {
        if (now - expiredAtNanos >= GRACE_NANOS) {
            expiredAtNanos = now;
            shares.values().forEach(connections -> connections.values().removeIf(expiry -> now - expiry > 0));
            shares.values().removeIf(Map::isEmpty);
        }
    }
}
