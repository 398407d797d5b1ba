package io.flotilla.itests.objectstore;

import static io.flotilla.itests.objectstore.TieredTopic.LOCAL_BYTES;
import static io.flotilla.itests.objectstore.TieredTopic.NAME;
import static io.flotilla.itests.objectstore.TieredTopic.cli;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.SeaweedFs;
import io.flotilla.itests.harness.TestDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tiered storage from end to end, on a real S3 server: an outage, failovers, and the loss of all disks. */
@Tag("full")
final class S3RestoreTest {
    private final TieredTopic topic = new TieredTopic();

    @Test
    void aTopicTenTimesItsLocalRetentionSurvivesAnOutageFailoversAndTheLossOfAllDisks() throws Exception {
        assumeTrue(Command.of("kcat", "-V").works(), "kcat is not installed; on Debian: apt-get install kcat");
        Path directory = TestDirectory.empty("s3-restore");
        try (SeaweedFs store = SeaweedFs.start(Files.createDirectory(directory.resolve("store")))) {
            Map<String, String> properties = TieredTopic.brokerProperties(store.brokerProperties("tiered"));
            try (ProcessCluster cluster =
                    ProcessCluster.start(SeaweedFs.sites(3), directory.resolve("brokers"), properties)) {
                writeThroughAnOutage(cluster, store);
                killLeader(cluster, () -> topic.assertReadByJava(cluster));
                try (ProcessCluster observer =
                        ProcessCluster.start(SeaweedFs.sites(1), directory.resolve("observer"), properties)) {
                    topic.awaitSaved(cluster, observer, " --replication-factor 1");
                }
                wipeAndRestart(cluster);
                assertThat(cli(cluster).out("topic list")).doesNotContain(NAME);

                cli(cluster).out("topic restore --all");
                topic.assertReadByKcat(cluster);
                killLeader(cluster, () -> topic.write(cluster, 0, LOCAL_BYTES));
                topic.assertReadByJava(cluster);
                assertThat(cli(cluster).out("topic verify-remote " + NAME)).contains("are intact");
            }
        }
    }

    private void writeThroughAnOutage(ProcessCluster cluster, SeaweedFs store) throws Exception {
        topic.create(cluster);
        topic.write(cluster, 0, 6 * LOCAL_BYTES);
        topic.awaitMostlyRemote(cluster);

        store.kill();
        topic.write(cluster, 0, 2 * LOCAL_BYTES);
        Await.untilAsserted(
                () -> assertThat(cli(cluster).run("cluster health").output()).contains("cannot use the object store"));
        killLeader(cluster, () -> topic.write(cluster, 0, 2 * LOCAL_BYTES));
        topic.write(cluster, 1, LOCAL_BYTES);

        store.restart();
        topic.awaitMostlyRemote(cluster);
    }

    /** Does something while the leader of partition 0 is dead. */
    private void killLeader(ProcessCluster cluster, Await.Assertion meanwhile) throws Exception {
        Await.until(
                "a leader", () -> topic.describe(cluster).get(0).get("leader").isInt());
        int leader = topic.describe(cluster).get(0).get("leader").asInt();
        cluster.kill(leader);
        meanwhile.check();
        cluster.startBroker(leader);
        cluster.awaitReady();
    }

    static void wipeAndRestart(ProcessCluster cluster) throws Exception {
        for (int id = 1; id <= cluster.brokers(); id++) {
            cluster.kill(id);
            cluster.wipe(id);
        }
        for (int id = 1; id <= cluster.brokers(); id++) {
            cluster.startBroker(id);
        }
        cluster.awaitReady();
    }
}
