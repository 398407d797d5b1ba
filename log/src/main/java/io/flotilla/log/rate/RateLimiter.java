package io.flotilla.log.rate;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * A token bucket that callers pay after the work, when they know its size. The limiter never blocks: it tells the caller how
 * long to pause. Amounts are in any one unit, such as bytes or files. Thread-safe; callers that share a limiter share its rate.
 */
public final class RateLimiter {
    private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    /** Caps what one call can cost, so that a tiny rate cannot overflow the arithmetic. */
    private static final long MAX_COST_NANOS = TimeUnit.DAYS.toNanos(365);

    private final DoubleSupplier perSecond;
    private final long burstNanos;
    private final LongSupplier nanoTime;

    /** When the rate will have paid for all recorded work. Never decreases; the bucket is in debt while this is in the future. */
    private final AtomicLong paidAtNanos;

    /**
     * Creates a limiter with a full bucket.
     *
     * @param perSecond the rate, greater than zero; read on every call, so it may change
     * @param burstMs the size of the bucket: how much idle time callers may make up for, in milliseconds
     * @param nanoTime a monotonic clock, in nanoseconds
     */
    public RateLimiter(DoubleSupplier perSecond, long burstMs, LongSupplier nanoTime) {
        this.perSecond = perSecond;
        this.burstNanos = TimeUnit.MILLISECONDS.toNanos(burstMs);
        this.nanoTime = nanoTime;
        this.paidAtNanos = new AtomicLong(nanoTime.getAsLong() - burstNanos);
    }

    /**
     * Records finished work.
     *
     * @return how many milliseconds the caller must pause before more work; a remainder below one counts toward the next pause
     */
    public long record(long amount) {
        long now = nanoTime.getAsLong();
        long cost = Math.min(MAX_COST_NANOS, (long) (amount * NANOS_PER_SECOND / perSecond.getAsDouble()));
        long paidAt = paidAtNanos.updateAndGet(before -> now + Math.max(before - now, -burstNanos) + cost);
        return TimeUnit.NANOSECONDS.toMillis(Math.max(0, paidAt - now));
    }

    /** Returns how many milliseconds callers must still pause for the work recorded so far. */
    public long pauseMs() {
        return TimeUnit.NANOSECONDS.toMillis(Math.max(0, paidAtNanos.get() - nanoTime.getAsLong()));
    }

    /** Whether the bucket is as full as a new one. */
    public boolean isFull() {
        return nanoTime.getAsLong() - paidAtNanos.get() >= burstNanos;
    }

    /** Whether the bucket holds tokens. For callers that poll instead of pausing; needs a burst greater than zero. */
    public boolean hasCapacity() {
        return paidAtNanos.get() - nanoTime.getAsLong() < 0;
    }
}
