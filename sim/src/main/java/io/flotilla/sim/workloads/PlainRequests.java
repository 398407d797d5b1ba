package io.flotilla.sim.workloads;

import io.flotilla.check.Partition;
import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterShareGroupOffsetsRequest;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.DeleteRecordsRequest;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.record.RecordBatchBuilder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Requests for one partition, of clients without producer id and fetch session. */
@NullMarked
public final class PlainRequests {
    /** A version of OffsetCommit that names topics. */
    public static final int COMMIT_VERSION = 8;

    /** A version of OffsetFetch that names topics. */
    public static final int OFFSET_FETCH_VERSION = 9;

    private static final int FETCH_BYTES = 1 << 20;

    private PlainRequests() {}

    /** Returns a request with one record of zeros, for all replicas to acknowledge. */
    public static ProduceRequest produce(
            SimClient client, UUID topicId, Partition partition, int valueBytes, int timeoutMs) {
        return produce(client, topicId, partition, null, valueBytes, timeoutMs);
    }

    /** Like {@link #produce(SimClient, UUID, Partition, int, int)}, with a key. */
    public static ProduceRequest produce(
            SimClient client, UUID topicId, Partition partition, byte @Nullable [] key, int valueBytes, int timeoutMs) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
            builder.append(client.process().millis(), key, new byte[valueBytes]);
            return ProduceRequest.builder()
                    .acks((short) -1)
                    .timeoutMs(timeoutMs)
                    .topicData(List.of(ProduceRequest.Topic.builder()
                            .topicId(topicId)
                            .partitionData(List.of(new ProduceRequest.Partition(partition.number(), builder.build())))
                            .build()))
                    .build();
        }
    }

    /** Returns a commit for a group without members, in {@link #COMMIT_VERSION}. */
    public static OffsetCommitRequest commit(String group, Partition partition, long offset) {
        var position = OffsetCommitRequest.Partition.builder()
                .partitionIndex(partition.number())
                .committedOffset(offset)
                .build();
        return OffsetCommitRequest.builder()
                .groupId(group)
                .topics(List.of(OffsetCommitRequest.Topic.builder()
                        .name(partition.topic())
                        .partitions(List.of(position))
                        .build()))
                .build();
    }

    /** Returns a request for a group's stable offset, in {@link #OFFSET_FETCH_VERSION}. */
    public static OffsetFetchRequest fetchOffset(String group, Partition partition) {
        return OffsetFetchRequest.builder()
                .requireStable(true)
                .groups(List.of(OffsetFetchRequest.Group.builder()
                        .groupId(group)
                        .topics(List.of(OffsetFetchRequest.GroupTopic.builder()
                                .name(partition.topic())
                                .partitionIndexes(List.of(partition.number()))
                                .build()))
                        .build()))
                .build();
    }

    /** Returns the error of the response to {@link #fetchOffset}. */
    public static int errorOf(OffsetFetchResponse response) {
        short error = response.groups().get(0).errorCode();
        return error != ErrorCode.NONE.code() ? error : partitionOf(response).errorCode();
    }

    /** Returns the offset in a successful response to {@link #fetchOffset}; -1 if the group has none. */
    public static long committedOffset(OffsetFetchResponse response) {
        return partitionOf(response).committedOffset();
    }

    private static OffsetFetchResponse.GroupPartition partitionOf(OffsetFetchResponse response) {
        return response.groups().get(0).topics().get(0).partitions().get(0);
    }

    /** Returns a request that sets the start offset of a share group without members. */
    public static AlterShareGroupOffsetsRequest seekQueue(String group, Partition partition, long offset) {
        var position = new AlterShareGroupOffsetsRequest.Partition(partition.number(), offset);
        return new AlterShareGroupOffsetsRequest(
                group, List.of(new AlterShareGroupOffsetsRequest.Topic(partition.topic(), List.of(position))));
    }

    /** Returns the topics to create so that these partitions exist. */
    public static List<CreateTopicsRequest.Topic> topicsOf(List<Partition> partitions, int replicas) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        partitions.forEach(partition -> counts.merge(partition.topic(), partition.number() + 1, Math::max));
        return counts.entrySet().stream()
                .map(count -> CreateTopicsRequest.Topic.builder()
                        .name(count.getKey())
                        .numPartitions(count.getValue())
                        .replicationFactor((short) replicas)
                        .build())
                .toList();
    }

    /** Returns a request that deletes the records below an offset. */
    public static DeleteRecordsRequest deleteRecords(Partition partition, long offset, int timeoutMs) {
        var below = new DeleteRecordsRequest.Partition(partition.number(), offset);
        return new DeleteRecordsRequest(
                List.of(new DeleteRecordsRequest.Topic(partition.topic(), List.of(below))), timeoutMs);
    }

    /** Returns a request that does not wait for records. */
    public static FetchRequest fetch(UUID topicId, Partition partition, long offset) {
        return FetchRequest.builder()
                .maxBytes(FETCH_BYTES)
                .topics(List.of(FetchRequest.Topic.builder()
                        .topicId(topicId)
                        .partitions(List.of(FetchRequest.Partition.builder()
                                .partition(partition.number())
                                .fetchOffset(offset)
                                .partitionMaxBytes(FETCH_BYTES)
                                .build()))
                        .build()))
                .build();
    }

    /** Returns the partition of the response to {@link #fetch}, or null after any error. */
    public static FetchResponse.@Nullable Partition fetched(@Nullable FetchResponse response) {
        if (response == null || response.errorCode() != ErrorCode.NONE.code()) {
            return null;
        }
        FetchResponse.Partition answer =
                response.responses().get(0).partitions().get(0);
        return answer.errorCode() == ErrorCode.NONE.code() ? answer : null;
    }
}
