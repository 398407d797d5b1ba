package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.memory.Pool;
import io.flotilla.raft.core.RaftCore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A partition that never drops a segment is moved again and again. */
class ReplicaHistoryTest {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void oldConfigurationsLeaveTheLogAndTheGroup() {
        cluster.produce(cluster.awaitLeader(), Batches.of(7, 0, 0, "kept"));
        move(1, 2);
        long firstMove = cluster.replica(1).log().configurationIndex();
        for (int i = 0; i < 3; i++) {
            move(1, 3);
            move(1, 2);
        }
        move(1, 3);

        RaftCore core = cluster.replica(1).group().core();
        assertThat(core.configurationAt(firstMove)).isEqualTo(core.configurationAt(0));
        assertThat(cluster.replica(1).log().configurations()).hasSize(2);
        assertThat(cluster.replica(3).log().configurations()).hasSize(2);
        assertThat(cluster.records(3)).containsExactly("0:kept");
        assertThat(cluster.broker(3).plan.usedBytes(Pool.Area.HEAP)).isPositive();
        assertThat(cluster.broker(2).plan.usedBytes(Pool.Area.HEAP)).isZero();
    }

    private void move(Integer... brokers) {
        cluster.reassign(brokers);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.loop.advance(11_000);
    }
}
