package io.flotilla.itests.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Rehearsal;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real brokers return on snapshots that were taken while they ran. */
@Tag("full")
final class VolumeSnapshotTest {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String ROLLED_BACK = "has been rolled back";

    private final Path directory = TestDirectory.empty("volume-snapshot");
    private final ProcessCluster cluster = ProcessCluster.start(3, directory, Map.of());
    private final Clients clients = new Clients(cluster.bootstrap());

    @AfterEach
    void stopBrokers() {
        cluster.close();
    }

    @Test
    void theClusterTestPassesWhileOneVolumeIsRestored() throws Exception {
        clients.createTopic(ORDERS.topic(), 1);
        Rehearsal rehearsal = new Rehearsal(cluster.bootstrap(), "--minutes 0.6 --rate 40");
        snapshot(2);
        writeUntilSnapshotIsOld(2);
        restore(2);
        cluster.startBroker(2);
        cluster.awaitReady();

        assertThat(rehearsal.verdict().get("unverified")).isEmpty();
        assertThat(rehearsal.exitCode()).isZero();
        assertThat(cluster.logLines(2, ROLLED_BACK)).hasSize(1);
    }

    @Test
    void snapshotsOfAllBrokersContinueFromTheNewest() throws Exception {
        clients.createTopic(ORDERS.topic(), 1);
        for (int id : List.of(1, 2)) {
            snapshot(id);
            writeUntilSnapshotIsOld(id);
        }
        List<String> written = Clients.values(clients.consumeAll(ORDERS.topic()));
        writeUntilSnapshotIsOld(2);
        snapshot(3);
        for (int id : BROKERS) {
            restore(id);
        }
        for (int id : BROKERS) {
            cluster.startBroker(id);
        }
        for (int id : List.of(1, 2)) {
            Await.untilAsserted(
                    () -> assertThat(cluster.logLines(id, ROLLED_BACK)).isNotEmpty());
        }

        cluster.awaitReady();
        assertThat(Clients.values(clients.consumeAll(ORDERS.topic()))).containsAll(written);

        Cli cli = new Cli(clients);
        cli.out("cluster config unset log.cleanup.paused");
        Await.untilAsserted(() -> assertThat(cli.out("cluster health"))
                .contains("Brokers were restored from snapshots", "Restart the clients"));
    }

    /** Writes records until a broker has saved its counter four more times. */
    private void writeUntilSnapshotIsOld(int id) throws Exception {
        Path counter = cluster.data(id).resolve("counter");
        Await.until("a counter", () -> Files.exists(counter));
        for (int i = 0; i < 4; i++) {
            byte[] before = Files.readAllBytes(counter);
            clients.produce(ORDERS, "order " + id + "." + i);
            Await.until("the counter's next write", () -> !Arrays.equals(before, Files.readAllBytes(counter)));
        }
    }

    private void snapshot(int id) throws IOException {
        cluster.pause(id);
        try (Stream<Path> files = Files.walk(cluster.data(id))) {
            for (Path file : files.toList()) {
                Files.copy(file, snapshotOf(id).resolve(cluster.data(id).relativize(file)));
            }
        } finally {
            cluster.resume(id);
        }
    }

    private void restore(int id) throws Exception {
        cluster.kill(id);
        TestDirectory.delete(cluster.data(id));
        Files.move(snapshotOf(id), cluster.data(id));
    }

    private Path snapshotOf(int id) {
        return directory.resolve("snapshot-" + id);
    }
}
