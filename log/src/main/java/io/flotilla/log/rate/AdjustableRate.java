package io.flotilla.log.rate;

import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RateLimiter} for a rate that an operator sets. It starts unlimited. A change cancels the debt, so a rate that was far too low
 * can be undone at once. Thread-safe.
 */
@NullMarked
public final class AdjustableRate {
    public static final long UNLIMITED = Long.MAX_VALUE;

    private final long burstMs;
    private final LongSupplier nanoTime;
    private volatile long perSecond = UNLIMITED;

    /** Null while the rate is unlimited. */
    private volatile @Nullable RateLimiter limiter;

    /** See {@link RateLimiter#RateLimiter}. */
    public AdjustableRate(long burstMs, LongSupplier nanoTime) {
        this.burstMs = burstMs;
        this.nanoTime = nanoTime;
    }

    /** Sets the rate, which must be greater than zero. One thread at a time. */
    public void set(long next) {
        if (next != perSecond) {
            perSecond = next;
            limiter = next == UNLIMITED ? null : new RateLimiter(() -> next, burstMs, nanoTime);
        }
    }

    public long perSecond() {
        return perSecond;
    }

    public boolean isLimited() {
        return limiter != null;
    }

    /** See {@link RateLimiter#record}. */
    public long record(long amount) {
        RateLimiter current = limiter;
        return current == null ? 0 : current.record(amount);
    }

    /** See {@link RateLimiter#pauseMs}. */
    public long pauseMs() {
        RateLimiter current = limiter;
        return current == null ? 0 : current.pauseMs();
    }
}
