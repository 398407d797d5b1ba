package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Role;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Records that are acknowledged before they are on disk, and losses of power. */
class WriteCachingTest {
    private static final int RECORDS = 20;

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster(7, Map.of("write.caching", "true"));

    private RaftCore core(int broker) {
        return cluster.replica(broker).group().core();
    }

    private void awaitThatAllAreComplete() {
        cluster.awaitLeader();
        cluster.awaitEqualReplicas();
        cluster.await(() -> !core(1).isIncomplete() && !core(2).isIncomplete() && !core(3).isIncomplete());
    }

    @Test
    void whatAMajorityHeldOutlivesOneOfItsMachines() {
        int leader = cluster.awaitLeader();
        int follower = leader % 3 + 1;
        int late = follower % 3 + 1;
        cluster.cutOff(late);
        for (int i = 0; i < RECORDS; i++) {
            cluster.produce(leader, Batches.of("record " + i));
        }
        cluster.losePower(follower);
        cluster.kill(leader);
        cluster.reconnect(late);
        cluster.start(follower);
        cluster.awaitElections();
        assertThat(cluster.leader()).isNull();

        cluster.start(leader);
        awaitThatAllAreComplete();
        for (int broker = 1; broker <= 3; broker++) {
            assertThat(cluster.records(broker)).hasSize(RECORDS);
        }
    }

    @Test
    void whenAllLosePowerTheyGoOnOnceAllAreBack() {
        int leader = cluster.awaitLeader();
        cluster.produce(leader, Batches.of("a"));
        cluster.losePower();
        cluster.start(1);
        cluster.start(2);
        cluster.awaitElections();
        assertThat(cluster.leader()).isNull();

        cluster.start(3);
        awaitThatAllAreComplete();
        assertThat(cluster.produce(cluster.leader(), Batches.of("b")).error()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void whoWasTheOnlyReplicaDoesNotLeadAloneAgainAfterALossOfPower() {
        cluster.reassign(1);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.stop(1);
        cluster.start(1);
        cluster.awaitLeader();
        cluster.reassign(1, 2, 3);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.produce(cluster.awaitLeader(), Batches.of("a"));

        cluster.losePower(1);
        cluster.produce(cluster.awaitLeader(), Batches.of("b"));
        cluster.cutOff(2);
        cluster.cutOff(3);
        cluster.start(1);
        cluster.awaitElections();
        assertThat(core(1).role()).isNotEqualTo(Role.LEADER);

        cluster.reconnect(2);
        cluster.reconnect(3);
        awaitThatAllAreComplete();
        assertThat(cluster.records(1)).containsExactly("0:a", "1:b");
    }
}
