package io.flotilla.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestBroker;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.testing.NoLeaks;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The only replica of a partition is asked to go to another broker while its disk is away, and another one in its place; then the old disk is back
 * instead of that.
 */
class MovedWhileAwayTest {
    private static final int BROKER = 2;
    private static final String DISK = "/data2";
    private static final String REPLACEMENT = "/data3";

    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    private final TestCluster cluster = new TestCluster(1, Map.of());

    @BeforeEach
    void start() {
        cluster.broker(BROKER).addDirectory(DISK);
        cluster.broker(BROKER).addDirectory(REPLACEMENT);
        cluster.startAll();
        TestBroker broker = cluster.broker(BROKER);
        broker.moves().ask(new PartitionId(TestCluster.topicId(TestCluster.TOPIC), 0), broker.directory(DISK));
        cluster.await(() -> cluster.replica(BROKER) != null
                && cluster.replica(BROKER).directory().path().toString().equals(DISK));
        cluster.reassign(BROKER);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.produce(cluster.awaitLeader(), Batches.of("a"));
    }

    @AfterEach
    void stop() {
        cluster.stopAll();
    }

    private void restart(boolean isDiskThere) {
        cluster.stop(BROKER);
        cluster.broker(BROKER).breakDirectory(DISK, !isDiskThere);
        cluster.broker(BROKER).breakDirectory(REPLACEMENT, isDiskThere);
        cluster.start(BROKER);
        cluster.awaitElections();
    }

    @Test
    void theMoveIsCarriedOutOnceTheDiskIsBack() {
        restart(false);
        cluster.reassign(1);
        cluster.awaitElections();
        assertThat(cluster.leader()).isNull();

        restart(true);
        cluster.await(() -> !cluster.assignment().isPending());
        assertThat(cluster.awaitLeader()).isEqualTo(1);
        assertThat(cluster.records(1)).containsExactly("0:a");
    }

    @Test
    void itLeadsAgainWhereTheMoveWasCancelled() {
        restart(false);
        cluster.reassign(1);
        cluster.awaitElections();
        cluster.reassign();
        cluster.awaitElections();

        restart(true);
        assertThat(cluster.awaitLeader()).isEqualTo(BROKER);
        cluster.await(() -> !cluster.assignment().isPending());
        assertThat(cluster.records(BROKER)).containsExactly("0:a");
    }

    /** The other one may have joined, and this one may have been made anew and have voted since. */
    @Test
    void itRemembersNothingWhereOthersWereAskedToJoinBeforeTheDiskLeft() {
        cluster.stop(1);
        cluster.reassign(1);
        restart(false);
        restart(true);
        assertThat(cluster.replica(BROKER).group().core().isForgetful()).isTrue();
    }
}
