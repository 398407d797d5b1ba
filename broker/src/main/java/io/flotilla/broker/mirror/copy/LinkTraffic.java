package io.flotilla.broker.mirror.copy;

import io.flotilla.broker.env.Clock;
import io.flotilla.log.rate.RateLimiter;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** One link's bytes and rate limit on this broker. Thread-safe. */
final class LinkTraffic {
    private static final long BURST_MS = 250;
    private static final int FETCHES_PER_SECOND = 4;

    private record Limit(long bytesPerSecond, RateLimiter limiter) {}

    private final Clock clock;
    private final LongAdder copied = new LongAdder();
    private volatile @Nullable Limit limit;

    LinkTraffic(Clock clock) {
        this.clock = clock;
    }

    /** A new rate forgives the debt of the old one. Zero or less is no limit. */
    void limit(long bytesPerSecond) {
        Limit known = limit;
        if (bytesPerSecond <= 0) {
            limit = null;
        } else if (known == null || known.bytesPerSecond() != bytesPerSecond) {
            limit = new Limit(
                    bytesPerSecond, new RateLimiter(() -> (double) bytesPerSecond, BURST_MS, clock::nanoTime));
        }
    }

    /** How much one fetch may ask for, so that a limited link copies evenly. */
    int fetchBytes(int maxBytes) {
        Limit known = limit;
        return known == null
                ? maxBytes
                : (int) Math.max(1, Math.min(maxBytes, known.bytesPerSecond() / FETCHES_PER_SECOND));
    }

    long pauseMs() {
        Limit known = limit;
        return known == null ? 0 : known.limiter().pauseMs();
    }

    void fetched(long bytes) {
        Limit known = limit;
        if (known != null) {
            known.limiter().record(bytes);
        }
    }

    void copied(long bytes) {
        copied.add(bytes);
    }

    long copiedBytes() {
        return copied.sum();
    }
}
