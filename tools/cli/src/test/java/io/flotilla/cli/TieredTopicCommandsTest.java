package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.Producer;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.record.Compression;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands say about a tiered topic, while its store is there and while it is away. */
@Tag("full")
class TieredTopicCommandsTest extends CommandFixture {
    private static final int RECORDS = 40;
    private static final int RECORD_BYTES = 4_000;

    @TempDir
    Path dir;

    private Path store;
    private String address;
    private Broker broker;

    @BeforeEach
    void startBroker() throws Exception {
        store = Files.createDirectory(dir.resolve("store"));
        address = FreePorts.address();
        broker = Broker.start(BrokerConfig.of(Map.of(
                "node.id",
                "1",
                "listeners",
                "PLAINTEXT://" + address,
                "metrics.listener",
                FreePorts.address(),
                "log.dirs",
                dir.resolve("data").toString(),
                "remote.log.storage.system.enable",
                "true",
                "remote.storage.url",
                "file://" + store,
                "remote.storage.upload.interval.ms",
                "1000",
                "log.retention.check.interval.ms",
                "200")));
        broker.ready().get(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void stopBroker() {
        broker.shutdown();
    }

    @Test
    void sizesIncludeTheStoreAndItsOutageIsNamed() throws Exception {
        fill();
        JsonNode topic = json("topic list").get(0);
        assertThat(topic.get("tiered").asBoolean()).isTrue();
        assertThat(topic.get("totalBytes").asLong())
                .isBetween((long) RECORDS * RECORD_BYTES, RECORDS * RECORD_BYTES * 11L / 10);
        assertThat(output("topic list -l")).contains("TIERED", "yes", "REMOTE BYTES", "TOTAL BYTES");
        assertThat(output("topic describe history")).contains("Tiered: ", " in total, ", " in the object store");
        assertThat(output("partition explain history-0")).doesNotContain("object store");

        Files.move(store, dir.resolve("away"));
        String reason = "Directory " + store + " does not exist";
        run("consume history --from-beginning --max-messages 1 --timeout-ms 5000");
        assertThat(err())
                .contains("are in the object store, which broker 1 cannot use: " + reason)
                .doesNotContain("the disk");
        assertThat(output("partition explain history-0")).contains("its tiered records cannot be read", reason);
    }

    @Test
    void healthReportsABrokerWithoutAStoreOnlyWhileATopicNeedsOne() throws Exception {
        output("topic create plain -p 1");
        output("topic create saved -p 1 -c backup.enable=true");
        broker.shutdown();
        broker = Broker.start(BrokerConfig.of(Map.of(
                "node.id",
                "1",
                "listeners",
                "PLAINTEXT://" + address,
                "metrics.listener",
                FreePorts.address(),
                "log.dirs",
                dir.resolve("data").toString())));
        broker.ready().get(60, TimeUnit.SECONDS);

        assertThat(run("cluster health")).isEqualTo(3);
        assertThat(out()).contains("topic saved is tiered or backed up, but the broker has no store");
        output("topic delete saved --yes");
        Await.until("the cluster is healthy", () -> run("cluster health") == 0);
    }

    private void fill() {
        output(
                "topic create history -p 1 -c segment.bytes=20000 -c remote.storage.enable=true -c local.retention.ms=1");
        Await.until(
                "Raft has written its first entry",
                () -> json("topic list").get(0).get("bytes").asLong() > 0);
        JsonNode empty = json("topic list").get(0);
        assertThat(empty.get("totalBytes").asLong())
                .isEqualTo(empty.get("bytes").asLong());
        try (KafkaClient client = KafkaClient.connect(address, 15_000);
                Producer producer = new Producer(client, "history", (short) -1, Compression.NONE)) {
            for (int i = 0; i < RECORDS; i++) {
                producer.add(null, new byte[RECORD_BYTES]);
                producer.flush();
            }
        }
        Await.until(
                "most records are only in the store",
                () -> json("topic list").get(0).get("bytes").asLong() < RECORDS * RECORD_BYTES / 2);
    }

    private JsonNode json(String command) {
        try {
            return new ObjectMapper().readTree(output(command + " --json"));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private String output(String command) {
        assertThat(run(command)).as(err()).isZero();
        return out();
    }

    private int run(String command) {
        out.reset();
        err.reset();
        return flotilla((command + " -b " + address).split(" ", -1));
    }
}
