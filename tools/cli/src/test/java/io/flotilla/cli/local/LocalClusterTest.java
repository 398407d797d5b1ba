package io.flotilla.cli.local;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.frame.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real processes that stand in for brokers, started and stopped as the real ones are. */
@Tag("ci")
class LocalClusterTest {
    private static final long TIMEOUT_MS = 20_000;

    @TempDir
    Path dir;

    private Path script;
    private int basePort;

    @BeforeEach
    void writeScript() throws IOException {
        basePort = FreePorts.findRun(
                2, LocalCluster.METRICS_OFFSET, LocalCluster.CONSOLE_OFFSET, -LocalCluster.REGISTRY_OFFSET);
        script = dir.resolve("flotilla");
        Files.writeString(
                script,
                "#!/usr/bin/env bash\nexec '" + Path.of(System.getProperty("java.home"), "bin", "java")
                        + "' -Xmx32m -XX:TieredStopAtLevel=1 -cp '" + System.getProperty("java.class.path") + "' "
                        + ServingProcess.class.getName() + " \"$@\"\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
    }

    @AfterEach
    void stopAll() throws Exception {
        LocalCluster.open(dir).stop(TIMEOUT_MS, broker -> {});
    }

    @Test
    void everyBrokerGetsAConsoleUnlessItIsTurnedOff() throws Exception {
        LocalCluster grown = new ClusterGrowth(LocalCluster.create(dir, 1, basePort), 1).create();

        assertThat(grown.brokers().get(1).consoleUrl()).contains("http://127.0.0.1:" + (basePort + 653));
        assertThat(grown.with(Map.of("console.listener", "")).brokers())
                .allMatch(broker -> broker.consoleUrl().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "UTF-8"})
    void aCommentKeepsItsBytesWhenSettingsChangeAndBrokersAreAdded(Charset charset) throws Exception {
        // In UTF-8, the ring's last byte is Latin-1's control character for a new line.
        byte[] comment = "# f\u00fcr \u00c5 num.partitions=2\n".getBytes(charset);
        Path file = LocalCluster.create(dir, 1, basePort).brokers().get(0).properties();
        Files.write(file, comment, StandardOpenOption.APPEND);

        LocalCluster changed = LocalCluster.open(dir).with(Map.of("num.partitions", "5"));

        for (LocalBroker broker : new ClusterGrowth(changed, 1).create().brokers()) {
            assertThat(Files.readString(broker.properties(), ISO_8859_1))
                    .contains(new String(comment, ISO_8859_1), "\nnum.partitions=5\n");
        }
    }

    @Test
    void theSchemaRegistryMovesWithTheBasePortAndStaysOn() throws Exception {
        assertThat(LocalCluster.create(dir, 1, basePort).brokers().get(0).registryUrl())
                .isEmpty();

        LocalCluster.open(dir).withSchemaRegistry();
        LocalCluster grown = new ClusterGrowth(LocalCluster.open(dir), 1).create();

        assertThat(grown.brokers())
                .map(broker -> broker.registryUrl().orElseThrow())
                .containsExactly("http://127.0.0.1:" + (basePort - 1011), "http://127.0.0.1:" + (basePort - 1010));
    }

    @Test
    void racksGoToTheBrokersWithoutOneAndToAddedBrokers() throws Exception {
        LocalCluster.create(dir, 3, basePort - 3).brokers().get(0).write(Map.of("broker.rack", "rack-b"));

        LocalCluster cluster = LocalRacks.assign(LocalCluster.open(dir));
        assertThat(cluster.brokers())
                .map(broker -> broker.rack().orElseThrow())
                .containsExactly("rack-b", "rack-a", "rack-c");

        cluster = cluster.withDecommissioned(List.of(cluster.brokers().get(1)));
        assertThat(new ClusterGrowth(cluster, 1).create().brokers())
                .map(broker -> broker.rack().orElseThrow())
                .containsExactly("rack-b", "rack-c", "rack-a");
    }

    @Test
    void anAddedBrokerCopiesARackThatTheUserChose() throws Exception {
        LocalCluster cluster = LocalCluster.create(dir, 1, basePort).with(Map.of("broker.rack", "attic"));

        assertThat(LocalRacks.assign(new ClusterGrowth(cluster, 1).create()).brokers())
                .allMatch(broker -> broker.rack().orElseThrow().equals("attic"));
    }

    @Test
    void aRunningBrokerGetsNoRack() throws Exception {
        LocalCluster cluster = LocalCluster.create(dir, 1, basePort);
        LocalRacks.requireAssignable(cluster);
        cluster.start(script, null, TIMEOUT_MS, broker -> {});

        assertThatThrownBy(() -> LocalRacks.requireAssignable(cluster))
                .hasMessageContaining("broker 1 runs without a rack");
    }

    @Test
    void theFilesOfANewClusterNameAllItsBrokers() throws Exception {
        LocalCluster cluster = LocalCluster.create(dir, 5, 19_000);

        assertThat(cluster.bootstrap())
                .isEqualTo("127.0.0.1:19000,127.0.0.1:19001,127.0.0.1:19002,127.0.0.1:19003,127.0.0.1:19004");
        BrokerConfig third = BrokerConfig.load(dir.resolve("broker-3/server.properties"), Map.of());
        assertThat(third.nodeId()).isEqualTo(3);
        assertThat(third.voters()).hasSize(5).containsEntry(3, new HostPort("127.0.0.1", 19_002));
        assertThat(third.logDirs()).containsExactly(dir.resolve("broker-3/data"));
        assertThat(cluster.brokers().get(2).metricsAddress().port()).isEqualTo(19_554);
        assertThat(cluster.running()).isEmpty();
    }

    @Test
    void settingsReplaceTheirEntriesAndKeepTheRest() throws Exception {
        LocalCluster.create(dir, 2, 19_000);
        Path file = dir.resolve("broker-2/server.properties");
        Files.writeString(file, "# mine\nbroker.rack = a\\\n  b\nnum.partitions=7", StandardOpenOption.APPEND);

        LocalCluster.open(dir).with(Map.of("broker.rack", "r#1")).requireValid();

        assertThat(BrokerConfig.load(file, Map.of()).explicit())
                .containsEntry("broker.rack", "r#1")
                .containsEntry("num.partitions", "7");
        assertThat(Files.readString(file)).contains("# mine").containsOnlyOnce("broker.rack");
    }

    @Test
    void aNewBrokerCopiesTheNewestAndNeverTakesADecommissionedId() throws Exception {
        LocalCluster cluster = new ClusterPlan(dir, 2, basePort - 2, true, Map.of("num.partitions", "7")).create();
        cluster = cluster.withDecommissioned(List.of(cluster.brokers().get(1)));

        LocalCluster grown = new ClusterGrowth(cluster, 1).create();

        assertThat(grown.brokers()).extracting(LocalBroker::id).containsExactly(1, 3);
        BrokerConfig added = grown.brokers().get(1).config();
        assertThat(added.voters()).containsKey(1).doesNotContainKey(3);
        assertThat(added.explicit())
                .containsEntry("num.partitions", "7")
                .containsEntry("listeners", "SASL_SSL://127.0.0.1:" + basePort)
                .containsEntry(
                        "ssl.keystore.location",
                        dir.resolve("broker-3/broker.pem").toString());
        assertThat(dir.resolve("broker-3/broker.pem")).hasSameTextualContentAs(dir.resolve("broker-1/broker.pem"));
    }

    @Test
    void brokersStartAreFoundAndStop() throws Exception {
        LocalCluster cluster = LocalCluster.create(dir, 2, basePort);
        List<Integer> ready = new ArrayList<>();

        cluster.start(script, null, TIMEOUT_MS, broker -> ready.add(broker.id()));

        assertThat(ready).containsExactlyInAnyOrder(1, 2);
        List<LocalBroker> found = LocalCluster.open(dir).running();
        assertThat(found).extracting(LocalBroker::id).containsExactly(1, 2);
        assertThat(found).allMatch(LocalBroker::ready);

        long firstPid = found.get(0).process().orElseThrow().pid();
        ProcessHandle second = found.get(1).process().orElseThrow();
        second.destroyForcibly();
        second.onExit().join();
        assertThat(LocalCluster.open(dir).running()).extracting(LocalBroker::id).containsExactly(1);

        // Only the one that is down is started again.
        LocalCluster.open(dir).start(script, null, TIMEOUT_MS, broker -> {});
        assertThat(LocalCluster.open(dir).running()).hasSize(2);
        assertThat(found.get(0).process().orElseThrow().pid()).isEqualTo(firstPid);

        List<Integer> killed = new ArrayList<>();
        LocalCluster.open(dir).stop(TIMEOUT_MS, broker -> killed.add(broker.id()));
        assertThat(killed).isEmpty();
        assertThat(LocalCluster.open(dir).running()).isEmpty();
    }

    @Test
    void brokersStopWhateverHasBecomeOfTheirProperties() throws Exception {
        LocalCluster.create(dir, 2, basePort).start(script, null, TIMEOUT_MS, broker -> {});
        Path file = dir.resolve("broker-1/server.properties");
        Files.writeString(file, "num.partiton=3\n", StandardOpenOption.APPEND);

        LocalCluster cluster = LocalCluster.open(dir);
        assertThat(cluster.brokers().get(0).problems())
                .singleElement()
                .asString()
                .startsWith(file + ":" + Files.readAllLines(file).size() + ": unknown");
        assertThat(cluster.running()).hasSize(2);

        cluster.stop(TIMEOUT_MS, broker -> {});
        assertThat(cluster.running()).isEmpty();
    }

    @Test
    void aBrokerThatWasStartedTwiceAtOnceIsFoundAndStopped() throws Exception {
        LocalCluster cluster = LocalCluster.create(dir, 1, basePort);
        cluster.start(script, null, TIMEOUT_MS, broker -> {});
        LocalBroker broker = cluster.brokers().get(0);
        ProcessHandle first = broker.process().orElseThrow();

        // As by a second start that has looked before the first one had begun.
        Process second = broker.spawn(script, null, false);
        assertThat(second.waitFor(TIMEOUT_MS, TimeUnit.MILLISECONDS)).isTrue();

        assertThat(broker.process()).contains(first);
        cluster.stop(TIMEOUT_MS, killed -> {});
        assertThat(first.isAlive()).isFalse();
    }

    @Test
    void aStoppedClusterIsNotMistakenForAnotherAtItsAddress() throws Exception {
        LocalCluster twin = LocalCluster.create(dir.resolve("twin"), 1, basePort);
        LocalCluster cluster = LocalCluster.create(dir, 1, basePort);
        twin.requireOwnAddresses();

        cluster.start(script, null, TIMEOUT_MS, broker -> {});

        assertThatThrownBy(twin::requireOwnAddresses).hasMessageContaining("the one in " + dir + " uses its address");
        LocalCluster.open(Files.createSymbolicLink(dir.resolve("link"), dir)).requireOwnAddresses();
        LocalCluster.create(dir.resolve("other"), 1, basePort + 1).requireOwnAddresses();
    }

    @Test
    void aClusterThatIsMovedWhileItRunsMustStopFirst() throws Exception {
        LocalCluster.create(dir.resolve("old"), 1, basePort).start(script, null, TIMEOUT_MS, broker -> {});
        Files.move(dir.resolve("old/broker-1"), dir.resolve("broker-1"));

        assertThatThrownBy(() -> Relocation.follow(dir)).hasMessageContaining("stop the cluster first");

        LocalCluster.open(dir).stop(TIMEOUT_MS, broker -> {});
        Relocation.follow(dir);
        assertThat(LocalCluster.open(dir).brokers().get(0).config().logDirs())
                .containsExactly(dir.resolve("broker-1/data"));
    }

    @Test
    void aPortThatIsTakenIsNamedAndNothingIsStarted() throws Exception {
        LocalCluster cluster = LocalCluster.create(dir, 2, basePort);
        try (ServerSocket taken = new ServerSocket(basePort + 1, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> cluster.start(script, null, TIMEOUT_MS, broker -> {}))
                    .isInstanceOf(LocalClusterException.class)
                    .hasMessageContaining("port " + taken.getLocalPort() + " on 127.0.0.1")
                    .hasMessageContaining("broker 2");
        }
        assertThat(cluster.running()).isEmpty();
    }

    @Test
    void aBrokerThatEndsAtOnceIsReportedWithTheEndOfItsLog() throws Exception {
        LocalCluster.create(dir, 1, basePort);
        Files.writeString(dir.resolve("broker-1/server.properties"), "broker.rack=r\n", StandardOpenOption.APPEND);

        assertThatThrownBy(() -> LocalCluster.open(dir).start(script, null, TIMEOUT_MS, broker -> {}))
                .isInstanceOf(LocalClusterException.class)
                .hasMessageContaining("broker 1 ended with exit code 1")
                .hasMessageContaining("the rack is on fire");
    }

    @Test
    void deletingLeavesEverythingElseInTheDirectory() throws Exception {
        LocalCluster.create(dir, 2, basePort);
        Path bystander = Files.writeString(dir.resolve("notes.txt"), "mine");

        LocalCluster.delete(dir);

        assertThat(LocalCluster.open(dir).brokers()).isEmpty();
        assertThat(bystander).exists();
    }
}
