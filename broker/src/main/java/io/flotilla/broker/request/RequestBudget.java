package io.flotilla.broker.request;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Bytes of requests in flight over all connections, and the connections that wait for some, in order. While the budget is exhausted, a
 * reserve on top of it admits one produce at a time for each partition. A stalled partition thus takes one place in the reserve and
 * keeps it, and a healthy one uses its place again and again. Thread-safe.
 */
@NullMarked
final class RequestBudget {
    private static final int PARTITION_SHARES = 8;

    /** The reserve is the limit divided by this. */
    private static final int RESERVE_DIVISOR = 4;

    private record Claim(long bytes, @Nullable ProduceTarget target, Consumer<Boolean> granted) {}

    private final long limit;
    private final AtomicLong used = new AtomicLong();
    private final Queue<Claim> waiting = new ConcurrentLinkedQueue<>();

    /** The partitions that have a produce in the reserve. */
    private final Set<ProduceTarget> inReserve = ConcurrentHashMap.newKeySet();

    RequestBudget(long limit) {
        this.limit = limit;
    }

    /** Counts bytes without asking, so this may go over the limit. */
    void take(long bytes) {
        used.addAndGet(bytes);
    }

    /** Counts bytes if any are left and nobody waits for them. */
    boolean tryTake(long bytes) {
        if (exhausted() || !waiting.isEmpty()) {
            return false;
        }
        take(bytes);
        return true;
    }

    /**
     * Counts bytes as soon as any are left, after those who wait already, or as soon as the target's place in the reserve is free.
     *
     * @param target null if unknown, which rules out the reserve
     * @param granted runs on any thread. It gets whether the bytes took the place, which then needs a {@link #leaveReserve}
     */
    void takeWhenAvailable(long bytes, @Nullable ProduceTarget target, Consumer<Boolean> granted) {
        waiting.add(new Claim(bytes, target, granted));
        // Bytes given back before the claim was added woke nobody.
        grant();
        grantReserve();
    }

    void leaveReserve(ProduceTarget target) {
        inReserve.remove(target);
        grantReserve();
    }

    void give(long bytes) {
        long left = used.addAndGet(-bytes);
        if (left < limit) {
            grant();
        }
        if (fitsReserve(left) && !fitsReserve(left + bytes)) {
            grantReserve();
        }
    }

    boolean exhausted() {
        return used.get() >= limit;
    }

    boolean isHalfUsed() {
        return used.get() >= limit / 2;
    }

    /** The bytes that one partition may hold before its producers are limited to one request each. */
    long partitionShare() {
        return limit / PARTITION_SHARES;
    }

    long used() {
        return used.get();
    }

    private void grant() {
        while (!exhausted()) {
            Claim next = waiting.poll();
            if (next == null) {
                return;
            }
            take(next.bytes());
            next.granted().accept(false);
        }
    }

    private boolean fitsReserve(long bytes) {
        return bytes - limit < limit / RESERVE_DIVISOR;
    }

    private void grantReserve() {
        for (Claim claim : waiting) {
            if (!fitsReserve(used.get())) {
                return;
            }
            ProduceTarget target = claim.target();
            if (target == null || inReserve.contains(target) || !inReserve.add(target)) {
                continue;
            }
            if (!waiting.remove(claim)) {
                // Another thread granted the claim, and may have passed over others because this place was taken.
                leaveReserve(target);
                return;
            }
            take(claim.bytes());
            claim.granted().accept(true);
        }
    }
}
