package io.flotilla.sim.deposed;

import static io.flotilla.wire.frame.ErrorCode.GROUP_ID_NOT_FOUND;
import static io.flotilla.wire.frame.ErrorCode.NONE;
import static io.flotilla.wire.frame.ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.DeleteShareGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeQueueRequest;
import io.flotilla.wire.message.DescribeQueueResponse;
import io.flotilla.wire.message.DescribeShareGroupOffsetsRequest;
import io.flotilla.wire.message.ReadShareStateRequest;
import io.flotilla.wire.message.ShareOffsetsRequest;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The share coordinator. At the successor, a share group moves on in one topic, and starts on another. */
final class ShareStates implements Subject {
    private static final String GROUP = "queue";
    private static final Partition FIRST = new Partition("first-queue", 0);
    private static final Partition SECOND = new Partition("second-queue", 0);

    private final DeposedCluster cluster;
    private final UUID secondId;

    ShareStates(DeposedCluster cluster) {
        this.cluster = cluster;
        cluster.produce(FIRST.topic(), cluster.createTopic(FIRST.topic(), Map.of()));
        this.secondId = cluster.createTopic(SECOND.topic(), Map.of());
        cluster.succeed(Groups.PARTITION, PlainRequests.seekQueue(GROUP, FIRST, 0));
    }

    @Override
    public String partition() {
        return "__share_group_state-0";
    }

    @Override
    public String partitionFor(ApiKey api) {
        return api == ApiKey.DELETE_SHARE_GROUP_OFFSETS || api == ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS
                ? Groups.PARTITION
                : partition();
    }

    @Override
    public void change() {
        cluster.succeed(Groups.PARTITION, PlainRequests.seekQueue(GROUP, FIRST, 1));
        cluster.succeed(Groups.PARTITION, PlainRequests.seekQueue(GROUP, SECOND, 0));
    }

    @Override
    public List<Probe<?>> probes() {
        var first = new DescribeShareGroupOffsetsRequest.Topic(FIRST.topic(), List.of(0));
        var second = new DeleteShareGroupOffsetsRequest.Topic(SECOND.topic());
        return List.of(
                new Probe<>(
                        () -> ShareOffsetsRequest.builder().groupId(GROUP).build(),
                        response -> response.positions().size(),
                        1,
                        2),
                new Probe<>(
                        () -> new DescribeShareGroupOffsetsRequest(
                                List.of(new DescribeShareGroupOffsetsRequest.Group(GROUP, List.of(first))), false),
                        response -> response.groups()
                                .get(0)
                                .topics()
                                .get(0)
                                .partitions()
                                .get(0)
                                .startOffset(),
                        0L,
                        1L),
                new Probe<>(
                        () -> new DescribeQueueRequest(GROUP),
                        response -> response.partitions().stream()
                                .filter(partition -> partition.topic().equals(FIRST.topic()))
                                .map(DescribeQueueResponse.Partition::ready)
                                .toList(),
                        List.of(1L),
                        List.of(0L)),
                Probe.ofErrors(
                        () -> new ReadShareStateRequest(GROUP, secondId, 0, 1, false, -1), GROUP_ID_NOT_FOUND, NONE),
                Probe.ofErrors(
                        () -> new DeleteShareGroupOffsetsRequest(GROUP, List.of(second)),
                        UNKNOWN_TOPIC_OR_PARTITION,
                        NONE));
    }
}
