package io.flotilla.itests.disks;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.RawConnection;
import io.flotilla.itests.harness.Release;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker holds what a busy year leaves: 4,000 replicas, 100,000 closed segments, a million producers, and a week of transactional
 * ids and abandoned groups. It serves in the heap that the production guide gives, and its memory plan knows what it holds.
 */
@Tag("full")
final class AgedBrokerTest {
    /** Divides all numbers, for a quicker run. */
    private static final int SCALE = Integer.getInteger("flotilla.age.scale", 1);

    private static final int REPLICAS = 4_000 / SCALE;
    private static final int TRANSACTIONAL_IDS = 161_280 / SCALE;
    private static final int GROUPS = 5_040 / SCALE;
    private static final int OFFSETS_PER_GROUP = 100;
    private static final String TOPIC = "aged";
    private static final Duration START = Duration.ofMinutes(5);
    private static final double MIB = 1 << 20;

    private static final List<String> POOLS = List.of("replicas", "producers", "groups", "transactional_ids");

    private double emptyMib;

    @Test
    void servesInTheGuidesHeapAndCountsWhatItHolds(@TempDir Path directory) throws Exception {
        try (ProcessCluster cluster = ProcessCluster.stopped(1, directory)) {
            cluster.setJvmOptions("-Xmx1g", "-Dio.netty.leakDetection.level=disabled");
            cluster.startBroker(1, Release.PRESENT, Map.of());
            cluster.awaitReady();
            Clients clients = new Clients(cluster.bootstrap());
            emptyMib = cluster.heapBytes(1) / MIB;
            System.out.printf("Empty: %.0f MiB of heap%n", emptyMib);
            try (Admin admin = clients.admin()) {
                Clients.get(admin.createTopics(List.of(new NewTopic(TOPIC, REPLICAS, (short) 1)))
                        .all());
            }
            Await.until(
                    START,
                    () -> "all replicas",
                    () -> Files.exists(cluster.data(1).resolve(TOPIC + "-" + (REPLICAS - 1))));
            cluster.awaitReady(START);
            cluster.stop(1);
            AgedLogs logs = new AgedLogs();
            logs.write(cluster.data(1), TOPIC);

            cluster.startBroker(1);
            cluster.awaitReady(START);
            assertCounted(cluster, "Logs");
            fillCoordinators(cluster, clients);
            assertServes(clients, logs, "first");
            assertCounted(cluster, "Logs and coordinators");

            cluster.kill(1);
            cluster.startBroker(1);
            cluster.awaitReady(START);
            assertServes(clients, logs, "second");
            assertCounted(cluster, "After a crash");
            cluster.assertLogsClean();
        }
    }

    private static void fillCoordinators(ProcessCluster cluster, Clients clients) throws Exception {
        try (Admin admin = clients.admin()) {
            // These wait for the internal topics.
            Clients.get(admin.fenceProducers(List.of(transactionalId(0))).all());
            Map<TopicPartition, OffsetAndMetadata> offsets = IntStream.range(0, OFFSETS_PER_GROUP)
                    .boxed()
                    .collect(toMap(
                            partition -> new TopicPartition(TOPIC, partition), partition -> new OffsetAndMetadata(1)));
            for (int group = 0; group < GROUPS; group++) {
                Clients.get(admin.alterConsumerGroupOffsets("report-%032x".formatted(group), offsets)
                        .all());
            }
        }
        int connections = 32;
        ExecutorService threads = Executors.newFixedThreadPool(connections);
        try {
            List<Future<?>> all = new ArrayList<>();
            IntStream.range(0, connections)
                    .forEach(first -> all.add(threads.submit(() -> initIds(cluster.port(1), first, connections))));
            for (Future<?> each : all) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static void initIds(int port, int first, int step) {
        try (RawConnection connection = new RawConnection(port)) {
            for (int id = first; id < TRANSACTIONAL_IDS; id += step) {
                InitProducerIdRequest request = new InitProducerIdRequest.Builder(new InitProducerIdRequestData()
                                .setTransactionalId(transactionalId(id))
                                .setTransactionTimeoutMs(60_000))
                        .build((short) 4);
                Await.until(
                        "a producer id",
                        () -> connection
                                        .call(request, InitProducerIdResponse.class)
                                        .error()
                                == Errors.NONE);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String transactionalId(int number) {
        return "orders-enrichment-sink-" + number % 16 + "-" + number / 16;
    }

    /** A new transactional producer writes, and a new group finds an old record by its time and commits. */
    private static void assertServes(Clients clients, AgedLogs logs, String name) {
        TopicPartition full = new TopicPartition(TOPIC, 0);
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("transactional.id", name));
                KafkaConsumer<String, String> consumer =
                        clients.consumer(Map.of("group.id", name, "max.poll.records", 1))) {
            producer.initTransactions();
            producer.beginTransaction();
            assertThat(producer.send(new ProducerRecord<>(TOPIC, 0, "k", name))).succeedsWithin(Await.SOON);
            producer.commitTransaction();

            long offset = AgedLogs.FULL_INDEX / 2;
            assertThat(consumer.offsetsForTimes(Map.of(full, logs.timestamp(offset)))
                            .values())
                    .extracting(OffsetAndTimestamp::offset)
                    .containsExactly(offset);
            consumer.assign(List.of(full));
            consumer.seek(full, offset);
            assertThat(Clients.poll(consumer, 1).get(0).timestamp()).isEqualTo(logs.timestamp(offset));
            consumer.commitSync();
        }
    }

    private void assertCounted(ProcessCluster cluster, String stage) {
        // No pool counts the heap of an empty broker, so a smaller run scales that down too.
        double measured = cluster.heapBytes(1) / MIB - emptyMib + emptyMib / SCALE;
        Map<String, Double> pools = new LinkedHashMap<>();
        for (String pool : POOLS) {
            String label = "{pool=\"" + pool + "\"}";
            pools.put(pool, Math.rint(cluster.metric(1, "flotilla_memory_pool_used_bytes" + label) / MIB * 10) / 10);
            assertThat(cluster.metric(1, "flotilla_memory_pool_refusals_total" + label))
                    .as(pool)
                    .isZero();
        }
        double counted = pools.values().stream().mapToDouble(mib -> mib).sum();
        System.out.printf("%s: %.0f MiB of heap, %.0f counted: %s%n", stage, measured, counted, pools);
        assertThat(counted).as(stage).isCloseTo(measured, withinPercentage(25));
    }
}
