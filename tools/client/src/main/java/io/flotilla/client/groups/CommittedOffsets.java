package io.flotilla.client.groups;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FirstOffsets;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import io.flotilla.wire.message.StartRuns;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The committed offsets that one coordinator keeps. Each call is one attempt.
 *
 * @param stable whether a read fails, retriably, while a transaction may still change an offset
 */
@NullMarked
public record CommittedOffsets(KafkaClient client, int coordinator, boolean stable) {
    private static final int FIRST_VERSION_WITH_MANY_GROUPS = 8;

    public CommittedOffsets(KafkaClient client, int coordinator) {
        this(client, coordinator, false);
    }

    /** Returns a group's offsets for those of the partitions that have one. */
    public SortedMap<TopicPartition, Long> read(
            String group, List<TopicPartition> partitions, TopicDirectory directory) {
        List<OffsetFetchRequest.GroupTopic> topics = TopicPartition.nest(
                partitions,
                TopicPartition::partition,
                (topic, numbers) -> new OffsetFetchRequest.GroupTopic(topic, directory.id(topic), numbers));
        return topics.isEmpty()
                ? new TreeMap<>()
                : offsets(fetch(List.of(group), topics).get(0), directory);
    }

    /** A group's positions in one topic. A broker without starts has only offsets. */
    public record Positions(Set<Integer> withOffset, StartRuns starts) {}

    /** Returns the positions of each group in a topic, by its id. Leaves out the groups that have none there, or that the user may not describe. */
    public Map<String, Positions> positions(List<String> groups, String topic, TopicDirectory directory) {
        Map<String, Positions> found = new HashMap<>();
        for (OffsetFetchResponse.Group group : fetch(groups, null, true)) {
            if (group.errorCode() != ErrorCode.GROUP_AUTHORIZATION_FAILED.code()) {
                client.check(group.errorCode(), "reading the offsets of group " + group.groupId(), null);
            }
            for (OffsetFetchResponse.GroupTopic each : group.topics()) {
                if (each.name().equals(topic) || each.topicId().equals(directory.id(topic))) {
                    Set<Integer> withOffset = each.partitions().stream()
                            .filter(partition -> partition.committedOffset() >= 0)
                            .map(OffsetFetchResponse.GroupPartition::partitionIndex)
                            .collect(Collectors.toSet());
                    found.put(group.groupId(), new Positions(withOffset, new StartRuns(each.starts())));
                }
            }
        }
        return found;
    }

    /** Sets where a group starts in partitions without an offset, or moves those starts forward. */
    public void setStarts(String group, Map<TopicPartition, Long> starts, TopicDirectory directory) {
        if (!starts.isEmpty()) {
            commit(group, -1, FirstOffsets.MEMBER_ID, starts, directory);
        }
    }

    /** Returns all offsets of each group, by its id. */
    Map<String, SortedMap<TopicPartition, Long>> readAll(List<String> groups, TopicDirectory directory) {
        Map<String, SortedMap<TopicPartition, Long>> offsets = new HashMap<>();
        fetch(groups, null).forEach(group -> offsets.put(group.groupId(), offsets(group, directory)));
        return offsets;
    }

    /** Returns the partitions in which a group has committed metadata with its offset. */
    Set<TopicPartition> withMetadata(String group, TopicDirectory directory) {
        OffsetFetchResponse.Group answer = fetch(List.of(group), null).get(0);
        client.check(
                answer.errorCode(), "reading the offsets of group " + group, null, Operation.DESCRIBE.onGroup(group));
        return answer.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(each ->
                                !Objects.requireNonNullElse(each.metadata(), "").isEmpty())
                        .map(each -> new TopicPartition(
                                directory.name(topic.name(), topic.topicId()), each.partitionIndex())))
                .collect(Collectors.toSet());
    }

    /** Returns the topics in which each group has offsets, by its id. Works with Kafka 2 as well. */
    public Map<String, Set<String>> topics(List<String> groups, TopicDirectory directory) {
        Map<String, Set<String>> topics = new HashMap<>();
        if (client.connection(coordinator).versionOf(ApiKey.OFFSET_FETCH) >= FIRST_VERSION_WITH_MANY_GROUPS) {
            readAll(groups, directory)
                    .forEach((group, offsets) -> topics.put(
                            group,
                            offsets.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet())));
            return topics;
        }
        for (String group : groups) {
            OffsetFetchResponse response = client.call(
                    coordinator,
                    OffsetFetchRequest.builder().groupId(group).topics(null).build());
            client.check(
                    response.errorCode(),
                    "reading the offsets of group " + group,
                    null,
                    Operation.DESCRIBE.onGroup(group));
            topics.put(
                    group,
                    response.topics().stream()
                            .map(OffsetFetchResponse.Topic::name)
                            .collect(Collectors.toSet()));
        }
        return topics;
    }

    /** Commits as a member, or with generation -1 and an empty member id for a group without members. */
    void commit(
            String group, int generation, String member, Map<TopicPartition, Long> offsets, TopicDirectory directory) {
        commit(group, generation, member, offsets, partition -> "", directory);
    }

    /** Commits each offset with the text that its consumer keeps with it. */
    public void commit(
            String group,
            int generation,
            String member,
            Map<TopicPartition, Long> offsets,
            Function<TopicPartition, String> metadata,
            TopicDirectory directory) {
        OffsetCommitRequest request = OffsetCommitRequest.builder()
                .groupId(group)
                .generationIdOrMemberEpoch(generation)
                .memberId(member)
                .topics(TopicPartition.nest(
                        offsets.keySet(),
                        partition -> new OffsetCommitRequest.Partition(
                                partition.partition(),
                                Objects.requireNonNull(offsets.get(partition)),
                                -1,
                                metadata.apply(partition)),
                        (topic, partitions) -> new OffsetCommitRequest.Topic(topic, directory.id(topic), partitions)))
                .build();
        for (var topic : client.call(coordinator, request).topics()) {
            for (var partition : topic.partitions()) {
                client.check(
                        partition.errorCode(),
                        "committing offsets of group " + group,
                        null,
                        Operation.READ.onGroup(group),
                        Operation.READ.onTopic(directory.name(topic.name(), topic.topicId())));
            }
        }
    }

    private List<OffsetFetchResponse.Group> fetch(
            List<String> groups, @Nullable List<OffsetFetchRequest.GroupTopic> topics) {
        return fetch(groups, topics, false);
    }

    private List<OffsetFetchResponse.Group> fetch(
            List<String> groups, @Nullable List<OffsetFetchRequest.GroupTopic> topics, boolean startsAsRuns) {
        OffsetFetchRequest request = OffsetFetchRequest.builder()
                .requireStable(stable)
                .startsAsRuns(startsAsRuns)
                .groups(groups.stream()
                        .map(id -> OffsetFetchRequest.Group.builder()
                                .groupId(id)
                                .topics(topics)
                                .build())
                        .toList())
                .build();
        return client.call(coordinator, request).groups();
    }

    private SortedMap<TopicPartition, Long> offsets(OffsetFetchResponse.Group group, TopicDirectory directory) {
        String doing = "reading the offsets of group " + group.groupId();
        client.check(group.errorCode(), doing, null, Operation.DESCRIBE.onGroup(group.groupId()));
        SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
        for (OffsetFetchResponse.GroupTopic topic : group.topics()) {
            String name = directory.name(topic.name(), topic.topicId());
            for (OffsetFetchResponse.GroupPartition partition : topic.partitions()) {
                client.check(
                        partition.errorCode(),
                        doing,
                        null,
                        Operation.DESCRIBE.onGroup(group.groupId()),
                        Operation.DESCRIBE.onTopic(name));
                if (partition.committedOffset() >= 0) {
                    offsets.put(new TopicPartition(name, partition.partitionIndex()), partition.committedOffset());
                }
            }
        }
        return offsets;
    }
}
