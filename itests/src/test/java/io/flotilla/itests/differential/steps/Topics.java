package io.flotilla.itests.differential.steps;

import io.flotilla.itests.differential.client.Client;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;

/** A sequence's topics on one broker, which all families share. Methods take and return full names. */
public final class Topics {
    /** The id of no topic. */
    public static final Uuid UNKNOWN_ID = new Uuid(7, 7);

    private final Client client;
    private final Map<String, Integer> partitions = new TreeMap<>();
    /** A deleted topic keeps its last id here, so that steps send stale ids. */
    private final Map<String, Uuid> ids = new HashMap<>();

    private final Map<Uuid, String> roles = new HashMap<>();

    private final Map<String, Integer> incarnations = new HashMap<>();

    /** Whether a request has added partitions to a topic. */
    public boolean grown;

    /** Whether a request has asked to delete records. */
    public boolean trimmed;

    private Topics(Client client) {
        this.client = client;
    }

    public static Topics of(Client client) {
        return client.state(Topics.class, () -> new Topics(client));
    }

    /** Draws one of three topics, which may not exist. */
    public String any() {
        return client.name(client.dice().oneOf("a", "a", "a", "b", "b", "c"));
    }

    /** Draws a topic, which it creates if need be; rarely, a name that is unknown or invalid. */
    public String usual() {
        String topic = any();
        String odd =
                client.dice().oneOf(any(), client.name("unknown"), client.name("unknown"), client.name("in valid"), "");
        return client.dice().chance(92) ? ensure(topic) : odd;
    }

    /** Draws a partition that a usual topic has; rarely, one that it lacks. */
    public int partition() {
        return client.dice().mostly(client.dice().oneOf(0, 0, 1), 2, 99, -1);
    }

    /** Creates the topic with two partitions unless it exists. Nothing is compared. */
    public String ensure(String topic) {
        if (!exists(topic)) {
            var request = new CreateTopicsRequestData().setTimeoutMs(30_000);
            request.topics()
                    .add(new CreatableTopic().setName(topic).setNumPartitions(2).setReplicationFactor((short) 1));
            client.quietly(request, CreateTopicsResponseData.class);
            refresh(List.of(topic));
        }
        return topic;
    }

    public boolean exists(String topic) {
        return partitions.containsKey(topic);
    }

    /** Returns 0 for a topic that does not exist. */
    public int partitions(String topic) {
        return partitions.getOrDefault(topic, 0);
    }

    public Uuid id(String topic) {
        return ids.getOrDefault(topic, UNKNOWN_ID);
    }

    Set<String> existing() {
        return partitions.keySet();
    }

    /** Learns what became of topics that were created, grown or deleted, and waits until their partitions have leaders. */
    public void refresh(List<String> topics) {
        if (topics.isEmpty()) {
            return;
        }
        client.settle();
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(topics.stream()
                        .distinct()
                        .map(name -> new MetadataRequestTopic().setName(name))
                        .toList());
        for (var topic : client.quietly(request, MetadataResponseData.class).topics()) {
            if (topic.partitions().isEmpty()) {
                partitions.remove(topic.name());
            } else {
                partitions.put(topic.name(), topic.partitions().size());
                ids.put(topic.name(), topic.topicId());
            }
        }
        for (String topic : topics) {
            if (exists(topic)) {
                name(topic);
                client.await("the partitions have leaders", () -> isLed(topic, request));
            }
        }
    }

    /** Kafka answers first, and then asks its controller on another channel than that of forwarded requests. So one barrier may overtake. */
    void refreshAfterAutomaticCreation(List<String> topics) {
        if (!topics.isEmpty()) {
            client.settle();
            refresh(topics);
        }
    }

    private void name(String topic) {
        String shortName = topic.substring(client.name("").length());
        roles.computeIfAbsent(id(topic), id -> "topic " + shortName + incarnations.merge(topic, 1, Integer::sum));
        client.role(id(topic), roles.get(id(topic)));
    }

    private boolean isLed(String topic, MetadataRequestData metadata) {
        var asked = new ListOffsetsTopic()
                .setName(topic)
                .setPartitions(IntStream.range(0, partitions(topic))
                        .mapToObj(index -> new ListOffsetsPartition()
                                .setPartitionIndex(index)
                                .setTimestamp(-1))
                        .toList());
        var request = new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(asked));
        return client.quietly(request, ListOffsetsResponseData.class).topics().get(0).partitions().stream()
                        .allMatch(partition -> partition.errorCode() == 0)
                && client.quietly(metadata, MetadataResponseData.class).topics().find(topic).partitions().stream()
                        .allMatch(partition -> !partition.isrNodes().isEmpty());
    }
}
