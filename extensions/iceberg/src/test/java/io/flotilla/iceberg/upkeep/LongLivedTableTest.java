package io.flotilla.iceberg.upkeep;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.apache.iceberg.Files.localInput;
import static org.apache.iceberg.Files.localOutput;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.iceberg.catalog.CatalogServer;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.rest.responses.LoadTableResponse;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker process commits 2,000 times, and is killed between commits and their answers. The store is a directory. */
@Tag("full")
final class LongLivedTableTest {
    private static final String PYTHON =
            System.getenv().getOrDefault("FLOTILLA_ICEBERG_PYTHON", "../../itests/target/clients/pyiceberg/bin/python");
    private static final String READ_ROWS = """
            import sys
            from pyiceberg.table import StaticTable
            rows = StaticTable.from_metadata(sys.argv[1]).scan().to_arrow().to_pylist()
            for row in sorted(rows, key=lambda row: row["_kafka"]["offset"]):
                print(row["_kafka"]["offset"], row["_value"].decode())
            """;
    private static final String TABLE = "flotilla.orders";
    private static final int COMMITS = 2_000;

    /** From this commit on, the next change of this kind kills the broker. */
    private static final Map<Integer, String> KILLS = Map.of(500, "append", 1_000, "replace", 1_500, "expire");

    @TempDir
    private Path directory;

    @AutoClose
    private final CatalogServer catalog = new CatalogServer();

    private volatile Process broker;

    private final Semaphore commits = new Semaphore(0);
    private final String address = FreePorts.address();
    private volatile TableMetadata latest;
    private volatile String killAt;
    private int starts;

    LongLivedTableTest() throws IOException {}

    @AfterEach
    void killBroker() throws InterruptedException {
        if (broker != null) {
            broker.destroyForcibly().waitFor();
        }
    }

    @Test
    void staysBoundedAndHoldsAConsumersRows() throws Exception {
        assumeTrue(Files.exists(Path.of(PYTHON)), PYTHON + " is missing; .ci/run --part iceberg installs it");
        catalog.interceptNextCommit(this::observe);
        startBroker();
        Map<String, Object> client = Map.of("bootstrap.servers", address, "auto.offset.reset", "earliest");
        try (Admin admin = Admin.create(client);
                var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1).configs(Map.of("iceberg.mode", "raw"))))
                    .all()
                    .get();
            for (int commit = 1; commit <= COMMITS; commit++) {
                if (KILLS.containsKey(commit)) {
                    killAt = KILLS.get(commit);
                }
                var _ = producer.send(new ProducerRecord<>("orders", "order " + commit));
                awaitRows(commit);
                assertThat(latest.snapshots().size()).isLessThan(350);
                assertThat(total("data-files")).isLessThan(150);
                if (commit == 350) {
                    // The default history has proved bounded, and a short one makes the rest several times cheaper.
                    catalog.table(TABLE)
                            .updateProperties()
                            .set(TableProperties.MAX_SNAPSHOT_AGE_MS, "2000")
                            .commit();
                }
            }
        }
        List<String> consumed = consume(client);
        killBroker();
        assertThat(starts).isEqualTo(1 + KILLS.size());
        try (Stream<Path> stored = Files.walk(directory.resolve("store"))) {
            long files = stored.filter(Files::isRegularFile).count();
            System.out.printf(
                    "%d snapshots, %d data files, %d stored files%n",
                    latest.snapshots().size(), total("data-files"), files);
            assertThat(files).as("of at least three per commit").isLessThan(600);
        }
        assertThat(readWithPyIceberg()).isEqualTo(consumed);
    }

    private Object observe(Supplier<Object> commit) {
        catalog.interceptNextCommit(this::observe);
        LoadTableResponse response = (LoadTableResponse) commit.get();
        TableMetadata next = response.tableMetadata();
        if (killAt != null
                && killAt.equals(
                        next.lastSequenceNumber() == latest.lastSequenceNumber()
                                ? "expire"
                                : next.currentSnapshot().operation())) {
            killAt = null;
            broker.destroyForcibly().onExit().join();
        }
        latest = next;
        commits.release();
        return response;
    }

    private void awaitRows(int rows) throws Exception {
        while (latest == null || total("records") < rows) {
            assertThat(commits.tryAcquire(3, MINUTES)).as("commit " + rows).isTrue();
            if (!broker.isAlive()) {
                startBroker();
            }
        }
    }

    private int total(String name) {
        return Integer.parseInt(latest.currentSnapshot().summary().get("total-" + name));
    }

    private static List<String> consume(Map<String, Object> client) {
        List<String> consumed = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("orders", 0)));
            while (consumed.size() < COMMITS) {
                var records = consumer.poll(Duration.ofMinutes(1));
                assertThat(records).isNotEmpty();
                records.forEach(record -> consumed.add(record.offset() + " " + record.value()));
            }
        }
        return consumed;
    }

    private List<String> readWithPyIceberg() throws IOException {
        Path metadata = Files.writeString(directory.resolve("last.metadata.json"), TableMetadataParser.toJson(latest));
        Process python = new ProcessBuilder(PYTHON, "-W", "ignore", "-c", READ_ROWS, metadata.toString())
                .redirectErrorStream(true)
                .start();
        return python.inputReader(UTF_8).lines().toList();
    }

    private void startBroker() throws IOException {
        starts++;
        broker = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName(),
                        address,
                        directory.toString(),
                        catalog.clientProperties().get("uri"))
                .redirectErrorStream(true)
                .redirectOutput(
                        Path.of("target", "long-lived-table-" + starts + ".log").toFile())
                .start();
    }

    /** Runs the broker until the test's JVM ends. */
    public static void main(String[] arguments) throws Exception {
        Broker.start(BrokerConfig.of(Map.of(
                "node.id", "0",
                "listeners", "PLAINTEXT://" + arguments[0],
                "controller.quorum.voters", "0@" + arguments[0],
                "log.dirs", arguments[1] + "/logs",
                "iceberg.commit.interval.ms", "100",
                "iceberg.catalog.uri", arguments[2],
                "iceberg.catalog.io-impl", DirectoryStore.class.getName(),
                "iceberg.catalog.table-default.write.data.path", arguments[1] + "/store/data",
                "iceberg.catalog.table-default.write.metadata.path", arguments[1] + "/store/metadata")));
        System.in.readAllBytes();
        System.exit(0);
    }

    public static final class DirectoryStore implements FileIO {
        private static final long serialVersionUID = 1;

        @Override
        public InputFile newInputFile(String path) {
            return localInput(path);
        }

        @Override
        public OutputFile newOutputFile(String path) {
            return localOutput(path);
        }

        @Override
        public void deleteFile(String path) {
            Path.of(path).toFile().delete();
        }

        @Override
        public Map<String, String> properties() {
            return Map.of();
        }
    }
}
