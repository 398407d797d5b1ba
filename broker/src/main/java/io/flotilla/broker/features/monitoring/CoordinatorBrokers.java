package io.flotilla.broker.features.monitoring;

import io.flotilla.broker.balance.CoordinatorPlacement;
import io.flotilla.broker.balance.Successors;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.monitor.CoordinatorHealth;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.DescribeMemoryRequest;
import io.flotilla.wire.message.DescribeMemoryResponse;
import io.flotilla.wire.message.DescribeMemoryResponse.StateTopic;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Connects the placement of coordinators to this broker's replicas and peers. */
@NullMarked
record CoordinatorBrokers(BrokerParts parts, CoordinatorHealth coordinators) implements CoordinatorPlacement.Brokers {
    private static final long TIMEOUT_MS = 2_000;
    private static final short VERSION = 0;

    @Override
    public List<StateTopic> own() {
        return coordinators.stateTopics();
    }

    @Override
    public CompletableFuture<List<StateTopic>> ask(int broker) {
        if (broker == parts.config().nodeId()) {
            return CompletableFuture.completedFuture(own());
        }
        DescribeMemoryRequest request = DescribeMemoryRequest.builder().build();
        return parts.peers()
                .<DescribeMemoryResponse>call(broker, ApiKey.DESCRIBE_MEMORY, VERSION, request, TIMEOUT_MS)
                .thenApply(DescribeMemoryResponse::stateTopics);
    }

    @Override
    public Set<Integer> successors(PartitionId partition) {
        MetadataImage image = parts.metadata().image();
        return new Successors(image, parts.layers(image), parts.fitness().unfitBrokers())
                .of(partition).stream()
                        .flatMap(Set::stream)
                        .filter(broker -> broker != parts.config().nodeId()
                                && parts.view().isAlive(broker))
                        .collect(Collectors.toSet());
    }

    @Override
    public void handOver(PartitionId partition, Set<Integer> brokers) {
        ReplicaView replica = parts.replicas().get(partition);
        if (replica != null) {
            replica.loop()
                    .execute(() ->
                            replica.leadership().handOver(brokers::contains, "its coordinator does not fit the heap"));
        }
    }
}
