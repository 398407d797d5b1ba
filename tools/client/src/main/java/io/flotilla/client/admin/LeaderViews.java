package io.flotilla.client.admin;

import io.flotilla.wire.message.MetadataResponse;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.NullMarked;

/** Merges the Metadata responses of several brokers. A broker omits the leaders and in-sync replicas that it cannot reach. */
@NullMarked
final class LeaderViews {
    /** The newest epoch wins, and within it the leader's own view. */
    private static final BinaryOperator<View> BETTER =
            BinaryOperator.maxBy(Comparator.comparingInt((View view) -> view.partition.leaderEpoch())
                    .thenComparing(view -> view.partition.leaderId() == view.broker)
                    .thenComparingInt(view -> view.partition.isrNodes().size()));

    private final Map<Key, View> best = new HashMap<>();

    private record Key(UUID topic, int partition) {}

    private record View(int broker, MetadataResponse.Partition partition) {}

    /** @param responses by broker id */
    LeaderViews(Map<Integer, MetadataResponse> responses) {
        responses.forEach((broker, response) -> {
            for (MetadataResponse.Topic topic : response.topics()) {
                for (MetadataResponse.Partition partition : topic.partitions()) {
                    best.merge(
                            new Key(topic.topicId(), partition.partitionIndex()), new View(broker, partition), BETTER);
                }
            }
        });
    }

    /** Returns the best view of a partition, or the given one if no response has it. */
    MetadataResponse.Partition of(MetadataResponse.Topic topic, MetadataResponse.Partition partition) {
        View view = best.get(new Key(topic.topicId(), partition.partitionIndex()));
        return view == null ? partition : view.partition;
    }
}
