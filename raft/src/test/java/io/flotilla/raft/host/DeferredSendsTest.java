package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.host.HostCluster.Member;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 1 leads two ordinary groups. Their commits await node 2, and node 3 is the spare follower. */
class DeferredSendsTest extends ThreeBrokers {
    @BeforeEach
    void openGroups() {
        for (int node = 1; node <= 3; node++) {
            cluster.node(node).open(0, false);
            cluster.node(node).open(1, false);
        }
        cluster.run();
        cluster.sendDeferred();
        assertThat(awaited(member(1))).containsExactly(2);
        cluster.frames = 0;
    }

    @Test
    void theSpareFollowerGetsManyEntriesAndTheirCommitInOneFrame() {
        for (int index = 2; index <= 6; index++) {
            propose(member(1));
            assertThat(member(1).committed).isEqualTo(index);
        }
        assertThat(member(3).storage.records()).isEmpty();
        assertThat(member(2).committed).isEqualTo(5);
        assertThat(leader().isCaughtUp(3)).isTrue();

        cluster.frames = 0;
        cluster.sendDeferred();
        assertThat(cluster.frames).as("one per follower").isEqualTo(2);
        assertThat(List.of(member(2), member(3))).allMatch(follower -> follower.committed == 6);

        cluster.tick(3);
        assertThat(matchOfSpare()).isEqualTo(6);
        assertThat(List.of(1, 2, 3)).allMatch(node -> cluster.node(node).host.isIdle());
    }

    @Test
    void aCommitNoticeSharesTheFrameOfAnotherGroup() {
        propose(member(1));
        cluster.nanoTime += DeferredSends.GATHER_NANOS;
        propose(second(1));
        assertThat(member(2).committed).isEqualTo(2);
        assertThat(cluster.frames).as("two appends and their responses").isEqualTo(4);
    }

    @Test
    void theAcknowledgementOfCommittedEntriesWaitsForAFrame() {
        propose(member(1));
        cluster.sendDeferred();
        member(3).storage.flush();
        cluster.run();
        assertThat(matchOfSpare()).isEqualTo(1);
        cluster.sendDeferred();
        assertThat(matchOfSpare()).isEqualTo(2);
    }

    @Test
    void theAcknowledgementOfUncommittedEntriesDoesNotWait() {
        member(2).storage.holdSyncs = true;
        member(1).propose("x".repeat(32 << 10));
        cluster.run();
        assertThat(member(1).committed).isEqualTo(1);
        member(3).storage.flush();
        cluster.run();
        assertThat(member(1).committed).isEqualTo(2);
    }

    @Test
    void manyBytesWaitForNoTick() {
        propose(member(1));
        cluster.nanoTime += DeferredSends.GATHER_NANOS;
        member(1).propose("x".repeat(32 << 10));
        cluster.run();
        assertThat(member(3).storage.records()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theSpareFollowerStandsInForAStalledDiskWithoutATick(int stalled) {
        member(stalled).storage.holdSyncs = true;
        propose(member(1));
        cluster.pass(1);
        assertThat(member(3).storage.records()).isEmpty();

        cluster.pass(1);
        assertThat(member(1).committed).isEqualTo(2);
    }

    @Test
    void theSpareFollowerSyncsEntriesThatLeftEarlyOnceTheyAreLate() {
        member(2).storage.holdSyncs = true;
        member(1).propose("x".repeat(32 << 10));
        cluster.run();
        assertThat(member(3).storage.records()).hasSize(1);

        cluster.pass(2);
        assertThat(member(1).committed).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void otherGroupsAwaitTheSpareFollowerUntilTheStallEnds(int stalled) {
        member(stalled).storage.holdSyncs = true;
        propose(member(1));
        cluster.pass(2);
        propose(second(1));
        assertThat(second(3).storage.records()).hasSize(1);

        member(stalled).storage.releaseSyncs();
        cluster.run();
        cluster.frames = 0;
        propose(second(1));
        assertThat(cluster.frames).as("one append and its response").isEqualTo(2);
    }

    @Test
    void aStallEndsWithoutTheGroupThatNoticedIt() {
        member(2).storage.holdSyncs = true;
        propose(member(1));
        cluster.pass(2);
        cluster.node(1).host.close(member(1).group.id());
        for (int i = 0; i < 60; i++) {
            propose(second(1));
            cluster.sendDeferred();
        }
        cluster.frames = 0;
        propose(second(1));
        assertThat(cluster.frames).isEqualTo(2);
    }

    @Test
    void aCommitInTimeLeavesNoTimer() {
        propose(member(1));
        assertThat(cluster.timers).isEmpty();
    }

    @Test
    void aCommitThatIsAsSlowAsTheRecentOnesIsNotLate() {
        int early = 0;
        for (int i = 0; i < 40; i++) {
            List.of(1, 2, 3).forEach(node -> member(node).storage.holdSyncs = true);
            propose(member(1));
            cluster.pass(8);
            early += i >= 10 && awaited(member(1)).size() > 1 ? 1 : 0;
            List.of(1, 2, 3).forEach(node -> member(node).storage.releaseSyncs());
            cluster.run();
        }
        assertThat(early).isZero();
    }

    @Test
    void theSpareFollowerReplacesADeadOneAtOnce() {
        cluster.cutOff(2);
        propose(member(1));
        assertThat(member(1).committed).isEqualTo(2);
    }

    @Test
    void anIdleGroupAwaitsTheFollowerThatWinsTheRacesOfAnother() {
        for (int slow : List.of(2, 3)) {
            int fast = 5 - slow;
            cluster.node(slow).inbound = cluster.after(1);
            cluster.node(fast).inbound = cluster.after(0);
            for (int i = 0; i < 40; i++) {
                propose(member(1));
                settle();
            }
            long before = second(1).committed;
            propose(second(1));
            assertThat(second(1).committed).isEqualTo(before + 1);
            assertThat(awaited(second(1))).containsExactly(fast);
            settle();
        }
    }

    @Test
    void aTransferWaitsNeitherForDeferredEntriesNorForADeferredSync() {
        propose(member(1));
        cluster.sendDeferred();
        propose(second(1));
        member(1).group.transferLeadership(3);
        second(1).group.transferLeadership(3);
        cluster.run();
        assertThat(List.of(cluster.leader(0), cluster.leader(1))).containsOnly(cluster.node(3));
    }

    @Test
    void aLinearizableReadOnTheSpareFollowerWaitsForNoTick() {
        propose(member(1));
        List<Long> answers = new ArrayList<>();
        member(3).group.readIndex(new ReadIndexCallback() {
            @Override
            public void confirmed(long index) {
                answers.add(index);
            }

            @Override
            public void failed() {
                answers.add(-1L);
            }
        });
        cluster.run();
        assertThat(answers).containsExactly(2L);
    }

    @Test
    void aFailoverWaitsForNoTimeoutWhenTheSuccessorLacksDeferredEntries() {
        propose(member(1));
        propose(second(1));
        cluster.cutOff(1);
        cluster.tick(2);
        assertThat(List.of(member(3), second(3))).allMatch(follower -> follower.leader == 2);
    }

    @Test
    void aGroupThatFailsToSendStopsAlone() {
        propose(member(1));
        propose(second(1));
        member(1).storage.refusal = new IllegalStateException("the log makes no sense");
        cluster.sendDeferred();
        assertThat(member(1).failure).isSameAs(member(1).storage.refusal);
        assertThat(second(3).committed).isEqualTo(2);
    }

    private void propose(Member leader) {
        leader.propose("a");
        cluster.run();
    }

    private void settle() {
        for (int i = 0; i < 6; i++) {
            cluster.sendDeferred();
        }
    }

    private Member second(int node) {
        return cluster.node(node).members.get(1);
    }

    private RaftCore leader() {
        return member(1).group.core();
    }

    private long matchOfSpare() {
        return leader().status().peers().get(1).matchIndex();
    }

    private static List<Integer> awaited(Member leader) {
        return List.of(2, 3).stream().filter(leader.group.core()::awaits).toList();
    }
}
