package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.api.data.DamageFixture;
import io.flotilla.log.fs.memory.FileDamage;
import io.flotilla.log.segment.SegmentFiles;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** After a power loss, a bad batch with a sector of zeros may be a torn write, or an acknowledged batch that is corrupt. */
class AmbiguousTailTest extends DamageFixture {
    private static final String VALUE = "v".repeat(3000) + "\0".repeat(2000);

    private void damageLastBatch(int broker, FileDamage damage) throws IOException {
        damage.apply(cluster.broker(broker).files, SegmentFiles.log(LOG, 0), 2048, new Random(1));
    }

    @Test
    void theReplicaElectsOnlyACandidateThatHasTheBatchAndNeedsNoThirdVoter() throws IOException {
        int leader = cluster.awaitLeader();
        int damaged = leader % 3 + 1;
        int lagging = damaged % 3 + 1;
        cluster.cutOff(lagging);
        cluster.produce(leader, Batches.of(VALUE));
        cluster.losePower(damaged);
        cluster.kill(leader);
        damageLastBatch(damaged, FileDamage.GARBLED_SECTOR);
        cluster.reconnect(lagging);
        cluster.start(damaged);
        cluster.awaitElections();
        assertThat(cluster.leader()).isNull();

        cluster.kill(lagging);
        cluster.start(leader);

        assertThat(cluster.awaitLeader()).isEqualTo(leader);
        cluster.await(() -> !cluster.replica(damaged).log().flags().isIncomplete());
        assertThat(cluster.records(leader)).containsExactly("0:" + VALUE);
    }

    @Test
    void replicasThatAllHaveOneElectALeaderWithoutAnOperator() throws IOException {
        cluster.produce(cluster.awaitLeader(), Batches.of(VALUE));
        cluster.awaitEqualReplicas();
        cluster.losePower();
        for (int broker = 1; broker <= TestCluster.BROKERS; broker++) {
            damageLastBatch(broker, FileDamage.ZEROED_SECTOR);
            cluster.start(broker);
        }

        assertThat(cluster.produce(cluster.awaitLeader(), Batches.of("next")).baseOffset())
                .isZero();
    }
}
