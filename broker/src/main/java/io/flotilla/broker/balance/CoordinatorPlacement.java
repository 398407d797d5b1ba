package io.flotilla.broker.balance;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.LeaderTransfer;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.DescribeMemoryResponse.Coordinator;
import io.flotilla.wire.message.DescribeMemoryResponse.StateTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps coordinators on brokers that have the heap for them. One that waits for heap moves to a replica with more, and the balancer does
 * not move it back while it would wait again. Thread-safe.
 */
@NullMarked
public final class CoordinatorPlacement {
    /** A successor needs this part more than a failed load took, so that nothing moves among equally full brokers. */
    private static final int MARGIN_PARTS = 16;

    /** What the placement needs from the cluster. Any thread may call it. */
    public interface Brokers {
        /** Returns this broker's coordinators. */
        List<StateTopic> own();

        /** Asks any broker for its coordinators. The list is empty if its release does not tell. */
        CompletableFuture<List<StateTopic>> ask(int broker);

        /** Returns the other replicas of a partition that are alive and would keep its leadership. */
        Set<Integer> successors(PartitionId partition);

        /** Hands this broker's leadership to one of the brokers, if any can take it. */
        void handOver(PartitionId partition, Set<Integer> brokers);
    }

    private final Supplier<MetadataImage> metadata;
    private final Brokers brokers;

    public CoordinatorPlacement(Supplier<MetadataImage> metadata, Brokers brokers) {
        this.metadata = metadata;
        this.brokers = brokers;
    }

    /** Hands over this broker's coordinators that wait for heap. Asks no other broker unless one waits. Never fails. */
    public CompletableFuture<?> relieve() {
        Map<Integer, CompletableFuture<List<StateTopic>>> asked = new HashMap<>();
        List<CompletableFuture<?>> moves = new ArrayList<>();
        for (StateTopic own : brokers.own()) {
            TopicInfo topic = metadata.get().topic(own.name());
            for (Coordinator coordinator : own.coordinators()) {
                if (topic != null && coordinator.waiting()) {
                    long tooFewBytes = Math.max(coordinator.bytes(), own.loadableBytes());
                    PartitionId partition = new PartitionId(topic.id(), coordinator.partition());
                    moves.add(move(partition, own.name(), tooFewBytes + tooFewBytes / MARGIN_PARTS, asked));
                }
            }
        }
        return CompletableFuture.allOf(moves.toArray(CompletableFuture<?>[]::new));
    }

    /** @param asked the answers of this round, by broker */
    private CompletableFuture<?> move(
            PartitionId partition,
            String topic,
            long neededBytes,
            Map<Integer, CompletableFuture<List<StateTopic>>> asked) {
        List<CompletableFuture<Optional<Integer>>> offers = new ArrayList<>();
        for (int broker : brokers.successors(partition)) {
            offers.add(asked.computeIfAbsent(broker, brokers::ask)
                    .thenApply(answer -> find(answer, topic)
                            .filter(there -> there.loadableBytes() > neededBytes)
                            .map(there -> broker))
                    .exceptionally(failure -> Optional.empty()));
        }
        return Futures.all(offers).thenAccept(answers -> {
            Set<Integer> roomy = new TreeSet<>();
            answers.forEach(offer -> offer.ifPresent(roomy::add));
            if (!roomy.isEmpty()) {
                brokers.handOver(partition, roomy);
            }
        });
    }

    /** Refuses to transfer a coordinator to a broker that may lack the heap, except for maintenance or a decommission. */
    public LeaderTransfer restrict(LeaderTransfer transfer) {
        return (partition, from, to, reason) -> mayMove(partition, from, to)
                .thenCompose(allowed -> allowed
                        ? transfer.transfer(partition, from, to, reason)
                        : completedFuture(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE));
    }

    private CompletableFuture<Boolean> mayMove(PartitionId partition, int from, int to) {
        MetadataImage image = metadata.get();
        TopicInfo topic = image.topic(partition.topicId());
        if (topic == null
                || find(brokers.own(), topic.name()).isEmpty()
                || image.balance().stateOf(from) != BrokerState.ACTIVE) {
            return completedFuture(true);
        }
        return brokers.ask(from)
                .thenCombine(
                        brokers.ask(to),
                        (source, target) -> find(source, topic.name())
                                .flatMap(here -> find(target, topic.name()).map(there -> fits(here, partition, there)))
                                .orElse(true))
                .exceptionally(failure -> false);
    }

    /** The size of a coordinator is unknown until it has loaded. */
    private static boolean fits(StateTopic source, PartitionId partition, StateTopic target) {
        return source.coordinators().stream()
                .filter(coordinator -> coordinator.partition() == partition.partition())
                .anyMatch(coordinator -> coordinator.loaded() && coordinator.bytes() <= target.loadableBytes());
    }

    private static Optional<StateTopic> find(List<StateTopic> topics, String name) {
        return topics.stream().filter(topic -> topic.name().equals(name)).findFirst();
    }
}
