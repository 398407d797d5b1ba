package io.flotilla.client.restore;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.CommittedOffsets;
import io.flotilla.client.groups.ShareOffsets;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.RestoreTopicResponse.Offset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Gives groups their saved offsets in one topic, in the partitions where they have none. Each call is one attempt. */
record OffsetRestore(KafkaClient client, MetadataResponse.Topic topic) {
    /** Throws {@link ClientException}, also if the group has members. */
    void restore(String group, List<Offset> offsets) {
        Map<TopicPartition, Long> missing = new TreeMap<>();
        Map<TopicPartition, String> metadata = new HashMap<>();
        for (Offset offset : offsets) {
            TopicPartition partition = new TopicPartition(topic.name(), offset.partition());
            missing.put(partition, offset.offset());
            metadata.put(partition, offset.metadata());
        }
        if (offsets.get(0).shared()) {
            start(group, missing);
        } else {
            commit(group, missing, metadata);
        }
    }

    private void commit(String group, Map<TopicPartition, Long> missing, Map<TopicPartition, String> metadata) {
        TopicDirectory directory = new TopicDirectory(List.of(topic));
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
