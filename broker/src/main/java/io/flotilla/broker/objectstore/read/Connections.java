package io.flotilla.broker.objectstore.read;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.log.remote.Origin;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Shares the connections to the store among partitions. A partition's only download takes any free thread, and further ones wait while
 * the limit is reached. Partitions whose last call hung get one download each, and no more than the limit together. So a partition with
 * many readers, or whose objects hang, cannot stop another. Lives on one loop.
 */
final class Connections {
    private static final int MAX_HUNG = 10_000;

    private static final class Share {
        int taken;

        final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>();

        boolean isUnused() {
            return taken == 0 && waiting.isEmpty();
        }
    }

    private final int limit;
    private final EventLoop loop;

    /** Only partitions that have or await a turn, the one served longest ago first. */
    private final Map<Origin, Share> shares = new LinkedHashMap<>();

    /** The partitions whose last call outlasted the timeout, oldest first. */
    private final Set<Origin> hung = new LinkedHashSet<>();

    /** By all partitions; never more than the threads. */
    private int taken;

    Connections(int limit, EventLoop loop) {
        this.limit = limit;
        this.loop = loop;
    }

    /** The threads for a limit. Beyond it, each partition whose objects hang holds only one. */
    static int threadsFor(int limit) {
        return 3 * limit;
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
        if (mayTake(partition, share)) {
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
            if (share.isUnused()) {
                shares.remove(partition);
            }
            turn.cancel(false);
        }
    }

    void release(Origin partition) {
        Share share = Objects.requireNonNull(shares.remove(partition));
        taken--;
        share.taken--;
        if (!share.isUnused()) {
            shares.put(partition, share);
        }
        grant();
    }

    /** A call of the partition has run for the whole timeout. */
    void hangs(Origin partition) {
        if (hung.add(partition) && hung.size() > MAX_HUNG) {
            hung.remove(hung.iterator().next());
        }
    }

    /** A call of the partition has ended within the timeout. */
    void answers(Origin partition) {
        if (hung.remove(partition)) {
            grant();
        }
    }

    private void grant() {
        Optional<Share> next;
        do {
            next = shares.entrySet().stream()
                    .filter(entry -> !entry.getValue().waiting.isEmpty() && mayTake(entry.getKey(), entry.getValue()))
                    .map(Map.Entry::getValue)
                    .min(Comparator.comparingInt(share -> share.taken));
            next.ifPresent(this::grantNext);
        } while (next.isPresent());
    }

    private boolean mayTake(Origin partition, Share share) {
        if (taken >= threadsFor(limit)) {
            return false;
        }
        return hung.contains(partition) ? share.taken == 0 && takenByHung() < limit : share.taken == 0 || hasSpare();
    }

    private int takenByHung() {
        int count = 0;
        for (Map.Entry<Origin, Share> entry : shares.entrySet()) {
            count += entry.getValue().taken > 0 && hung.contains(entry.getKey()) ? entry.getValue().taken : 0;
        }
        return count;
    }

    private void grantNext(Share share) {
        share.taken++;
        taken++;
        CompletableFuture<Void> next = share.waiting.remove();
        // In a task, so that a queue of downloads that end at once does not recurse.
        loop.execute(() -> next.complete(null));
    }
}
