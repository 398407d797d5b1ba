package io.flotilla.itests.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.RawConnection;
import io.flotilla.itests.harness.ShareConsumers;
import io.flotilla.itests.harness.Site;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A broker with 128 MiB of heap opens small compressed batches whose records would not fit there. */
@Tag("full")
final class GiantRecordsTest {
    private static final int GIANT_BYTES = 60 << 20;
    private static final long NOW = System.currentTimeMillis();

    private static ProcessCluster broker;
    private static Clients clients;
    private static int consolePort;

    /** What makes a batch large. */
    enum Giant {
        KEY,
        VALUE,
        HEADER_NAME,
        HEADER_VALUE,
        HEADERS,
        RECORDS;

        /** Returns a batch that starts with a record of the key "old", and ends with a later one of the key "last". */
        ByteBuf batch() {
            ByteBuf one = Unpooled.wrappedBuffer(new byte[1]);
            ByteBuf zeros = Unpooled.wrappedBuffer(new byte[GIANT_BYTES]);
            List<RecordHeader> headers = switch (this) {
                case KEY, VALUE, RECORDS -> List.of();
                case HEADER_NAME -> List.of(RecordHeader.of("n".repeat(GIANT_BYTES), ""));
                case HEADER_VALUE -> List.of(new RecordHeader("n", zeros));
                case HEADERS -> Collections.nCopies(8_000_000, RecordHeader.of("n", ""));
            };
            try (var builder = new RecordBatchBuilder(new UnpooledByteBufAllocator(false, true))) {
                builder.compression(Compression.GZIP).append(NOW, "old", "value");
                for (int i = 0; i < count(); i++) {
                    builder.append(NOW, this == KEY ? zeros : one, this == VALUE ? zeros : one, headers);
                }
                return builder.append(NOW + 1, "last", "value").build();
            }
        }

        int count() {
            return this == RECORDS ? 2_000_000 : 1;
        }
    }

    @BeforeAll
    static void start() {
        int[] ports = FreePorts.find(3);
        consolePort = ports[2];
        Site site = new Site("127.0.0.1", ports[0], ports[1], List.of("env", "_JAVA_OPTIONS=-Xmx128m"));
        broker = ProcessCluster.start(
                List.of(site),
                TestDirectory.empty("giant-records"),
                Map.of(
                        "log.cleaner.backoff.ms", "100",
                        "message.max.bytes", "8000000",
                        "console.listener", "127.0.0.1:" + consolePort));
        clients = new Clients(site.address());
    }

    @AfterAll
    static void stop() throws Exception {
        try (ProcessCluster closed = broker) {
            closed.assertNoLeaksAndNoErrors();
        }
    }

    @ParameterizedTest
    @EnumSource(Giant.class)
    void recompressesSeeksAndCompacts(Giant giant) throws Exception {
        TopicPartition partition = new TopicPartition("compacted-" + giant, 0);
        createTopic(
                partition.topic(),
                Map.of(
                        "compression.type", "zstd",
                        "cleanup.policy", "compact",
                        "segment.ms", "100",
                        "min.cleanable.dirty.ratio", "0"));
        produce(partition.topic(), giant.batch());
        assertThat(offsetAt(partition, NOW + 1)).isEqualTo(giant.count() + 1);

        try (var producer = clients.producer(Map.of())) {
            Await.until("compaction has removed the first record, and kept the giant", () -> {
                producer.send(new ProducerRecord<>(partition.topic(), "old", "new"))
                        .get();
                return offsetAt(partition, NOW) == giant.count();
            });
        }
    }

    @Test
    void aJobThatDoesNotFitTheHeapLeavesAPointer() throws Exception {
        String topic = "jobs";
        ShareConsumers queue = queue(topic);
        produce(topic, Giant.VALUE.batch());
        try (var worker = queue.join()) {
            int[] rejected = {0};
            Await.until("the worker has rejected all jobs", () -> {
                for (var job : worker.poll(Duration.ofMillis(100))) {
                    worker.acknowledge(job, AcknowledgeType.REJECT);
                    rejected[0]++;
                }
                worker.commitSync();
                return rejected[0] == 3;
            });
        }

        assertThat(clients.consume("dlq." + topic, 3).stream().map(letter -> letter.value()))
                .containsExactly("value", null, "value");
    }

    @Test
    void theConsoleNamesAForgedLetterThatItCannotHold() throws Exception {
        try (var worker = queue("forged").join()) {
            clients.produce(new TopicPartition("forged", 0), "job");
            Await.until(
                    "the group exists",
                    () -> !worker.poll(Duration.ofMillis(100)).isEmpty());
        }
        produce("dlq.forged", Giant.HEADERS.batch());

        assertThat(page("/group/dead-letters?id=forged")).contains("the record at offset 1 takes");
    }

    private static ShareConsumers queue(String topic) throws Exception {
        createTopic(topic, Map.of());
        createTopic("dlq." + topic, Map.of("errors.deadletterqueue.group.enable", "true"));
        return new ShareConsumers(clients, topic, topic)
                .configure(Map.of(
                        "errors.deadletterqueue.topic.name",
                        "dlq." + topic,
                        "errors.deadletterqueue.copy.record.enable",
                        "true"));
    }

    private static void createTopic(String name, Map<String, String> settings) throws Exception {
        try (Admin admin = clients.admin()) {
            Clients.get(admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(settings)))
                    .all());
        }
    }

    private static String page(String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + consolePort + path))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString(UTF_8))
                .body();
    }

    private static long offsetAt(TopicPartition partition, long timestamp) throws Exception {
        try (Admin admin = clients.admin()) {
            return Clients.get(admin.listOffsets(Map.of(partition, OffsetSpec.forTimestamp(timestamp)))
                            .partitionResult(partition))
                    .offset();
        }
    }

    private static void produce(String topic, ByteBuf batch) throws Exception {
        var data = new ProduceRequestData.TopicProduceData()
                .setName(topic)
                .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                        .setRecords(MemoryRecords.readableRecords(batch.nioBuffer()))));
        var topics = new ProduceRequestData.TopicProduceDataCollection();
        topics.add(data);
        var request = new ProduceRequest(
                new ProduceRequestData()
                        .setAcks((short) -1)
                        .setTimeoutMs(30_000)
                        .setTopicData(topics),
                (short) 9);
        try (RawConnection connection = new RawConnection(broker.port(1))) {
            Await.until(
                    "the broker has stored the batch",
                    () -> connection
                            .call(request, ProduceResponse.class)
                            .errorCounts()
                            .containsKey(Errors.NONE));
        }
    }
}
