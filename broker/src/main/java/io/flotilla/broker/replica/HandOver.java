package io.flotilla.broker.replica;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.upkeep.Slices;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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

    // How many leaderships each broker has been offered, of one topic and in all. The replicas' loops share them.
    private final Map<Share, Integer> offeredOfTopic = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> offered = new ConcurrentHashMap<>();

    private record Share(UUID topicId, int broker) {}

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
                if (offerToLeastLoaded(replica, brokers, stays)) {
                    return true;
                }
            }
        }
        return replica.group().handOver(stays, REASON);
    }

    /** Spreads each topic, so that no broker has to load all coordinators or serve all of a busy topic. */
    private boolean offerToLeastLoaded(Replica replica, Set<Integer> brokers, IntPredicate stays) {
        UUID topicId = replica.id().topicId();
        Comparator<Integer> byLoad = Comparator.<Integer>comparingInt(
                        broker -> offeredOfTopic.getOrDefault(new Share(topicId, broker), 0))
                .thenComparingInt(broker -> offered.getOrDefault(broker, 0));
        List<Integer> left = new ArrayList<>(brokers);
        while (!left.isEmpty()) {
            Integer broker = Collections.min(left, byLoad);
            if (replica.group().handOver(stays.and(broker::equals), REASON)) {
                offeredOfTopic.merge(new Share(topicId, broker), 1, Integer::sum);
                offered.merge(broker, 1, Integer::sum);
                return true;
            }
            left.remove(broker);
        }
        return false;
    }

    private void watch(List<Replica> going, long deadlineNanos, CompletableFuture<Void> done) {
        if (going.stream().noneMatch(Replica::isLeading) || clock.nanoTime() - deadlineNanos >= 0) {
            done.complete(null);
        } else {
            loop.schedule(() -> watch(going, deadlineNanos, done), LOOK_MS);
        }
    }
}
