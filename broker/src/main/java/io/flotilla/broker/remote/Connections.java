package io.flotilla.broker.remote;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.log.remote.Origin;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Shares the reader threads, and so the connections to the store, among partitions. Neither one partition nor read-ahead may take all,
 * so a partition with many readers, or whose objects hang, delays only itself. Lives on one loop.
 */
final class Connections {
    /** One connection in this many is kept for others. */
    private static final int RESERVE = 10;

    private static final class Share {
        /** At most the limit, and equal to it while any wait. */
        int taken;

        final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    }

    private final int limit;
    private final EventLoop loop;

    /** Only partitions that have taken a turn. */
    private final Map<Origin, Share> shares = new HashMap<>();

    /** By all partitions. What exceeds the threads waits in their queue. */
    private int taken;

    Connections(int threads, EventLoop loop) {
        this.limit = Math.max(1, threads - Math.max(1, threads / RESERVE));
        this.loop = loop;
    }

    /** Whether read-ahead may take another. */
    boolean hasSpare() {
        return taken < limit;
    }

    int taken(Origin partition) {
        Share share = shares.get(partition);
        return share == null ? 0 : share.taken;
    }

    /** Completes when the partition may run another download. Call {@link #release} after that download. */
    CompletableFuture<Void> take(Origin partition) {
        Share share = shares.computeIfAbsent(partition, key -> new Share());
        CompletableFuture<Void> turn = new CompletableFuture<>();
        if (share.taken < limit) {
            share.taken++;
            taken++;
            turn.complete(null);
        } else {
            share.waiting.add(turn);
        }
        return turn;
    }

    /** Cancels a turn that still waits. */
    @SuppressWarnings("CollectionUndefinedEquality") // identity is meant
    void cancel(Origin partition, CompletableFuture<Void> turn) {
        Share share = shares.get(partition);
        if (share != null && share.waiting.remove(turn)) {
            turn.cancel(false);
        }
    }

    void release(Origin partition) {
        Share share = Objects.requireNonNull(shares.get(partition));
        CompletableFuture<Void> next = share.waiting.poll();
        if (next != null) {
            // In a task, so that a queue of downloads that end at once does not recurse.
            loop.execute(() -> next.complete(null));
            return;
        }
        taken--;
        if (--share.taken == 0) {
            shares.remove(partition);
        }
    }
}
