package io.flotilla.sim.deposed;

import static io.flotilla.wire.frame.ErrorCode.GROUP_ID_NOT_FOUND;
import static io.flotilla.wire.frame.ErrorCode.NONE;

import io.flotilla.check.Partition;
import io.flotilla.sim.security.RequiredRights;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.wire.message.ConsumerGroupDescribeRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.DeleteGroupsRequest;
import io.flotilla.wire.message.DescribeGroupHistoryRequest;
import io.flotilla.wire.message.DescribeGroupPauseRequest;
import io.flotilla.wire.message.DescribeGroupPauseResponse;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeLagRequest;
import io.flotilla.wire.message.DescribeLagResponse;
import io.flotilla.wire.message.DescribeQueueStartsRequest;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.JoinGroupRequest;
import io.flotilla.wire.message.ListGroupsRequest;
import io.flotilla.wire.message.ListGroupsResponse;
import io.flotilla.wire.message.ListIdleGroupsRequest;
import io.flotilla.wire.message.ListIdleGroupsResponse;
import io.flotilla.wire.message.ListReadersRequest;
import io.flotilla.wire.message.ListReadersResponse;
import io.flotilla.wire.message.OffsetDeleteRequest;
import io.flotilla.wire.message.ShareGroupDescribeRequest;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupDescribeRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** The group coordinator. At the successor, one group commits further, and a group of each kind gets its first member. */
final class Groups implements Subject {
    static final String PARTITION = "__consumer_offsets-0";

    private static final Partition INPUT = new Partition("input", 0);
    private static final Partition LATER = new Partition("later", 0);
    private static final String READER = "reader";

    private final DeposedCluster cluster;
    private final UUID inputId;

    Groups(DeposedCluster cluster) {
        this.cluster = cluster;
        this.inputId = cluster.createTopic(INPUT.topic(), Map.of());
        cluster.createTopic(LATER.topic(), Map.of());
        cluster.succeed(
                DeposedCluster.METADATA,
                FindCoordinatorRequest.builder()
                        .coordinatorKeys(List.of(READER))
                        .build());
        cluster.succeed(PARTITION, PlainRequests.commit(READER, INPUT, 1));
    }

    @Override
    public String partition() {
        return PARTITION;
    }

    @Override
    public void change() {
        cluster.succeed(PARTITION, PlainRequests.commit(READER, INPUT, 2));
        cluster.succeed(PARTITION, PlainRequests.commit(READER, LATER, 2));
        cluster.succeed(PARTITION, PlainRequests.commit("new reader", INPUT, 3));
        cluster.succeed(DeposedCluster.METADATA, ConfigRequests.group(READER, Map.of("paused", "true")));
        List<String> topics = List.of(INPUT.topic());
        cluster.succeed(
                PARTITION,
                JoinGroupRequest.builder()
                        .groupId("classic")
                        .groupInstanceId("m")
                        .sessionTimeoutMs(60_000)
                        .rebalanceTimeoutMs(60_000)
                        .protocolType("connect")
                        .protocols(List.of(new JoinGroupRequest.Protocol("default", new byte[0])))
                        .build());
        cluster.succeed(
                PARTITION,
                ConsumerGroupHeartbeatRequest.builder()
                        .groupId("consumer")
                        .memberId("m")
                        .rebalanceTimeoutMs(60_000)
                        .topicPartitions(List.of())
                        .subscribedTopicNames(topics)
                        .build());
        cluster.succeed(PARTITION, new ShareGroupHeartbeatRequest("share", "m", 0, null, topics));
        var subtopology = StreamsGroupHeartbeatRequest.Subtopology.builder().sourceTopics(topics);
        cluster.succeed(PARTITION, (StreamsGroupHeartbeatRequest)
                RequiredRights.joinStreamsGroup("streams", subtopology.build()));
    }

    @Override
    public List<Probe<?>> probes() {
        return Stream.of(descriptions(), offsets(), deletions())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Probe<?>> descriptions() {
        return List.of(
                Probe.ofErrors(() -> new DescribeGroupsRequest(List.of("classic"), false), GROUP_ID_NOT_FOUND, NONE),
                Probe.ofErrors(
                        () -> new ConsumerGroupDescribeRequest(List.of("consumer"), false), GROUP_ID_NOT_FOUND, NONE),
                Probe.ofErrors(() -> new ShareGroupDescribeRequest(List.of("share"), false), GROUP_ID_NOT_FOUND, NONE),
                Probe.ofErrors(
                        () -> new StreamsGroupDescribeRequest(List.of("streams"), false, false),
                        GROUP_ID_NOT_FOUND,
                        NONE),
                new Probe<>(
                        () -> new DescribeGroupPauseRequest(READER), DescribeGroupPauseResponse::paused, false, true),
                new Probe<>(
                        () -> new DescribeGroupHistoryRequest(READER),
                        response -> response.commits().size(),
                        1,
                        2),
                new Probe<>(
                        () -> new ListGroupsRequest(List.of(), List.of()),
                        response -> readers(response.groups().stream().map(ListGroupsResponse.Group::groupId)),
                        List.of(READER),
                        List.of("new reader", READER)),
                // A paused group is not idle.
                new Probe<>(
                        ListIdleGroupsRequest::new,
                        response -> readers(response.groups().stream().map(ListIdleGroupsResponse.Group::groupId)),
                        List.of(READER),
                        List.of("new reader")));
    }

    private static List<String> readers(Stream<String> groups) {
        return groups.filter(group -> group.endsWith(READER)).sorted().toList();
    }

    private List<Probe<?>> offsets() {
        return List.of(
                new Probe<>(() -> PlainRequests.fetchOffset(READER, INPUT), PlainRequests::committedOffset, 1L, 2L),
                // With an old answer, a partition's leader would start the queue by its reset policy.
                new Probe<>(
                        () -> new DescribeQueueStartsRequest(
                                "share", List.of(new DescribeQueueStartsRequest.Partition(inputId, 0))),
                        response -> response.starts().size(),
                        0,
                        1),
                new Probe<>(
                        () -> new DescribeLagRequest(List.of(READER), INPUT.topic(), false),
                        response -> response.partitions().stream()
                                .map(DescribeLagResponse.Partition::offset)
                                .toList(),
                        List.of(1L),
                        List.of(2L)),
                new Probe<>(
                        () -> new ListReadersRequest(
                                List.of(READER),
                                List.of(new ListReadersRequest.Partition(inputId, 0, 0)),
                                false,
                                List.of(),
                                false),
                        response -> response.readers().stream()
                                .map(ListReadersResponse.Reader::offset)
                                .toList(),
                        List.of(1L),
                        List.of(2L)));
    }

    /** The old leader knows of nothing to delete. */
    private static List<Probe<?>> deletions() {
        var later = new OffsetDeleteRequest.Topic(LATER.topic(), List.of(new OffsetDeleteRequest.Partition(0)));
        return List.of(
                Probe.ofErrors(() -> new OffsetDeleteRequest(READER, List.of(later)), NONE, NONE),
                Probe.ofErrors(() -> new DeleteGroupsRequest(List.of("new reader")), GROUP_ID_NOT_FOUND, NONE));
    }
}
