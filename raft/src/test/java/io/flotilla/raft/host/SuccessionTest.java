package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.core.ConfigurationAt;
import io.flotilla.raft.core.DurableState;
import io.flotilla.raft.core.HardState;
import io.flotilla.raft.host.RaftGroup.FirstElection;
import io.flotilla.raft.quorum.Configuration;
import java.util.List;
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
            false,
            false);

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
