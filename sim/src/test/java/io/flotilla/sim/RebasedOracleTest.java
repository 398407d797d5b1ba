package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.sim.oracles.Checkpoint;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.world.SimBroker;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The oracle allows a recovery or a restore the loss that the simulation states, and no more. Brokers 3 to 5 have the partition. */
class RebasedOracleTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();
    private List<SimBroker> brokers;
    private Oracle oracle;
    private PartitionId id;

    private record Volume(SimBroker broker, MemoryFileSystem files) {}

    @BeforeEach
    void start() {
        cluster.start(5);
        brokers = IntStream.rangeClosed(1, 5).mapToObj(cluster::broker).toList();
        oracle = cluster.watch();
        cluster.createTopic("t", 4, 5, 3);
        cluster.runUntil(() -> cluster.leaderOf("t-0") == 4);
        id = new PartitionId(cluster.image(3).topic("t").id(), 0);
        write();
    }

    @Test
    void aForcedRecoveryMayGiveUpWhatFollowsItsBase() {
        Replica survivor = loseMajority();
        oracle.rebase(id, survivor.log().lastIndex());
        cluster.recover(3, survivor);
        write();
        assertThat(oracle.committed(survivor)).isEqualTo(survivor.log().committedIndex());
    }

    @Test
    void aForcedRecoveryWithoutABaseMustKeepEverything() {
        Replica survivor = loseMajority();
        assertThatThrownBy(() -> cluster.recover(3, survivor)).hasMessageContaining("which is committed");
    }

    @Test
    void aForcedRecoveryMustKeepItsBase() {
        Replica survivor = loseMajority();
        oracle.rebase(id, survivor.log().lastIndex() + 1);
        assertThatThrownBy(() -> cluster.recover(3, survivor)).hasMessageContaining("which is committed");
    }

    @Test
    void aRestoreMayGiveUpWhatFollowsItsCheckpoints() {
        List<Volume> volumes = snapshots();
        List<Checkpoint> checkpoints = checkpoints();
        write();
        restore(volumes, checkpoints);
        write();
        assertThat(replica(3).highWatermark()).isEqualTo(2);
    }

    @Test
    void aRestoreMustKeepWhatItsCheckpointsHave() {
        List<Volume> volumes = snapshots();
        write();
        assertThatThrownBy(() -> restore(volumes, checkpoints())).hasMessageContaining("t-0 on broker");
    }

    private Replica replica(int broker) {
        return cluster.broker(broker).broker().replicas().get(id);
    }

    private void write() {
        cluster.append(replica(cluster.leaderOf("t-0")));
        cluster.run(500);
    }

    /** Returns the survivor, which has missed a record. */
    private Replica loseMajority() {
        cluster.broker(3).kill();
        write();
        List.of(4, 5).forEach(broker -> cluster.broker(broker).kill());
        cluster.broker(3).start();
        cluster.runUntil(() -> replica(3) != null);
        cluster.run(1_000);
        return replica(3);
    }

    private List<Volume> snapshots() {
        return brokers.stream()
                .map(broker -> new Volume(broker, broker.disk().snapshot()))
                .toList();
    }

    private List<Checkpoint> checkpoints() {
        return brokers.stream().map(oracle::checkpoint).toList();
    }

    private void restore(List<Volume> volumes, List<Checkpoint> checkpoints) {
        brokers.forEach(SimBroker::kill);
        volumes.forEach(volume -> volume.broker().disk().restore(volume.files()));
        oracle.restored(checkpoints, List.of());
        brokers.forEach(SimBroker::start);
        cluster.runUntil(() -> brokers.stream().allMatch(SimBroker::isReady) && cluster.leaderOf("t-0") > 0);
    }
}
