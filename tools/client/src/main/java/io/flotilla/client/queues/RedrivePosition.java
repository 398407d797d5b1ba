package io.flotilla.client.queues;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.TransactionalProducer;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How far redrives have come in one partition of a dead-letter topic. It is stored as a consumer group's offset, whose metadata is the
 * number of remembered offsets.
 *
 * @param offset of the first letter that no redrive has sent
 * @param rememberedFrom the letters from here to {@code offset} are sent, but a later letter may repeat them; see {@link SentLetters}
 */
record RedrivePosition(long offset, long rememberedFrom) {
    RedrivePosition {
        rememberedFrom = Math.clamp(rememberedFrom, offset - RecentLetters.MAX_LETTERS, offset);
    }

    static RedrivePosition at(long offset) {
        return new RedrivePosition(offset, offset);
    }

    /** Returns this position in a partition whose records below {@code start} are deleted. */
    RedrivePosition notBelow(long start) {
        return new RedrivePosition(Math.max(offset, start), Math.max(rememberedFrom, start));
    }

    TransactionalProducer.Offset stored() {
        return new TransactionalProducer.Offset(
                offset, rememberedFrom == offset ? "" : Long.toString(offset - rememberedFrom));
    }

    private static RedrivePosition of(long offset, @Nullable String metadata) {
        return metadata != null && metadata.matches("[0-9]{1,9}")
                ? new RedrivePosition(offset, offset - Long.parseLong(metadata))
                : at(offset);
    }

    /**
     * Reads the positions in those partitions of the directory that have one.
     *
     * @param stable whether to wait for the outcome of a redrive's open transaction
     */
    static Map<TopicPartition, RedrivePosition> read(
            KafkaClient client, String group, TopicDirectory directory, boolean stable) {
        List<OffsetFetchRequest.GroupTopic> topics = TopicPartition.nest(
                directory.partitions(),
                TopicPartition::partition,
                (topic, numbers) -> new OffsetFetchRequest.GroupTopic(topic, directory.id(topic), numbers));
        OffsetFetchRequest request = OffsetFetchRequest.builder()
                .requireStable(stable)
                .groups(List.of(OffsetFetchRequest.Group.builder()
                        .groupId(group)
                        .topics(topics)
                        .build()))
                .build();
        return client.brokers()
                .askCoordinator(
                        group,
                        coordinator -> in(
                                client,
                                client.call(coordinator, request).groups().getFirst(),
                                directory));
    }

    private static Map<TopicPartition, RedrivePosition> in(
            KafkaClient client, OffsetFetchResponse.Group group, TopicDirectory directory) {
        String doing = "reading the offsets of group " + group.groupId();
        client.check(group.errorCode(), doing, null, Operation.DESCRIBE.onGroup(group.groupId()));
        Map<TopicPartition, RedrivePosition> positions = new HashMap<>();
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
                    positions.put(
                            new TopicPartition(name, partition.partitionIndex()),
                            of(partition.committedOffset(), partition.metadata()));
                }
            }
        }
        return positions;
    }
}
