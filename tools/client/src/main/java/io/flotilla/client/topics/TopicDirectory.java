package io.flotilla.client.topics;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** The ids and partition leaders of some topics at one moment. Immutable. */
@NullMarked
public final class TopicDirectory {
    private final Map<String, UUID> ids = new HashMap<>();
    private final Map<UUID, String> names = new HashMap<>();
    private final SortedMap<TopicPartition, Integer> leaders = new TreeMap<>();

    public TopicDirectory(List<MetadataResponse.Topic> topics) {
        for (MetadataResponse.Topic topic : topics) {
            ids.put(topic.name(), topic.topicId());
            names.put(topic.topicId(), topic.name());
            for (MetadataResponse.Partition partition : topic.partitions()) {
                leaders.put(new TopicPartition(topic.name(), partition.partitionIndex()), partition.leaderId());
            }
        }
    }

    /** Looks up the named topics together, and waits until all their partitions have leaders. */
    public static TopicDirectory of(KafkaClient client, Collection<String> topics) {
        List<String> names = topics.stream().distinct().toList();
        Map<String, MetadataResponse.Topic> ready = new HashMap<>();
        if (names.size() > 1) {
            client.retrying(() -> client.metadata(names, false)).topics().stream()
                    .filter(topic -> topic.errorCode() == ErrorCode.NONE.code()
                            && topic.partitions().stream().allMatch(partition -> partition.leaderId() >= 0))
                    .forEach(topic -> ready.put(topic.name(), topic));
        }
        return new TopicDirectory(names.stream()
                .map(name -> ready.computeIfAbsent(name, waiting -> client.topic(name, false)))
                .toList());
    }

    /** Like {@link #of}, for the topics of these partitions. */
    public static TopicDirectory covering(KafkaClient client, Collection<TopicPartition> partitions) {
        return of(client, partitions.stream().map(TopicPartition::topic).toList());
    }

    /** All partitions, in order. */
    public List<TopicPartition> partitions() {
        return List.copyOf(leaders.keySet());
    }

    /** Returns the number of a topic's partitions; 0 if it was not looked up. */
    public int partitionCount(String topic) {
        var ofTopic = leaders.subMap(new TopicPartition(topic, 0), new TopicPartition(topic, Integer.MAX_VALUE));
        return ofTopic.isEmpty() ? 0 : ofTopic.lastKey().partition() + 1;
    }

    public UUID id(String topic) {
        UUID id = ids.get(topic);
        if (id == null) {
            throw new IllegalArgumentException("topic " + topic + " was not looked up");
        }
        return id;
    }

    /** The name of a topic in a response, whose newer versions carry only the id. An unknown id stands for itself. */
    public String name(String nameOrEmpty, UUID id) {
        return nameOrEmpty.isEmpty() ? names.getOrDefault(id, id.toString()) : nameOrEmpty;
    }

    /** The leader's broker id, or -1 if the partition has none or does not exist. */
    public int leader(TopicPartition partition) {
        return leaders.getOrDefault(partition, -1);
    }

    /** Groups partitions by their leader. Leaves out those that have none or do not exist. */
    public SortedMap<Integer, List<TopicPartition>> byLeader(Collection<TopicPartition> partitions) {
        SortedMap<Integer, List<TopicPartition>> byLeader = new TreeMap<>();
        for (TopicPartition partition : partitions) {
            int leader = leader(partition);
            if (leader >= 0) {
                byLeader.computeIfAbsent(leader, id -> new ArrayList<>()).add(partition);
            }
        }
        return byLeader;
    }
}
