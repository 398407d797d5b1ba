package io.flotilla.sim.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.PartitionMetadata;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.faults.CopiedDirectories;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies of a broker's files are no rollback, and the real rollbacks that are nearest to them still show. */
class CopiedBrokerTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final String ONE_VOTER = "1@10.0.0.1:9092";

    private CalmCluster cluster = new CalmCluster();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSoleVoterMovesWithoutItsHiddenFiles(boolean stopsCleanly) {
        cluster = new CalmCluster(Map.of("controller.quorum.voters", ONE_VOTER));
        begin(3);
        if (stopsCleanly) {
            stop(1);
        } else {
            cluster.broker(1).kill();
        }
        CopiedDirectories.replaceHiddenFiles(disk(1), Map.of());
        start(1);

        assertThat(cluster.broker(1).hasReportedRollback()).isFalse();
    }

    @Test
    void leftoverHiddenFilesHideNoRollback() {
        begin(3);
        MemoryFileSystem snapshot = disk(2).snapshot();
        write(4);
        stop(2);
        Map<Path, byte[]> leftovers = CopiedDirectories.hiddenFiles(disk(2));
        disk(2).restore(snapshot);
        CopiedDirectories.replaceHiddenFiles(disk(2), leftovers);
        start(2);

        assertThat(cluster.broker(2).hasReportedRollback()).isTrue();
    }

    @Test
    void aStagingCopyNeitherAccusesNorLocksOutItsOriginal() {
        begin(4);
        stop(1);
        SimBroker staging = cluster.startCopy(1);
        cluster.run(5_000);
        start(1);
        cluster.createTopic("later", 1, 4);
        cluster.runUntil(() -> cluster.leaderOf("later-0") != 0);
        cluster.append(replica(cluster.leaderOf("later-0"), "later-0"));
        staging.kill();
        write(5);

        assertThat(cluster.broker(1).isReady()).isTrue();
        assertThat(cluster.broker(1).hasReportedRollback()).isFalse();
    }

    @Test
    void aPeerThatCouldNotDialABrokerStillDetectsItsRollback() {
        begin(3);
        stop(2);
        MemoryFileSystem snapshot = disk(2).snapshot();
        cluster.network.blockResponses(SimBroker.host(2), SimBroker.host(3));
        cluster.broker(2).start();
        write(6);
        List.of(1, 2).forEach(id -> cluster.broker(id).kill());
        cluster.network.unblockAll();
        disk(2).restore(snapshot);
        cluster.broker(2).start();
        cluster.run(3_000);

        assertThat(cluster.broker(2).hasReportedRollback()).isTrue();
    }

    /** Older releases wrote the file without a CRC, so each of these changes leaves it well-formed. */
    @ParameterizedTest
    @CsvSource({
        "AAAAAAAAAAAAAAAAAAAAAQ, 1, " + ONE_VOTER,
        "AAAAAAAAAAAAAAAAAAACAQ, 0, " + ONE_VOTER,
        "AAAAAAAAAAAAAAAAAAACAQ, 0, '" + CalmCluster.VOTERS + "'"
    })
    void theMetadataLogIsKnownByItsDirectorysName(String topicId, int partition, String voters) {
        cluster = new CalmCluster(Map.of("controller.quorum.voters", voters));
        begin(3);
        stop(1);
        disk(1).edit(files -> SmallFiles.replace(
                files,
                Path.of("/data/__cluster_metadata-0", PartitionMetadata.FILE),
                "version: 0\ntopic_id: " + topicId + "\ntopic: __cluster_metadata\npartition: " + partition + "\n"));
        start(1);

        assertThat(cluster.image(1).topic("t")).isNotNull();
    }

    private void begin(int brokers) {
        cluster.start(brokers);
        cluster.createTopic("t", 1, 2, 3);
        write(3);
    }

    private void write(int seconds) {
        for (int i = 0; i < 2 * seconds; i++) {
            cluster.runUntil(() -> cluster.leaderOf("t-0") != 0);
            cluster.append(replica(cluster.leaderOf("t-0"), "t-0"));
            cluster.run(500);
        }
    }

    private void stop(int id) {
        cluster.broker(id).stop();
        cluster.runUntil(() -> !cluster.broker(id).isRunning());
    }

    private void start(int id) {
        cluster.broker(id).start();
        cluster.runUntil(cluster.broker(id)::isReady);
        write(2);
    }

    private SimDisk disk(int id) {
        return cluster.broker(id).disk();
    }

    private Replica replica(int broker, String name) {
        return cluster.broker(broker).broker().replicas().all().stream()
                .filter(replica -> replica.name().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
