package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Broker 1 leads with an uncommitted batch that is corrupt, and that no follower has. It can neither repair it nor hand over. */
class CorruptLeaderTest extends RecoveryFixture {
    private static final Path SEGMENT = LOG.resolve("00000000000000000000.log");

    @Test
    void theOthersElectALeaderWhichReplacesTheBatch() throws IOException {
        cluster.produce(cluster.awaitLeader(), Batches.of("acknowledged"));
        electWithCorruptBatch();

        cluster.start(3);

        cluster.produce(cluster.awaitLeaderOtherThan(1), Batches.of("after"));
        cluster.await(() -> !cluster.replica(1).isRepairing());
        assertAllHave(List.of("0:acknowledged", "1:after"));
        assertThat(cluster.replica(1).group().core().isForgetful()).isFalse();
    }

    @Test
    void theLeaderKeepsItsTermWhileTheOthersHaveNoMajority() throws IOException {
        electWithCorruptBatch();
        int term = cluster.replica(1).term();

        cluster.loop.advance(30_000);

        assertThat(cluster.replica(1).isElected()).isTrue();
        assertThat(cluster.replica(1).term()).isEqualTo(term);
    }

    /** Broker 3 stays down. */
    private void electWithCorruptBatch() throws IOException {
        assertThat(cluster.awaitLeader()).isEqualTo(1);
        cluster.awaitEqualReplicas();
        List.of(2, 3).forEach(follower -> cluster.loseMessages(follower, true));
        assertThat(cluster.send(1, Batches.of("uncommitted"))).isNotDone();
        List.of(2, 3, 1).forEach(cluster::kill);
        List.of(2, 3).forEach(follower -> cluster.loseMessages(follower, false));

        // After the restart the batch is no longer in memory, and recovery has checked it already.
        cluster.start(1);
        cluster.await(() -> cluster.replica(1) != null);
        MemoryFileSystem files = cluster.broker(1).files;
        files.flip(SEGMENT, SmallFiles.read(files, SEGMENT).length - 2, 1);

        cluster.start(2);
        cluster.await(() -> cluster.replica(1).isElected() && cluster.replica(1).isRepairing());
    }
}
