package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.core.PeerStatus;
import io.flotilla.raft.core.Role;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Groups at work side by side: what they send, what makes it durable, and what they cost. */
class GroupHostTest extends ThreeBrokers {
    @Test
    void thePreferredReplicaOfAFreshGroupLeadsWithoutWaitingForATimeout() {
        open();
        assertThat(member(2).leader).isEqualTo(1);
        assertThat(member(3).leader).isEqualTo(1);
        assertThat(member(1).committed).isEqualTo(1);
    }

    @Test
    void thePreferredReplicaAsksAgainSoonWhenTheOthersOpenAFreshGroupLater() {
        cluster.node(1).open(0);
        cluster.run();
        cluster.node(2).open(0);
        cluster.node(3).open(0);
        cluster.tick(1);
        assertThat(cluster.leader(0)).isSameAs(cluster.node(1));
    }

    @Test
    void theOthersOfAFreshGroupElectALeaderWhenThePreferredOneDoesNotCome() {
        cluster.node(2).open(0);
        cluster.node(3).open(0);
        cluster.tick(20);
        assertThat(cluster.leader(0)).as("held back for the preferred replica").isNull();
        cluster.tick(40);
        assertThat(cluster.leader(0)).isNotNull();
    }

    @Test
    void aProposalIsCommittedOnAllNodesInTheSameTurn() {
        open();
        member(1).propose("a");
        member(1).propose("b");
        cluster.run();
        for (int node = 1; node <= 3; node++) {
            assertThat(member(node).storage.records()).containsExactly("a", "b");
            assertThat(member(node).committed).isEqualTo(3);
        }
    }

    @Test
    void nothingIsCommittedBeforeAMajorityHasItOnDisk() {
        open();
        for (int node = 1; node <= 3; node++) {
            member(node).storage.holdSyncs = true;
        }
        member(1).propose("a");
        cluster.run();
        assertThat(member(3).storage.records()).containsExactly("a");
        assertThat(member(1).committed).isEqualTo(1);

        member(1).storage.releaseSyncs();
        cluster.run();
        assertThat(member(1).committed).as("one of three").isEqualTo(1);

        member(3).storage.releaseSyncs();
        cluster.run();
        assertThat(member(1).committed).isEqualTo(2);
    }

    @Test
    void followersWithTheEntryOnDiskCommitWithoutTheLeadersDisk() {
        open();
        cluster.tick(2);
        member(1).storage.holdSyncs = true;
        for (int index = 2; index <= 3; index++) {
            member(1).propose("a");
            cluster.run();
            assertThat(member(1).committed).as("one of them is not in a hurry").isEqualTo(index - 1);
            cluster.tick(2);
            assertThat(member(1).committed).isEqualTo(index);
        }

        member(1).propose("b");
        cluster.run();
        assertThat(member(1).committed).as("both are, once the leader lags").isEqualTo(4);
    }

    @Test
    void whoIsNotNeededForACommitMakesItDurableWithinTwoTicks() {
        open();
        cluster.tick(1);
        member(1).propose("a");
        cluster.run();
        assertThat(member(1).committed).isEqualTo(2);
        assertThat(durable()).containsExactlyInAnyOrder(1L, 2L);

        cluster.tick(1);
        assertThat(durable()).as("more may come to share a sync").containsExactlyInAnyOrder(1L, 2L);
        cluster.tick(1);
        assertThat(durable()).containsExactly(2L, 2L);
        assertThat(cluster.node(3).host.isIdle()).isTrue();
    }

    /** Up to where each follower has the log on disk, as the leader knows. */
    private List<Long> durable() {
        return member(1).group.core().status().peers().stream()
                .map(PeerStatus::matchIndex)
                .toList();
    }

    @Test
    void anIdleGroupCostsNothing() {
        open();
        cluster.frames = 0;
        cluster.tick(100);
        assertThat(cluster.frames).isZero();
    }

    @Test
    void messagesOfManyGroupsShareAFrame() {
        for (int group = 0; group < 50; group++) {
            cluster.openEverywhere(group);
        }
        cluster.frames = 0;
        for (int group = 0; group < 50; group++) {
            cluster.node(1).members.get(group).propose("x");
        }
        cluster.run();
        // To each of two peers: entries and commit notices; back from each: acknowledgements.
        assertThat(cluster.frames).isLessThanOrEqualTo(8);
        for (int group = 0; group < 50; group++) {
            assertThat(cluster.node(3).members.get(group).committed).isEqualTo(2);
        }
    }

    static List<Throwable> failures() {
        return List.of(new IllegalStateException("no disk"), new StackOverflowError());
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aGroupThatCannotAppendStopsAloneAndSaysSoOnce(Throwable cause) {
        open();
        cluster.openEverywhere(1);
        member(1).storage.refusal = cause;
        member(1).propose("a");
        cluster.run();
        assertThat(member(1).failure).isSameAs(cause);
        assertThat(cluster.node(1).members.get(1).failure).isNull();

        cluster.tick(40);
        assertThat(member(1).failures).isOne();
        assertThat(cluster.leader(0)).isIn(cluster.node(2), cluster.node(3));
        assertThat(cluster.leader(1)).isSameAs(cluster.node(1));
    }

    @Test
    void leadershipIsHandedOverWithoutWaitingForATimeout() {
        open();
        assertThat(member(1).group.handOver(node -> true, "")).isTrue();
        cluster.run();
        assertThat(member(1).role).isEqualTo(Role.FOLLOWER);
        assertThat(cluster.leader(0)).isIn(cluster.node(2), cluster.node(3));
    }

    @Test
    void aLeaderThatHasStoppedHandsNothingOver() {
        open();
        member(1).group.fail(new IllegalStateException("no disk"));
        assertThat(member(1).group.handOver(node -> true, "")).isFalse();
        cluster.run();
    }

    @Test
    void ticksMayBeLeftOutUntilAGroupWaitsForOne() {
        open();
        cluster.tick(3);
        GroupHost host = cluster.node(1).host;
        assertThat(host.isIdle()).isTrue();
        member(1).propose("a");
        assertThat(host.isIdle()).as("its followers have yet to answer").isFalse();
        assertThat(cluster.node(1).isAwake).isTrue();
        cluster.run();
        cluster.tick(3);
        assertThat(host.isIdle()).isTrue();
    }
}
