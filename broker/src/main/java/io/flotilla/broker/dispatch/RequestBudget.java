package io.flotilla.broker.dispatch;

import io.flotilla.broker.memory.Lease;
import io.flotilla.broker.memory.MemoryPool;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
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

    /** Ends a turn in the pool's queue. Unlike {@code cancel}, completing with it succeeds for only one thread. */
    private static final CompletionException USES_RESERVE = new CompletionException(null);

    private record Claim(long bytes, ProduceTarget target, Consumer<Boolean> granted, CompletableFuture<Lease> turn) {}

    private final MemoryPool pool;
    /** Those in the pool's queue that could use the reserve. */
    private final Queue<Claim> waiting = new ConcurrentLinkedQueue<>();

    /** The partitions that have a produce in the reserve. */
    private final Set<ProduceTarget> inReserve = ConcurrentHashMap.newKeySet();

    RequestBudget(MemoryPool pool) {
        this.pool = pool;
    }

    /** Counts bytes without asking, so this may go over the limit. */
    void take(long bytes) {
        pool.add(bytes);
    }

    /** Counts bytes if any are left and nobody waits for them. */
    boolean tryTake(long bytes) {
        if (exhausted() || pool.hasWaiters()) {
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
        // The caller returns the bytes with give, so the lease is never closed.
        CompletableFuture<Lease> turn = pool.acquire(bytes);
        turn.thenRun(() -> granted.accept(false));
        if (target != null) {
            Claim claim = new Claim(bytes, target, granted, turn);
            waiting.add(claim);
            turn.whenComplete((lease, cancelled) -> waiting.remove(claim));
            grantReserve();
        }
    }

    void leaveReserve(ProduceTarget target) {
        inReserve.remove(target);
        grantReserve();
    }

    void give(long bytes) {
        pool.add(-bytes);
        if (!waiting.isEmpty() && !fitsReserve(pool.usedBytes() + bytes)) {
            grantReserve();
        }
    }

    boolean exhausted() {
        return pool.isFull();
    }

    boolean isHalfUsed() {
        return pool.usedBytes() >= pool.limitBytes() / 2;
    }

    /** The bytes that one partition may hold before its producers are limited to one request each. */
    long partitionShare() {
        return pool.limitBytes() / PARTITION_SHARES;
    }

    long used() {
        return pool.usedBytes();
    }

    private boolean fitsReserve(long bytes) {
        long limit = pool.limitBytes();
        return bytes - limit < limit / RESERVE_DIVISOR;
    }

    private void grantReserve() {
        for (Claim claim : waiting) {
            if (!fitsReserve(pool.usedBytes())) {
                return;
            }
            ProduceTarget target = claim.target();
            if (inReserve.contains(target) || !inReserve.add(target)) {
                continue;
            }
            if (!claim.turn().completeExceptionally(USES_RESERVE)) {
                waiting.remove(claim);
                // Another thread granted the claim, and may have passed over others because this place was taken.
                leaveReserve(target);
                return;
            }
            take(claim.bytes());
            claim.granted().accept(true);
        }
    }
}
