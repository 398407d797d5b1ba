package io.flotilla.broker.replica;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.upkeep.Slices;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntPredicate;

/** Hands over what a broker leads before it stops, and gives the others a moment to take it. */
public final class HandOver {
    private static final long LOOK_MS = 20;
    private static final String REASON = "it is stopping";

    private final Collection<Replica> replicas;
    private final Function<PartitionId, List<Set<Integer>>> successors;
    private final EventLoop loop;
    private final Clock clock;

    /**
     * @param replicas those on this broker
     * @param successors the brokers to try before any other, the best first; called on the replicas' loops
     */
    public HandOver(
            Collection<Replica> replicas,
            Function<PartitionId, List<Set<Integer>>> successors,
            EventLoop loop,
            Clock clock) {
        this.successors = successors;
        this.replicas = replicas;
        this.loop = loop;
        this.clock = clock;
    }

    /**
     * Completes when somebody has taken over all that anybody wants to, or at the deadline.
     *
     * @param stopping brokers that get no leadership, because they would only have to pass it on
     */
    public CompletableFuture<Void> run(Set<Integer> stopping, long deadlineNanos) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Slices.<Replica, Replica>collect(
                        replicas, Replica::loop, replica -> handOver(replica, stopping) ? replica : null)
                .thenAccept(going -> watch(going, deadlineNanos, done));
        return done;
    }

    private boolean handOver(Replica replica, Set<Integer> stopping) {
        IntPredicate stays = broker -> !stopping.contains(broker);
        if (replica.isLeading()) {
            for (Set<Integer> brokers : successors.apply(replica.id())) {
                if (replica.group().handOver(stays.and(brokers::contains), REASON)) {
                    return true;
                }
            }
        }
        return replica.group().handOver(stays, REASON);
    }

    private void watch(List<Replica> going, long deadlineNanos, CompletableFuture<Void> done) {
        if (going.stream().noneMatch(Replica::isLeading) || clock.nanoTime() - deadlineNanos >= 0) {
            done.complete(null);
        } else {
            loop.schedule(() -> watch(going, deadlineNanos, done), LOOK_MS);
        }
    }
}
