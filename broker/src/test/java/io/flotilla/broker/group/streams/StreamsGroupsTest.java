package io.flotilla.broker.group.streams;

import static io.flotilla.broker.group.streams.StreamsBed.GROUP;
import static io.flotilla.broker.group.streams.TaskCopy.Role.ACTIVE;
import static io.flotilla.broker.group.streams.TaskCopy.Role.STANDBY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.group.CommitCommand;
import io.flotilla.broker.group.classic.JoinCommand;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.classic.Protocol;
import io.flotilla.broker.group.streams.StreamsBed.Member;
import io.flotilla.broker.group.streams.topology.Status;
import io.flotilla.broker.group.streams.topology.Topologies;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamsGroupsTest {
    private final StreamsBed bed = new StreamsBed();
    private final Member a = bed.member("a", "one");
    private final Member b = bed.member("b", "two");

    @Test
    void theFirstAssignmentWaitsForMoreMembers() {
        a.heartbeat();
        bed.loop.advance(2000);
        b.heartbeat();
        assertThat(a.heartbeat().activeTasks()).isNull();
        assertThat(a.statuses()).containsExactly(Status.Code.ASSIGNMENT_DELAYED);

        bed.loop.advance(1000);
        a.heartbeat();
        b.heartbeat();
        assertThat(a.partitions(ACTIVE)).containsExactly(0, 2);
        assertThat(b.partitions(ACTIVE)).containsExactly(1, 3);
        assertThat(a.statuses()).isEmpty();
        assertThat(bed.describe().groupState()).isEqualTo("Stable");
    }

    @Test
    void theGroupFollowsItsTopics() {
        bed.deleteTopic("in");
        bed.deleteTopic("log");
        assertThat(a.heartbeat().heartbeatIntervalMs()).isEqualTo(5000);
        bed.settle(a);
        assertThat(a.statuses()).containsExactly(Status.Code.MISSING_SOURCE_TOPICS);
        assertThat(bed.describe().groupState()).isEqualTo("NotReady");

        bed.createTopic("in", 2);
        bed.settle(a);
        assertThat(a.statuses()).containsExactly(Status.Code.MISSING_INTERNAL_TOPICS);
        assertThat(a.last.toCreate())
                .extracting(CreateTopicsRequest.Topic::name)
                .containsExactly("log");

        bed.createTopic("log", 2);
        bed.settle(a);
        assertThat(a.partitions(ACTIVE)).containsExactly(0, 1);

        bed.deleteTopic("in");
        bed.createTopic("in", 3);
        bed.settle(a);
        assertThat(a.statuses()).containsExactly(Status.Code.INCORRECTLY_PARTITIONED_TOPICS);
        assertThat(a.owned).isEmpty();
    }

    @Test
    void standbysFollowTheGroupsConfiguration() {
        bed.settle(a, b);
        bed.configure("streams.num.standby.replicas", 2);
        bed.settle(a, b);

        assertThat(a.partitions(STANDBY)).isEqualTo(b.partitions(ACTIVE)).hasSize(2);
        assertThat(b.partitions(STANDBY)).isEqualTo(a.partitions(ACTIVE)).hasSize(2);
    }

    @Test
    void standbysGoToOtherZonesAndAMemberWithoutTheTagIsWarnedFromVersion1On() {
        Member c = bed.member("c", "three");
        a.zone = "east";
        b.zone = "east";
        c.zone = "west";
        bed.configure("streams.num.standby.replicas", 1);
        bed.settle(a, b, c);
        bed.configure("streams.rack.aware.assignment.tags", "zone");
        bed.failOver();
        bed.settle(a, b, c);
        assertThat(c.owned).hasSize(StreamsBed.PARTITIONS);
        assertThat(c.statuses()).isEmpty();

        bed.configure("streams.rack.aware.assignment.tags", "zone, cluster");
        b.version = 0;
        bed.settle(a, b, c);
        assertThat(a.statuses()).containsExactly(Status.Code.MISSING_CLIENT_TAGS);
        assertThat(a.last.statuses().get(0).detail()).contains("lacks: cluster.");
        assertThat(b.statuses()).isEmpty();
    }

    @Test
    void aStaticMemberRestartsWithoutARebalance() {
        a.instanceId = "pod-1";
        bed.settle(a, b);
        Member next = bed.member("a2", "one");
        next.instanceId = "pod-1";
        assertRefused(next::heartbeat, ErrorCode.UNRELEASED_INSTANCE_ID);

        assertThat(a.send(a.request().memberEpoch(-2)).memberEpoch()).isEqualTo(-2);
        bed.failOver();
        bed.settle(b);
        next.heartbeat();
        assertThat(next.owned).isEqualTo(a.owned).hasSize(2);
        assertThat(bed.describe().groupEpoch()).isEqualTo(a.epoch);
        assertThat(bed.describe().members().get(0).instanceId()).isEqualTo("pod-1");
        assertRefused(a::heartbeat, ErrorCode.FENCED_INSTANCE_ID);
    }

    @Test
    void aStaticMemberThatReturnsInAnotherProcessBringsNoSecondCopyIntoIt() {
        a.instanceId = "pod-1";
        bed.configure("streams.num.standby.replicas", 1);
        bed.settle(a, b);
        a.send(a.request().memberEpoch(-2));
        Member next = bed.member("a2", b.processId);
        next.instanceId = "pod-1";

        next.heartbeat();
        assertThat(next.owned).isEmpty();
        bed.settle(next, b);
        assertThat(next.partitions(ACTIVE)).hasSize(2);
    }

    @Test
    void aNewCoordinatorDescribesAStableGroupAsStableBeforeAnyHeartbeat() {
        bed.settle(a, b);
        var before = bed.describe();
        bed.failOver();

        assertThat(bed.describe()).isEqualTo(before);
        assertThat(before.groupState()).isEqualTo("Stable");
        assertThat(a.heartbeat().memberEpoch()).isEqualTo(before.groupEpoch());
    }

    @Test
    void aCommitFromAnEarlierEpochCountsForTasksHeldSinceThen() {
        bed.settle(a, b);
        int earlier = a.epoch;
        b.leave();
        bed.settle(a);

        assertThat(a.commit(earlier, 0, 7)).isEqualTo(ErrorCode.NONE);
        assertThat(a.commit(earlier, 1, 7)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
        assertThat(a.commit(a.epoch + 1, 0, 8)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
        assertThat(b.commit(earlier, 1, 8)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(List.of(bed.committed(0), bed.committed(1))).containsExactly(7L, -1L);

        bed.failOver();
        CommitCommand kept = bed.commit("a", earlier, 0, 9);
        CommitCommand gained = bed.commit("a", earlier, 1, 9);
        assertThat(bed.<List<ErrorCode>>ask(machine -> machine.commitInTransaction(kept)))
                .containsExactly(ErrorCode.NONE);
        assertThat(bed.<List<ErrorCode>>ask(machine -> machine.commitInTransaction(gained)))
                .containsExactly(ErrorCode.STALE_MEMBER_EPOCH);
    }

    @Test
    void aKnownMemberMayRejoinEvenIntoAFullGroup() {
        bed.settle(a);
        for (int i = 1; i < StreamsBed.MAX_SIZE; i++) {
            bed.member("other-" + i, "two").heartbeat();
        }
        assertRefused(b::heartbeat, ErrorCode.GROUP_MAX_SIZE_REACHED);

        a.reset();
        assertThat(a.heartbeat().activeTasks()).isNotEmpty();
    }

    @Test
    void aMemberThatMissedAResponseGetsItsTasksWithTheNext() {
        bed.settle(a, b);
        b.leave();
        bed.loop.advance(1000);
        a.send(a.request());

        a.heartbeat();
        assertThat(a.partitions(ACTIVE)).containsExactly(0, 1, 2, 3);
        assertRefused(() -> a.send(a.request().memberEpoch(a.epoch + 1)), ErrorCode.FENCED_MEMBER_EPOCH);
    }

    @Test
    void endpointsIncludeTheJoiningMemberAndAreSentOnlyWhenTheyChange() {
        assertThat(hosts(a.heartbeat())).containsExactly("one");
        assertThat(hosts(b.heartbeat())).containsExactly("one", "two");
        Member second = bed.member("a2", "one");
        bed.settle(a, second, b);
        bed.failOver();
        assertThat(a.heartbeat().partitionsByUserEndpoint()).isNull();

        b.leave();
        assertThat(hosts(a.heartbeat())).containsExactly("one");
        bed.settle(a, second);
        var all = a.send(a.request().endpointInformationEpoch(-1)).partitionsByUserEndpoint();
        assertThat(all.get(0).activePartitions())
                .containsExactly(new StreamsGroupHeartbeatResponse.TopicPartition("in", List.of(0, 1, 2, 3)));
    }

    @Test
    void theLastEndpointsDepartureIsAnEmptyListAndNotUnchanged() {
        a.epoch = a.send(a.request().userEndpoint(null)).memberEpoch();
        bed.settle(a, b);
        b.leave();

        assertThat(a.heartbeat().partitionsByUserEndpoint()).isEmpty();
    }

    @Test
    void restartedProcessesGetTheirStateBack() {
        bed.settle(b);
        bed.settle(a, b);
        List<Integer> ofOne = a.partitions(ACTIVE);
        a.leave();
        bed.settle(b);
        b.leave();

        Member one = bed.member("z", "one");
        bed.settle(bed.member("y", "two"), one);
        assertThat(one.partitions(ACTIVE)).isEqualTo(ofOne).containsExactly(2, 3);
    }

    @Test
    void aShutdownRequestReachesAllUntilTheGroupIsEmpty() {
        bed.settle(a, b);
        a.send(a.request().memberEpoch(-1).shutdownApplication(true));
        b.heartbeat();
        assertThat(b.statuses()).contains(Status.Code.SHUTDOWN_APPLICATION);

        b.leave();
        bed.settle(b);
        assertThat(b.statuses()).isEmpty();
    }

    @Test
    void aMemberThatDoesNotGiveUpItsTasksInTimeIsRemoved() {
        bed.settle(a);
        b.heartbeat();
        a.send(a.request());
        bed.loop.advance(StreamsBed.REBALANCE_MS - 1);
        b.heartbeat();
        assertThat(b.owned).isEmpty();

        bed.settle(b);
        assertThat(b.partitions(ACTIVE)).hasSize(4);
        assertRefused(a::heartbeat, ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @Test
    void anotherTopologyIsRefusedAndAnOlderOneReported() {
        a.topology = new StreamsGroupHeartbeatRequest.Topology(1, Topologies.COUNTER.subtopologies());
        bed.settle(a);
        b.topology = new StreamsGroupHeartbeatRequest.Topology(
                1, List.of(Topologies.reading("0", "other").build()));
        assertRefused(b::heartbeat, ErrorCode.INVALID_REQUEST);

        b.topology = Topologies.topology(Topologies.reading("0", "other"));
        b.mayDescribe = "other"::equals;
        assertRefused(b::heartbeat, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        b.mayDescribe = topic -> true;
        b.heartbeat();
        assertThat(b.statuses()).contains(Status.Code.STALE_TOPOLOGY);
    }

    @Test
    void badRequestsWriteNothing() {
        var byPattern = Topologies.topology(Topologies.reading("0").sourceTopicRegex(List.of("in.*")));
        var offset = new StreamsGroupHeartbeatRequest.TaskOffset("0", 1, 5);
        for (var request : List.of(
                a.request().memberId(""),
                a.request().instanceId(""),
                a.request().warmupTasks(null),
                a.request().rebalanceTimeoutMs(-1),
                a.request().processId(null),
                a.request().topology(null),
                a.request().topology(byPattern),
                a.request().memberEpoch(-2).topology(null),
                a.request().taskOffsets(List.of(offset, offset)))) {
            assertRefused(() -> a.send(request), ErrorCode.INVALID_REQUEST);
        }
        var noSource = Topologies.topology(Topologies.reading("0"));
        assertRefused(() -> a.send(a.request().topology(noSource)), ErrorCode.STREAMS_INVALID_TOPOLOGY);
        assertRefused(a::leave, ErrorCode.GROUP_ID_NOT_FOUND);
        assertThat(bed.partition.records()).isEmpty();
    }

    @Test
    void aClassicGroupIsConvertedOnlyWhenEmptyAndKeepsItsOffsets() {
        JoinCommand join = new JoinCommand(
                GROUP,
                new MemberIdentity("", null),
                "client",
                "/host",
                10_000,
                10_000,
                "consumer",
                List.of(new Protocol("stream", new byte[0])),
                false,
                true,
                "test");
        bed.ask(machine -> machine.commit(bed.commit("", -1, 2, 42)));
        String classic = bed.ask(machine -> machine.join(join)).memberId();
        assertRefused(a::heartbeat, ErrorCode.GROUP_ID_NOT_FOUND);

        bed.ask(machine -> machine.leave(GROUP, List.of(new MemberIdentity(classic, null)), null));
        bed.settle(a);
        bed.failOver();
        assertThat(bed.describe().groupState()).isEqualTo("Stable");
        assertThat(bed.committed(2)).isEqualTo(42);
        assertThat(bed.ask(machine -> machine.join(join)).error()).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }

    @Test
    void aDeletedGroupMayStartWithAnotherTopology() {
        bed.settle(a);
        assertThat(bed.<ErrorCode>ask(machine -> machine.delete(GROUP))).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
        a.leave();
        assertThat(bed.<ErrorCode>ask(machine -> machine.delete(GROUP))).isEqualTo(ErrorCode.NONE);
        bed.failOver();
        assertRefused(bed::describe, ErrorCode.GROUP_ID_NOT_FOUND);

        a.topology = Topologies.topology(Topologies.reading("new", "in"));
        bed.settle(a);
        assertThat(a.owned)
                .hasSize(4)
                .allMatch(copy -> copy.task().subtopology().equals("new"));
    }

    private static List<String> hosts(StreamsGroupHeartbeatResponse response) {
        return response.partitionsByUserEndpoint().stream()
                .map(each -> each.userEndpoint().host())
                .toList();
    }

    static void assertRefused(Runnable request, ErrorCode error) {
        assertThatThrownBy(request::run)
                .isInstanceOfSatisfying(
                        CoordinatorException.class,
                        refusal -> assertThat(refusal.error()).isEqualTo(error));
    }
}
