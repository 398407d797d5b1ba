package io.flotilla.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.PartitionMetadata;
import io.flotilla.testing.NoLeaks;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The file that says whose log a directory holds is damaged or lost. */
class NamelessLogTest {
    private static final Path DATA = Path.of("/data");
    private static final Path NAME = DATA.resolve(TestCluster.TOPIC + "-0").resolve(PartitionMetadata.FILE);
    private static final PartitionId PARTITION = new PartitionId(TestCluster.topicId(TestCluster.TOPIC), 0);

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private MemoryFileSystem disk() {
        return cluster.broker(1).files;
    }

    private void produceAlone() {
        cluster.reassign(1);
        cluster.await(() -> !cluster.assignment().isPending());
        cluster.produce(cluster.awaitLeader(), Batches.of("a"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theOnlyReplicaLeadsAsBefore(boolean isMissing) throws IOException {
        produceAlone();
        cluster.stop(1);
        if (isMissing) {
            disk().delete(NAME);
        } else {
            disk().flip(NAME, 0, 1);
        }
        for (int start = 0; start < 2; start++) {
            cluster.start(1);
            cluster.awaitLeader();
            assertThat(cluster.records(1)).containsExactly("0:a");
            cluster.stop(1);
        }
    }

    /** What others know it to have promised may be lost with what was not written again after a crash. */
    @Test
    void oneOfSeveralIsTakenInAnew() throws IOException {
        cluster.produce(cluster.awaitLeader(), Batches.of("a"));
        cluster.awaitEqualReplicas();
        cluster.kill(1);
        disk().delete(NAME);
        cluster.produce(cluster.awaitLeaderOtherThan(1), Batches.of("b"));
        cluster.start(1);
        assertThat(cluster.replica(1).group().core().isForgetful()).isTrue();
        cluster.await(() -> !cluster.replica(1).group().core().isForgetful());
        cluster.awaitEqualReplicas();
        assertThat(cluster.records(1)).containsExactly("0:a", "1:b");
    }

    @Test
    void oneOfSeveralIsMadeAnewWhereTheJournalIsLostAsWell() throws IOException {
        cluster.produce(cluster.awaitLeader(), Batches.of("a"));
        cluster.awaitEqualReplicas();
        cluster.stop(1);
        disk().delete(NAME);
        disk().delete(DATA.resolve(HardStateJournal.FILE));
        cluster.start(1);
        cluster.await(() -> !cluster.replica(1).group().core().isForgetful());
        cluster.awaitEqualReplicas();
        assertThat(cluster.records(1)).containsExactly("0:a");
        assertThat(disk().list(DATA)).anyMatch(name -> name.endsWith("-stray"));
    }

    /** Only the directory's name tells, which is for people to believe. */
    @Test
    void theOnlyReplicaWaitsForSomebodyWhereTheJournalIsLostAsWell() throws IOException {
        produceAlone();
        cluster.stop(1);
        disk().delete(NAME);
        disk().delete(DATA.resolve(HardStateJournal.FILE));
        cluster.start(1);
        cluster.awaitElections();
        assertThat(cluster.replica(1)).isNull();
        assertThat(cluster.broker(1).replicas().remains(PARTITION).soundEnd()).isEqualTo(1);

        cluster.broker(1).replicas().openWithLosses(PARTITION);
        assertThat(cluster.awaitLeader()).isEqualTo(1);
        assertThat(cluster.records(1)).containsExactly("0:a");
    }
}
