package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.Broker;
import io.flotilla.broker.StartException;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Topics;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster of one broker loses its metadata, and nothing else. */
@Tag("ci")
class MetadataRecoveryTest extends CommandFixture {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path DATA = Path.of("/data");
    private static final Path METADATA = DATA.resolve("__cluster_metadata-0");
    private static final Path SEGMENT = METADATA.resolve("00000000000000000000.log");

    private final MemoryFileSystem disk = new MemoryFileSystem();
    private BrokerConfig config;
    private String address;
    private Broker broker;

    @BeforeEach
    void start() throws IOException, StartException {
        address = FreePorts.address();
        config = config(1, address, "127.0.0.1:0");
        broker = Broker.start(config, disk);
        assertThat(broker.ready()).succeedsWithin(PATIENCE);
    }

    private BrokerConfig config(int id, String listener, String metrics) {
        return BrokerConfig.of(Map.of(
                "node.id",
                String.valueOf(id),
                "controller.quorum.voters",
                "1@" + address,
                "listeners",
                "PLAINTEXT://" + listener,
                "metrics.listener",
                metrics,
                "log.dirs",
                DATA.toString()));
    }

    @AfterEach
    void stop() {
        broker.shutdown();
    }

    private void run(String... arguments) {
        out.reset();
        err.reset();
        assertThat(flotilla(arguments)).as(err()).isZero();
    }

    private void produce(String value) {
        byte[] line = (value + "\n").getBytes(StandardCharsets.UTF_8);
        assertThat(Flotilla.run(new ByteArrayInputStream(line), out, err, "produce", "orders", "-b", address))
                .as(err())
                .isZero();
    }

    private void assertRecords(int count, String... values) {
        run("consume", "orders", "-b", address, "--from-beginning", "--max-messages", String.valueOf(count));
        assertThat(out().lines()).containsExactlyInAnyOrder(values);
    }

    /** The broker answers before it has looked at its metadata. */
    private void awaitLook() {
        Replicas replicas = broker.replicas();
        Await.until(
                "metadata is open, or known to be damaged",
                () -> replicas.metadata() != null || replicas.remains(PartitionId.METADATA) != null);
    }

    private void recover() {
        run("partition", "recover", "--unsafe", "--yes", "__cluster_metadata-0", "-b", address);
        assertThat(broker.ready()).succeedsWithin(PATIENCE);
    }

    private void damage(String how) throws IOException {
        switch (how) {
            case "bit" -> disk.flip(SEGMENT, SmallFiles.read(disk, SEGMENT).length / 2, 1);
            case "segment" -> disk.delete(SEGMENT);
            case "bit and votes" -> {
                damage("bit");
                disk.delete(DATA.resolve("hard-state.journal"));
            }
            default -> SmallFiles.deleteDirectory(disk, METADATA);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"bit", "segment", "log", "bit and votes"})
    @Tag("full")
    void topicsComeBackFromTheirLogs(String lost) throws IOException, StartException {
        run("topic", "create", "orders", "--partitions", "2", "-b", address);
        produce("a");
        broker.shutdown();
        damage(lost);
        broker = Broker.start(config, disk);
        awaitLook();

        run("partition", "recover", "--all", "-b", address);
        assertThat(out())
                .contains("__cluster_metadata-0", "Kept: all records", "Lost: the configuration", "Nothing was done")
                .contains("all users, ACLs and quotas");
        assertThat(err()).contains("warning: In cluster ", "Partition __cluster_metadata-0 loses");
        assertThat(broker.ready()).isNotDone();

        recover();
        assertThat(broker.replicas().metadata().term())
                .as("ids of producers, which are its own in each term, are new")
                .isGreaterThan(1 << 20);
        assertRecords(1, "a");
        produce("b");
        broker.shutdown();
        broker = Broker.start(config, disk);
        assertThat(broker.ready()).succeedsWithin(PATIENCE);
        assertRecords(2, "a", "b");
        assertThat(broker.image().topic("orders").configs()).containsEntry("retention.ms", "-1");
        assertThat(disk.list(DATA)).noneMatch(name -> name.startsWith("orders") && name.endsWith("-stray"));
    }

    /** The other one does not vote, but has a copy: damage is mended from that, and where nothing is left it goes on instead. */
    @ParameterizedTest
    @ValueSource(strings = {"bit", "log"})
    void whereAnotherBrokerLivesNothingBeginsAnew(String lost) throws IOException, StartException {
        String elsewhere = FreePorts.address();
        String metrics = FreePorts.address();
        Broker other = Broker.start(config(2, elsewhere, metrics), new MemoryFileSystem());
        try {
            assertThat(other.ready()).succeedsWithin(PATIENCE);
            run("topic", "create", "orders", "--config", "retention.ms=1000000", "-b", address);
            broker.shutdown();
            damage(lost);
            broker = Broker.start(config, disk);
            awaitLook();
            Await.until("broker 2 has a link to broker 1", () -> hasLink(metrics));
            assertThat(flotilla("partition", "recover", "--unsafe", "--yes", "__cluster_metadata-0", "-b", address))
                    .isNotZero();
            assertThat(err()).contains("other brokers of this cluster are running", "[2]");
            broker.shutdown();

            Map<String, String> properties = new TreeMap<>(config.explicit());
            properties.put("controller.quorum.voters", "1@" + address + ",2@" + elsewhere);
            broker = Broker.start(BrokerConfig.of(properties), disk);
            if (lost.equals("log")) {
                run("partition", "recover", "--unsafe", "--yes", "__cluster_metadata-0", "-b", elsewhere);
            }
            assertThat(broker.ready()).succeedsWithin(PATIENCE);
            assertThat(broker.image().topic("orders").configs()).containsEntry("retention.ms", "1000000");
        } finally {
            other.shutdown();
        }
    }

    private static boolean hasLink(String metrics) {
        try (InputStream in =
                URI.create("http://" + metrics + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).contains("flotilla_peers_connected 1");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Without it nobody knows which topics there are. */
    @Test
    void noTopicIsMissedWhileTheMetadataIsLost() throws IOException, StartException {
        run("topic", "create", "orders", "-b", address);
        broker.shutdown();
        damage("bit");
        broker = Broker.start(config, disk);
        awaitLook();
        try (KafkaClient client = KafkaClient.connect(address, 1_000)) {
            assertThatThrownBy(() -> new Topics(client).list()).hasMessageContaining("has no cluster metadata");
        }
        try (Admin admin = Admin.create(
                Map.of("bootstrap.servers", address, "default.api.timeout.ms", 1_000, "request.timeout.ms", 1_000))) {
            assertThatThrownBy(() -> admin.listTopics().names().get())
                    .as("Kafka's client asks again until its time is over")
                    .hasCauseInstanceOf(TimeoutException.class);
        }
    }

    /** The old log is out of the way then, and the new one is there and empty, or not there yet. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatWasInterruptedCanBeDoneAgain(boolean isThere) throws IOException, StartException {
        run("topic", "create", "orders", "-b", address);
        produce("a");
        broker.shutdown();
        damage("bit");
        broker = Broker.start(config, disk);
        awaitLook();
        assertThat(broker.replicas().openWithLosses(PartitionId.METADATA)).succeedsWithin(PATIENCE);
        broker.shutdown();
        if (!isThere) {
            SmallFiles.deleteDirectory(disk, METADATA);
        }
        broker = Broker.start(config, disk);

        awaitLook();
        recover();
        assertRecords(1, "a");
    }
}
