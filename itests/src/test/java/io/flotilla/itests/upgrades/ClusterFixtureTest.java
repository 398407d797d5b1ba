package io.flotilla.itests.upgrades;

import static io.flotilla.itests.harness.Clients.get;
import static io.flotilla.itests.upgrades.ClusterFixture.BROKERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.Feature;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.inspect.Problem;
import io.flotilla.log.inspect.Verifier;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The present code starts on the three directories of a stopped cluster below the format floor; see {@link ClusterFixture}. */
@Tag("full")
final class ClusterFixtureTest {
    private static final Map<String, String> OFFLINE_UPGRADE = Map.of("offline.upgrade.format", "8");

    private final Path folder = TestDirectory.empty("cluster-fixture");
    private final ProcessCluster cluster = ProcessCluster.stopped(BROKERS.size(), folder);
    private final Clients clients = new Clients(cluster.bootstrap());
    private final List<String> loginAddresses =
            Stream.generate(FreePorts::address).limit(BROKERS.size()).toList();
    private ClusterFixture fixture;

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest(name = "format version {0}")
    @ValueSource(ints = {1, 5, 7})
    void opensWholeOnceTheOperatorConfirmsThatAllBrokersAreStopped(int formatVersion) throws Exception {
        unzip(formatVersion);
        start(BROKERS, OFFLINE_UPGRADE);
        fixture.resumeTransactions();
        fixture.assertWhole("old");
        if (formatVersion >= FeatureFixture.SINCE_FORMAT) {
            FeatureFixture.assertAliceOnlyReads(loginAddresses.get(ClusterFixture.KILLED - 1));
        }
        fixture.appendToLate("new");
        awaitEqualReplicas();
        awaitNewestFormat();
        stopAndVerify();

        // The broker that lagged is now needed for every majority, and the confirmation is not.
        start(List.of(1, ClusterFixture.KILLED), Map.of());
        fixture.appendToLate("restarted");
        fixture.assertWhole("old", "new", "restarted");
        cluster.assertLogsClean();
    }

    /** As the first broker of a rolling restart would, whose peers still run the old release. */
    @ParameterizedTest(name = "format version {0}")
    @ValueSource(ints = {1, 5, 7})
    void withoutTheConfirmationABrokerRefusesAndChangesNothing(int formatVersion) throws Exception {
        unzip(formatVersion);
        Map<String, byte[]> before = FixtureFolder.contents(folder);

        for (int id : List.of(1, ClusterFixture.KILLED)) {
            cluster.startBroker(id, Release.PRESENT, fixture.properties(folder));
            assertThat(cluster.awaitExit(id)).isOne();
            assertThat(cluster.log(id)).contains("offline.upgrade.format=8");
        }

        Map<String, byte[]> after = FixtureFolder.contents(folder);
        after.keySet().removeIf(file -> file.endsWith("flotilla.log") || file.endsWith("server.properties"));
        assertThat(after).containsExactlyEntriesOf(before);
    }

    private void unzip(int formatVersion) throws IOException {
        FixtureFolder.unzip("format-" + formatVersion + "-cluster", folder);
        fixture = new ClusterFixture(formatVersion, cluster);
    }

    private void start(List<Integer> brokers, Map<String, String> more) throws IOException {
        for (int id : brokers) {
            Map<String, String> properties = fixture.properties(folder);
            properties.putAll(FeatureFixture.listeners(cluster.port(id), loginAddresses.get(id - 1)));
            properties.putAll(more);
            cluster.startBroker(id, Release.PRESENT, properties);
        }
        cluster.awaitReady();
    }

    private void awaitEqualReplicas() throws Exception {
        try (Admin admin = clients.admin()) {
            var topics = get(
                    admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
            Await.untilAsserted(() -> assertThat(
                            get(admin.describeTopics(topics).allTopicNames()).values())
                    .flatMap(topic -> topic.partitions())
                    .allSatisfy(partition -> assertThat(partition.isr()).hasSameSizeAs(BROKERS)));
        }
        new Cli(clients).out("partition verify --all");
    }

    private void awaitNewestFormat() {
        for (int id : BROKERS) {
            Await.untilAsserted(() -> {
                assertThat(clients.formatVersion(id)).isEqualTo(Feature.FORMAT.highest());
                assertThat(FixtureFolder.formatVersion(cluster.data(id))).isEqualTo(Feature.FORMAT.highest());
            });
        }
    }

    private void stopAndVerify() throws Exception {
        List<Problem> problems = new ArrayList<>();
        for (int id : BROKERS) {
            assertThat(cluster.stop(id)).isZero();
            new Verifier(new JdkFileSystem(), problems::add).verify(cluster.data(id));
        }
        assertThat(problems).isEmpty();
    }
}
