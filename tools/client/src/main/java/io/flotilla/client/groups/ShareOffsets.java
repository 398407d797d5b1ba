package io.flotilla.client.groups;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.message.AlterShareGroupOffsetsRequest;
import io.flotilla.wire.message.AlterShareGroupOffsetsResponse;
import io.flotilla.wire.message.DescribeShareGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeShareGroupOffsetsResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** The start offsets of the share groups of one coordinator. Each call is one attempt. */
@NullMarked
public record ShareOffsets(KafkaClient client, int coordinator) {
    /** A group's figures, for the partitions where they are known. */
    public record Figures(Map<TopicPartition, Long> starts, Map<TopicPartition, Long> lags) {}

    /** Returns the figures of each group, by its id. */
    public Map<String, Figures> readAll(List<String> groups) {
        DescribeShareGroupOffsetsRequest request = new DescribeShareGroupOffsetsRequest(
                groups.stream()
                        .map(id -> new DescribeShareGroupOffsetsRequest.Group(id, null))
                        .toList(),
                false);
        Map<String, Figures> figures = new HashMap<>();
        for (var group : client.call(coordinator, request).groups()) {
            client.check(
                    group.errorCode(),
                    "reading the offsets of group " + group.groupId(),
                    group.errorMessage(),
                    Operation.DESCRIBE.onGroup(group.groupId()));
            figures.put(group.groupId(), figures(group));
        }
        return figures;
    }

    private static Figures figures(DescribeShareGroupOffsetsResponse.Group group) {
        Figures figures = new Figures(new HashMap<>(), new HashMap<>());
        for (var topic : group.topics()) {
            for (var partition : topic.partitions()) {
                TopicPartition name = new TopicPartition(topic.topicName(), partition.partitionIndex());
                if (partition.errorCode() == 0 && partition.startOffset() >= 0) {
                    figures.starts().put(name, partition.startOffset());
                }
                if (partition.errorCode() == 0 && partition.lag() >= 0) {
                    figures.lags().put(name, partition.lag());
                }
            }
        }
        return figures;
    }

    /** Restarts a group without members at these offsets. */
    public void reset(String group, Map<TopicPartition, Long> offsets) {
        AlterShareGroupOffsetsRequest request = new AlterShareGroupOffsetsRequest(
                group,
                TopicPartition.nest(
                        offsets.keySet(),
                        partition -> new AlterShareGroupOffsetsRequest.Partition(
                                partition.partition(), Objects.requireNonNull(offsets.get(partition))),
                        AlterShareGroupOffsetsRequest.Topic::new));
        AlterShareGroupOffsetsResponse response = client.call(coordinator, request);
        String doing = "setting the offsets of group " + group;
        client.check(response.errorCode(), doing, response.errorMessage(), Operation.READ.onGroup(group));
        for (var topic : response.responses()) {
            topic.partitions()
                    .forEach(partition -> client.check(
                            partition.errorCode(),
                            doing,
                            partition.errorMessage(),
                            Operation.READ.onGroup(group),
                            Operation.READ.onTopic(topic.topicName())));
        }
    }
}
