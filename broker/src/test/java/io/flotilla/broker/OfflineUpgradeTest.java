package io.flotilla.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.lifecycle.OfflineUpgradeGuard;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.LogId;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.format.FormatGate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker migrates data from below the floor only when no old broker can be running. */
class OfflineUpgradeTest {
    private static final String CONFIRMATION = "offline.upgrade.format";

    private final int[] ports = FreePorts.find(3);
    private final JdkFileSystem files = new JdkFileSystem();
    private final Map<String, String> properties = new HashMap<>();

    @TempDir
    Path root;

    private Path data;

    @BeforeEach
    void configure() {
        data = root.resolve("data");
        properties.putAll(properties(1, data));
    }

    @Test
    void theFirstBrokerOfARollingRestartRefusesAndChangesNothing() throws Exception {
        runAlone();
        lowerFormat();
        properties.put("controller.quorum.voters", threeVoters());
        properties.put("log.dirs", root.resolve("added") + "," + data);

        assertRefused();
    }

    @Test
    void onlyAConfirmationOfThisFloorCounts() throws Exception {
        runAlone();
        lowerFormat();
        LastStop.running(files, data, LastStop.POWER_LOST);

        properties.put(CONFIRMATION, String.valueOf(FormatGate.FLOOR - 1));
        assertRefused();

        properties.put(CONFIRMATION, String.valueOf(FormatGate.FLOOR));
        runAlone();
    }

    @Test
    void theOnlyBrokerNeedsNoConfirmation() throws Exception {
        runAlone();
        lowerFormat();

        runAlone();
    }

    @Test
    void theOnlyVoterRefusesIfAnotherBrokerIsRegistered() throws Exception {
        Broker voter = Broker.start(BrokerConfig.of(properties));
        try {
            Map<String, String> other = new HashMap<>(properties(2, root.resolve("other")));
            other.put("controller.quorum.voters", voter(1));
            Broker observer = Broker.start(BrokerConfig.of(other));
            try {
                Await.until("both are registered", () -> voter.image().brokers().size() == 2);
            } finally {
                observer.shutdown();
            }
            awaitJoined(voter);
        } finally {
            voter.shutdown();
        }
        lowerFormat();

        assertRefused();
    }

    @Test
    void theOnlyVoterRefusesIfItCannotReadAllOfItsMetadata() throws Exception {
        runAlone();
        lowerFormat();
        Path segment = SegmentFiles.log(data.resolve(LogId.METADATA.directoryName()), 0);
        Files.writeString(segment, "the start of a registration", StandardOpenOption.APPEND);

        assertRefused();
    }

    @Test
    void aDiskThatWasAwayMayLagButAnotherClustersMayNot() throws IOException {
        Path away = Files.createDirectory(root.resolve("away"));
        properties.put("controller.quorum.voters", threeVoters());
        properties.put("log.dirs", away + "," + Files.createDirectory(data));
        new MetaProperties("ours", 1, new UUID(1, 1), FormatGate.FLOOR).write(files, data);

        new MetaProperties("ours", 1, new UUID(1, 2), 5).write(files, away);
        assertThatCode(this::check).doesNotThrowAnyException();

        new MetaProperties("theirs", 1, new UUID(1, 2), 5).write(files, away);
        assertThatThrownBy(this::check).hasMessageContaining(away + " has format version 5");
    }

    @Test
    void aDirectoryThatJoinedNoClusterNeedsNoConfirmation() throws IOException {
        properties.put("controller.quorum.voters", threeVoters());
        new MetaProperties(null, 1, new UUID(1, 1), 1).write(files, Files.createDirectory(data));

        assertThatCode(this::check).doesNotThrowAnyException();
    }

    private void check() throws IOException {
        OfflineUpgradeGuard.check(BrokerConfig.of(properties), files);
    }

    private void assertRefused() throws IOException {
        Map<Path, String> before = contents();
        assertThatThrownBy(() -> Broker.start(BrokerConfig.of(properties)))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll(
                        data + " has format version 7", "to 0.8.0", "stop all brokers", CONFIRMATION + "=8");
        assertThat(contents()).isEqualTo(before);
    }

    private Map<Path, String> contents() throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.toList()) {
                byte[] bytes = Files.isDirectory(path) ? new byte[0] : Files.readAllBytes(path);
                contents.put(path, Files.getLastModifiedTime(path) + " " + sha256(bytes));
            }
        }
        return contents;
    }

    private static String sha256(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    private void runAlone() throws Exception {
        Broker broker = Broker.start(BrokerConfig.of(properties));
        try {
            awaitJoined(broker);
        } finally {
            broker.shutdown();
        }
    }

    private void awaitJoined(Broker broker) throws Exception {
        broker.ready().get(60, TimeUnit.SECONDS);
        Await.until(
                "the directory has joined at the floor",
                () -> stored().clusterId() != null && stored().formatVersion() >= FormatGate.FLOOR);
    }

    private MetaProperties stored() {
        try {
            return MetaProperties.read(files, data).orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void lowerFormat() throws IOException {
        new MetaProperties(stored().clusterId(), 1, stored().directoryId(), 7).write(files, data);
    }

    private String threeVoters() {
        return voter(1) + "," + voter(2) + "," + voter(3);
    }

    private String voter(int nodeId) {
        return nodeId + "@127.0.0.1:" + ports[nodeId - 1];
    }

    private Map<String, String> properties(int nodeId, Path directory) {
        return Map.of(
                "node.id",
                String.valueOf(nodeId),
                "listeners",
                "PLAINTEXT://127.0.0.1:" + ports[nodeId - 1],
                "metrics.listener",
                "127.0.0.1:0",
                "log.dirs",
                directory.toString());
    }
}
