package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.DescribeGroupPauseRequest;
import io.flotilla.wire.message.DescribeGroupPauseResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetCommitResponse;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A group's coordinator that hears nothing of the metadata leader for a moment, in which a topic is re-created or the group is paused. */
class LaggingCoordinatorTest {
    private static final int GROUPS = 50;
    /** Topics have names, not ids. */
    private static final int VERSION = 9;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();
    private int controller;
    private int coordinator;
    private int third;
    private String group;

    @BeforeEach
    void findGroup() {
        cluster.start(3);
        cluster.runUntil(() -> cluster.leaderOf("__cluster_metadata-0") > 0);
        controller = cluster.leaderOf("__cluster_metadata-0");
        for (int i = 0; i < GROUPS && (group == null || coordinator == controller); i++) {
            group = "group " + i;
            coordinator = coordinator();
        }
        assertThat(coordinator).isNotEqualTo(controller);
        third = 6 - controller - coordinator;
        create();
    }

    private int coordinator() {
        FindCoordinatorRequest find =
                FindCoordinatorRequest.builder().coordinatorKeys(List.of(group)).build();
        int found;
        do {
            found = cluster.await(cluster.call(
                    3,
                    find,
                    6,
                    FindCoordinatorResponse.class,
                    answer -> answer.coordinators().get(0).nodeId()));
        } while (found < 0);
        return found;
    }

    private <R extends ApiMessage> void assertDone(
            ApiMessage request, int version, Class<R> type, Function<R, Short> error) {
        ErrorCode found =
                cluster.await(cluster.call(third, request, version, type, answer -> ErrorCode.of(error.apply(answer))));
        assertThat(found).isEqualTo(ErrorCode.NONE);
    }

    /** Makes topic {@code t} on the broker that both others reach. */
    private void create() {
        CreateTopicsRequest create = CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name("t")
                        .numPartitions(-1)
                        .replicationFactor((short) -1)
                        .assignments(List.of(new CreateTopicsRequest.Assignment(0, List.of(third))))
                        .build()))
                .timeoutMs(5_000)
                .build();
        assertDone(
                create,
                7,
                CreateTopicsResponse.class,
                answer -> answer.topics().get(0).errorCode());
    }

    private void makeAgainUnnoticed() {
        cluster.network.block(SimBroker.host(controller), SimBroker.host(coordinator));
        DeleteTopicsRequest delete = DeleteTopicsRequest.builder()
                .topicNames(List.of("t"))
                .timeoutMs(5_000)
                .build();
        assertDone(
                delete,
                5,
                DeleteTopicsResponse.class,
                answer -> answer.responses().get(0).errorCode());
        create();
        assertThat(cluster.image(coordinator).topic("t").id())
                .isNotEqualTo(cluster.image(third).topic("t").id());
    }

    private CompletableFuture<ErrorCode> commit(long offset) {
        OffsetCommitRequest.Partition partition =
                OffsetCommitRequest.Partition.builder().committedOffset(offset).build();
        OffsetCommitRequest request = OffsetCommitRequest.builder()
                .groupId(group)
                .topics(List.of(OffsetCommitRequest.Topic.builder()
                        .name("t")
                        .partitions(List.of(partition))
                        .build()))
                .build();
        return cluster.call(
                coordinator,
                request,
                VERSION,
                OffsetCommitResponse.class,
                answer ->
                        ErrorCode.of(answer.topics().get(0).partitions().get(0).errorCode()));
    }

    private CompletableFuture<Long> committed() {
        OffsetFetchRequest request = OffsetFetchRequest.builder()
                .groups(List.of(OffsetFetchRequest.Group.builder()
                        .groupId(group)
                        .topics(List.of(OffsetFetchRequest.GroupTopic.builder()
                                .name("t")
                                .partitionIndexes(List.of(0))
                                .build()))
                        .build()))
                .build();
        return cluster.call(
                coordinator,
                request,
                VERSION,
                OffsetFetchResponse.class,
                answer -> answer.groups()
                        .get(0)
                        .topics()
                        .get(0)
                        .partitions()
                        .get(0)
                        .committedOffset());
    }

    @Test
    void anOffsetIsNotAcknowledgedThatGoesWithTheFormerTopic() {
        makeAgainUnnoticed();
        CompletableFuture<ErrorCode> first = commit(5);
        cluster.run(300);
        cluster.network.unblockAll();
        assertThat(cluster.await(first)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(cluster.await(commit(5))).isEqualTo(ErrorCode.NONE);
        cluster.run(1_000);
        assertThat(cluster.await(committed())).isEqualTo(5);
    }

    private void pauseUnnoticed() {
        assertThat(cluster.await(commit(5))).isEqualTo(ErrorCode.NONE);
        var paused = pause();
        cluster.runUntil(() -> !cluster.image(controller).groupConfigs(group).isEmpty());
        cluster.network.block(SimBroker.host(controller), SimBroker.host(coordinator));
        assertThat(cluster.await(paused)).isEqualTo(ErrorCode.NONE);
        assertThat(cluster.image(coordinator).groupConfigs(group)).isEmpty();
    }

    private CompletableFuture<ErrorCode> pause() {
        return cluster.call(
                third,
                ConfigRequests.group(group, Map.of("paused", "true")),
                1,
                IncrementalAlterConfigsResponse.class,
                answer -> ErrorCode.of(answer.responses().get(0).errorCode()));
    }

    @Test
    void aPauseNeedsTheCoordinatorsWordThatItSkipsNothing() {
        cluster.network.block(SimBroker.host(controller), SimBroker.host(coordinator));
        assertThat(cluster.await(pause())).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(cluster.image(controller).groupConfigs(group)).isEmpty();
    }

    private ErrorCode describePause(int broker) {
        return cluster.await(cluster.call(
                broker,
                new DescribeGroupPauseRequest(group),
                0,
                DescribeGroupPauseResponse.class,
                answer -> ErrorCode.of(answer.errorCode())));
    }

    @Test
    void aBrokerThatMayHaveMissedAPauseSaysSo() {
        pauseUnnoticed();
        assertThat(describePause(third)).isEqualTo(ErrorCode.NOT_COORDINATOR);
        cluster.network.block(SimBroker.host(third), SimBroker.host(coordinator));
        assertThat(describePause(coordinator)).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void theFirstMemberOfAPausedGroupGetsNoPartitions() {
        pauseUnnoticed();
        ConsumerGroupHeartbeatRequest join = ConsumerGroupHeartbeatRequest.builder()
                .groupId(group)
                .memberId("m")
                .rebalanceTimeoutMs(10_000)
                .topicPartitions(List.of())
                .subscribedTopicNames(List.of("t"))
                .build();
        var joined = cluster.call(coordinator, join, 1, ConsumerGroupHeartbeatResponse.class, answer -> answer);
        cluster.run(300);
        cluster.network.unblockAll();
        assertThat(cluster.await(joined).assignment().topicPartitions()).isEmpty();
    }

    /** A consumer would skip what is in the new one. */
    @Test
    void theFormerTopicsOffsetIsNotToldForTheNewOne() {
        assertThat(cluster.await(commit(5))).isEqualTo(ErrorCode.NONE);
        makeAgainUnnoticed();
        CompletableFuture<Long> found = committed();
        cluster.run(300);
        cluster.network.unblockAll();
        assertThat(cluster.await(found)).isEqualTo(-1);
    }
}
