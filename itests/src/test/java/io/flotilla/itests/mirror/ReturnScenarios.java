package io.flotilla.itests.mirror;

import static io.flotilla.itests.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** {@code mirror return} to a real Kafka, which a subclass starts. Each test has its own link, which also prefixes its topics. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ReturnScenarios {
    private static final int MAX_TESTS = 16;

    final Path directory = TestDirectory.empty(getClass().getSimpleName());
    Clients source;
    Clients target;
    Admin there;
    Admin here;
    Cli cli;
    String link;
    private ProcessCluster flotilla;
    private int tests;

    void startFlotilla(Clients kafka) {
        Map<String, String> properties = new HashMap<>(Map.of(
                "mirror.sync.interval.ms",
                "300",
                "mirror.promotion.quiet.ms",
                "100",
                "log.cleaner.backoff.ms",
                "200",
                "log.retention.check.interval.ms",
                "500"));
        IntStream.range(0, MAX_TESTS)
                .forEach(i -> properties.put("mirror.link.t" + i + ".bootstrap.servers", kafka.bootstrap()));
        flotilla = ProcessCluster.start(1, directory, properties);
        source = kafka;
        target = new Clients(flotilla.bootstrap());
        there = source.admin();
        here = target.admin();
        cli = new Cli(target);
    }

    void stopFlotilla() {
        if (flotilla != null) {
            there.close(Duration.ZERO);
            here.close(Duration.ZERO);
            flotilla.close();
        }
    }

    @BeforeEach
    void nextLink() {
        if (link != null) {
            cli.run("mirror delete " + link);
        }
        link = "t" + tests++;
    }

    @Test
    void recordsGroupsAndNewPartitionsReturnAtTheirOffsets() throws Exception {
        TopicPartition orders = create("orders", 1, Map.of());
        get(there.alterConsumerGroupOffsets(link, Map.of(orders, new OffsetAndMetadata(1)))
                .all());
        promote();
        get(here.createPartitions(Map.of(orders.topic(), NewPartitions.increaseTo(2)))
                .all());
        TopicPartition added = createHere("added");
        transact(orders.topic(), 2, 6, 3);
        for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            target.plus("compression.type", codec)
                    .plus("batch.size", 200_000)
                    .plus("linger.ms", 200)
                    .produce(added, Clients.numbered(codec, 12_000));
        }
        var offsets = Map.of(orders, new OffsetAndMetadata(9, "note"), added, new OffsetAndMetadata(5));
        get(here.alterConsumerGroupOffsets(link, offsets).all());

        assertThat(cli.out(command()))
                .containsPattern("orders +0 +open +2 +2 +26 +12 +12 +1 s")
                .contains("open for 3 of 3 partitions", "not atomic", "Nothing was changed");
        assertThat(end(there, orders)).isEqualTo(2);
        assertThat(cli.out(command() + " --yes")).contains("Returned and verified 3 partitions, and moved 1 group");

        assertReturned(orders);
        assertReturned(added);
        assertThat(offsetsOnKafka())
                .hasSize(3)
                .containsAllEntriesOf(offsets)
                .as("the group starts an added partition at its first record, on Kafka too")
                .containsEntry(new TopicPartition(orders.topic(), 1), new OffsetAndMetadata(0));
        // A dry run has the link read its source.
        cli.out("mirror promote " + link);
        assertThat(cli.out("mirror status " + link))
                .doesNotContain("beyond the promotion", "both clusters", "has committed");
        source.produce(orders, "forgotten");
        Await.untilAsserted(
                () -> assertThat(cli.out("mirror status " + link)).contains("1 offset beyond the promotion"));
    }

    @Test
    void aStrayProducerOrRetentionBlocksOnlyItsPartition() throws Exception {
        TopicPartition stray = create("stray", 1, Map.of());
        TopicPartition expired = create("expired", 1, Map.of());
        TopicPartition fine = create("fine", 1, Map.of());
        promote();
        TopicPartition added = createHere("added");
        for (TopicPartition partition : List.of(stray, expired, fine, added)) {
            target.produce(partition, "a", "b", "c");
        }
        source.produce(stray, "stray");
        trim(expired, 3);
        trim(added, 1);

        for (String flags : List.of("", " --yes")) {
            assertThat(incomplete(command() + flags))
                    .contains(
                            stray + " is blocked: another producer has written to Kafka (at offset 2,",
                            expired
                                    + " is blocked: Kafka ends at offset 2, but this cluster has deleted the records below 3",
                            added + " is blocked");
        }

        assertReturned(fine);
        assertThat(Clients.values(source.consumeAll(stray.topic()))).containsExactly("old", "old", "stray");
        assertThat(get(there.listTopics().names())).doesNotContain(added.topic());
    }

    /** Creates a topic on Kafka, with the keys {@code k0} and {@code k1} in the partition that it returns. */
    TopicPartition create(String name, int partitions, Map<String, String> settings) throws Exception {
        String topic = link + "-" + name;
        short brokers = (short) get(there.describeCluster().nodes()).size();
        get(there.createTopics(List.of(new NewTopic(topic, partitions, brokers).configs(settings)))
                .all());
        try (KafkaProducer<String, String> producer = source.producer(Map.of())) {
            for (String key : Clients.numbered("k", 2)) {
                producer.send(new ProducerRecord<>(topic, 0, key, "old")).get();
            }
        }
        return new TopicPartition(topic, 0);
    }

    TopicPartition createHere(String name) {
        cli.out("topic create %s-%s --partitions 1".formatted(link, name));
        return new TopicPartition(link + "-" + name, 0);
    }

    void promote() throws Exception {
        cli.out("mirror create %1$s --topics %1$s-.* --groups .*%1$s".formatted(link));
        List<String> topics = get(there.listTopics().names()).stream()
                .filter(name -> name.startsWith(link + "-"))
                .toList();
        Await.untilAsserted(() -> assertThat(get(here.listTopics().names())).containsAll(topics));
        cli.out("mirror promote " + link + " --yes");
    }

    /** Writes transactions with that many records in each partition, and aborts every third. */
    void transact(String topic, int partitions, int transactions, int records) {
        try (KafkaProducer<String, String> producer = target.producer(Map.of("transactional.id", link))) {
            producer.initTransactions();
            for (int i = 0; i < transactions; i++) {
                producer.beginTransaction();
                for (int n = 0; n < partitions * records; n++) {
                    var record = new ProducerRecord<>(topic, n % partitions, "key" + n, "value" + i);
                    record.headers().add("number", new byte[] {(byte) n});
                    var _ = producer.send(record);
                }
                producer.flush();
                if (i % 3 == 0) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
    }

    void trim(TopicPartition partition, long start) throws Exception {
        get(here.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(start)))
                .all());
    }

    String command() {
        return "mirror return " + link + " --source " + source.bootstrap();
    }

    /** Returns the output of a command that must exit with 1. */
    String incomplete(String command) {
        Command.Result result = cli.run(command);
        assertThat(result.exit()).as("%s", result).isEqualTo(1);
        return result.output() + result.errors();
    }

    Map<TopicPartition, OffsetAndMetadata> offsetsOnKafka() throws Exception {
        return get(there.listConsumerGroupOffsets(link).partitionsToOffsetAndMetadata());
    }

    static long end(Admin cluster, TopicPartition partition) throws Exception {
        return get(cluster.listOffsets(Map.of(partition, OffsetSpec.latest())).partitionResult(partition))
                .offset();
    }

    /** Compares the partition's whole topic. */
    void assertReturned(TopicPartition partition) throws Exception {
        assertThat(Mirrored.describe(Mirrored.read(source, partition.topic(), "read_committed")))
                .isEqualTo(Mirrored.describe(Mirrored.read(target, partition.topic(), "read_committed")));
        assertThat(end(there, partition)).isEqualTo(end(here, partition));
    }
}
