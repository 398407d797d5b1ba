package io.flotilla.cli.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.cli.Flotilla;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts stay starts in a backup, on a standby and through a trim. Many stopped jobs have an offset in partition 0 of a topic, which then
 * grows. A consumer that has committed nothing and a queue began to read it while it was empty.
 */
@Tag("ci")
@NullMarked
final class CopiedStartsTest {
    private static final String TOPIC = "events";
    private static final int JOBS = 100;
    private static final int PARTITIONS = 40;
    private static final int LAST = PARTITIONS - 1;

    /** A group with one offset and one start takes about 1,200 bytes. An offset in each partition would add 4,400, and a run 2,000. */
    private static final long MAX_POOL_BYTES = JOBS * 2_000L;

    private static final Duration POLL = Duration.ofMillis(100);

    private final Path dir;
    private final List<Site> running = new ArrayList<>();
    private final Site primary;

    private record Site(OneBroker broker, String metrics, Admin admin) {}

    CopiedStartsTest(@TempDir Path dir) throws Exception {
        this.dir = dir;
        this.primary = start("primary", store("store"));
    }

    @BeforeEach
    void growTheTopic() throws Exception {
        must(primary, "topic create events -p 1 -c backup.enable=true");
        try (var waiting = consumer(primary, "waiting");
                var worker = worker(primary)) {
            Await.until("both groups have begun", () -> {
                waiting.poll(POLL);
                worker.poll(POLL);
                return !waiting.assignment().isEmpty() && !queueStarts(primary).isEmpty();
            });
        }
        produce(primary, 0, 3);
        for (int job = 0; job < JOBS; job++) {
            commit(primary, "job-" + job, 0, 1);
        }
        primary.admin()
                .createPartitions(Map.of(TOPIC, NewPartitions.increaseTo(PARTITIONS)))
                .all()
                .get();
        // The trims leave each partition another first offset.
        for (int partition = 1; partition < PARTITIONS; partition++) {
            produce(primary, partition, partition);
        }
    }

    @AfterEach
    void stop() {
        List.copyOf(running).forEach(this::stop);
    }

    @Test
    void aTrimMovesStartsWithoutStoringAnythingForEachPartition() throws Exception {
        assertThat(must(primary, "topic trim events --all --yes")).contains("Moved " + (JOBS + 1) + " groups");
        produce(primary, LAST, 1);

        assertThat(poolBytes(primary)).isLessThan(MAX_POOL_BYTES);
        assertThat(offsets(primary, "job-7")).containsEntry(0, 3L).containsEntry(LAST, (long) LAST);
        assertThat(offsets(primary, "waiting"))
                .as("it has still committed nothing")
                .isEmpty();
        assertThat(firstRead(primary, "waiting", LAST)).isEqualTo(LAST);
    }

    @Test
    void aRestoreReturnsStartsAtTheFirstKeptRecords() throws Exception {
        deleteAllButTheLastRecords(primary);
        Await.until(
                "the backup has caught up", () -> must(primary, "backup status").matches("(?s).*events +caught up.*"));
        stop(primary);
        assertThat(savedOffsetBytes()).isBetween(1L, JOBS * 100L);

        Site restored = start("restored", store("store"));
        must(restored, "cluster restore --yes");

        assertThat(poolBytes(restored)).isLessThan(MAX_POOL_BYTES);
        assertStartsAtTheLastRecords(restored);
    }

    @Test
    void aStandbyStoresStartsAndAFailoverMovesThemToTheFirstKeptRecords() throws Exception {
        deleteAllButTheLastRecords(primary);
        Site standby = startStandby();
        Await.until(
                "the link has copied all groups",
                () -> join(standby.admin().listGroups().all()).size() == JOBS + 2);
        assertThat(poolBytes(standby)).isLessThan(MAX_POOL_BYTES);
        awaitLastRecord(standby);
        Await.until("the copied offsets are safe", () -> {
            String status = must(standby, "mirror status primary");
            return status.contains("last copied")
                    && !status.contains("unknown time")
                    && !status.contains("also repeats");
        });
        stop(primary);

        must(standby, "mirror failover primary --yes");

        assertThat(poolBytes(standby)).isLessThan(MAX_POOL_BYTES);
        assertStartsAtTheLastRecords(standby);
    }

    @Test
    void aReturnCarriesStartsButLetsThemConflictWithNoOffset() throws Exception {
        Site standby = startStandby();
        awaitLastRecord(standby);
        must(standby, "mirror promote primary --yes");
        commit(standby, "job-7", 0, 2);
        commit(primary, "job-7", LAST, 5);

        assertThat(must(
                        standby,
                        "mirror return primary --yes --source "
                                + primary.broker().address()))
                .doesNotContain("is further");

        assertThat(offsets(primary, "job-7"))
                .containsEntry(0, 2L)
                .containsEntry(1, 0L)
                .containsEntry(LAST, 5L);
        assertThat(offsets(primary, "waiting"))
                .as("it has still committed nothing")
                .isEmpty();
    }

    private void assertStartsAtTheLastRecords(Site site) throws Exception {
        assertThat(offsets(site, "job-7")).containsEntry(0, 1L).containsEntry(LAST, LAST - 1L);
        assertThat(firstRead(site, "job-8", LAST)).isEqualTo(LAST - 1);
        assertThat(offsets(site, "waiting"))
                .as("it has still committed nothing")
                .isEmpty();
        assertThat(firstRead(site, "waiting", 0)).isZero();
        assertThat(queueStarts(site))
                .hasSize(PARTITIONS)
                .allSatisfy((partition, start) -> assertThat(start).isLessThanOrEqualTo(Math.max(0, partition - 1)));
    }

    private Site startStandby() throws Exception {
        Site standby = start(
                "standby",
                Map.of("mirror.link.primary.bootstrap.servers", primary.broker().address()));
        must(standby, "mirror create primary --topics events --groups .*");
        return standby;
    }

    private static void awaitLastRecord(Site standby) {
        Await.until(
                "the mirror has all records", () -> must(standby, "topic list").contains(TOPIC));
        TopicPartition last = new TopicPartition(TOPIC, LAST);
        Await.until(
                "the mirror has all records",
                () -> join(standby.admin()
                                        .listOffsets(Map.of(last, OffsetSpec.latest()))
                                        .partitionResult(last))
                                .offset()
                        == LAST);
    }

    /** Moves no group, like retention. */
    private static void deleteAllButTheLastRecords(Site site) throws Exception {
        Map<TopicPartition, RecordsToDelete> ends = new HashMap<>();
        for (int partition = 1; partition < PARTITIONS; partition++) {
            ends.put(new TopicPartition(TOPIC, partition), RecordsToDelete.beforeOffset(partition - 1));
        }
        site.admin().deleteRecords(ends).all().get();
    }

    private long savedOffsetBytes() throws IOException {
        try (Stream<Path> files = Files.walk(dir.resolve("store"))) {
            return files.filter(file -> file.toString().contains("-offsets") && Files.isRegularFile(file))
                    .mapToLong(file -> file.toFile().length())
                    .max()
                    .orElse(0);
        }
    }

    private static long poolBytes(Site site) throws Exception {
        URI metrics = URI.create("http://" + site.metrics() + "/metrics");
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(metrics).build(), HttpResponse.BodyHandlers.ofLines())
                    .body()
                    .filter(line -> line.contains("used_bytes{pool=\"groups\""))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .max()
                    .orElseThrow();
        }
    }

    private static Map<Integer, Long> offsets(Site site, String group) throws Exception {
        Map<Integer, Long> offsets = new HashMap<>();
        site.admin()
                .listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .forEach((partition, offset) -> offsets.put(partition.partition(), offset.offset()));
        return offsets;
    }

    private static Map<Integer, Long> queueStarts(Site site) {
        Map<Integer, Long> starts = new HashMap<>();
        join(site.admin()
                        .listShareGroupOffsets(Map.of("queue", new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo("queue"))
                .forEach((partition, info) -> {
                    if (info != null) {
                        starts.put(partition.partition(), info.startOffset());
                    }
                });
        return starts;
    }

    /** Returns the first offset that a consumer with default settings gets in a partition. */
    private static long firstRead(Site site, String group, int partition) {
        List<ConsumerRecord<String, String>> read = new ArrayList<>();
        try (var consumer = consumer(site, group)) {
            Await.until("group " + group + " reads", () -> {
                read.addAll(consumer.poll(POLL).records(new TopicPartition(TOPIC, partition)));
                return !read.isEmpty();
            });
        }
        return read.getFirst().offset();
    }

    private static KafkaConsumer<String, String> consumer(Site site, String group) {
        var consumer = new KafkaConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers", site.broker().address(), "group.id", group, "enable.auto.commit", false),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.subscribe(List.of(TOPIC));
        return consumer;
    }

    private static KafkaShareConsumer<String, String> worker(Site site) {
        var worker = new KafkaShareConsumer<>(
                Map.<String, Object>of("bootstrap.servers", site.broker().address(), "group.id", "queue"),
                new StringDeserializer(),
                new StringDeserializer());
        worker.subscribe(List.of(TOPIC));
        return worker;
    }

    private static void commit(Site site, String group, int partition, long offset) throws Exception {
        site.admin()
                .alterConsumerGroupOffsets(
                        group, Map.of(new TopicPartition(TOPIC, partition), new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private static void produce(Site site, int partition, int records) {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", site.broker().address()),
                new StringSerializer(),
                new StringSerializer())) {
            assertThat(IntStream.range(0, records)
                            .mapToObj(number -> producer.send(new ProducerRecord<>(TOPIC, partition, null, "r")))
                            .toList())
                    .allSatisfy(sent -> assertThat(sent).succeedsWithin(Duration.ofSeconds(60)));
        }
    }

    private Map<String, String> store(String name) throws IOException {
        return Map.of(
                "remote.log.storage.system.enable", "true",
                "remote.storage.url",
                        Files.createDirectories(dir.resolve(name)).toUri().toString(),
                "remote.storage.upload.interval.ms", "200",
                "remote.storage.backup.interval.ms", "200");
    }

    private Site start(String name, Map<String, String> settings) throws Exception {
        String address = FreePorts.address();
        String metrics = FreePorts.address();
        Map<String, String> properties = new HashMap<>(settings);
        properties.putAll(Map.of(
                "node.id", "1",
                "log.dirs", dir.resolve(name).toString(),
                "listeners", "PLAINTEXT://" + address,
                "metrics.listener", metrics,
                "offsets.topic.num.partitions", "1",
                "share.coordinator.state.topic.num.partitions", "1",
                "group.initial.rebalance.delay.ms", "0",
                "mirror.sync.interval.ms", "200",
                "mirror.promotion.quiet.ms", "100"));
        Broker broker = Broker.start(BrokerConfig.of(properties));
        Site site =
                new Site(new OneBroker(broker, address), metrics, Admin.create(Map.of("bootstrap.servers", address)));
        running.add(site);
        broker.ready().get(60, TimeUnit.SECONDS);
        return site;
    }

    private void stop(Site site) {
        running.remove(site);
        site.admin().close(Duration.ZERO);
        site.broker().close();
    }

    private static String must(Site site, String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        String[] words = (line + " -b " + site.broker().address()).split(" ");
        int exit = Flotilla.run(InputStream.nullInputStream(), out, out, words);
        assertThat(exit).as(out.toString(UTF_8)).isZero();
        return out.toString(UTF_8);
    }

    private static <T> T join(KafkaFuture<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }
}
