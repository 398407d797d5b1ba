package io.flotilla.raft.core;

import org.jspecify.annotations.NullMarked;

/**
 * The appends in flight to one follower, and how many bytes they may have: one and a half times what the follower acknowledges in a round
 * trip without queues. So the window grows while it is the bottleneck, and stops once the link or the follower's disk is. Times are in
 * nanoseconds of a monotonic clock. Not thread-safe.
 */
@NullMarked
final class SendWindow {
    /** What a follower gets without any measurement. */
    private static final long INITIAL_BYTES = 4 << 20;

    private static final long MIN_BYTES = 256 << 10;
    private static final double GAIN = 1.5;

    /** After the follower dropped entries, the limit grows by one byte for every so many acknowledged. */
    private static final int RECOVERY_DIVISOR = 8;

    /** The target falls by at most this part per measurement, so that a short pause costs little. */
    private static final int DECAY_DIVISOR = 8;

    /** A full window drains to measure the round trip again after this time, and after {@link #REMEASURE_ROUND_TRIPS}. */
    private static final long REMEASURE_NANOS = 10_000_000_000L;

    private static final int REMEASURE_ROUND_TRIPS = 64;

    /** The appends' last indexes rise. */
    private final Window inFlight = Window.unlimited();

    private final int maxCount;
    private final long maxBytes;

    /** What the measurements allow; from {@link #initialBytes} to {@link #maxBytes}. */
    private long targetBytes;

    /** The limit in force; at most the target. It grows only with acknowledgements, because a burst would delay heartbeats. */
    private long limitBytes;

    private boolean recovering;
    private boolean draining;

    /** The shortest round trip, with the follower's sync, since an append last found the window empty. */
    private long roundTripNanos;

    private long emptyAtNanos;

    /** The last index of the append being timed, or 0. */
    private long timedIndex;

    private long timedAtNanos;
    private long acknowledgedSinceBytes;

    SendWindow(int maxCount, long maxBytes) {
        this.maxCount = maxCount;
        this.maxBytes = maxBytes;
        this.targetBytes = initialBytes();
        this.limitBytes = targetBytes;
    }

    /** An append fits as long as this is false, so one may exceed the limit. */
    boolean isFull() {
        return count() >= maxCount || bytes() >= limitBytes || (draining && count() > 0);
    }

    /** Whether the follower should sync the next append at once, even if no commit waits for it. */
    boolean needsAcknowledgement() {
        return count() >= maxCount / 2 || bytes() >= Math.min(limitBytes, INITIAL_BYTES) / 2 || draining;
    }

    int count() {
        return inFlight.count();
    }

    long bytes() {
        return inFlight.bytes();
    }

    /** True if every append in flight ends after {@code low} and before {@code high}. */
    boolean isBetween(long low, long high) {
        return count() == 0 || (low < inFlight.oldestIndex() && inFlight.newestIndex() < high);
    }

    void sent(long lastIndex, int size, long nowNanos) {
        assert isBetween(0, lastIndex) : "an append up to " + lastIndex + " cannot follow " + this;
        if (count() == 0) {
            roundTripNanos = Long.MAX_VALUE;
            emptyAtNanos = nowNanos;
            draining = false;
        }
        if (timedIndex == 0) {
            timedIndex = lastIndex;
            timedAtNanos = nowNanos;
            acknowledgedSinceBytes = 0;
        }
        inFlight.add(lastIndex, size);
        // Behind its own queue, an append cannot show that the link has become longer.
        long ageNanos = nowNanos - emptyAtNanos;
        draining |= bytes() >= limitBytes
                && ageNanos > REMEASURE_NANOS
                && ageNanos / REMEASURE_ROUND_TRIPS > roundTripNanos;
    }

    /** The follower holds everything up to {@code index} durably. */
    void acknowledged(long index, long nowNanos) {
        long before = bytes();
        inFlight.freeTo(index);
        long freed = before - bytes();
        acknowledgedSinceBytes += freed;
        if (timedIndex != 0 && index >= timedIndex) {
            timedIndex = 0;
            measured(Math.max(1, nowNanos - timedAtNanos));
        }
        limitBytes = Math.min(targetBytes, limitBytes + (recovering ? freed / RECOVERY_DIVISOR : freed));
        recovering &= limitBytes < targetBytes;
        if (count() == 0) {
            limitBytes = Math.min(limitBytes, Math.max(INITIAL_BYTES, 2 * freed));
        }
    }

    private void measured(long elapsedNanos) {
        roundTripNanos = Math.min(roundTripNanos, elapsedNanos);
        long needed = (long) (GAIN * acknowledgedSinceBytes * roundTripNanos / elapsedNanos);
        long decayed = Math.max(initialBytes(), targetBytes - targetBytes / DECAY_DIVISOR);
        targetBytes = Math.min(maxBytes, Math.max(needed, decayed));
    }

    /** Lowers the limit to half of what is in flight, which was too much for the follower. */
    void shrink() {
        limitBytes = Math.min(limitBytes, Math.max(MIN_BYTES, bytes() / 2));
        recovering = true;
    }

    /** Everything beyond {@code index} was lost. */
    void dropAfter(long index) {
        inFlight.dropAfter(index);
        limitBytes = Math.min(limitBytes, INITIAL_BYTES);
        timedIndex = 0;
    }

    void clear() {
        dropAfter(0);
    }

    private long initialBytes() {
        return Math.min(INITIAL_BYTES, maxBytes);
    }

    @Override
    public String toString() {
        return count() == 0
                ? "no appends"
                : count() + " appends that end from " + inFlight.oldestIndex() + " to " + inFlight.newestIndex();
    }
}
