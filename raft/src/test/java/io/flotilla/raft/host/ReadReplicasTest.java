package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.quorum.NodeSet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 1 leads an ordinary group. Its commits await node 2, and node 3 is the spare follower. */
class ReadReplicasTest extends ThreeBrokers {
    private static final long TICK_NANOS = 20_000_000;
    private static final long MARGIN_NANOS = 500_000_000;

    @BeforeEach
    void openGroup() {
        for (int node = 1; node <= 3; node++) {
            cluster.node(node).open(0, false);
        }
        cluster.run();
        pass(MARGIN_NANOS);
        assertThat(member(1).group.core().awaits(3)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aFollowerWithConsumersLearnsEachCommitAtOnce(int follower) {
        fetchFrom(follower);
        propose();
        assertThat(member(follower).committed).isEqualTo(member(1).committed);
        assertThat(member(5 - follower).committed).as("without consumers").isLessThan(member(1).committed);
    }

    @Test
    void theChosenFollowerLearnsCommitsBeforeItsConsumerArrives() {
        assertThat(choose(3)).isEqualTo(3);
        propose();
        assertThat(member(3).committed).isEqualTo(member(1).committed);
    }

    @Test
    void anUncommittedEntryIsSentAheadButNotCommitted() {
        fetchFrom(3);
        long before = member(3).committed;
        List.of(1, 2, 3).forEach(node -> member(node).storage.holdSyncs = true);
        propose();
        assertThat(member(3).storage.records()).hasSize(1);
        assertThat(member(3).committed).isEqualTo(before);
    }

    @Test
    void anIdleGroupKeepsItsConsumersAndSendsNothing() {
        fetchFrom(3);
        propose();
        fetchFrom(3);
        pass(MARGIN_NANOS);
        cluster.frames = 0;
        pass(3 * LocalConsumers.GONE_NANOS);
        assertThat(cluster.frames).isZero();
        assertThat(List.of(1, 2, 3)).allMatch(node -> cluster.node(node).host.isIdle());
        for (int i = 0; i < 2; i++) {
            propose();
            assertThat(member(3).committed).isEqualTo(member(1).committed);
            pass(MARGIN_NANOS);
        }
    }

    @Test
    void messagesAreDeferredAgainOnceTheConsumersHaveLeft() {
        fetchFrom(3);
        writeFor(LocalConsumers.GONE_NANOS + MARGIN_NANOS);
        propose();
        assertThat(member(3).committed).isLessThan(member(1).committed);
    }

    @Test
    void aFollowerThatFallsBehindLosesItsConsumersUntilItHasKeptUpForAWhile() {
        fetchFrom(3);
        member(3).storage.holdSyncs = true;
        writeFor(ReadReplicas.MAX_LAG_NANOS + MARGIN_NANOS);
        assertThat(choose(3)).as("no new consumers").isEqualTo(RaftCore.NO_NODE);
        assertThat(member(3).redirects).isFalse();
        pass(ReadReplicas.LEAVE_NANOS);
        assertThat(member(3).redirects).isTrue();

        member(3).storage.releaseSyncs();
        pass(ReadReplicas.RETURN_NANOS - MARGIN_NANOS);
        assertThat(choose(3)).isEqualTo(RaftCore.NO_NODE);
        pass(2 * MARGIN_NANOS);
        assertThat(member(3).redirects).isFalse();
        assertThat(choose(3)).isEqualTo(3);
    }

    @Test
    void aFollowerThatKeepsStallingGetsNoConsumersInBetween() {
        fetchFrom(3);
        for (int stall = 0; stall < 4; stall++) {
            member(3).storage.holdSyncs = true;
            writeFor(ReadReplicas.MAX_LAG_NANOS + ReadReplicas.LEAVE_NANOS + MARGIN_NANOS);
            member(3).storage.releaseSyncs();
            writeFor(ReadReplicas.RETURN_NANOS / 2);
            assertThat(member(3).redirects).isTrue();
            assertThat(choose(3)).isEqualTo(RaftCore.NO_NODE);
        }
    }

    @Test
    void aShortStallMovesNoConsumer() {
        fetchFrom(3);
        member(3).storage.holdSyncs = true;
        writeFor(ReadReplicas.MAX_LAG_NANOS + MARGIN_NANOS);
        member(3).storage.releaseSyncs();
        pass(2 * ReadReplicas.LEAVE_NANOS);
        assertThat(member(3).redirects).isFalse();
        assertThat(choose(3)).isEqualTo(3);
    }

    @Test
    void anUnfitBrokerLosesItsConsumersAlsoInAnIdleGroup() {
        fetchFrom(3);
        pass(MARGIN_NANOS);
        cluster.node(1).host.setUnfit(NodeSet.of(3));
        assertThat(member(1).group.chooseReadReplica(NodeSet.of(3))).isEqualTo(RaftCore.NO_NODE);
        pass(ReadReplicas.LEAVE_NANOS + MARGIN_NANOS);
        assertThat(member(3).redirects).isTrue();
        assertThat(cluster.node(1).host.isIdle()).isTrue();
        assertThat(member(1).group.chooseReadReplica(NodeSet.of(2, 3))).isEqualTo(2);

        cluster.node(1).host.setUnfit(NodeSet.EMPTY);
        pass(ReadReplicas.RETURN_NANOS + MARGIN_NANOS);
        assertThat(member(3).redirects).isFalse();
    }

    @Test
    void aFollowerThatWasAwayForAMomentLearnsTheOrderFromItsFirstAcknowledgement() {
        fetchFrom(3);
        cluster.cutOff(3);
        pass(TICK_NANOS);
        cluster.connectAll();
        pass(MARGIN_NANOS);
        assertThat(member(3).redirects).isTrue();
        pass(ReadReplicas.RETURN_NANOS);
        assertThat(member(3).redirects).isFalse();
    }

    @Test
    void anOrderHoldsWhileTheFollowerHasLostItsLeader() {
        fetchFrom(3);
        member(3).storage.holdSyncs = true;
        writeFor(ReadReplicas.MAX_LAG_NANOS + ReadReplicas.LEAVE_NANOS + MARGIN_NANOS);
        cluster.cutOff(3);
        pass(MARGIN_NANOS);
        assertThat(member(3).leader).isEqualTo(RaftCore.NO_NODE);
        assertThat(member(3).redirects).isTrue();
    }

    @Test
    void onACongestedLinkBothEndsActWithoutAMessage() {
        fetchFrom(3);
        cluster.node(3).host.setCongested(NodeSet.of(2));
        assertThat(member(3).redirects).as("another link").isFalse();
        cluster.node(3).host.setCongested(NodeSet.of(1));
        cluster.node(1).host.setCongested(NodeSet.of(3));
        assertThat(member(3).redirects).isTrue();
        assertThat(choose(3)).isEqualTo(RaftCore.NO_NODE);
        cluster.node(3).host.setCongested(NodeSet.EMPTY);
        assertThat(member(3).redirects).isFalse();
    }

    @Test
    void anOrderEndsWithItsLeader() {
        fetchFrom(3);
        cluster.node(1).host.setUnfit(NodeSet.of(3));
        pass(ReadReplicas.LEAVE_NANOS + MARGIN_NANOS);
        assertThat(member(3).redirects).isTrue();
        member(1).group.transferLeadership(2);
        cluster.run();
        assertThat(member(3).leader).isEqualTo(2);
        assertThat(member(3).redirects).isFalse();
    }

    private int choose(int follower) {
        return member(1).group.chooseReadReplica(NodeSet.of(follower));
    }

    private void fetchFrom(int follower) {
        member(follower).group.consumerFetched();
        cluster.run();
    }

    private void propose() {
        member(1).propose("a");
        cluster.run();
    }

    private void writeFor(long nanos) {
        for (long passed = 0; passed < nanos; passed += 5 * TICK_NANOS) {
            propose();
            pass(5 * TICK_NANOS);
        }
    }

    private void pass(long nanos) {
        for (long passed = 0; passed < nanos; passed += TICK_NANOS) {
            cluster.nanoTime += TICK_NANOS;
            cluster.tick(1);
        }
    }
}
