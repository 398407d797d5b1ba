package io.flotilla.client.queues;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.groups.ShareOffsets;
import io.flotilla.wire.message.RedriveGroups;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A share group and its dead-letter topic, which other groups may use too.
 *
 * @param readsCommitted whether the group skips the records of aborted transactions
 */
public record DeadLetterQueue(String group, String topic, boolean readsCommitted) {
    private static final String TOPIC = "errors.deadletterqueue.topic.name";

    /** Reads the group's settings. Returns nothing if they name no dead-letter topic. */
    public static Optional<DeadLetterQueue> find(KafkaClient client, String group) {
        Map<String, String> settings = new Configs(client).values(Configs.Resource.GROUP, group);
        return Optional.ofNullable(settings.get(TOPIC))
                .filter(topic -> !topic.isEmpty())
                .map(topic -> new DeadLetterQueue(
                        group, topic, "read_committed".equalsIgnoreCase(settings.get("share.isolation.level"))));
    }

    /** Like {@link #find}, but throws a {@link ClientException} that says what to do. */
    public static DeadLetterQueue of(KafkaClient client, String group) {
        return find(client, group)
                .orElseThrow(() -> ClientException.fatal(
                        new Groups(client).describe(group).type() == GroupType.SHARE
                                ? "group " + group + " keeps no dead letters; set its " + TOPIC
                                        + " with `flotilla group alter`"
                                : "group " + group + " is not a share group, so it has no dead letters"));
    }

    /** Returns the topics in which the group has a start offset, or nothing if the user may not describe the group. */
    Optional<Set<String>> topicsRead(KafkaClient client) {
        try {
            var offsets =
                    client.retrying(() -> new ShareOffsets(client, client.coordinator(group)).readAll(List.of(group)));
            return Optional.of(offsets.values().stream()
                    .flatMap(figures -> figures.starts().keySet().stream())
                    .map(TopicPartition::topic)
                    .collect(Collectors.toSet()));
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
