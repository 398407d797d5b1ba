package io.flotilla.itests.iceberg;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.itests.ecosystem.SparkTest;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.SeaweedFs;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.itests.schemas.SchemaClientsTest;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Three brokers write tables to SeaweedFS, as store and catalog. PyIceberg and Spark read them. */
@Tag("full")
final class IcebergTest {
    private static final String PYICEBERG = System.getenv()
            .getOrDefault(
                    "FLOTILLA_ICEBERG_PYTHON",
                    Path.of("target/clients/pyiceberg/bin/python")
                            .toAbsolutePath()
                            .toString());
    private static final String SCRIPTS = "src/test/resources/clients/";
    private static final List<String> FORMATS = List.of("avro", "protobuf", "jsonschema");
    private static final ObjectMapper JSON = new ObjectMapper();

    /** What a consumer gets from each topic for one run of the producer script. */
    private static final int RUN = 200;

    private static final String QUERY = "SELECT 'TOPIC' topic, _kafka.partition, _kafka.offset,"
            + " unix_millis(_kafka.timestamp) timestamp, string(_kafka.key) key, string(_kafka.headers[0].value) trace,"
            + " items, quantity, note, string(_value) bytes, _error IS NOT NULL failed FROM flotilla.TOPIC";

    private Path directory;

    @AutoClose
    private SeaweedFs store;

    @AutoClose
    private ProcessCluster cluster;

    private Clients clients;
    private int[] registryPorts;
    private Map<String, String> catalog;

    @BeforeEach
    void startStore(TestInfo test) throws IOException {
        for (String python : List.of(PYICEBERG, SchemaClientsTest.PYTHON)) {
            assumeTrue(Files.exists(Path.of(python)), python + " is missing; .ci/run --part iceberg installs it");
        }
        directory = TestDirectory.empty(
                "iceberg-" + test.getTestMethod().orElseThrow().getName());
        store = SeaweedFs.start(Files.createDirectory(directory.resolve("store")));
        store.createWarehouse();
    }

    @Test
    void enginesReadWhatAConsumerGets() throws Exception {
        startCluster(store.catalog());
        clients.createTopic(
                "avro", 3, Map.of("remote.storage.enable", "true", "local.retention.ms", "1", "segment.ms", "1000"));
        clients.createTopic("protobuf", 3, Map.of("iceberg.mode", "schema"));
        clients.createTopic("jsonschema", 3, Map.of("iceberg.mode", "schema"));
        records("produce", "1");
        awaitTiered(new TopicPartition("avro", 0));
        new Cli(clients).out("topic alter avro --config iceberg.mode=schema");
        FORMATS.forEach(topic -> awaitRows(topic, RUN));

        records("produce", "1");
        int committer = committer("avro");
        cluster.kill(committer);
        records("produce", "2");
        FORMATS.forEach(topic -> awaitRows(topic, 3 * RUN));

        store.kill();
        cluster.startBroker(committer);
        cluster.awaitReady();
        records("produce", "2");
        Await.untilAsserted(() ->
                assertThat(new Cli(clients).out("topic describe protobuf")).contains("Connection refused"));
        store.restart();
        cluster.kill(committer % 3 + 1);
        records("produce", "1");
        FORMATS.forEach(topic -> awaitRows(topic, 5 * RUN));

        List<JsonNode> consumed = records("consume");
        assertThat(consumed).hasSize(FORMATS.size() * 5 * RUN);
        FORMATS.forEach(this::verifyTable);
        store.signal("STOP");
        assertThat(cluster.stop(committer)).as("a stop while the catalog hangs").isZero();
        store.signal("CONT");
        cluster.close();
        assertSame(pyIceberg(String.join(",", FORMATS)), consumed);
        assertSame(
                spark(FORMATS.stream()
                        .map(topic -> QUERY.replace("TOPIC", topic))
                        .toList()),
                consumed);
    }

    @Test
    void aDeposedCommitterAddsNoRowAfterSparksUpkeep() throws Exception {
        try (CatalogProxy proxy = new CatalogProxy(store.catalog())) {
            startCluster(proxy.uri());
            clients.createTopic("orders", 1, Map.of("iceberg.mode", "raw", "iceberg.upkeep", "off"));
            TopicPartition orders = new TopicPartition("orders", 0);
            String[] values = Clients.numbered("order", 7);
            // Spark merges five files or more.
            for (int i = 0; i < 5; i++) {
                clients.produce(orders, values[i]);
                awaitRows("orders", i + 1);
            }
            var held = proxy.holdNextCommit();
            clients.produce(orders, values[5]);
            Callable<Integer> lateCommit = held.get(60, SECONDS);
            int deposed = committer("orders");
            cluster.pause(deposed);
            awaitRows("orders", 6);

            spark(List.of(
                    "ALTER TABLE flotilla.orders SET TBLPROPERTIES ('history.expire.max-snapshot-age-ms' = '1');",
                    "CALL system.rewrite_data_files('flotilla.orders');",
                    "CALL system.expire_snapshots('flotilla.orders');",
                    "CALL system.remove_orphan_files(table => 'flotilla.orders', prefix_listing => true);"));
            // The committer adds an empty snapshot, to store the leader epochs that have expired.
            assertThat(metadata("orders").findValues("summary"))
                    .filteredOn(summary -> summary.has("added-records"))
                    .map(summary -> summary.get("operation").asText())
                    .containsExactly("replace");

            assertThat(lateCommit.call()).isEqualTo(409);
            cluster.resume(deposed);
            cluster.awaitReady();
            clients.produce(orders, values[6]);
            awaitRows("orders", 7);
            assertThat(pyIceberg("orders"))
                    .map(row -> row.path("bytes").asText())
                    .containsExactlyInAnyOrder(values);
            verifyTable("orders");
        }
    }

    private void verifyTable(String topic) {
        new Cli(clients).run("topic verify-table " + topic).orFail();
    }

    private void startCluster(URI uri) throws IOException {
        catalog = Map.of(
                "uri",
                uri.toString(),
                "s3.endpoint",
                store.endpoint().toString(),
                "s3.path-style-access",
                "true",
                "s3.access-key-id",
                SeaweedFs.ACCESS_KEY,
                "s3.secret-access-key",
                SeaweedFs.SECRET_KEY,
                "client.region",
                "us-east-1");
        Map<String, String> properties = new HashMap<>(store.brokerProperties("tiers"));
        catalog.forEach((name, value) -> properties.put("iceberg.catalog." + name, value));
        properties.put("iceberg.commit.interval.ms", "1000");
        properties.put("log.retention.check.interval.ms", "1000");
        properties.put("transaction.state.log.num.partitions", "1");
        cluster = ProcessCluster.stopped(SeaweedFs.sites(3), 3, directory);
        registryPorts = FreePorts.find(3);
        for (int id = 1; id <= 3; id++) {
            properties.put("schema.registry.listener", "127.0.0.1:" + registryPorts[id - 1]);
            cluster.startBroker(id, Release.PRESENT, properties);
        }
        cluster.awaitReady();
        clients = new Clients(cluster.bootstrap());
    }

    private int committer(String topic) throws Exception {
        try (Admin admin = clients.admin()) {
            return Clients.get(admin.describeTopics(List.of(topic)).allTopicNames())
                    .get(topic)
                    .partitions()
                    .get(0)
                    .leader()
                    .id();
        }
    }

    private void awaitTiered(TopicPartition partition) {
        try (Admin admin = clients.admin()) {
            Await.until("the first records are only in the store", () -> {
                var local = admin.listOffsets(Map.of(partition, OffsetSpec.earliestLocal()));
                return Clients.get(local.partitionResult(partition)).offset() > 0;
            });
        }
    }

    private JsonNode metadata(String topic) throws IOException {
        try (var in = URI.create(catalog.get("uri") + "/v1/namespaces/flotilla/tables/" + topic)
                .toURL()
                .openStream()) {
            return JSON.readTree(in).path("metadata");
        }
    }

    private void awaitRows(String topic, int count) {
        Await.until(
                Duration.ofMinutes(2),
                () -> topic + " has " + count + " rows",
                () -> metadata(topic).findValues("total-records").stream().anyMatch(total -> total.asInt() >= count));
    }

    private List<JsonNode> records(String... arguments) throws IOException {
        String registry = "http://127.0.0.1:" + registryPorts[cluster.running().get(0) - 1];
        return rows(Command.of(SchemaClientsTest.PYTHON, SCRIPTS + "iceberg_records.py", cluster.bootstrap(), registry)
                .and(arguments));
    }

    private List<JsonNode> pyIceberg(String tables) throws IOException {
        return rows(withCatalog(
                Command.of("env", "AWS_EC2_METADATA_DISABLED=true", PYICEBERG, SCRIPTS + "iceberg_rows.py", tables)));
    }

    private List<JsonNode> spark(List<String> statements) throws IOException {
        return rows(withCatalog(SparkTest.job("spark-iceberg", "SparkSql"))
                .in(directory)
                .reading(statements));
    }

    private Command withCatalog(Command command) {
        return command.and(catalog.entrySet().stream().map(Object::toString).toArray(String[]::new));
    }

    private static List<JsonNode> rows(Command command) throws IOException {
        List<JsonNode> rows = new ArrayList<>();
        for (String line : command.run().orFail().lines()) {
            rows.add(JSON.readTree(line));
        }
        return rows;
    }

    private static void assertSame(List<JsonNode> rows, List<JsonNode> records) {
        assertThat(rows.stream().map(JsonNode::toString).sorted().toList())
                .isEqualTo(records.stream().map(JsonNode::toString).sorted().toList());
    }
}
