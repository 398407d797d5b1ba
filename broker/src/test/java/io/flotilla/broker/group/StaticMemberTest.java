package io.flotilla.broker.group;

import static io.flotilla.broker.group.GroupBed.GROUP;
import static io.flotilla.broker.group.GroupBed.REBALANCE_MS;
import static io.flotilla.broker.group.GroupBed.SESSION_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.GroupBed.Client;
import io.flotilla.broker.group.classic.EachResult;
import io.flotilla.broker.group.classic.JoinResult;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.classic.Protocol;
import io.flotilla.broker.group.classic.SyncResult;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** KIP-345 and KIP-814. */
class StaticMemberTest {
    private final GroupBed bed = new GroupBed();
    private final Client one = bed.staticClient("one", "t");
    private final Client two = bed.staticClient("two", "t");

    @Test
    void aRestartedMemberTakesItsAssignmentBackWithoutARebalance() {
        bed.stabilize(one, two);
        Client restarted = bed.staticClient("two", "t");
        JoinResult back = restarted.joined(restarted.join());
        assertThat(back.generation()).isEqualTo(1);
        assertThat(back.memberId()).isNotEqualTo(two.id);
        assertThat(one.heartbeat()).isEqualTo(ErrorCode.NONE);
        assertThat(restarted.sync(Map.of()).join().assignment()).isEqualTo(GroupBed.bytes("for " + two.id));
    }

    @Test
    void membersThatRestartDuringAWriteShareTheNextOne() {
        List<String> instances = List.of("one", "two", "three", "four");
        bed.stabilize(instances.stream().map(id -> bed.staticClient(id, "t")).toArray(Client[]::new));
        int before = bed.partition.records().size();
        bed.partition.holdCommits = true;
        List<Client> restarted =
                instances.stream().map(id -> bed.staticClient(id, "t")).toList();
        List<CompletableFuture<JoinResult>> joins =
                restarted.stream().map(Client::join).toList();
        assertThat(bed.partition.records()).hasSize(before + 1);

        bed.partition.commit();
        bed.loop.run();
        assertThat(joins.get(0)).isDone();
        assertThat(joins.subList(1, 4)).as("their ids are not committed yet").noneMatch(CompletableFuture::isDone);

        bed.partition.commit();
        bed.loop.run();
        assertThat(bed.partition.records()).hasSize(before + 2);
        bed.failOver();
        for (int i = 0; i < joins.size(); i++) {
            restarted.get(i).joined(joins.get(i));
            assertThat(restarted.get(i).heartbeat()).isEqualTo(ErrorCode.NONE);
        }
    }

    @Test
    void aRestartThatWaitsForAWriteJoinsARebalanceThatBeginsMeanwhile() {
        bed.stabilize(one, two);
        bed.partition.holdCommits = true;
        CompletableFuture<JoinResult> first = bed.staticClient("one", "t").join();
        Client restarted = bed.staticClient("two", "t");
        CompletableFuture<JoinResult> second = restarted.join();
        bed.client("t").join();
        bed.partition.holdCommits = false;
        bed.partition.commit();
        bed.loop.run();

        assertThat(first).isDone();
        restarted.joined(second);
        assertThat(restarted.sync(Map.of()).join().error()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    /** The next coordinator would know only its predecessor, and take that one's commits. */
    @Test
    void aRestartThatCannotBeStoredGetsNoAssignment() {
        bed.stabilize(one, two);
        bed.partition.maxBatchBytes = 200;

        assertThat(bed.staticClient("two", "t").join()).isNotDone();
        assertThat(one.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    @Test
    void aRestartThatWaitsForAWriteAndCannotBeStoredGetsNoAssignment() {
        bed.stabilize(one, two);
        bed.partition.holdCommits = true;
        bed.staticClient("one", "t").join();
        Client restarted = bed.staticClient("two", "t");
        CompletableFuture<JoinResult> joins = restarted.join();
        bed.partition.maxBatchBytes = 200;
        bed.partition.holdCommits = false;
        bed.partition.commit();
        bed.loop.run();

        restarted.joined(joins);
        assertThat(restarted.sync(Map.of()).join().error()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    @Test
    void aRestartedMemberTakesItsPlaceBackInAFullGroup() {
        bed.stabilize(one, two, bed.client("t"), bed.client("t"));
        assertThat(bed.client("t").join().join().error()).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
        Client restarted = bed.staticClient("two", "t");
        assertThat(restarted.joined(restarted.join()).generation()).isEqualTo(1);
    }

    @Test
    void theFormerSelfIsFenced() {
        bed.stabilize(one, two);
        Client restarted = bed.staticClient("two", "t");
        restarted.joined(restarted.join());
        assertThat(two.heartbeat()).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        assertThat(two.sync(Map.of()).join().error()).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        assertThat(two.commit("t", 1)).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        assertThat(two.leave()).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        assertThat(two.join().join().error()).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
    }

    @Test
    void theWaitingOfTheFormerSelfIsFencedToo() {
        bed.stabilize(one, two);
        CompletableFuture<JoinResult> waiting = one.join();
        Client restarted = bed.staticClient("one", "t");
        CompletableFuture<JoinResult> joins = restarted.join();
        assertThat(waiting.join().error()).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        two.joined(two.join());
        assertThat(restarted.joined(joins).leader()).isEqualTo(restarted.id);
    }

    @Test
    void aReturningLeaderIsToldToSkipTheAssignment() {
        bed.stabilize(one, two);
        Client restarted = bed.staticClient("one", "t");
        JoinResult back = restarted.joined(restarted.join());
        assertThat(back.skipAssignment()).isTrue();
        assertThat(back.leader()).isEqualTo(back.memberId());
        assertThat(back.members()).hasSize(2);
    }

    @Test
    void aReturningLeaderThatIsTooOldToSkipIsToldThatAnotherLeads() {
        bed.stabilize(one, two);
        Client restarted = bed.staticClient("one", "t");
        restarted.canSkip = false;
        JoinResult back = restarted.joined(restarted.join());
        assertThat(back.skipAssignment()).isFalse();
        assertThat(back.leader()).isEqualTo(one.id);
        assertThat(back.members()).isEmpty();
    }

    @Test
    void aRestartWithAnotherProtocolRebalances() {
        Protocol range = new Protocol("range", new byte[0]);
        Protocol sticky = new Protocol("sticky", new byte[0]);
        one.protocols = List.of(range, sticky);
        two.protocols = List.of(range, sticky);
        bed.stabilize(one, two);
        Client restarted = bed.staticClient("two", "t");
        restarted.protocols = List.of(sticky);
        CompletableFuture<JoinResult> joins = restarted.join();
        assertThat(one.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        one.joined(one.join());
        assertThat(restarted.joined(joins).protocol()).isEqualTo("sticky");
    }

    @Test
    void aRestartWhileTheAssignmentIsAwaitedRebalances() {
        CompletableFuture<JoinResult> first = one.join();
        CompletableFuture<JoinResult> second = two.join();
        bed.loop.advance(GroupBed.DELAY_MS * 2);
        one.joined(first);
        two.joined(second);
        CompletableFuture<SyncResult> waiting = two.sync(Map.of());
        Client restarted = bed.staticClient("two", "t");
        CompletableFuture<JoinResult> joins = restarted.join();
        assertThat(waiting.join().error()).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        one.joined(one.join());
        assertThat(restarted.joined(joins).generation()).isEqualTo(2);
    }

    @Test
    void anAbsentStaticMemberKeepsItsPlaceInARebalanceUntilItsSessionEnds() {
        two.sessionMs = 200_000;
        bed.stabilize(one, two);
        CompletableFuture<JoinResult> joins = one.join();
        bed.loop.advance(REBALANCE_MS);
        assertThat(one.joined(joins).members()).as("two is away, not gone").hasSize(2);
        bed.syncAll(one);
        assertThat(bed.describe().members()).hasSize(2);
    }

    @Test
    void anAbsentStaticMemberDoesNotLead() {
        one.sessionMs = 200_000;
        bed.stabilize(one, two);
        assertThat(one.leads()).isTrue();
        two.protocols = List.of(new Protocol("range", GroupBed.subscription("other")));
        CompletableFuture<JoinResult> joins = two.join();
        bed.loop.advance(REBALANCE_MS);
        assertThat(two.joined(joins).members()).hasSize(2);
        assertThat(two.leads()).isTrue();
    }

    @Test
    void anAbsentStaticMemberIsDroppedThoughItWaitedForItsAssignment() {
        CompletableFuture<JoinResult> first = one.join();
        CompletableFuture<JoinResult> second = two.join();
        bed.loop.advance(GroupBed.DELAY_MS * 2);
        one.joined(first);
        two.joined(second);
        two.sync(Map.of());
        live(one, SESSION_MS * 2);
        one.protocols = List.of(new Protocol("range", GroupBed.subscription("other")));
        CompletableFuture<JoinResult> joins = one.join();
        bed.loop.advance(SESSION_MS);
        assertThat(one.joined(joins).members()).as("two is gone").hasSize(1);
    }

    @Test
    void aRestartedMemberThatNeverAsksForItsAssignmentIsDropped() {
        CompletableFuture<JoinResult> first = one.join();
        CompletableFuture<JoinResult> second = two.join();
        bed.loop.advance(GroupBed.DELAY_MS * 2);
        one.joined(first);
        two.joined(second);
        one.sync(Map.of()).join();
        Client restarted = bed.staticClient("two", "t");
        restarted.joined(restarted.join());
        for (int waited = 0; waited < REBALANCE_MS; waited += SESSION_MS / 2) {
            assertThat(restarted.heartbeat()).isEqualTo(ErrorCode.NONE);
            live(one, SESSION_MS / 2);
        }
        assertThat(one.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(restarted.heartbeat()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }

    /** Lets time pass in which only one member is heard of. */
    private void live(Client client, int ms) {
        for (int waited = 0; waited < ms; waited += SESSION_MS / 2) {
            bed.loop.advance(SESSION_MS / 2);
            client.heartbeat();
        }
    }

    @Test
    void anAbsentStaticMemberIsDroppedWhenItsSessionEnds() {
        bed.stabilize(one, two);
        for (int waited = 0; waited < SESSION_MS; waited += SESSION_MS / 2) {
            one.heartbeat();
            bed.loop.advance(SESSION_MS / 2);
        }
        assertThat(one.heartbeat()).isEqualTo(ErrorCode.REBALANCE_IN_PROGRESS);
        assertThat(two.heartbeat()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @Test
    void aReturningMemberHasASessionLikeAnyOther() {
        bed.stabilize(one, two);
        Client restarted = bed.staticClient("two", "t");
        restarted.joined(restarted.join());
        for (int waited = 0; waited < SESSION_MS; waited += SESSION_MS / 2) {
            assertThat(one.heartbeat()).isEqualTo(ErrorCode.NONE);
            bed.loop.advance(SESSION_MS / 2);
        }
        assertThat(restarted.heartbeat()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @Test
    void anAdministratorRemovesMembersByInstanceId() {
        bed.stabilize(one, two);
        EachResult result = bed.ask(machine -> machine.leave(
                GROUP,
                List.of(
                        new MemberIdentity("", "two"),
                        new MemberIdentity("", "three"),
                        new MemberIdentity("wrong", "one")),
                "by hand"));
        assertThat(result.each())
                .containsExactly(ErrorCode.NONE, ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.FENCED_INSTANCE_ID);
        assertThat(one.joined(one.join()).members()).hasSize(1);
    }

    @Test
    void anUnknownInstanceWithAMemberIdIsRefused() {
        bed.stabilize(one);
        Client stranger = bed.staticClient("three", "t");
        stranger.id = one.id;
        assertThat(stranger.join().join().error()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }
}
