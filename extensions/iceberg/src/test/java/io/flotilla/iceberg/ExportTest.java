package io.flotilla.iceberg;

import static java.util.concurrent.TimeUnit.DAYS;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.flotilla.iceberg.catalog.StoredProgress;
import io.flotilla.iceberg.commit.Committer;
import io.flotilla.wire.record.RecordCopy;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.apache.iceberg.inmemory.InMemoryFileIO;
import org.apache.iceberg.io.OutputFile;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** What a topic's life does to its table, on two brokers. */
@Tag("full")
final class ExportTest {
    private static final Map<String, String> RAW = Map.of("iceberg.mode", "raw");
    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(Committer.class);
    private static final ListAppender<ILoggingEvent> WARNINGS = new ListAppender<>();

    private static TableCluster cluster;

    /** Refuses new files whose names end in a suffix. */
    public static final class Store extends InMemoryFileIO {
        private static final long serialVersionUID = 1;
        static volatile String refused;

        @Override
        public OutputFile newOutputFile(String location) {
            String suffix = refused;
            if (suffix != null && location.endsWith(suffix)) {
                throw new IllegalStateException("the store is full");
            }
            return super.newOutputFile(location);
        }
    }

    @BeforeAll
    static void start() throws Exception {
        WARNINGS.list = new CopyOnWriteArrayList<>();
        WARNINGS.start();
        LOGGER.setLevel(Level.WARN);
        LOGGER.addAppender(WARNINGS);
        cluster = new TableCluster(
                2,
                Map.of(
                        "log.cleaner.backoff.ms",
                        "100",
                        "log.retention.check.interval.ms",
                        "100",
                        "iceberg.catalog.io-impl",
                        Store.class.getName()));
    }

    @AfterAll
    static void stop() {
        cluster.close();
        LOGGER.detachAppender(WARNINGS);
        LOGGER.setLevel(null);
    }

    @Test
    void openAndAbortedTransactionsStayOut() throws Exception {
        cluster.createTopic("payments", RAW);
        try (var producer = cluster.producer(Map.of("transactional.id", "payer"))) {
            producer.initTransactions();
            produce("payments", 0, 1);
            producer.beginTransaction();
            send(producer, "payments", 0);
            produce("payments", 0, 1);
            cluster.awaitRows("flotilla.payments", 0, List.of(0L));

            producer.abortTransaction();
            producer.beginTransaction();
            long committed = send(producer, "payments", 0);
            producer.commitTransaction();
            cluster.awaitRows("flotilla.payments", 0, List.of(0L, 2L, committed));
        }
    }

    @Test
    void aRecordThatDoesNotFitTheHeapWaitsUntilItIsDeleted() throws Exception {
        try (TableCluster own = new TableCluster(1, Map.of());
                var producer = own.producer(Map.of("compression.type", "gzip", "max.request.size", 32 << 20))) {
            own.createTopic("giants", RAW);
            int count = (int) (Runtime.getRuntime().maxMemory() / 32 / RecordCopy.HEADER_OVERHEAD_BYTES) + 1;
            List<Header> headers = Collections.nCopies(count, new RecordHeader("", null));
            send(producer, "giants", 0);
            producer.send(new ProducerRecord<>("giants", 0, "key", "value", headers))
                    .get();
            send(producer, "giants", 0);

            assertThat(own.awaitProblem("the record at offset 1 takes")).contains("Add heap");
            own.awaitRows("flotilla.giants", 0, List.of(0L));

            own.admin
                    .deleteRecords(Map.of(new TopicPartition("giants", 0), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
            own.awaitRows("flotilla.giants", 0, List.of(0L, 2L));
        }
    }

    @Test
    void followsAddedPartitionsAndMovedReplicas() throws Exception {
        createWithThreeRows("growing");
        cluster.admin
                .createPartitions(Map.of("growing", NewPartitions.increaseTo(2, List.of(List.of(0)))))
                .all()
                .get();
        cluster.admin
                .alterPartitionReassignments(
                        Map.of(new TopicPartition("growing", 0), Optional.of(new NewPartitionReassignment(List.of(1)))))
                .all()
                .get();
        produce("growing", 0, 20);
        TableCluster.await(() -> assertThat(cluster.admin
                        .listPartitionReassignments()
                        .reassignments()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join())
                .isEmpty());
        produce("growing", 0, 2);
        produce("growing", 1, 2);
        cluster.awaitRows("flotilla.growing", 0, range(0, 25));
        cluster.awaitRows("flotilla.growing", 1, range(0, 2));
    }

    @Test
    void reportsWhatWasDeletedWhileOffAndContinues() throws Exception {
        createWithThreeRows("paused");
        cluster.catalog.setAway(true);
        cluster.set("paused", "iceberg.mode", "off");
        produce("paused", 0, 3);
        cluster.admin
                .deleteRecords(Map.of(new TopicPartition("paused", 0), RecordsToDelete.beforeOffset(5)))
                .all()
                .get();
        cluster.catalog.setAway(false);
        cluster.set("paused", "iceberg.mode", "schema");
        cluster.awaitRows("flotilla.paused", 0, List.of(0L, 1L, 2L, 5L));
        assertThat(skipped("flotilla.paused")).isEqualTo(2);
        awaitWarning("flotilla.paused", "has a gap");

        cluster.catalog.drop("flotilla.paused");
        cluster.awaitRows("flotilla.paused", 0, List.of(5L));
        assertThat(skipped("flotilla.paused")).isZero();
    }

    @Test
    void reportsWhatRetentionDeletedBeforeARestartAndTheFirstCommit() throws Exception {
        cluster.catalog.setAway(true);
        cluster.createTopic("brief", Map.of("iceberg.mode", "raw", "iceberg.hold.ms", "0", "retention.ms", "1"));
        produce("brief", 0, 3);
        TopicPartition partition = new TopicPartition("brief", 0);
        TableCluster.await(() -> assertThat(cluster.admin
                        .listOffsets(Map.of(partition, OffsetSpec.earliest()))
                        .partitionResult(partition)
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join()
                        .offset())
                .isEqualTo(3));
        cluster.stop(0);
        cluster.start(0);
        cluster.catalog.setAway(false);
        cluster.awaitRows("flotilla.brief", 0, List.of());
        assertThat(skipped("flotilla.brief")).isEqualTo(3);
    }

    @Test
    void compactionWaitsForTheTableAndLeavesNoGap() throws Exception {
        cluster.catalog.setAway(true);
        cluster.createTopic(
                "compacted", Map.of("iceberg.mode", "raw", "cleanup.policy", "compact", "max.compaction.lag.ms", "1"));
        produce("compacted", 0, 10);
        awaitWarning("flotilla.compacted", "down for maintenance");
        cluster.catalog.setAway(false);
        cluster.awaitRows("flotilla.compacted", 0, range(0, 10));

        TableCluster.await(() -> assertThat(cluster.firstOffset("compacted")).isEqualTo(9));
        cluster.set("compacted", "iceberg.table", "other.latest");
        cluster.awaitRows("other.latest", 0, List.of(9L));
        assertThat(skipped("other.latest")).isZero();
    }

    @Test
    void aTableServesOneTopic() throws Exception {
        createWithThreeRows("page_views");
        String previous = "page_views";
        for (String topic : List.of("Page-Views", "page_views")) {
            cluster.admin.deleteTopics(List.of(previous)).all().get();
            previous = topic;
            cluster.createTopic(topic, RAW);
            produce(topic, 0, 5);
            awaitWarning("topic " + topic, "another topic");
        }
        cluster.set("page_views", "iceberg.table", "views_2");
        cluster.awaitRows("flotilla.views_2", 0, range(0, 5));
        cluster.awaitRows("flotilla.page_views", 0, range(0, 3));
    }

    @Test
    void aBatchOfManyDaysTakesSeveralCommits() throws Exception {
        cluster.createTopic("history", Map.of("retention.ms", "-1"));
        try (var producer = cluster.producer(Map.of("linger.ms", 10_000))) {
            for (int day = 0; day < 450; day++) {
                var _ = producer.send(new ProducerRecord<>("history", 0, DAYS.toMillis(day), "key", "value"));
            }
        }
        cluster.set("history", "iceberg.mode", "raw");
        cluster.awaitRows("flotilla.history", 0, range(0, 450));
        assertThat(cluster.catalog.table("flotilla.history").snapshots()).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource({"none, 1", "year, 2", "month, 3", "day, 4"})
    void partitionsByTheTopicsSetting(String unit, String files) throws Exception {
        cluster.createTopic(unit, Map.of("retention.ms", "-1", "iceberg.partitioning", unit));
        try (var producer = cluster.producer(Map.of())) {
            for (int day : List.of(0, 1, 40, 400)) {
                producer.send(new ProducerRecord<>(unit, 0, DAYS.toMillis(day), "key", "value"))
                        .get();
            }
        }
        cluster.set(unit, "iceberg.mode", "raw");
        cluster.awaitRows("flotilla." + unit, 0, range(0, 4));
        assertThat(cluster.catalog.table("flotilla." + unit).currentSnapshot().summary())
                .containsEntry("total-data-files", files);
    }

    @Test
    void manyTopicsShareTheThreads() throws Exception {
        List<String> topics =
                range(0, 30).stream().map(number -> "many" + number).toList();
        for (String topic : topics) {
            cluster.createTopic(topic, Map.of());
            produce(topic, 0, 1);
        }
        for (String topic : topics) {
            cluster.set(topic, "iceberg.mode", "raw");
        }
        for (String topic : topics) {
            cluster.awaitRows("flotilla." + topic, 0, List.of(0L));
        }
        cluster.admin.deleteTopics(topics).all().get();
    }

    @ParameterizedTest
    @ValueSource(strings = {"parquet", "avro"})
    void aStoreThatRefusesDataOrManifestsLosesNoRow(String kind) throws Exception {
        createWithThreeRows(kind);
        Store.refused = kind;
        produce(kind, 0, 3);
        awaitWarning("flotilla." + kind, "the store is full");
        Store.refused = null;
        cluster.awaitRows("flotilla." + kind, 0, range(0, 6));
    }

    private static void createWithThreeRows(String topic) throws Exception {
        cluster.createTopic(topic, RAW);
        produce(topic, 0, 3);
        cluster.awaitRows("flotilla." + topic, 0, range(0, 3));
    }

    private static void produce(String topic, int partition, int count) throws Exception {
        try (var producer = cluster.producer(Map.of())) {
            for (int i = 0; i < count; i++) {
                send(producer, topic, partition);
            }
        }
    }

    private static long send(KafkaProducer<String, String> producer, String topic, int partition) throws Exception {
        return producer.send(new ProducerRecord<>(topic, partition, "key", "value"))
                .get()
                .offset();
    }

    private static long skipped(String table) {
        return StoredProgress.read(cluster.catalog.table(table)).skippedOffsets();
    }

    private static void awaitWarning(String... parts) throws InterruptedException {
        TableCluster.await(() -> assertThat(WARNINGS.list)
                .anySatisfy(event -> assertThat(event.getFormattedMessage()).contains(parts)));
    }

    private static List<Long> range(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }
}
