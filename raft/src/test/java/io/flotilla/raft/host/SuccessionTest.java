package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.core.ConfigurationAt;
import io.flotilla.raft.core.DurableState;
import io.flotilla.raft.core.HardState;
import io.flotilla.raft.host.RaftGroup.FirstElection;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.trust.Trust;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Who leads after all brokers have restarted, and how soon. */
class SuccessionTest extends ThreeBrokers {
    private static final DurableState USED = new DurableState(
            new HardState(1, 2),
            0,
            0,
            List.of(),
            0,
            0,
            List.of(new ConfigurationAt(0, Configuration.of(1, 2, 3))),
            Trust.INTACT);

    private void open(int node, int group) {
        FirstElection first = node == 1 ? FirstElection.STAND : FirstElection.HOLD_BACK;
        cluster.node(node).open(group, new RaftGroup.Options(false, true, first, 1), USED);
    }

    private void openOnAll(int groups) {
        for (int group = 0; group < groups; group++) {
            for (int node = 1; node <= 3; node++) {
                open(node, group);
            }
        }
        cluster.run();
    }

    @Test
    void aGroupInUseGetsItsNewLeaderBeforeIdleOnes() {
        int groups = 510;
        int used = groups - 1;
        openOnAll(groups);
        cluster.tick(3);
        cluster.node(1).members.get(used).propose("record");
        cluster.run();
        cluster.tick(3);

        cluster.cutOff(1);
        cluster.node(2).host.tick();
        cluster.node(3).host.tick();
        cluster.runUntil(() -> hasNewLeader(used));

        assertThat(hasNewLeader(used)).isTrue();
        assertThat(hasNewLeader(used - 1)).isFalse();
        cluster.run();
        assertThat(IntStream.range(0, groups)).allMatch(this::hasNewLeader);
    }

    private boolean hasNewLeader(int group) {
        return cluster.leader(group) != null && cluster.leader(group).id != 1;
    }

    @Test
    void aFinishedElectionStartsTheNextWithoutATick() {
        int groups = 210;
        openOnAll(groups);

        cluster.tick(1);

        for (int group = 0; group < groups; group++) {
            assertThat(cluster.leader(group)).isSameAs(cluster.node(1));
        }
    }

    @Test
    void theOthersWaitForAPreferredBrokerThatIsStillOpeningButNotForOneThatHasStopped() {
        int groups = 10;
        for (int group = 0; group <= groups; group++) {
            open(2, group);
            open(3, group);
        }
        for (int group = 0; group < groups; group++) {
            open(1, group);
            cluster.run();
            cluster.tick(10);
        }
        for (int group = 0; group < groups; group++) {
            assertThat(cluster.leader(group)).isSameAs(cluster.node(1));
        }

        cluster.tick(100);

        assertThat(cluster.leader(groups)).isIn(cluster.node(2), cluster.node(3));
    }

    @Test
    void preferredReplicasLeadWithoutWaitingForATimeout() {
        int groups = 600;
        for (int group = 0; group < groups; group++) {
            for (int node = 1; node <= 3; node++) {
                FirstElection first = node == 1 + group % 3 ? FirstElection.STAND : FirstElection.HOLD_BACK;
                cluster.node(node).open(group, new RaftGroup.Options(false, true, first), USED);
            }
        }
        cluster.run();
        cluster.tick(2);
        for (int group = 0; group < groups; group++) {
            assertThat(cluster.leader(group)).isSameAs(cluster.node(1 + group % 3));
        }
    }
}
