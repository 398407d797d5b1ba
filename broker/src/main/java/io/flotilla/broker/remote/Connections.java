package io.flotilla.broker.remote;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.log.remote.Origin;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Shares the connections to the store among partitions. A partition's only download never waits for a turn, and further ones wait while
 * the limit is reached. So a partition with many readers, or whose objects hang, cannot stop another. Lives on one loop.
 */
final class Connections {
    private static final class Share {
        /** At least one while any wait. */
        int taken;

        final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    }

    private final int limit;
    private final EventLoop loop;

    /** Only partitions that have taken a turn. */
    private final Map<Origin, Share> shares = new LinkedHashMap<>();

    /** By all partitions. What exceeds the threads waits in their queue. */
    private int taken;

    Connections(int limit, EventLoop loop) {
        this.limit = limit;
        this.loop = loop;
    }

    /** The threads for a limit. Beyond it, each partition whose objects hang holds only one. */
    static int threadsFor(int limit) {
        return 2 * limit;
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
        if (mayTake(share)) {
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
        taken--;
        share.taken--;
        shares.values().stream()
                .filter(other -> !other.waiting.isEmpty() && mayTake(other))
                .min(Comparator.comparingInt(other -> other.taken))
                .ifPresent(this::grantNext);
        if (share.taken == 0) {
            shares.remove(partition);
        }
    }

    private boolean mayTake(Share share) {
        return share.taken == 0 || hasSpare();
    }

    private void grantNext(Share share) {
        share.taken++;
        taken++;
        CompletableFuture<Void> next = share.waiting.remove();
        // In a task, so that a queue of downloads that end at once does not recurse.
        loop.execute(() -> next.complete(null));
    }
}
