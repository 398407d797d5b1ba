package io.flotilla.itests.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.InstalledClients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each client reads a topic whose partitions have the shapes that compaction, leader changes and DeleteRecords leave. */
@Tag("full")
final class LogShapesTest {
    private static final String TOPIC = "shapes";
    private static final String TOMBSTONE = "NULL";
    private static final List<String> GROUPS = List.of("java", "kcat", "python", "kafkajs");

    /** One partition each. Every partition begins with a Raft entry, and the last leader change ends it with one. */
    private enum Shape {
        SUPERSEDED_SEGMENTS(0, 0),
        ALL_KEYS_DELETED(0, 0),
        SUPERSEDED_ACROSS_LEADER_CHANGES(0, 0),
        START_INSIDE_A_BATCH(2, 2),
        START_INSIDE_A_SUPERSEDED_RANGE(7, 7),
        ALL_RECORDS_DELETED(3, 3),
        POSITION_INSIDE_A_BATCH(0, 2),
        POSITION_AFTER_A_BATCHS_LAST_SURVIVOR(0, 2),
        NEVER_WRITTEN(0, 0);

        final long logStart;
        final long position;

        Shape(long logStart, long position) {
            this.logStart = logStart;
            this.position = position;
        }

        TopicPartition partition() {
            return new TopicPartition(TOPIC, List.of(values()).indexOf(this));
        }
    }

    /** What each consumer must get: the values that end in "!", and the tombstone that ends its partition. */
    private static final List<String> expected = new ArrayList<>(List.of(TOMBSTONE));

    private static ProcessCluster cluster;
    private static Clients clients;

    @BeforeAll
    static void writeShapes() throws Exception {
        cluster = ProcessCluster.start(
                3,
                TestDirectory.empty("shapes"),
                Map.of("log.cleaner.backoff.ms", "100", "offsets.topic.num.partitions", "1"));
        clients = new Clients(cluster.bootstrap());
        clients.createTopic(
                TOPIC,
                Shape.values().length,
                Map.of(
                        "cleanup.policy", "compact,delete",
                        "segment.bytes", "16384",
                        "max.compaction.lag.ms", "1000",
                        "delete.retention.ms", "0"));
        try (Admin admin = clients.admin();
                KafkaProducer<String, String> plain = clients.producer(Map.of("linger.ms", 10_000));
                KafkaProducer<String, String> gzip = clients.producer(
                        Map.of("linger.ms", 10_000, "compression.type", "gzip", "enable.idempotence", false))) {
            for (int i = 0; i < 12; i++) {
                batch(plain, Shape.SUPERSEDED_SEGMENTS, "a=" + "x".repeat(9_000));
                batch(gzip, Shape.START_INSIDE_A_SUPERSEDED_RANGE, "a=old");
            }
            batch(plain, Shape.SUPERSEDED_SEGMENTS, "a=newest!");
            batch(gzip, Shape.START_INSIDE_A_SUPERSEDED_RANGE, "a=after the range!");
            batch(plain, Shape.ALL_KEYS_DELETED, "a=old", "b=old", "c=old");
            batch(plain, Shape.ALL_KEYS_DELETED, "a", "b", "c");
            batch(gzip, Shape.START_INSIDE_A_BATCH, "a=deleted", "b=deleted", "c=third!", "d=fourth!");
            batch(plain, Shape.ALL_RECORDS_DELETED, "a=deleted", "b=deleted", "c=deleted");
            batch(plain, Shape.POSITION_INSIDE_A_BATCH, "a=passed", "b=passed", "c=at the position!");
            batch(gzip, Shape.POSITION_AFTER_A_BATCHS_LAST_SURVIVOR, "a=passed", "b=old", "b=old", "b=old");
            batch(gzip, Shape.POSITION_AFTER_A_BATCHS_LAST_SURVIVOR, "b=next batch!");
            batch(plain, Shape.SUPERSEDED_ACROSS_LEADER_CHANGES, "kept=before the changes!");
            for (int leader = 1; leader <= 3; leader++) {
                batch(plain, Shape.SUPERSEDED_ACROSS_LEADER_CHANGES, "a=old");
                lead(admin, leader);
            }
            batch(plain, Shape.SUPERSEDED_ACROSS_LEADER_CHANGES, "a=after the changes!");
            lead(admin, 1);
            Clients.get(admin.deleteRecords(byPartition(shape -> RecordsToDelete.beforeOffset(shape.logStart)))
                    .all());
            for (String group : GROUPS) {
                Await.untilAsserted(() -> Clients.get(admin.alterConsumerGroupOffsets(
                                group, byPartition(shape -> new OffsetAndMetadata(shape.position)))
                        .all()));
            }
        }
        for (int rack = 1; rack <= 3; rack++) {
            Map<String, Object> settings =
                    Map.of("group.id", "java", "enable.auto.commit", false, "client.rack", "rack" + rack);
            Await.untilAsserted(() -> assertThat(readToTheEnd(settings)).containsExactlyInAnyOrderElementsOf(expected));
        }
    }

    @AfterAll
    static void stop() throws IOException {
        try (ProcessCluster started = cluster) {
            started.assertLogsClean();
        }
    }

    private static <T> Map<TopicPartition, T> byPartition(Function<Shape, T> value) {
        return Stream.of(Shape.values()).collect(Collectors.toMap(Shape::partition, value));
    }

    /** Sends one batch of {@code key=value} records; a key alone is a tombstone. */
    private static void batch(KafkaProducer<String, String> producer, Shape shape, String... records) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (String record : records) {
            String[] parts = record.split("=", 2);
            sent.add(producer.send(new ProducerRecord<>(
                    TOPIC, shape.partition().partition(), parts[0], parts.length == 2 ? parts[1] : null)));
            if (record.endsWith("!")) {
                expected.add(parts[1]);
            }
        }
        producer.flush();
        for (Future<RecordMetadata> acknowledged : sent) {
            acknowledged.get();
        }
    }

    /** Makes one broker the leader of all partitions. */
    private static void lead(Admin admin, int leader) throws Exception {
        List<Integer> replicas = List.of(leader, leader % 3 + 1, (leader + 1) % 3 + 1);
        var order = byPartition(shape -> Optional.of(new NewPartitionReassignment(replicas)));
        Clients.get(admin.alterPartitionReassignments(order).all());
        Await.untilAsserted(() -> {
            Clients.get(
                    admin.electLeaders(ElectionType.PREFERRED, order.keySet()).partitions());
            assertThat(Clients.get(admin.describeTopics(List.of(TOPIC)).allTopicNames())
                            .get(TOPIC)
                            .partitions())
                    .allMatch(partition ->
                            partition.leader() != null && partition.leader().id() == leader);
        });
    }

    private static List<String> readToTheEnd(Map<String, Object> settings) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = clients.consumer(settings)) {
            consumer.assign(Stream.of(Shape.values()).map(Shape::partition).toList());
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
            Await.until("the consumer reaches the end offsets", () -> {
                consumer.poll(Duration.ofMillis(200))
                        .forEach(record -> values.add(Objects.requireNonNullElse(record.value(), TOMBSTONE)));
                return ends.keySet().stream()
                        .allMatch(partition -> consumer.position(partition) == ends.get(partition));
            });
        }
        return values;
    }

    private static void assertRead(Command.Result result) {
        assertThat(result.orFail().lines()).containsExactlyInAnyOrderElementsOf(expected);
    }

    @ParameterizedTest
    @CsvSource({"read_uncommitted, 1", "read_committed, 1048576"})
    void java(String isolation, int maxBytes) {
        Map<String, Object> settings = Map.of(
                "group.id",
                "java",
                "enable.auto.commit",
                false,
                "isolation.level",
                isolation,
                "max.partition.fetch.bytes",
                maxBytes);
        assertThat(readToTheEnd(settings)).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void kcat() {
        InstalledClients.assumeKcat();
        assertRead(Command.of(
                        "kcat",
                        "-b",
                        clients.bootstrap(),
                        "-G",
                        "kcat",
                        "-q",
                        "-e",
                        "-Z",
                        "-X",
                        "check.crcs=true",
                        TOPIC)
                .run());
    }

    @Test
    void kafkaPython() {
        InstalledClients.assumeKafkaPython();
        assertRead(KafkaPythonTest.python(clients, "group", TOPIC, String.valueOf(expected.size()), "python"));
    }

    @Test
    void kafkaJs() throws IOException {
        InstalledClients.assumeKafkaJs();
        assertRead(KafkaJsTest.node(clients, "group", TOPIC, String.valueOf(expected.size()), "kafkajs"));
    }
}
