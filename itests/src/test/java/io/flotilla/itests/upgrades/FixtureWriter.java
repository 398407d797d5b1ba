package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.SaslBroker;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FixtureFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Has the present code write the fixture of the newest format version, and zips its data directory. Never run it once that version is
 * released. From the root of the repository:
 *
 * <pre>
 * mvn verify -pl itests -am -Dtest=FixtureWriter -Dsurefire.failIfNoSpecifiedTests=false -Dflotilla.fixture=format-9
 * </pre>
 *
 * <p>Unit tests keep the states that one broker does not reach; see {@link FixtureFiles#of}.
 */
@EnabledIfSystemProperty(named = "flotilla.fixture", matches = ".+")
final class FixtureWriter {
    private final ProcessCluster cluster = ProcessCluster.stopped(1, TestDirectory.empty("fixture-writer"));
    private final Clients clients = new Clients(cluster.bootstrap());
    private final Fixture fixture = new Fixture(clients);
    private final MirrorFixture mirrors = new MirrorFixture(clients);
    private final SchemaFixture schemas = new SchemaFixture();
    private final RecoveryFixture recoveries = new RecoveryFixture(clients, cluster.data(1));
    private final Map<String, String> properties = new HashMap<>(RecoveryFixture.PROPERTIES);

    /** Restarts the broker, so that every log has several terms, and the metadata log has records after its snapshot. */
    @Test
    void write() throws Exception {
        try (cluster;
                SaslBroker source = new SaslBroker("fixture-source", Map.of("offsets.topic.num.partitions", "1"))) {
            properties.putAll(FeatureFixture.properties(cluster.data(1)));
            properties.put("log.cleaner.backoff.ms", "200");
            properties.put("log.retention.check.interval.ms", "1000");
            properties.put("remote.storage.backup.interval.ms", "500");
            properties.put("remote.storage.upload.interval.ms", "1000");
            start();
            recoveries.writeCounter();
            recoveries.writeTopic();
            stop();

            properties.putAll(MirrorFixture.properties(source));
            properties.putAll(schemas.properties());
            properties.putAll(SettingsFixture.properties());
            properties.putAll(MergeFixture.PROPERTIES);
            writeFirstHalf(source);
            snapshotMetadata();
            writeSecondHalf(source);
        }
        assertThat(cluster.logLines(1, "LEAK")).isEmpty();
        assertThat(cluster.logLines(1, " ERROR ")).allMatch(line -> line.contains(RecoveryFixture.TOPIC));
        assertThat(Files.readAllBytes(cluster.data(1).resolve("hard-state.journal")))
                .as("the vote journal's layout")
                .startsWith('F', 'L', 'J', '2');
        BackupFixture.assertMarkStored(cluster.data(1));
        // Megabytes of random bytes, which nothing reads.
        Files.deleteIfExists(cluster.data(1).resolve(".ballast"));
        FixtureFiles.write(System.getProperty("flotilla.fixture"), FixtureFolder.contents(cluster.data(1)));
    }

    private void writeFirstHalf(SaslBroker source) throws Exception {
        recoveries.lose(0);
        start();
        recoveries.recover(0);
        new SettingsFixture(clients).write();
        fixture.writeFirstHalf();
        new FeatureFixture(clients).write();
        new MergeFixture(clients).write();
        new UndoFixture(new Cli(clients)).write();
        mirrors.writeFirstHalf(source);
        new SubscriptionFixture(clients).write();
        schemas.write();
        new BackupFixture(cluster.bootstrap()).write();
        stop();
    }

    private void snapshotMetadata() throws Exception {
        String interval = "metadata.log.max.snapshot.interval.ms";
        properties.put(interval, "1");
        start();
        Await.until(
                "the metadata log starts with a snapshot", () -> cluster.log(1).contains("starts with the snapshot"));
        stop();
        properties.remove(interval);
    }

    private void writeSecondHalf(SaslBroker source) throws Exception {
        recoveries.lose(1);
        start();
        recoveries.recover(1);
        fixture.writeSecondHalf();
        mirrors.writeSecondHalf(source);
        new GroupFixture(clients).write();
        new PositionFixture(clients).write();
        new LetterFixture(clients).write();
        new StreamsFixture(clients).write();
        new StartFixture(clients).write(cluster.data(1));
        mirrors.failOver(source);
        stop();
    }

    private void start() throws IOException {
        cluster.startBroker(1, Release.PRESENT, properties);
        cluster.awaitReady();
    }

    private void stop() throws InterruptedException {
        assertThat(cluster.stop(1)).isZero();
    }
}
