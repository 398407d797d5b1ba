package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.SaslBroker;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Has a release write a {@link Fixture}, and zips its data directory. Runs only on request, from the root of the repository:
 *
 * <pre>
 * mvn verify -pl itests -am -Dtest=FixtureWriter -Dsurefire.failIfNoSpecifiedTests=false \
 *     -Dflotilla.fixture=format-1 -Dflotilla.fixture.commit=6ee6c6c9
 * </pre>
 *
 * Without a commit, the present code writes it, with a {@link FeatureFixture} and a {@link MirrorFixture}.
 */
@EnabledIfSystemProperty(named = "flotilla.fixture", matches = ".+")
final class FixtureWriter {
    @Test
    void write() throws Exception {
        String commit = System.getProperty("flotilla.fixture.commit");
        Release release = commit == null ? Release.PRESENT : Release.build(commit);
        try (ProcessCluster cluster = ProcessCluster.stopped(1, TestDirectory.empty("fixture-writer"));
                SaslBroker source = new SaslBroker("fixture-source", Map.of("offsets.topic.num.partitions", "1"))) {
            Map<String, String> properties =
                    new HashMap<>(commit == null ? FeatureFixture.properties(cluster.data(1)) : Fixture.PROPERTIES);
            properties.put("log.cleaner.backoff.ms", "200");
            properties.put("log.retention.check.interval.ms", "1000");
            SchemaFixture schemas = new SchemaFixture();
            if (commit == null) {
                properties.putAll(MirrorFixture.properties(source));
                properties.putAll(schemas.properties());
                properties.putAll(SettingsFixture.properties());
                properties.put("remote.storage.backup.interval.ms", "500");
                properties.put("remote.storage.delete.delay.ms", "86400000");
            }
            Clients clients = new Clients(cluster.bootstrap());
            Fixture fixture = new Fixture(clients);
            MirrorFixture mirrors = new MirrorFixture(clients);
            // Restarts, so that every log has several terms, and the metadata log has records after its snapshot.
            cluster.startBroker(1, release, properties);
            cluster.awaitReady();
            fixture.writeFirstHalf();
            if (commit == null) {
                new FeatureFixture(clients).write();
                mirrors.writeFirstHalf(source);
                new SubscriptionFixture(clients).write();
                new SettingsFixture(clients).write();
                schemas.write();
                new BackupFixture(cluster.bootstrap()).write();
            }
            assertThat(cluster.stop(1)).isZero();
            if (!Release.FIRST_COMMIT.equals(commit)) {
                snapshotMetadata(cluster, release, properties);
            }
            cluster.startBroker(1, release, properties);
            cluster.awaitReady();
            fixture.writeSecondHalf();
            fixture.assertWhole();
            if (commit == null) {
                mirrors.writeSecondHalf(source);
                mirrors.assertWhole();
                new SettingsFixture(clients).assertWhole();
                new BackupFixture(cluster.bootstrap()).assertWhole();
                new StreamsFixture(clients).write();
                new StreamsFixture(clients).assertWhole();
            }
            assertThat(cluster.stop(1)).isZero();
            cluster.assertLogsClean();
            // Megabytes of random bytes, which nothing reads.
            Files.deleteIfExists(cluster.data(1).resolve(".ballast"));
            zip(cluster.data(1), FixtureTest.FIXTURES.resolve(System.getProperty("flotilla.fixture") + ".zip"));
        }
    }

    private static void snapshotMetadata(ProcessCluster cluster, Release release, Map<String, String> properties)
            throws Exception {
        Map<String, String> eager = new HashMap<>(properties);
        eager.put("metadata.log.max.snapshot.interval.ms", "1");
        cluster.startBroker(1, release, eager);
        cluster.awaitReady();
        Await.until(
                "the metadata log starts with a snapshot", () -> cluster.log(1).contains("starts with the snapshot"));
        assertThat(cluster.stop(1)).isZero();
    }

    private static void zip(Path directory, Path zip) throws IOException {
        Files.createDirectories(zip.getParent());
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip));
                Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                out.putNextEntry(new ZipEntry(directory.relativize(file).toString()));
                Files.copy(file, out);
            }
        }
    }
}
