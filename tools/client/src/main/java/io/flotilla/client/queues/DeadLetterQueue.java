package io.flotilla.client.queues;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.groups.ShareOffsets;
import io.flotilla.client.records.Fetcher;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.RedriveGroups;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A share group and the topics that hold its dead letters.
 *
 * @param topics its built-in dead-letter topics that the user may describe, then the one that it names, which other groups may use too
 * @param readsCommitted whether the group skips the records of aborted transactions
 */
public record DeadLetterQueue(String group, List<String> topics, boolean readsCommitted) {
    private static final String TOPIC = "errors.deadletterqueue.topic.name";

    /** Like {@link #read}, but throws a {@link ClientException} if there are no topics and the group is no share group. */
    public static DeadLetterQueue of(KafkaClient client, String group) {
        DeadLetterQueue queue = read(client, group);
        if (queue.topics.isEmpty() && new Groups(client).describe(group).type() != GroupType.SHARE) {
            throw ClientException.fatal("group " + group + " is not a share group, so it has no dead letters");
        }
        return queue;
    }

    /** Reads the group's settings, and looks for its topics. */
    static DeadLetterQueue read(KafkaClient client, String group) {
        DeadLetterQueue named = named(client, group);
        return new DeadLetterQueue(
                group,
                Stream.concat(builtInTopics(client, group).stream(), named.topics.stream())
                        .toList(),
                named.readsCommitted);
    }

    /** Returns the queue with only the topic that the group names, if that exists. */
    static DeadLetterQueue named(KafkaClient client, String group) {
        Map<String, String> settings = new Configs(client).values(Configs.Resource.GROUP, group);
        return new DeadLetterQueue(
                group,
                Stream.ofNullable(settings.get(TOPIC))
                        .filter(topic -> !topic.isEmpty() && exists(client, topic))
                        .toList(),
                "read_committed".equalsIgnoreCase(settings.get("share.isolation.level")));
    }

    private static boolean exists(KafkaClient client, String topic) {
        try {
            return new Topics(client).exists(topic);
        } catch (ClientException e) {
            throw e.needing(Right.Operation.READ);
        }
    }

    /** Returns those of a group that the user may describe. They outlive the group. */
    public static List<String> builtInTopics(KafkaClient client, String group) {
        return new Topics(client)
                .list().stream()
                        .map(MetadataResponse.Topic::name)
                        .filter(name -> BuiltInDeadLetterTopic.parse(name)
                                .filter(topic -> topic.isOf(group))
                                .isPresent())
                        .toList();
    }

    /** Returns the id that a built-in topic's name abbreviates to this short form. Only its letters have the whole id. */
    public static Optional<String> idBehind(KafkaClient client, String shortForm) {
        List<String> topics = new Topics(client)
                .list().stream()
                        .map(MetadataResponse.Topic::name)
                        .filter(name -> BuiltInDeadLetterTopic.parse(name)
                                .filter(topic -> topic.group().equals(shortForm) && !topic.isOf(shortForm))
                                .isPresent())
                        .toList();
        Fetcher fetcher = new Fetcher(client, topics, Isolation.READ_UNCOMMITTED);
        List<TopicPartition> partitions = fetcher.directory().partitions();
        fetcher.assign(new Offsets(client).at(partitions, new Position.Start()));
        fetcher.stopAt(new Offsets(client).at(partitions, new Position.End()));
        List<String> ids = new ArrayList<>();
        while (ids.isEmpty() && !fetcher.isDone()) {
            fetcher.pollNearest((partition, letter) -> !ids.add(DeadLetter.groupOf(letter)), warning -> {});
        }
        return ids.stream().findFirst();
    }

    /** Returns the group's stored start offsets, or nothing if the user may not describe the group. */
    Optional<Map<TopicPartition, Long>> startOffsets(KafkaClient client) {
        try {
            var offsets =
                    client.retrying(() -> new ShareOffsets(client, client.coordinator(group)).readAll(List.of(group)));
            Map<TopicPartition, Long> starts = new HashMap<>();
            offsets.values().forEach(figures -> starts.putAll(figures.starts()));
            return Optional.of(starts);
        } catch (ClientException e) {
            if (e.isDenial()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** The id of the consumer group that stores the progress of redrives, and their transactional id. */
    public String redriveId() {
        return RedriveGroups.of(group);
    }
}
