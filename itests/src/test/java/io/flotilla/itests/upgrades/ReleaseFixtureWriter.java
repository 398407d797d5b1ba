package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.local.LocalCluster;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.itests.objectstore.TieredTopic;
import io.flotilla.testing.FixtureFiles;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Has the distribution of an earlier release write a fixture, one for each method. Never rewrite a fixture that exists. From the root
 * of the repository:
 *
 * <pre>
 * mvn verify -pl itests -am -Dtest=ReleaseFixtureWriter#cluster -Dsurefire.failIfNoSpecifiedTests=false \
 *     -Dflotilla.release=/opt/flotilla-0.6.0 -Dflotilla.release.format=7
 * </pre>
 *
 * <p>Each fixture comes from the release that has its format version; see docs/operate/upgrades.md.
 */
@EnabledIfSystemProperty(named = "flotilla.release", matches = ".+")
final class ReleaseFixtureWriter {
    /** Some files hold their own paths, so every machine writes them here. */
    static final Path FOLDER = Path.of("/tmp/flotilla-fixture");

    private final Path distribution = Path.of(System.getProperty("flotilla.release"));
    private final Release release = Release.of(distribution);
    private final int formatVersion = Integer.getInteger("flotilla.release.format");

    @BeforeEach
    void createFolder() throws IOException {
        Files.createDirectory(FOLDER);
    }

    @AfterEach
    void deleteFolder() throws IOException {
        TestDirectory.delete(FOLDER);
    }

    @Test
    void cluster() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.stopped(3, FOLDER)) {
            ClusterFixture fixture = new ClusterFixture(formatVersion, cluster);
            Map<String, String> properties = fixture.properties(FOLDER);
            properties.put("log.cleaner.backoff.ms", "200");
            properties.put("log.retention.check.interval.ms", "1000");
            if (formatVersion >= FeatureFixture.SINCE_FORMAT) {
                properties.put("remote.storage.upload.interval.ms", "1000");
            }
            for (int id : ClusterFixture.BROKERS) {
                cluster.startBroker(id, release, properties);
            }
            cluster.awaitReady();
            for (int id : ClusterFixture.BROKERS) {
                awaitFormat(cluster.data(id));
            }
            fixture.writeBeforeKill();
            cluster.kill(ClusterFixture.KILLED);
            fixture.writeAfterKill();
            for (int id : cluster.running()) {
                assertThat(cluster.stop(id)).isZero();
            }
            cluster.assertLogsClean();
        }
        freeze("cluster", FOLDER, file -> file.contains("/data/") || file.startsWith("bucket/"));
    }

    private void awaitFormat(Path data) {
        Await.untilAsserted(() -> assertThat(FixtureFolder.formatVersion(data)).isEqualTo(formatVersion));
    }

    /** The object store of a lost cluster. Before format 5, it holds only tiered topics and their groups' offsets. */
    @Test
    void bucket() throws Exception {
        Path store = Files.createDirectory(FOLDER.resolve("store"));
        Map<String, String> properties = TieredTopic.brokerProperties(
                Map.of("remote.log.storage.system.enable", "true", "remote.storage.url", "file://" + store));
        properties.put("share.coordinator.state.topic.num.partitions", "2");
        try (ProcessCluster cluster = ProcessCluster.stopped(1, FOLDER)) {
            cluster.startBroker(1, release, properties);
            cluster.awaitReady();
            awaitFormat(cluster.data(1));
            if (formatVersion >= BackupFixture.SINCE_FORMAT) {
                ClusterRestoreTest.createJobs(new Clients(cluster.bootstrap()));
            } else {
                writeHistory(cluster, properties);
            }
        }
        freeze("bucket", store, file -> true);
    }

    private void writeHistory(ProcessCluster cluster, Map<String, String> properties) throws Exception {
        Clients clients = new Clients(cluster.bootstrap());
        Cli cli = new Cli(clients);
        cli.out("topic create history --partitions 2 --config remote.storage.enable=true --config retention.ms=-1");
        clients.produce(new TopicPartition("history", 0), ClusterRestoreTest.HISTORY);
        cli.out("group seek billing --create consumer --topic history --partition 0 --to-offset 7");
        // These releases have no `backup status`, so an empty cluster reads what the store holds.
        try (ProcessCluster reader = ProcessCluster.stopped(1, FOLDER.resolve("reader"))) {
            reader.startBroker(1, release, properties);
            reader.awaitReady();
            new TieredTopic().awaitSaved(cluster, reader, "");
        }
    }

    @Test
    void localCluster() throws Exception {
        int port = FreePorts.findRun(3, LocalCluster.METRICS_OFFSET, LocalCluster.CONSOLE_OFFSET);
        try {
            flotilla("cluster start --dir . --heap 256m --base-port " + port);
            LocalFilesTest.writeNotes(new Clients("127.0.0.1:" + port));
        } finally {
            flotilla("cluster stop --dir .");
        }
        for (int id : ClusterFixture.BROKERS) {
            // Commands ask only whether the log exists.
            Files.writeString(FOLDER.resolve("broker-" + id + "/flotilla.log"), "");
        }
        freeze("local-cluster", FOLDER, file -> true);
    }

    @Test
    void profile() throws Exception {
        Properties login = new Properties();
        login.putAll(LocalFilesTest.login());
        try (var out = Files.newOutputStream(FOLDER.resolve("login"))) {
            login.store(out, null);
        }
        flotilla("profile create prod --bootstrap 127.0.0.1:9092 --command-config login");
        flotilla("profile use prod");
        freeze("profile", FOLDER, file -> file.startsWith("flotilla/"));
    }

    private void flotilla(String arguments) {
        Command.of("env", "XDG_CONFIG_HOME=" + FOLDER, distribution + "/bin/flotilla")
                .and(Command.split(arguments))
                .in(FOLDER)
                .run()
                .orFail();
    }

    private void freeze(String subject, Path folder, Predicate<String> isWanted) throws IOException {
        Map<String, byte[]> files = FixtureFolder.contents(folder);
        // The ballast is megabytes of random bytes, which nothing reads.
        files.keySet().removeIf(file -> !isWanted.test(file) || file.endsWith(".ballast"));
        FixtureFiles.write("format-" + formatVersion + "-" + subject, files);
    }
}
