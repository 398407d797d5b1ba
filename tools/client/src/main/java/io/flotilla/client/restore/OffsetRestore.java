package io.flotilla.client.restore;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.CommittedOffsets;
import io.flotilla.client.groups.ShareOffsets;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.RestoreTopicResponse.Offset;
import io.flotilla.wire.message.StartRuns;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Gives groups their saved offsets and starts in one topic, in the partitions where they have no offset. Each call is one attempt, and the
 * groups must come in the order of their ids. For one thread.
 */
final class OffsetRestore {
    private final KafkaClient client;
    private final MetadataResponse.Topic topic;
    private final TopicDirectory directory;

    /** By group: the starts to which later groups refer. */
    private final Map<String, StartRuns> spelledOut = new HashMap<>();

    OffsetRestore(KafkaClient client, MetadataResponse.Topic topic) {
        this.client = client;
        this.topic = topic;
        this.directory = new TopicDirectory(List.of(topic));
    }

    MetadataResponse.Topic topic() {
        return topic;
    }

    /** Throws {@link ClientException}, also if the group has members. */
    void restore(String group, List<Offset> entries) {
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        Map<TopicPartition, Long> starts = new TreeMap<>();
        Map<TopicPartition, String> metadata = new HashMap<>();
        for (Offset entry : entries) {
            StartRuns runs = startsIn(entry);
            runs.expand(topic.partitions().size()).forEach((number, start) -> starts.put(partition(number), start));
            // Only an offset creates a share group.
            if (runs.isEmpty() || entry.shared()) {
                offsets.put(partition(entry.partition()), entry.offset());
                metadata.put(partition(entry.partition()), entry.metadata());
            }
        }
        // The offsets go first, because a repeated restore would take a start for an offset that is there already.
        if (entries.getFirst().shared()) {
            start(group, offsets);
            setQueueStarts(group, starts);
        } else {
            commit(group, offsets, metadata);
            new CommittedOffsets(client, client.coordinator(group)).setStarts(group, starts, directory);
        }
    }

    private StartRuns startsIn(Offset entry) {
        if (entry.startsOf() != null) {
            return Objects.requireNonNull(spelledOut.get(entry.startsOf()));
        }
        return entry.starts().isEmpty()
                ? StartRuns.NONE
                : spelledOut.computeIfAbsent(entry.group(), group -> new StartRuns(entry.starts()));
    }

    private TopicPartition partition(int number) {
        return new TopicPartition(topic.name(), number);
    }

    /** Below format version 10, a share group takes starts only as offsets. */
    private void setQueueStarts(String group, Map<TopicPartition, Long> starts) {
        try {
            new CommittedOffsets(client, client.coordinator(group)).setStarts(group, starts, directory);
        } catch (ClientException e) {
            if (e.error() != ErrorCode.GROUP_ID_NOT_FOUND) {
                throw e;
            }
            start(group, starts);
        }
    }

    private void commit(String group, Map<TopicPartition, Long> missing, Map<TopicPartition, String> metadata) {
        CommittedOffsets coordinator = new CommittedOffsets(client, client.coordinator(group));
        missing.keySet()
                .removeAll(coordinator
                        .read(group, List.copyOf(missing.keySet()), directory)
                        .keySet());
        if (!missing.isEmpty()) {
            coordinator.commit(group, -1, "", missing, partition -> metadata.getOrDefault(partition, ""), directory);
        }
    }

    private void start(String group, Map<TopicPartition, Long> missing) {
        ShareOffsets coordinator = new ShareOffsets(client, client.coordinator(group));
        coordinator
                .readAll(List.of(group))
                .values()
                .forEach(figures -> missing.keySet().removeAll(figures.starts().keySet()));
        if (!missing.isEmpty()) {
            coordinator.reset(group, missing);
        }
    }
}
