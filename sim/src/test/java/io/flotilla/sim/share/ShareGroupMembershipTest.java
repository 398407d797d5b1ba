package io.flotilla.sim.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.security.AclCluster;
import io.flotilla.sim.security.RequiredRights;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterShareGroupOffsetsRequest;
import io.flotilla.wire.message.AlterShareGroupOffsetsResponse;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteGroupsRequest;
import io.flotilla.wire.message.DeleteGroupsResponse;
import io.flotilla.wire.message.DeleteShareGroupOffsetsRequest;
import io.flotilla.wire.message.DeleteShareGroupOffsetsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.DescribeShareGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeShareGroupOffsetsResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.ListGroupsRequest;
import io.flotilla.wire.message.ListGroupsResponse;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.message.ShareFetchRequest;
import io.flotilla.wire.message.ShareFetchResponse;
import io.flotilla.wire.message.ShareGroupDescribeRequest;
import io.flotilla.wire.message.ShareGroupDescribeResponse;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import io.flotilla.wire.message.ShareGroupHeartbeatResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The members and offsets of share groups, through whole brokers. */
class ShareGroupMembershipTest {
    private static final String GROUP = "queue";
    private static final String TOPIC = "jobs";
    private static final String STATE_TOPIC = "__share_group_state";

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private CalmCluster cluster;
    private int coordinator = 1;

    @Test
    void membersSharePartitionsAndOutliveTheirCoordinator() {
        start(3, Map.of());
        List.of("a", "b", "c", "d").forEach(this::join);
        cluster.run(1_100);
        List<ShareGroupHeartbeatResponse> members =
                Stream.of("a", "b", "c", "d").map(this::join).toList();
        assertThat(members.stream().flatMap(member -> partitions(member).stream()))
                .containsExactlyInAnyOrder(0, 0, 1, 1);
        ShareGroupDescribeResponse.Group before = describe();
        assertThat(List.of(before.groupState(), before.assignorName())).containsExactly("Stable", "simple");

        cluster.broker(coordinator).kill();
        coordinator = 1 + coordinator % 3;
        cluster.run(5_000);
        findCoordinator();
        assertThat(describe()).isEqualTo(before);
        assertThat(heartbeat("a", members.get(0).memberEpoch(), null).assignment())
                .isNull();
        assertThat(cluster.image(coordinator).topic(STATE_TOPIC)).isNull();
    }

    @Test
    void aMemberThatLostAResponseOrItsEpochCarriesOn() {
        start(1, Map.of("group.share.assignment.interval.ms", "0"));
        int first = join("a").memberEpoch();
        join("b");
        ShareGroupHeartbeatResponse lost = heartbeat("a", first, null);
        assertThat(partitions(lost)).hasSize(1);
        assertThat(heartbeat("a", first, List.of(TOPIC))).isEqualTo(lost);
        assertThat(error(heartbeat("a", lost.memberEpoch() + 1, null))).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
        assertThat(join("a")).isEqualTo(lost);
        assertThat(partitions(heartbeat("a", lost.memberEpoch(), List.of()))).isEmpty();
    }

    @Test
    void aGroupEmptiesWhenMembersLeaveOrFallSilentAndThenFillsAgain() {
        start(1, Map.of("group.share.max.size", "2"));
        join("a");
        join("b");
        assertThat(error(join("c"))).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
        assertThat(heartbeat("a", -1, null).memberEpoch()).isEqualTo(-1);
        cluster.run(25_000);
        cluster.run(25_000);
        assertThat(error(heartbeat("b", 2, null))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(ask(ListGroupsRequest.builder().build(), ListGroupsResponse.class)
                        .groups())
                .containsExactly(new ListGroupsResponse.Group(GROUP, "share", "Empty", "share"));
        assertThat(describe().assignmentEpoch()).isEqualTo(describe().groupEpoch());
        assertThat(partitions(join("c"))).containsExactly(0, 1);
    }

    @Test
    void badHeartbeatsCreateNoGroup() {
        start(1, Map.of());
        assertThat(Stream.of(
                        heartbeat("", 0, List.of(TOPIC)),
                        join("m".repeat(37)),
                        heartbeat("a", 0, List.of()),
                        heartbeat("a", -2, null)))
                .extracting(ShareGroupMembershipTest::error)
                .containsOnly(ErrorCode.INVALID_REQUEST);
        assertThat(error(heartbeat("a", 1, null))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        assertThat(describe().errorCode()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND.code());
    }

    @Test
    void shareGroupsWaitForTheirFeatureLevel() {
        start(1, Map.of("feature.auto.upgrade.enable", "false"));
        assertThat(error(join("a"))).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(join("a").errorMessage()).contains("share.version=1");
        assertThat(reset(0, 0).errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theLagIsKnownRightAfterAReset(int brokers) {
        start(brokers, Map.of());
        assertThat(offsets()).isEmpty();
        assertThat(cluster.image(coordinator).topic(STATE_TOPIC)).isNull();
        RequiredRights.Target topic = new RequiredRights.Target(
                TOPIC, cluster.image(coordinator).topic(TOPIC).id());
        for (int i = 0; i < 5; i++) {
            cluster.await(cluster.call(
                    cluster.leaderOf(TOPIC + "-0"),
                    RequiredRights.produce(topic, false),
                    12,
                    ProduceResponse.class,
                    response -> true));
        }
        assertThat(AclCluster.errors(reset(0, 2))).isEmpty();
        assertThat(AclCluster.errors(reset(2, 0))).containsExactly(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(AclCluster.errors(reset(0, -2))).containsExactly(ErrorCode.INVALID_REQUEST);
        assertThat(offsets())
                .extracting(
                        DescribeShareGroupOffsetsResponse.Partition::startOffset,
                        DescribeShareGroupOffsetsResponse.Partition::lag)
                .containsExactly(tuple(2L, 3L));
    }

    @Test
    void onlyAGroupWithoutMembersCanBeResetOrDeleted() {
        start(1, Map.of());
        reset(0, 0);
        join("a");
        assertThat(AclCluster.errors(reset(0, 1))).containsExactly(ErrorCode.NON_EMPTY_GROUP);
        assertThat(deleteOffsets()).containsExactly(ErrorCode.NON_EMPTY_GROUP);
        assertThat(deleteGroup()).containsExactly(ErrorCode.NON_EMPTY_GROUP);
        assertThat(offsets())
                .extracting(DescribeShareGroupOffsetsResponse.Partition::startOffset)
                .containsExactly(0L, 0L);
    }

    @Test
    void nobodyJoinsWhileTheOffsetsAreReset() {
        start(1, Map.of());
        CompletableFuture<Short> reset = cluster.callAsOperator(
                1,
                resetRequest(0, 0),
                0,
                AlterShareGroupOffsetsResponse.class,
                AlterShareGroupOffsetsResponse::errorCode);
        cluster.runUntil(() -> cluster.image(1).topic(STATE_TOPIC) != null);
        assertThat(error(join("a"))).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(cluster.await(reset)).isZero();
        assertThat(error(join("a"))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aFetchCreatesStateOnlyForAGroupWithMembers() {
        start(1, Map.of());
        ShareFetchRequest fetch = ShareFetchRequest.builder()
                .groupId(GROUP)
                .memberId("a")
                .maxWaitMs(3_000)
                .maxRecords(1)
                .topics(List.of(new ShareFetchRequest.Topic(
                        cluster.image(1).topic(TOPIC).id(), List.of(new ShareFetchRequest.Partition(0, List.of())))))
                .build();
        ask(fetch, ShareFetchResponse.class);
        join("a");
        heartbeat("a", -1, null);
        ask(fetch, ShareFetchResponse.class);
        assertThat(offsets()).as("only starts, which no leader has read").noneMatch(each -> each.leaderEpoch() > 0);

        join("a");
        ask(fetch, ShareFetchResponse.class);
        assertThat(offsets())
                .filteredOn(each -> each.leaderEpoch() > 0)
                .extracting(DescribeShareGroupOffsetsResponse.Partition::partitionIndex)
                .containsExactly(0);
    }

    @Test
    void stateGoesWithItsOffsetsItsGroupAndItsTopic() {
        start(1, Map.of());
        reset(0, 0);
        assertThat(deleteOffsets()).isEmpty();
        assertThat(deleteOffsets()).containsExactly(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

        reset(0, 0);
        assertThat(deleteGroup()).isEmpty();
        assertThat(offsets()).isEmpty();
        assertThat(deleteGroup()).containsExactly(ErrorCode.GROUP_ID_NOT_FOUND);

        reset(0, 0);
        long written = stateLogEnd();
        cluster.await(cluster.call(
                1,
                DeleteTopicsRequest.builder()
                        .topicNames(List.of(TOPIC))
                        .timeoutMs(5_000)
                        .build(),
                5,
                DeleteTopicsResponse.class,
                response -> true));
        cluster.runUntil(() -> stateLogEnd() == written + 1); // The tombstone.
    }

    private void start(int brokers, Map<String, String> properties) {
        Map<String, String> all = new TreeMap<>(properties);
        all.put("offsets.topic.num.partitions", "1");
        all.put("share.coordinator.state.topic.num.partitions", "1");
        if (brokers == 1) {
            all.put("controller.quorum.voters", "1@10.0.0.1:9092");
        }
        cluster = new CalmCluster(all);
        cluster.start(brokers);
        CreateTopicsRequest.Topic topic = CreateTopicsRequest.Topic.builder()
                .name(TOPIC)
                .numPartitions(2)
                .replicationFactor((short) brokers)
                .build();
        ask(
                CreateTopicsRequest.builder()
                        .topics(List.of(topic))
                        .timeoutMs(5_000)
                        .build(),
                CreateTopicsResponse.class);
        findCoordinator();
    }

    private void findCoordinator() {
        FindCoordinatorRequest request =
                FindCoordinatorRequest.builder().coordinatorKeys(List.of(GROUP)).build();
        ask(request, FindCoordinatorResponse.class);
        cluster.run(3_000);
        coordinator = ask(request, FindCoordinatorResponse.class)
                .coordinators()
                .get(0)
                .nodeId();
    }

    private <R extends ApiMessage> R ask(ApiMessage request, Class<R> type) {
        int version = ApiKey.of(request.apiKey()).orElseThrow().highestVersion();
        return cluster.await(cluster.call(coordinator, request, version, type, response -> response));
    }

    private ShareGroupHeartbeatResponse join(String member) {
        return heartbeat(member, 0, List.of(TOPIC));
    }

    private ShareGroupHeartbeatResponse heartbeat(String member, int epoch, List<String> topics) {
        return ask(
                new ShareGroupHeartbeatRequest(GROUP, member, epoch, null, topics), ShareGroupHeartbeatResponse.class);
    }

    private static ErrorCode error(ShareGroupHeartbeatResponse response) {
        return ErrorCode.of(response.errorCode());
    }

    private static List<Integer> partitions(ShareGroupHeartbeatResponse response) {
        return response.assignment().topicPartitions().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    private ShareGroupDescribeResponse.Group describe() {
        return ask(new ShareGroupDescribeRequest(List.of(GROUP), false), ShareGroupDescribeResponse.class)
                .groups()
                .get(0);
    }

    private static AlterShareGroupOffsetsRequest resetRequest(int partition, long offset) {
        return new AlterShareGroupOffsetsRequest(
                GROUP,
                List.of(new AlterShareGroupOffsetsRequest.Topic(
                        TOPIC, List.of(new AlterShareGroupOffsetsRequest.Partition(partition, offset)))));
    }

    private AlterShareGroupOffsetsResponse reset(int partition, long offset) {
        return ask(resetRequest(partition, offset), AlterShareGroupOffsetsResponse.class);
    }

    private List<DescribeShareGroupOffsetsResponse.Partition> offsets() {
        DescribeShareGroupOffsetsResponse response = ask(
                new DescribeShareGroupOffsetsRequest(
                        List.of(new DescribeShareGroupOffsetsRequest.Group(GROUP, null)), false),
                DescribeShareGroupOffsetsResponse.class);
        assertThat(AclCluster.errors(response)).isEmpty();
        return response.groups().get(0).topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    private Set<ErrorCode> deleteOffsets() {
        return AclCluster.errors(ask(
                new DeleteShareGroupOffsetsRequest(GROUP, List.of(new DeleteShareGroupOffsetsRequest.Topic(TOPIC))),
                DeleteShareGroupOffsetsResponse.class));
    }

    private Set<ErrorCode> deleteGroup() {
        return AclCluster.errors(ask(new DeleteGroupsRequest(List.of(GROUP)), DeleteGroupsResponse.class));
    }

    private long stateLogEnd() {
        return cluster.broker(1).broker().replicas().all().stream()
                .filter(replica -> replica.name().equals(STATE_TOPIC + "-0"))
                .findFirst()
                .orElseThrow()
                .highWatermark();
    }
}
