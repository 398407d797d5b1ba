package io.flotilla.broker.balance;

import io.flotilla.broker.config.properties.LeaderPreference;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.message.BrokerState;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Where a leadership should go when its broker stops or fails, so that the balancer need not move it a second time. The cluster metadata
 * follows {@code default.leaders.preference}. Immutable.
 */
@NullMarked
public record Successors(MetadataImage image, ConfigLayers layers, NodeSet unfit) {
    /** Returns a partition's replicas on fit, active brokers, one set for each rank of its leader racks, the best first. */
    public List<Set<Integer>> of(PartitionId partition) {
        IntUnaryOperator ranks = ranks(partition);
        SortedMap<Integer, Set<Integer>> byRank = new TreeMap<>();
        for (int id : replicas(partition)) {
            if (image.brokers().containsKey(id) && !unfit.contains(id) && isActive(id)) {
                byRank.computeIfAbsent(ranks.applyAsInt(id), rank -> new TreeSet<>())
                        .add(id);
            }
        }
        return List.copyOf(byRank.values());
    }

    /** Returns each broker's {@link LeaderPreference#rank} for a partition, fit or not. A broker that is not active counts as unlisted. */
    public IntUnaryOperator ranks(PartitionId partition) {
        LeaderPreference preference = preference(partition);
        return id -> {
            BrokerInfo broker = image.brokers().get(id);
            return preference.rank(broker != null && isActive(id) ? broker.rack() : null);
        };
    }

    LeaderPreference preference(PartitionId partition) {
        TopicInfo topic = image.topic(partition.topicId());
        return TopicProperties.LEADERS_PREFERENCE.value(topic == null ? Map.of() : topic.configs(), layers);
    }

    private boolean isActive(int broker) {
        return image.balance().stateOf(broker) == BrokerState.ACTIVE;
    }

    /** Without a preference, the metadata has nothing to spread, and goes to whichever voter has most of its log. */
    private List<Integer> replicas(PartitionId partition) {
        if (partition.equals(PartitionId.METADATA)) {
            return preference(partition).isNone() ? List.of() : image.metadataVoters();
        }
        TopicInfo topic = image.topic(partition.topicId());
        return topic == null || !topic.hasPartition(partition.partition())
                ? List.of()
                : topic.assignments().get(partition.partition()).target();
    }

    /** Returns the available brokers of the best rank that has any, or else all available replicas. */
    public Set<Integer> best(PartitionId partition, IntPredicate available) {
        return Stream.<Collection<Integer>>concat(of(partition).stream(), Stream.of(replicas(partition)))
                .map(brokers -> brokers.stream().filter(available::test).collect(Collectors.toSet()))
                .filter(brokers -> !brokers.isEmpty())
                .findFirst()
                .orElse(Set.of());
    }
}
