package io.flotilla.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import io.flotilla.wire.record.TimestampType;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker on this machine's disk and network. */
class BrokerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path data;

    private Broker start() throws StartException {
        return Broker.start(config());
    }

    private BrokerConfig config() {
        return config("false");
    }

    private BrokerConfig config(String writeCaching) {
        return BrokerConfig.of(Map.of(
                "node.id", "1",
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "advertised.listeners", "PLAINTEXT://127.0.0.1:9092", // Nobody calls it.
                "metrics.listener", "127.0.0.1:0",
                "log.dirs", data.toString(),
                "write.caching", writeCaching));
    }

    /** A loss of power may cost the newest records, but not all topics. */
    @Test
    void syncsTheClusterMetadataWhateverIsSaidOfTopics() throws StartException {
        Broker broker = Broker.start(config("true"));
        assertThat(broker.ready()).succeedsWithin(PATIENCE);
        assertThat(data.resolve("__cluster_metadata-0")).isDirectoryNotContaining("glob:**/write-caching");
        broker.shutdown();
    }

    @Test
    void aZooKeeperClustersFileIsRefusedOnlyWithoutData() throws StartException {
        Map<String, String> properties = new TreeMap<>(config().explicit());
        properties.put("zookeeper.connect", "127.0.0.1:2181");
        properties.put("default.replication.factor", "2");
        BrokerConfig withZooKeeper = BrokerConfig.of(properties);
        assertThatThrownBy(() -> Broker.start(withZooKeeper)).hasMessageContaining("needs several brokers");
        assertThat(data).isEmptyDirectory();

        startAndStop(config());
        startAndStop(withZooKeeper);
    }

    @Test
    void restartsAtOnceOnAPortThatClientsUsed() throws StartException, IOException {
        Broker broker = start();
        int port = broker.address().getPort();
        try (Socket client = new Socket("127.0.0.1", port)) {
            assertThat(broker.ready()).succeedsWithin(PATIENCE);
            broker.shutdown();
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
        Map<String, String> properties = new TreeMap<>(config().explicit());
        properties.put("listeners", "PLAINTEXT://127.0.0.1:" + port);
        startAndStop(BrokerConfig.of(properties));
    }

    private static void startAndStop(BrokerConfig config) throws StartException {
        Broker broker = Broker.start(config);
        try {
            assertThat(broker.ready()).succeedsWithin(PATIENCE);
        } finally {
            broker.shutdown();
        }
    }

    @Test
    void stopsThoughItsDiskIsFull() throws StartException {
        MemoryFileSystem disk = new MemoryFileSystem();
        Broker broker = Broker.start(config(), disk);
        assertThat(broker.ready()).succeedsWithin(PATIENCE);
        disk.setCapacity(0);
        assertThat(CompletableFuture.runAsync(broker::shutdown)).succeedsWithin(PATIENCE);
    }

    /** It would serve nobody, and whoever restarts what has ended would not look at it. */
    @Test
    void endsWhenItCannotOpenTheClusterMetadata() throws StartException, IOException {
        Broker broker = start();
        assertThat(broker.ready()).succeedsWithin(PATIENCE);
        broker.shutdown();
        Path segment = data.resolve("__cluster_metadata-0/00000000000000000000.log");
        Files.delete(segment);
        Files.createDirectory(segment);

        Broker broken = start();
        assertThat(broken.closed()).succeedsWithin(PATIENCE);
        broken.shutdown();
    }

    @Test
    void repairsAWrongTopicIdOfTheClusterMetadata() throws StartException, IOException {
        Broker broker = start();
        assertThat(broker.ready()).succeedsWithin(PATIENCE);
        broker.shutdown();
        Path owner = data.resolve("__cluster_metadata-0/partition.metadata");
        String topicId = "topic_id: AAAAAAAAAAAAAAAAAAAAAQ";
        Files.writeString(
                owner,
                Files.readString(owner)
                        .replaceAll("id_crc.*\n", "")
                        .replace(topicId, "topic_id: BBBBBBBBBBBBBBBBBBBBBQ"));

        Broker repaired = start();
        assertThat(repaired.ready()).succeedsWithin(PATIENCE);
        repaired.shutdown();
        assertThat(owner).content().contains(topicId);
    }

    /** As after a downgrade. It would never be ready, and would register again and again. */
    @Test
    void endsWhenTheClusterMetadataIsOfANewerVersion() throws StartException, IOException {
        Broker broker = start();
        assertThat(broker.ready()).succeedsWithin(PATIENCE);
        broker.shutdown();
        Path log = data.resolve("__cluster_metadata-0/00000000000000000000.log");
        byte[] bytes = Files.readAllBytes(log);
        makeFirstRecordUnknown(Unpooled.wrappedBuffer(bytes));
        Files.write(log, bytes);

        Broker older = start();
        assertThat(older.closed()).succeedsWithin(PATIENCE);
        older.shutdown();
    }

    /** Gives the first record of the metadata log a type that there is not. */
    private static void makeFirstRecordUnknown(ByteBuf log) {
        RecordBatch batch = new RecordBatch().wrap(log, 0);
        while (batch.isControl()) {
            batch.wrap(log, batch.position() + batch.sizeInBytes());
        }
        Records.forEach(batch, 0, record -> record.key().setShort(record.key().readerIndex(), Short.MAX_VALUE));
        batch.setMaxTimestamp(TimestampType.LOG_APPEND_TIME, batch.maxTimestamp()); // Computes the CRC.
    }
}
