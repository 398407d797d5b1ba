package io.flotilla.broker.replica;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Hands over what a broker leads before it stops, and gives the others a moment to take it. */
public final class HandOver {
    private static final long LOOK_MS = 20;

    private final Collection<Replica> replicas;
    private final EventLoop loop;
    private final Clock clock;

    /** @param replicas those on this broker */
    public HandOver(Collection<Replica> replicas, EventLoop loop, Clock clock) {
        this.replicas = replicas;
        this.loop = loop;
        this.clock = clock;
    }

    /** Completes when somebody has taken over all that anybody wants to, or at the deadline. */
    public CompletableFuture<Void> run(long deadlineNanos) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        begin().thenAccept(going -> watch(going, deadlineNanos, done));
        return done;
    }

    /** Completes with the replicas that somebody is taking over. */
    private CompletableFuture<List<Replica>> begin() {
        List<CompletableFuture<Replica>> asked = new ArrayList<>();
        for (Replica replica : replicas) {
            asked.add(CompletableFuture.supplyAsync(() -> replica.group().handOver() ? replica : null, replica.loop()));
        }
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new)).thenApply(all -> asked.stream()
                .map(CompletableFuture::join)
                .filter(Objects::nonNull)
                .toList());
    }

    private void watch(List<Replica> going, long deadlineNanos, CompletableFuture<Void> done) {
        if (going.stream().noneMatch(Replica::isLeading) || clock.nanoTime() - deadlineNanos >= 0) {
            done.complete(null);
        } else {
            loop.schedule(() -> watch(going, deadlineNanos, done), LOOK_MS);
        }
    }
}
