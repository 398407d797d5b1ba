package io.flotilla.broker.request;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** Bytes of requests in flight over all connections, and the connections that wait for some, in order. Thread-safe. */
@NullMarked
final class RequestBudget {
    private static final int PARTITION_SHARES = 8;

    private record Claim(long bytes, Runnable granted) {}

    private final long limit;
    private final AtomicLong used = new AtomicLong();
    private final Queue<Claim> waiting = new ConcurrentLinkedQueue<>();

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

    /** Counts bytes as soon as any are left, after those who wait already. Then runs the task, on any thread. */
    void takeWhenAvailable(long bytes, Runnable granted) {
        waiting.add(new Claim(bytes, granted));
        // Bytes given back before the claim was added woke nobody.
        grant();
    }

    void give(long bytes) {
        if (used.addAndGet(-bytes) < limit) {
            grant();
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
            next.granted().run();
        }
    }
}
