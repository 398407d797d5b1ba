package io.flotilla.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import io.flotilla.broker.StartException;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.client.admin.ClusterInspector;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.tables.IcebergTable;
import io.flotilla.iceberg.catalog.CatalogServer;
import io.flotilla.iceberg.rows.TableReader;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.Table;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Brokers in this JVM, numbered from 0, with disks and a catalog in memory. */
public final class TableCluster implements AutoCloseable {
    /** An empty directory on each disk, for an object store. */
    static final String STORE = "/store";

    private static final Duration LIMIT = Duration.ofSeconds(40);

    public final CatalogServer catalog = new CatalogServer();
    public final Admin admin;

    private final List<Broker> brokers = new ArrayList<>();
    private final List<BrokerConfig> configs = new ArrayList<>();
    private final List<MemoryFileSystem> disks = new ArrayList<>();
    private final int[] ports;

    public TableCluster(int size, Map<String, String> more) throws IOException, StartException {
        ports = FreePorts.find(3 * size);
        for (int id = 0; id < size; id++) {
            Map<String, String> properties = new HashMap<>();
            properties.put("node.id", "" + id);
            properties.put("listeners", "PLAINTEXT://" + address(id));
            properties.put(
                    "controller.quorum.voters",
                    IntStream.range(0, size)
                            .mapToObj(voter -> voter + "@" + address(voter))
                            .collect(Collectors.joining(",")));
            properties.put("schema.registry.listener", address(size + id));
            properties.put("metrics.listener", address(2 * size + id));
            properties.put("log.dirs", "/data");
            properties.put("transaction.state.log.num.partitions", "1");
            properties.put("iceberg.commit.interval.ms", "100");
            catalog.clientProperties().forEach((name, value) -> properties.put("iceberg.catalog." + name, value));
            properties.putAll(more);
            configs.add(BrokerConfig.of(properties));
            disks.add(new MemoryFileSystem());
            disks.get(id).createDirectories(Path.of(STORE));
            brokers.add(Broker.start(configs.get(id), disks.get(id)));
        }
        brokers.forEach(broker -> assertThat(broker.ready()).succeedsWithin(LIMIT));
        admin = Admin.create(Map.of("bootstrap.servers", address(0)));
    }

    public String address(int broker) {
        return "127.0.0.1:" + ports[broker];
    }

    String registryUrl(int broker) {
        return "http://" + address(brokers.size() + broker);
    }

    void stop(int broker) {
        brokers.get(broker).shutdown();
    }

    /** Gives a stopped broker an empty disk. */
    void replaceDisk(int broker) {
        disks.set(broker, new MemoryFileSystem());
    }

    /** Starts a stopped broker, without waiting until it is ready. */
    void start(int broker) throws StartException {
        brokers.set(broker, Broker.start(configs.get(broker), disks.get(broker)));
    }

    /** Waits until the only table is delayed by a cause that contains the text, and returns the cause. */
    String awaitProblem(String text) throws InterruptedException {
        AtomicReference<String> problem = new AtomicReference<>();
        try (KafkaClient client = KafkaClient.connect(address(0), 30_000)) {
            await(() -> {
                List<IcebergTable> tables = ClusterInspector.inspect(client).tables();
                assertThat(tables).hasSize(1);
                problem.set(tables.get(0).problem());
                assertThat(problem.get()).contains(text);
            });
        }
        return problem.get();
    }

    public static String continueCode(String problem) {
        return problem.replaceAll(".*iceberg.continue=(\\w+).*", "$1");
    }

    /** Creates a topic with one partition, on broker 0. */
    public void createTopic(String topic, Map<String, String> settings) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(0))).configs(settings)))
                .all()
                .get();
    }

    public void set(String topic, String name, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                        List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    public KafkaProducer<String, String> producer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", address(0));
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    /** The offset of the first record that a consumer gets from partition 0. */
    long firstOffset(String topic) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", address(0), "auto.offset.reset", "earliest", "fetch.max.wait.ms", 10);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            var records = consumer.poll(LIMIT);
            assertThat(records).isNotEmpty();
            return records.iterator().next().offset();
        }
    }

    /** Waits until a partition's rows have exactly these offsets. */
    public void awaitRows(String table, int partition, List<Long> offsets) throws InterruptedException {
        await(() -> assertThat(offsets(table, partition)).as(table).isEqualTo(offsets));
    }

    private List<Long> offsets(String name, int partition) {
        Table table = catalog.table(name);
        assertThat(table.currentSnapshot()).as("snapshot of " + name).isNotNull();
        TableReader reader = new TableReader(table, id -> {
            throw new InvalidSchemaException("unknown");
        });
        List<Long> offsets = new ArrayList<>();
        reader.scan(
                table.currentSnapshot().snapshotId(),
                partition,
                0,
                Long.MAX_VALUE,
                (offset, fingerprint) -> offsets.add(offset));
        return offsets.stream().sorted().toList();
    }

    public static void await(Runnable assertion) throws InterruptedException {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            try {
                assertion.run();
                return;
            } catch (AssertionError | NoSuchTableException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
                Thread.sleep(100);
            }
        }
    }

    @Override
    public void close() {
        admin.close();
        brokers.parallelStream().forEach(Broker::shutdown);
        catalog.close();
    }
}
