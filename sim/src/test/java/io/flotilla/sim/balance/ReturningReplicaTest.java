package io.flotilla.sim.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.meta.LastStop;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A partition that moves away from a broker and back. */
class ReturningReplicaTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();
    private int controller;
    private int leader;
    private int returning;
    private PartitionId id;

    @BeforeEach
    void createTopic() {
        cluster.start(3);
        controller = cluster.leaderOf("__cluster_metadata-0");
        // Broker 3 takes the test's requests, so it must stay connected.
        returning = controller == 2 ? 1 : 2;
        leader = 6 - controller - returning;
        cluster.createTopic("t", leader, returning, controller);
        cluster.runUntil(() -> cluster.image(returning).topic("t") != null);
        id = new PartitionId(cluster.image(returning).topic("t").id(), 0);
        cluster.runUntil(() -> cluster.leaderOf("t-0") == leader && replica() != null);
    }

    @Test
    void opensAgainIfItReturnsWhileTheDiskHangs() {
        Replica removed = replica();
        cluster.broker(returning).process().hangDisk();
        cluster.reassign("t", leader, controller);
        cluster.runUntil(() -> !assignmentOn(returning).isHostedBy(returning));
        cluster.run(100);
        cluster.reassign("t", leader, returning);
        cluster.runUntil(() -> assignmentOn(returning).isHostedBy(returning));
        cluster.run(100);

        cluster.broker(returning).process().resumeDisk();
        cluster.runUntil(() -> !assignmentOn(returning).isHostedBy(controller));
        assertThat(replica()).isNotNull().isNotSameAs(removed);
    }

    /** The replica is a voter again by then. Without its log, the two voters could never form a majority. */
    @Test
    void keepsItsLogIfItHearsOfItsRemovalAfterItHasReturned() {
        Replica removed = replica();
        cluster.reassign("t", leader, controller);
        cluster.runUntil(() -> !assignmentOn(controller).isHostedBy(returning));
        cutOffFromController();
        cluster.reassign("t", leader, returning);
        cluster.runUntil(() -> assignmentOn(controller).replicas().equals(List.of(leader, returning)));
        assertThat(replica()).isSameAs(removed);

        cluster.network.unblockAll();
        cluster.runUntil(() -> replica() != null && replica() != removed);
        assertThat(replica().group().core().isForgetful()).isFalse();
        cluster.reassign("t", leader, returning, controller);
        cluster.runUntil(() -> assignmentOn(controller).origin().contains(controller));
    }

    @Test
    void stopsCleanlyWhileItWaitsToConfirmItsRemoval() throws IOException {
        SimBroker broker = cluster.broker(returning);
        cluster.reassign("t", leader, controller);
        cluster.runUntil(() -> !assignmentOn(returning).isHostedBy(returning));
        cutOffFromController();
        cluster.run(100);
        assertThat(replica()).isNull();
        assertThat(hasLog()).isTrue();

        broker.stop();
        cluster.runUntil(() -> !broker.isRunning());
        assertThat(LastStop.read(broker.disk().files(), Path.of("/data"))).isEqualTo(LastStop.CLEAN);
        cluster.network.unblockAll();
        broker.start();
        cluster.runUntil(() -> broker.isReady() && !hasLog());
    }

    @Test
    void deletesItsLogOnceItCanConfirmItsRemoval() {
        cluster.reassign("t", leader, controller);
        cluster.runUntil(() -> !assignmentOn(returning).isHostedBy(returning));
        cutOffFromController();
        // Otherwise the metadata would move to the broker that still reaches it.
        cluster.network.block(SimBroker.host(leader), SimBroker.host(returning));
        cluster.run(10_000);
        assertThat(hasLog()).isTrue();

        cluster.network.unblockAll();
        cluster.runUntil(() -> !hasLog());
    }

    private void cutOffFromController() {
        cluster.network.block(SimBroker.host(controller), SimBroker.host(returning));
    }

    private boolean hasLog() {
        try {
            return cluster.broker(returning).disk().files().exists(Path.of("/data/t-0"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Replica replica() {
        return cluster.broker(returning).broker().replicas().get(id);
    }

    private Assignment assignmentOn(int broker) {
        return cluster.image(broker).topic("t").assignments().get(0);
    }
}
