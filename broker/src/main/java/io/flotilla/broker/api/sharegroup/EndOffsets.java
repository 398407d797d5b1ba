package io.flotilla.broker.api.sharegroup;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.membership.TopicPartitions;
import io.flotilla.broker.internaltopic.BrokerChannel;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListOffsetsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Asks the leaders of partitions for their high watermarks, one request for each leader. Thread-safe. */
public final class EndOffsets {
    private static final long LATEST = -1;

    private final LeaderTable leaders;
    private final BrokerChannel channel;

    public EndOffsets(LeaderTable leaders, BrokerChannel channel) {
        this.leaders = leaders;
        this.channel = channel;
    }

    /** Returns the offsets of those partitions whose leader told them. Never fails. */
    CompletableFuture<Map<PartitionId, Long>> of(Collection<PartitionId> partitions, MetadataImage image) {
        Map<Integer, List<PartitionId>> byLeader = new TreeMap<>();
        for (PartitionId partition : partitions) {
            LeaderTable.Leader leader = leaders.leader(partition);
            if (leader != null && image.topic(partition.topicId()) != null) {
                byLeader.computeIfAbsent(leader.brokerId(), id -> new ArrayList<>())
                        .add(partition);
            }
        }
        return Futures.gather(List.copyOf(byLeader.entrySet()), led -> ask(led.getKey(), led.getValue(), image))
                .thenApply(answers -> {
                    Map<PartitionId, Long> ends = new HashMap<>();
                    answers.forEach(topics -> topics.forEach(topic -> collect(topic, image, ends)));
                    return ends;
                });
    }

    private CompletableFuture<List<ListOffsetsResponse.Topic>> ask(
            int leader, List<PartitionId> partitions, MetadataImage image) {
        ListOffsetsRequest request = ListOffsetsRequest.builder()
                .replicaId(-1)
                .topics(TopicPartitions.byTopic(
                        partitions,
                        (id, numbers) -> new ListOffsetsRequest.Topic(
                                image.topic(id).name(),
                                numbers.stream()
                                        .map(number -> new ListOffsetsRequest.Partition(number, -1, LATEST))
                                        .toList())))
                .build();
        return channel.<ListOffsetsResponse>call(leader, ApiKey.LIST_OFFSETS, request)
                .handle((response, failure) -> failure == null ? response.topics() : List.of());
    }

    private static void collect(ListOffsetsResponse.Topic topic, MetadataImage image, Map<PartitionId, Long> ends) {
        for (ListOffsetsResponse.Partition partition : topic.partitions()) {
            if (partition.errorCode() == ErrorCode.NONE.code()) {
                ends.put(
                        new PartitionId(image.topic(topic.name()).id(), partition.partitionIndex()),
                        partition.offset());
            }
        }
    }
}
