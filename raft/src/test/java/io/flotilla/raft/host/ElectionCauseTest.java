package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the winner and the former leader, broker 1, give as the cause of an election. */
class ElectionCauseTest extends ThreeBrokers {
    @BeforeEach
    void elect() {
        open();
    }

    @Test
    void losingAFollowerKeepsTheFirstCause() {
        cluster.cutOff(3);
        assertThat(winnersCause()).hasToString("the partition is new");
    }

    @Test
    void bothSidesOfACutGiveTheirOwnCause() {
        cluster.cutOff(1);
        assertThat(winnersCause()).hasToString("the connection to broker 1 broke");
        assertThat(member(1).group.electionCause()).hasToString("broker 1 stepped down: it lost its majority");
    }

    @Test
    void silenceDiffersFromABrokenConnection() {
        cluster.node(2).host.nodeSilent(1);
        cluster.node(3).host.nodeSilent(1);
        cluster.cutOff(1);
        assertThat(winnersCause()).hasToString("broker 1 went silent");
    }

    @Test
    void theSuccessorLearnsTheReasonOfTheHandOverThatStarted() {
        member(1).group.transferLeadership(2, "it is stopping");
        member(1).group.transferLeadership(3, "refused as busy");
        assertThat(winnersCause())
                .hasToString("broker 1 handed over: it is stopping")
                .isEqualTo(member(1).group.electionCause());
    }

    @Test
    void anOlderLeaderSendsNoReason() {
        member(1).group.transferLeadership(2);
        assertThat(winnersCause()).hasToString("broker 1 handed over");
    }

    @Test
    void followersLearnWhyTheLeaderSteppedDown() {
        member(1).group.stepDown("its log is corrupt");
        assertThat(winnersCause()).hasToString("broker 1 stepped down: its log is corrupt");
    }

    @Test
    void aStoppedReplicaDiffersFromALostBroker() {
        member(1).group.fail(new IllegalStateException("disk failure"));
        assertThat(winnersCause()).hasToString("broker 1 stopped its replica");
    }

    @Test
    void aForcedRecoveryReplacesTheCauseOfTheOutage() {
        cluster.cutOff(1);
        cluster.cutOff(2);
        cluster.tick(5 * HostCluster.ELECTION_TICKS);
        assertThat(member(3).group.forceSoleVoter(0)).isNull();
        assertThat(winnersCause()).hasToString("an operator forced a recovery");
    }

    private ElectionCause winnersCause() {
        cluster.tick(5 * HostCluster.ELECTION_TICKS);
        return member(cluster.leader(0).id).group.electionCause();
    }
}
