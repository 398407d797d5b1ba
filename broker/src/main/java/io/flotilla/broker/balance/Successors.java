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
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Where a stopping broker's leaderships should go, so that the balancer need not move them a second time. Immutable. */
@NullMarked
public record Successors(MetadataImage image, ConfigLayers layers, NodeSet unfit) {
    /** Returns a partition's replicas on fit, active brokers, one set for each rank of its topic's leader racks, the best first. */
    public List<Set<Integer>> of(PartitionId partition) {
        TopicInfo topic = image.topic(partition.topicId());
        if (topic == null || !topic.hasPartition(partition.partition())) {
            return List.of();
        }
        LeaderPreference preference = TopicProperties.LEADERS_PREFERENCE.value(topic.configs(), layers);
        SortedMap<Integer, Set<Integer>> byRank = new TreeMap<>();
        for (int id : topic.assignments().get(partition.partition()).target()) {
            BrokerInfo broker = image.brokers().get(id);
            if (broker != null && !unfit.contains(id) && image.balance().stateOf(id) == BrokerState.ACTIVE) {
                byRank.computeIfAbsent(preference.rank(broker.rack()), rank -> new TreeSet<>())
                        .add(id);
            }
        }
        return List.copyOf(byRank.values());
    }

    /** Returns the available brokers of the best rank that has any, or else all available replicas. */
    public Set<Integer> best(PartitionId partition, IntPredicate available) {
        TopicInfo topic = image.topic(partition.topicId());
        if (topic == null || !topic.hasPartition(partition.partition())) {
            return Set.of();
        }
        List<Integer> replicas = topic.assignments().get(partition.partition()).target();
        return Stream.<Collection<Integer>>concat(of(partition).stream(), Stream.of(replicas))
                .map(brokers -> brokers.stream().filter(available::test).collect(Collectors.toSet()))
                .filter(brokers -> !brokers.isEmpty())
                .findFirst()
                .orElse(Set.of());
    }
}
