package io.flotilla.broker.api.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.TestCoordinators;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse;
import io.flotilla.wire.message.DeleteGroupsRequest;
import io.flotilla.wire.message.DeleteGroupsResponse;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeGroupsResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.HeartbeatRequest;
import io.flotilla.wire.message.HeartbeatResponse;
import io.flotilla.wire.message.JoinGroupRequest;
import io.flotilla.wire.message.JoinGroupResponse;
import io.flotilla.wire.message.LeaveGroupRequest;
import io.flotilla.wire.message.LeaveGroupResponse;
import io.flotilla.wire.message.ListGroupsRequest;
import io.flotilla.wire.message.ListGroupsResponse;
import io.flotilla.wire.message.OffsetDeleteRequest;
import io.flotilla.wire.message.SyncGroupRequest;
import io.flotilla.wire.message.SyncGroupResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every group API in every version, through the bytes of both request and response. */
class GroupHandlersTest {
    private final GroupApis apis = new GroupApis();
    private final TestCoordinators bed = apis.bed;
    private final TopicInfo topic = apis.topic;

    static Stream<Arguments> versions() {
        return Stream.of(
                        ApiKey.JOIN_GROUP,
                        ApiKey.SYNC_GROUP,
                        ApiKey.HEARTBEAT,
                        ApiKey.LEAVE_GROUP,
                        ApiKey.OFFSET_COMMIT,
                        ApiKey.OFFSET_FETCH,
                        ApiKey.OFFSET_DELETE,
                        ApiKey.LIST_GROUPS,
                        ApiKey.DESCRIBE_GROUPS,
                        ApiKey.DELETE_GROUPS,
                        ApiKey.FIND_COORDINATOR)
                .flatMap(api -> GroupApis.versions(api).map(version -> Arguments.of(api, version)));
    }

    static Stream<Short> joinVersions() {
        return GroupApis.versions(ApiKey.JOIN_GROUP);
    }

    static Stream<Short> leaveVersions() {
        return GroupApis.versions(ApiKey.LEAVE_GROUP);
    }

    static Stream<Short> findVersions() {
        return GroupApis.versions(ApiKey.FIND_COORDINATOR);
    }

    private JoinGroupRequest.Builder join(String memberId) {
        return JoinGroupRequest.builder()
                .groupId("g")
                .sessionTimeoutMs(10_000)
                .memberId(memberId)
                .protocolType("consumer")
                .protocols(List.of(new JoinGroupRequest.Protocol("range", new byte[] {1})));
    }

    /** Joins a group of one and gives it an assignment. */
    private JoinGroupResponse member(int version) {
        String id = "";
        if (version >= 4) {
            JoinGroupResponse sentBack = apis.ask(ApiKey.JOIN_GROUP, version, join("").build());
            assertThat(sentBack.errorCode()).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED.code());
            id = sentBack.memberId();
        }
        CompletableFuture<ApiMessage> pending = apis.send(ApiKey.JOIN_GROUP, version, join(id).build());
        bed.loop.advance(1);
        JoinGroupResponse joined = (JoinGroupResponse) pending.join();
        assertThat(joined.errorCode()).isZero();
        SyncGroupResponse synced = apis.ask(
                ApiKey.SYNC_GROUP,
                0,
                SyncGroupRequest.builder()
                        .groupId("g")
                        .generationId(joined.generationId())
                        .memberId(joined.memberId())
                        .assignments(List.of(new SyncGroupRequest.Assignment(joined.memberId(), new byte[] {9})))
                        .build());
        assertThat(synced.assignment()).containsExactly(9);
        return joined;
    }

    @ParameterizedTest
    @MethodSource("versions")
    void anErrorCanBeSaidInEveryVersion(ApiKey api, short version) {
        bed.partitions.forEach(partition -> partition.resign());
        assertThat(apis.send(api, version, request(api, version))).isCompleted();
    }

    @ParameterizedTest
    @MethodSource("versions")
    void aGroupThatDoesNotExistIsNoFailureInAnyVersion(ApiKey api, short version) {
        CompletableFuture<ApiMessage> response = apis.send(api, version, request(api, version));
        bed.loop.advance(1);
        assertThat(response).isCompleted();
    }

    private ApiMessage request(ApiKey api, short version) {
        return switch (api) {
            case JOIN_GROUP -> join("").build();
            case SYNC_GROUP ->
                SyncGroupRequest.builder()
                        .groupId("g")
                        .protocolType("consumer")
                        .protocolName("range")
                        .build();
            case HEARTBEAT -> HeartbeatRequest.builder().groupId("g").build();
            case LEAVE_GROUP ->
                version < 3
                        ? LeaveGroupRequest.builder().groupId("g").memberId("m").build()
                        : LeaveGroupRequest.builder()
                                .groupId("g")
                                .members(List.of(LeaveGroupRequest.Member.builder()
                                        .memberId("m")
                                        .groupInstanceId("i")
                                        .build()))
                                .build();
            case OFFSET_COMMIT -> GroupApis.commit(topic.name(), topic.id(), -1, "");
            case OFFSET_FETCH -> GroupApis.fetch(version, topic.name(), topic.id());
            case OFFSET_DELETE ->
                OffsetDeleteRequest.builder()
                        .groupId("g")
                        .topics(List.of(
                                new OffsetDeleteRequest.Topic("t", List.of(new OffsetDeleteRequest.Partition(0)))))
                        .build();
            case LIST_GROUPS -> ListGroupsRequest.builder().build();
            case DESCRIBE_GROUPS ->
                DescribeGroupsRequest.builder().groups(List.of("g")).build();
            case DELETE_GROUPS ->
                DeleteGroupsRequest.builder().groupsNames(List.of("g")).build();
            case FIND_COORDINATOR -> find(version, (byte) 0);
            default -> throw new IllegalArgumentException("no group API: " + api);
        };
    }

    private static FindCoordinatorRequest find(int version, byte type) {
        FindCoordinatorRequest.Builder find = FindCoordinatorRequest.builder().keyType(type);
        return (version < 4 ? find.key("g") : find.coordinatorKeys(List.of("g", "h"))).build();
    }

    @ParameterizedTest
    @MethodSource("joinVersions")
    void aMemberJoinsSyncsBeatsAndLeavesInEveryVersion(short version) {
        JoinGroupResponse joined = member(version);
        assertThat(joined.leader()).isEqualTo(joined.memberId());
        assertThat(joined.members()).hasSize(1);
        assertThat(joined.protocolName()).isEqualTo("range");
        assertThat(joined.protocolType()).isEqualTo(version >= 7 ? "consumer" : null);
        HeartbeatResponse beat = apis.ask(
                ApiKey.HEARTBEAT,
                Math.min(version, 4),
                HeartbeatRequest.builder()
                        .groupId("g")
                        .generationId(1)
                        .memberId(joined.memberId())
                        .build());
        assertThat(beat.errorCode()).isZero();
    }

    @Test
    void membersAreNotToldThatTheCoordinatorIsLoadingWhereClientsWouldGiveUp() {
        JoinGroupResponse joined = member(5);
        bed.partitions.forEach(partition -> {
            partition.resign();
            partition.holdReads = true;
            partition.lead();
        });
        SyncGroupResponse synced = apis.ask(
                ApiKey.SYNC_GROUP,
                5,
                SyncGroupRequest.builder()
                        .groupId("g")
                        .generationId(1)
                        .memberId(joined.memberId())
                        .protocolType("consumer")
                        .protocolName("range")
                        .build());
        assertThat(synced.errorCode()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS.code());
        HeartbeatResponse beat = apis.ask(
                ApiKey.HEARTBEAT,
                4,
                HeartbeatRequest.builder()
                        .groupId("g")
                        .generationId(1)
                        .memberId(joined.memberId())
                        .build());
        assertThat(beat.errorCode()).isZero();
    }

    @Test
    void aStaticLeaderIsToldToSkipTheAssignmentOnlyWhereItsVersionCan() {
        JoinGroupRequest request = join("").groupInstanceId("i").build();
        CompletableFuture<ApiMessage> pending = apis.send(ApiKey.JOIN_GROUP, 9, request);
        bed.loop.advance(1);
        JoinGroupResponse joined = (JoinGroupResponse) pending.join();
        apis.ask(
                ApiKey.SYNC_GROUP,
                5,
                SyncGroupRequest.builder()
                        .groupId("g")
                        .generationId(1)
                        .memberId(joined.memberId())
                        .groupInstanceId("i")
                        .protocolType("consumer")
                        .protocolName("range")
                        .build());
        JoinGroupResponse eight = apis.ask(ApiKey.JOIN_GROUP, 8, request);
        assertThat(eight.leader()).isEqualTo(joined.memberId());
        JoinGroupResponse nine = apis.ask(ApiKey.JOIN_GROUP, 9, request);
        assertThat(nine.skipAssignment()).isTrue();
        assertThat(nine.leader()).isEqualTo(nine.memberId());
    }

    @ParameterizedTest
    @MethodSource("leaveVersions")
    void leavingTellsTheErrorWhereTheVersionHasIt(short version) {
        LeaveGroupResponse stranger = apis.ask(ApiKey.LEAVE_GROUP, version, request(ApiKey.LEAVE_GROUP, version));
        short unknown = ErrorCode.UNKNOWN_MEMBER_ID.code();
        if (version < 3) {
            assertThat(stranger.errorCode()).isEqualTo(unknown);
        } else {
            assertThat(stranger.errorCode()).isZero();
            assertThat(stranger.members()).containsExactly(new LeaveGroupResponse.Member("m", "i", unknown));
        }
    }

    @ParameterizedTest
    @MethodSource("findVersions")
    void aCoordinatorIsFoundInEveryVersion(short version) {
        FindCoordinatorResponse found = apis.ask(ApiKey.FIND_COORDINATOR, version, find(version, (byte) 0));
        if (version < 4) {
            assertThat(found.nodeId()).isEqualTo(1);
            assertThat(found.host()).isEqualTo("broker-1");
            assertThat(found.port()).isEqualTo(9001);
        } else {
            assertThat(found.coordinators())
                    .extracting(FindCoordinatorResponse.Coordinator::nodeId)
                    .containsExactly(1, 1);
        }
    }

    @Test
    void belowItsFeatureLevelAMemberOfTheNewProtocolIsToldToUseTheClassicOne() {
        ConsumerGroupHeartbeatRequest join = ConsumerGroupHeartbeatRequest.builder()
                .groupId("g")
                .memberId("m")
                .subscribedTopicNames(List.of(topic.name()))
                .topicPartitions(List.of())
                .build();
        ConsumerGroupHeartbeatResponse refused = apis.ask(ApiKey.CONSUMER_GROUP_HEARTBEAT, 1, join);
        assertThat(refused.errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
        assertThat(refused.errorMessage()).contains("group.protocol=classic");
    }

    @Test
    void groupsAreListedByStateAndType() {
        member(9);
        apis.ask(ApiKey.OFFSET_COMMIT, 10, GroupApis.commit(topic.name(), topic.id(), 1, "nobody"));
        assertThat(list(List.of(), List.of())).hasSize(1);
        assertThat(list(List.of("stable"), List.of("CLASSIC")))
                .containsExactly(new ListGroupsResponse.Group("g", "consumer", "Stable", "classic"));
        assertThat(list(List.of("Empty"), List.of())).isEmpty();
        assertThat(list(List.of(), List.of("consumer"))).isEmpty();
    }

    private List<ListGroupsResponse.Group> list(List<String> states, List<String> types) {
        ListGroupsResponse response = apis.ask(ApiKey.LIST_GROUPS, 5, new ListGroupsRequest(states, types));
        return response.groups();
    }

    @Test
    void aGroupIsDescribedAndAMissingOneIsDeadOrNotFound() {
        JoinGroupResponse member = member(9);
        DescribeGroupsRequest request = DescribeGroupsRequest.builder()
                .groups(List.of("g", "none"))
                .includeAuthorizedOperations(true)
                .build();
        for (int version : new int[] {5, 6}) {
            DescribeGroupsResponse response = apis.ask(ApiKey.DESCRIBE_GROUPS, version, request);
            DescribeGroupsResponse.Group group = response.groups().get(0);
            assertThat(group.groupState()).isEqualTo("Stable");
            assertThat(group.protocolData()).isEqualTo("range");
            assertThat(group.members().get(0).memberId()).isEqualTo(member.memberId());
            assertThat(group.members().get(0).clientId()).isEqualTo("me");
            assertThat(group.members().get(0).memberAssignment()).containsExactly(9);
            assertThat(group.authorizedOperations()).isEqualTo(3400);
            DescribeGroupsResponse.Group none = response.groups().get(1);
            assertThat(none.groupState()).isEqualTo("Dead");
            assertThat(none.errorCode()).isEqualTo(version < 6 ? 0 : ErrorCode.GROUP_ID_NOT_FOUND.code());
            assertThat(none.authorizedOperations()).isEqualTo(version < 6 ? 3400 : Integer.MIN_VALUE);
        }
    }

    @Test
    void allMentionsOfAGroupShareOneDescription() {
        member(9);
        var response = new DescribeGroupsHandler(apis.bed.groups)
                .handle(
                        new RequestContext(apis.bed.loop, (short) 5, "me", "127.0.0.1", 1, 0, false),
                        new DescribeGroupsRequest(List.of("g", "none", "g"), false));
        apis.bed.loop.run();

        List<DescribeGroupsResponse.Group> groups = response.join().groups();
        assertThat(groups).extracting(DescribeGroupsResponse.Group::groupId).containsExactly("g", "none", "g");
        assertThat(groups.get(2)).isSameAs(groups.get(0));
    }

    @Test
    void groupsAreDeletedOneByOne() {
        member(9);
        DeleteGroupsResponse response = apis.ask(
                ApiKey.DELETE_GROUPS,
                2,
                DeleteGroupsRequest.builder().groupsNames(List.of("g", "none")).build());
        assertThat(response.results())
                .containsExactly(
                        new DeleteGroupsResponse.Group("g", ErrorCode.NON_EMPTY_GROUP.code(), null),
                        new DeleteGroupsResponse.Group("none", ErrorCode.GROUP_ID_NOT_FOUND.code(), null));
    }
}
