package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the replicas that a topic gains or loses with a new replication factor. No other replica moves. Racks come first, then an even
 * spread of the topic over the brokers.
 */
@NullMarked
final class ReplicationPlan {
    /** The brokers that are up, with their racks; the empty string for none. */
    private final SortedMap<Integer, String> racks = new TreeMap<>();

    /** The topic's replicas by broker, including what is planned so far. */
    private final Map<Integer, Integer> load = new HashMap<>();

    private ReplicationPlan(List<MetadataResponse.Broker> brokers, MetadataResponse.Topic topic) {
        brokers.forEach(broker -> racks.put(broker.nodeId(), broker.rack() == null ? "" : broker.rack()));
        topic.partitions()
                .forEach(partition -> partition.replicaNodes().forEach(id -> load.merge(id, 1, Integer::sum)));
    }

    /** Returns the brokers that take no new replica. One that does not tell counts as open, and the cluster has the last word. */
    static Set<Integer> cordonedBrokers(KafkaClient client) {
        Set<Integer> cordoned = new TreeSet<>();
        client.brokers()
                .<DescribeLogDirsResponse>askAll(probe -> probe.ask(new DescribeLogDirsRequest(List.of(), true)))
                .answers()
                .forEach((broker, answer) -> {
                    if (!answer.results().isEmpty()
                            && answer.results().stream().allMatch(DescribeLogDirsResponse.LogDir::isCordoned)) {
                        cordoned.add(broker);
                    }
                });
        return cordoned;
    }

    /** Returns the new replicas of each partition that changes. */
    static SortedMap<TopicPartition, List<Integer>> of(
            List<MetadataResponse.Broker> brokers, Set<Integer> cordoned, MetadataResponse.Topic topic, int factor) {
        if (factor < 1 || factor > brokers.size()) {
            throw ClientException.fatal(
                    "the replication factor must be 1 to %d, the number of brokers that are up, but was %d"
                            .formatted(brokers.size(), factor));
        }
        ReplicationPlan plan = new ReplicationPlan(brokers, topic);
        SortedMap<TopicPartition, List<Integer>> targets = new TreeMap<>();
        for (MetadataResponse.Partition partition : topic.partitions()) {
            if (partition.replicaNodes().size() != factor) {
                targets.put(
                        new TopicPartition(topic.name(), partition.partitionIndex()),
                        plan.resize(partition, factor, cordoned));
            }
        }
        return targets;
    }

    private List<Integer> resize(MetadataResponse.Partition partition, int factor, Set<Integer> cordoned) {
        List<Integer> replicas = new ArrayList<>(partition.replicaNodes());
        Integer preferredLeader = replicas.get(0);
        Comparator<Integer> byRack = Comparator.comparingLong(id -> inRackOf(id, replicas));
        Comparator<Integer> byLoad = Comparator.comparingInt(id -> load.getOrDefault(id, 0));
        while (replicas.size() < factor) {
            Integer added = racks.keySet().stream()
                    .filter(id -> !replicas.contains(id) && !cordoned.contains(id))
                    .min(byRack.thenComparing(byLoad))
                    .orElseThrow(() -> ClientException.fatal(
                            "too few brokers can take a replica, because all log directories are cordoned on "
                                    + Amounts.brokers(List.copyOf(cordoned))));
            replicas.add(added);
            load.merge(added, 1, Integer::sum);
        }
        while (replicas.size() > factor) {
            Integer removed = Collections.max(
                    replicas,
                    Comparator.comparing((Integer id) -> !partition.isrNodes().contains(id))
                            .thenComparing(id -> !id.equals(preferredLeader))
                            .thenComparing(byRack)
                            .thenComparing(byLoad));
            replicas.remove(/* element */ removed);
            load.merge(removed, -1, Integer::sum);
        }
        return replicas;
    }

    private long inRackOf(int broker, List<Integer> replicas) {
        String rack = racks.getOrDefault(broker, "");
        return replicas.stream().filter(id -> rack.equals(racks.get(id))).count();
    }
}
