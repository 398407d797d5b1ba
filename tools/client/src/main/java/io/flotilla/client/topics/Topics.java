package io.flotilla.client.topics;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What can be done with topics. */
public final class Topics {
    /** The timestamp that asks ListOffsets for the first offset of each partition. */
    public static final long EARLIEST = -2;

    /** The timestamp that asks ListOffsets for the offset after the last committed record of each partition. */
    public static final long LATEST = -1;

    /** Among authorized operations. */
    private static final int READ_BIT = 1 << 3;

    private final KafkaClient client;

    public Topics(KafkaClient client) {
        this.client = client;
    }

    /**
     * Creates a topic.
     *
     * @param partitions null for the cluster's default
     * @param replicationFactor likewise
     * @return the new topic's partitions and replication factor
     */
    public CreateTopicsResponse.Topic create(
            String name, Integer partitions, Integer replicationFactor, Map<String, String> configs) {
        return create(name, partitions, replicationFactor, configs, false);
    }

    /** Creates a topic, or only has the cluster check that it could. */
    public CreateTopicsResponse.Topic create(
            String name,
            Integer partitions,
            Integer replicationFactor,
            Map<String, String> configs,
            boolean validateOnly) {
        CreateTopicsRequest request = CreateTopicsRequest.builder()
                .topics(List.of(definition(name, partitions, replicationFactor, configs)))
                .validateOnly(validateOnly)
                .timeoutMs(client.timeoutMs())
                .build();
        return client.retrying(() -> {
            CreateTopicsResponse.Topic created =
                    client.call(request, CreateTopicsResponse.class).topics().get(0);
            client.check(
                    created.errorCode(),
                    "creating topic " + name,
                    created.errorMessage(),
                    Operation.CREATE.onTopic(name));
            return created;
        });
    }

    /** Describes a new topic for a request. Null stands for the cluster's default. */
    public static CreateTopicsRequest.Topic definition(
            String name, Integer partitions, Integer replicationFactor, Map<String, String> configs) {
        List<CreateTopicsRequest.Config> settings = configs.entrySet().stream()
                .map(entry -> CreateTopicsRequest.Config.builder()
                        .name(entry.getKey())
                        .value(entry.getValue())
                        .build())
                .toList();
        return CreateTopicsRequest.Topic.builder()
                .name(name)
                .numPartitions(partitions == null ? -1 : partitions)
                .replicationFactor(replicationFactor == null ? (short) -1 : replicationFactor.shortValue())
                .configs(settings)
                .build();
    }

    /** Deletes a topic with all its records. */
    public void delete(String name) {
        DeleteTopicsRequest request = DeleteTopicsRequest.builder()
                .topics(List.of(DeleteTopicsRequest.Topic.builder().name(name).build()))
                .topicNames(List.of(name))
                .timeoutMs(client.timeoutMs())
                .build();
        client.retrying(() -> {
            DeleteTopicsResponse.Topic deleted =
                    client.call(request, DeleteTopicsResponse.class).responses().get(0);
            client.check(
                    deleted.errorCode(),
                    "deleting topic " + name,
                    deleted.errorMessage(),
                    Operation.DELETE.onTopic(name));
            return null;
        });
    }

    /** False only if the cluster says that it has no such topic. */
    public boolean exists(String name) {
        return client.retrying(() -> client.metadata(List.of(name), false)).topics().stream()
                .noneMatch(topic -> topic.errorCode() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
    }

    /** Whether the brokers use this topic themselves; false if it does not exist. */
    public boolean isInternal(String name) {
        return client.retrying(() -> client.metadata(List.of(name), false)).topics().stream()
                .anyMatch(MetadataResponse.Topic::isInternal);
    }

    /** All topics, ordered by name. */
    public List<MetadataResponse.Topic> list() {
        return client.retrying(() -> client.metadata(null, false)).topics().stream()
                .sorted(Comparator.comparing(MetadataResponse.Topic::name))
                .toList();
    }

    /** One topic as it is now, also while partitions are without a leader. */
    public MetadataResponse.Topic describe(String name) {
        return client.retrying(() -> {
            MetadataResponse.Topic topic =
                    client.metadata(List.of(name), false).topics().get(0);
            if (topic.errorCode() != ErrorCode.LEADER_NOT_AVAILABLE.code()) {
                client.checkTopic(topic.errorCode(), name);
            }
            return topic;
        });
    }

    /** One topic with its offsets and sizes. */
    public TopicDetails details(String name) {
        return TopicInspector.inspect(client, List.of(describe(name)), partition -> true)
                .get(0);
    }

    /** One topic with the offsets of only these partitions. */
    public TopicDetails details(MetadataResponse.Topic topic, Set<Integer> withOffsets) {
        return TopicInspector.inspect(client, List.of(topic), partition -> withOffsets.contains(partition.partition()))
                .get(0);
    }

    /** Whether the user may read a topic. Unlike a fetch without the right, this puts no denial into the audit log. */
    public boolean mayRead(String name) {
        MetadataRequest request = MetadataRequest.builder()
                .topics(List.of(MetadataRequest.Topic.builder().name(name).build()))
                .allowAutoTopicCreation(false)
                .includeTopicAuthorizedOperations(true)
                .build();
        return (client.retrying(() -> client.call(request)).topics().getFirst().topicAuthorizedOperations() & READ_BIT)
                != 0;
    }

    /** Those of these topics that exist and that the user may describe. */
    public List<MetadataResponse.Topic> existing(Collection<String> names) {
        return names.isEmpty()
                ? List.of()
                : client.retrying(() -> client.metadata(List.copyOf(names), false)).topics().stream()
                        .filter(topic -> !topic.partitions().isEmpty())
                        .toList();
    }

    /** Topics with all their offsets. */
    public List<TopicDetails> details(List<MetadataResponse.Topic> topics, boolean withSizes) {
        return topics.isEmpty() ? List.of() : TopicInspector.inspect(client, topics, partition -> true, withSizes);
    }

    /** All topics with their sizes, ordered by name. Leaves out offsets, which are costly for many partitions. */
    public List<TopicDetails> sizes() {
        return sizes(list());
    }

    /** Like {@link #sizes()}, for only these topics. */
    public List<TopicDetails> sizes(List<MetadataResponse.Topic> topics) {
        return TopicInspector.inspect(client, topics, partition -> false);
    }

    /** Like {@link #sizes()}, for one partition. */
    public TopicDetails.Partition size(TopicPartition partition) {
        MetadataResponse.Topic whole = describe(partition.topic());
        MetadataResponse.Topic part = MetadataResponse.Topic.builder()
                .name(whole.name())
                .topicId(whole.topicId())
                .partitions(whole.partitions().stream()
                        .filter(each -> each.partitionIndex() == partition.partition())
                        .toList())
                .build();
        if (part.partitions().isEmpty()) {
            throw ClientException.noSuchPartition(
                    whole.name(), partition.partition(), whole.partitions().size());
        }
        return sizes(List.of(part)).get(0).partitions().get(0);
    }

    /**
     * Returns partitions of a topic, in order, and fails for one that it does not have.
     *
     * @param numbers empty for all
     */
    public List<TopicPartition> partitions(String name, Collection<Integer> numbers) {
        List<TopicPartition> all = new TopicDirectory(List.of(describe(name))).partitions();
        for (int number : numbers) {
            if (number < 0 || number >= all.size()) {
                throw ClientException.noSuchPartition(name, number, all.size());
            }
        }
        return all.stream()
                .filter(partition -> numbers.isEmpty() || numbers.contains(partition.partition()))
                .toList();
    }
}
