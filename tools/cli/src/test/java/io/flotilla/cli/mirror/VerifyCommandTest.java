package io.flotilla.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.CommandFixture;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DigestMirrorRequest;
import io.flotilla.wire.message.DigestMirrorResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code mirror verify} between two clusters, through the brokers and with {@code --source}. */
@Tag("full")
class VerifyCommandTest extends CommandFixture {
    private static final Map<String, String> SMALL = Map.of("transaction.state.log.num.partitions", "1");

    private static final long EARLIEST_LOCAL = -4;

    @TempDir
    Path dir;

    private OneBroker source;
    private OneBroker mirror;

    @Test
    void comparesUpToThePromotionAndNamesDifferences() throws Exception {
        try (OneBroker old = OneBroker.start(dir.resolve("old"), "PLAINTEXT", SMALL);
                OneBroker fresh = OneBroker.start(
                        dir.resolve("new"), "PLAINTEXT", Map.of("mirror.link.old.bootstrap.servers", old.address()));
                KafkaProducer<String, String> shop = producer(old, Map.of("transactional.id", "shop"))) {
            source = old;
            mirror = fresh;
            assertThat(run(source, "topic create orders --partitions 1")).isZero();
            writeTransactions(shop);
            assertThat(run(mirror, "mirror create old --topics orders"))
                    .as(err())
                    .isZero();
            Await.until(
                    "all is copied",
                    () -> run(mirror, "mirror verify old") == 0
                            && out().contains("6 to 6")
                            && !out().contains("not copied"));
            verify(0, "Compared 4 records in 1 partition: no difference", "orders-0 6 to 6");

            assertThat(run(mirror, "mirror failover old --newest-records --yes"))
                    .as(err())
                    .isZero();
            shop.commitTransaction();
            write(mirror, "new");
            Await.until("the source has committed", () -> run(mirror, "mirror verify old") == 1);
            verify(1, "Topic orders, partition 0, offset 6, field aborted", "after the promotion");
            digestsEndWithTheCopy();

            assertThat(run(source, "topic delete orders")).as(err()).isZero();
            assertThat(run(source, "topic create orders --partitions 1")).isZero();
            write(source, "other");
            assertThat(run(mirror, "mirror verify old")).isEqualTo(1);
            assertThat(out()).contains("Could not verify orders-0", "re-created");
            assertThat(run(mirror, "mirror verify old --source " + source.address()))
                    .isEqualTo(1);
            assertThat(out())
                    .contains("offset 0, field value", "the source ends here")
                    .doesNotContain("field key");
        }
    }

    @Test
    void namesHeldAndRemovedRecords() throws Exception {
        String address = FreePorts.address();
        try (OneBroker old = OneBroker.start(
                        dir.resolve("old"),
                        "PLAINTEXT",
                        Map.of(
                                "transaction.state.log.num.partitions",
                                "1",
                                "mirror.link.back.bootstrap.servers",
                                address));
                OneBroker fresh = OneBroker.start(
                        dir.resolve("new"),
                        "PLAINTEXT",
                        address,
                        Map.of("mirror.link.old.bootstrap.servers", old.address(), "mirror.sync.interval.ms", "100"));
                KafkaProducer<String, String> shop = producer(old, Map.of("transactional.id", "shop"))) {
            source = old;
            mirror = fresh;
            assertThat(run(source, "topic create orders --partitions 1")).isZero();
            assertThat(run(mirror, "mirror create old --topics orders")).isZero();
            shop.initTransactions();
            shop.beginTransaction();
            shop.send(new ProducerRecord<>("orders", "key", "whole")).get();
            shop.commitTransaction();
            Await.until("a cut", () -> run(mirror, "mirror status") == 0 && out().contains("ends at a cut"));
            shop.beginTransaction();
            shop.send(new ProducerRecord<>("orders", "key", "open")).get();
            write(source, "plain");
            Await.until(
                    "a cut with the open transaction",
                    () -> run(mirror, "mirror status --json") == 0 && out().contains("\"cutEnd\": 4"));
            verify(0, "Compared 1 record in 1 partition: no difference", "holds them back", "orders-0 2 to 3");

            assertThat(run(mirror, "mirror failover old --yes")).as(err()).isZero();
            shop.commitTransaction();
            verify(1, "Compared 1 record", "the failover has removed records", "orders-0 2 to 3");

            assertThat(run(source, "mirror create back --topics orders"))
                    .as(err())
                    .isZero();
            Await.until(
                    "the preview",
                    () -> run(source, "mirror recopy back") == 0 && out().contains("lacks offsets 4 to 4"));
            assertThat(out()).contains("has dropped unfinished transactions from offset 2 on", "--offset 2");
        }
    }

    @Test
    void readsATieredMirrorAndACompactedSource() throws Exception {
        try (OneBroker old = OneBroker.start(dir.resolve("old"), "PLAINTEXT", Map.of("log.cleaner.backoff.ms", "100"));
                OneBroker fresh = OneBroker.start(
                        dir.resolve("new"),
                        "PLAINTEXT",
                        Map.of(
                                "mirror.link.old.bootstrap.servers", old.address(),
                                "remote.log.storage.system.enable", "true",
                                "remote.storage.url", "file://" + Files.createDirectory(dir.resolve("store")),
                                "remote.storage.upload.interval.ms", "1000",
                                "log.retention.check.interval.ms", "200",
                                "log.cleaner.enable", "false"));
                KafkaProducer<String, String> producer = producer(old, Map.of("compression.type", "none"));
                KafkaClient client = KafkaClient.connect(fresh.address(), 15_000)) {
            source = old;
            mirror = fresh;
            assertThat(run(source, "topic create history --partitions 1 --config segment.bytes=20000"))
                    .isZero();
            assertThat(run(source, "topic create table --partitions 1 --config cleanup.policy=compact"))
                    .isZero();
            for (int i = 0; i < 40; i++) {
                producer.send(new ProducerRecord<>("history", "key", "x".repeat(4_000)))
                        .get();
                producer.send(new ProducerRecord<>("table", "key" + i % 4, "value" + i))
                        .get();
            }
            assertThat(run(mirror, "mirror create old --topics .* --rate 100k"))
                    .as(err())
                    .isZero();
            Await.until("all is copied", () -> run(mirror, "mirror verify old") == 0 && out().contains("80 records"));

            assertThat(run(source, "topic alter table --config max.compaction.lag.ms=100"))
                    .isZero();
            assertThat(run(
                            mirror,
                            "topic alter history --config remote.storage.enable=true --config local.retention.ms=1"))
                    .as(err())
                    .isZero();
            List<TopicPartition> history = List.of(new TopicPartition("history", 0));
            Await.until(
                    "the first records are only in the object store",
                    () -> new Offsets(client)
                                    .available(TopicDirectory.covering(client, history), history, EARLIEST_LOCAL)
                                    .getOrDefault(history.get(0), 0L)
                            > 0);
            Await.until(
                    "the source has compacted",
                    () -> run(mirror, "mirror verify old --topics table") != 0 || out().contains("only one side"));
            verify(0, "Compared 44 records in 2 partitions: no difference", "only one side has 36 more");
        }
    }

    /** Commits offsets 0 and 1, aborts 3 and 4, and leaves 6 open. */
    private static void writeTransactions(KafkaProducer<String, String> shop) {
        shop.initTransactions();
        for (int transaction = 0; transaction < 3; transaction++) {
            shop.beginTransaction();
            for (int i = 0; i < (transaction < 2 ? 2 : 1); i++) {
                assertThat(shop.send(new ProducerRecord<>("orders", "key", "value" + i)))
                        .isNotNull();
            }
            shop.flush();
            if (transaction == 0) {
                shop.commitTransaction();
            } else if (transaction == 1) {
                shop.abortTransaction();
            }
        }
    }

    /** Otherwise a user could write guesses, and compare their digests with those of the source's later records. */
    private void digestsEndWithTheCopy() {
        try (KafkaClient client = KafkaClient.connect(mirror.address(), 15_000)) {
            for (boolean side : List.of(true, false)) {
                DigestMirrorResponse last =
                        client.call(new DigestMirrorRequest("old", "orders", 0, side, 6), DigestMirrorResponse.class);
                assertThat(last.digests()).hasSize(1);
                assertThat(last.nextOffset()).isEqualTo(7);
                DigestMirrorResponse beyond =
                        client.call(new DigestMirrorRequest("old", "orders", 0, side, 7), DigestMirrorResponse.class);
                assertThat(beyond.errorCode()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE.code());
            }
        }
    }

    private void verify(int exitCode, String... texts) {
        for (String option : List.of("", " --source " + source.address())) {
            assertThat(run(mirror, "mirror verify old" + option))
                    .as(() -> out() + err())
                    .isEqualTo(exitCode);
            assertThat(out()).contains(texts);
        }
    }

    private static void write(OneBroker cluster, String value) throws Exception {
        try (KafkaProducer<String, String> producer = producer(cluster, Map.of())) {
            producer.send(new ProducerRecord<>("orders", "key", value)).get();
        }
    }

    private static KafkaProducer<String, String> producer(OneBroker cluster, Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", cluster.address());
        all.putIfAbsent("compression.type", "gzip");
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private int run(OneBroker cluster, String command) {
        out.reset();
        err.reset();
        return flotilla((command + " -b " + cluster.address()).split(" ", -1));
    }
}
