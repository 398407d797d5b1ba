package io.flotilla.client.clustertest;

import io.flotilla.check.live.Ledger;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.clustertest.ReplicaReader.Replica;
import io.flotilla.client.connection.KafkaClient;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** One {@link ReplicaReader} for each broker that has replicas. For one thread. */
final class ReplicaReaders {
    private final Supplier<KafkaClient> connections;
    private final Placement placement;
    private final Map<TopicPartition, Ledger> ledgers;
    private final Map<Integer, ReplicaReader> byBroker = new TreeMap<>();

    ReplicaReaders(Supplier<KafkaClient> connections, Placement placement, Map<TopicPartition, Ledger> ledgers) {
        this.connections = connections;
        this.placement = placement;
        this.ledgers = ledgers;
    }

    /** Starts and stops readers as brokers get their first replica and lose their last. */
    void followMoves() {
        Set<Integer> brokers = placement.brokers();
        for (int broker : Set.copyOf(byBroker.keySet())) {
            if (!brokers.contains(broker)) {
                Optional.ofNullable(byBroker.remove(broker)).ifPresent(Worker::stop);
            }
        }
        for (int broker : brokers) {
            byBroker.computeIfAbsent(broker, added -> {
                ReplicaReader reader = new ReplicaReader(connections, broker, placement, ledgers);
                reader.start();
                return reader;
            });
        }
    }

    Optional<Replica> replica(TopicPartition partition, int broker) {
        return Optional.ofNullable(byBroker.get(broker)).flatMap(reader -> reader.replica(partition));
    }

    Collection<ReplicaReader> all() {
        return byBroker.values();
    }
}
