package io.flotilla.client.clustertest;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.MetadataResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Follows where the replicas and leaders are. Any thread may ask. */
final class Placement extends Worker {
    private static final long INTERVAL_MS = 500;
    /** A broker with stale metadata causes no error. */
    private static final int ANSWERS_PER_BROKER = 10;

    private final List<String> topics;
    private final Map<TopicPartition, MetadataResponse.Partition> partitions = new ConcurrentHashMap<>();
    private long answers;

    Placement(Supplier<KafkaClient> connections, List<String> topics) {
        super(connections);
        this.topics = topics;
    }

    @Override
    void step(KafkaClient kafka) {
        for (MetadataResponse.Topic topic : kafka.metadata(topics, false).topics()) {
            for (MetadataResponse.Partition partition : topic.partitions()) {
                // A broker that is cut off reports an earlier epoch.
                partitions.merge(
                        new TopicPartition(topic.name(), partition.partitionIndex()),
                        partition,
                        (old, now) -> now.leaderEpoch() >= old.leaderEpoch() ? now : old);
            }
        }
        succeeded();
        if (++answers % ANSWERS_PER_BROKER == 0) {
            kafka.switchBroker();
        }
        KafkaClient.pause(INTERVAL_MS);
    }

    Set<Integer> brokers() {
        return partitions.values().stream()
                .flatMap(partition -> partition.replicaNodes().stream())
                .collect(Collectors.toSet());
    }

    List<Integer> replicas(TopicPartition partition) {
        MetadataResponse.Partition known = partitions.get(partition);
        return known == null ? List.of() : known.replicaNodes();
    }

    /** Returns -1 for none. */
    int leader(TopicPartition partition) {
        MetadataResponse.Partition known = partitions.get(partition);
        return known == null ? -1 : known.leaderId();
    }
}
