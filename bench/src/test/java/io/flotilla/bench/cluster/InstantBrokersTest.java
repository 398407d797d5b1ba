package io.flotilla.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class InstantBrokersTest {
    @TempDir
    Path data;

    @Test
    void kafkasClientsTakeThemForACluster() throws Exception {
        List<Integer> ports = FreePorts.find(3);
        InstantBrokers.start(ports, data);
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")));
        try (Admin admin = Admin.create(config);
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("t", 6, (short) 3))).all().get(30, TimeUnit.SECONDS);

            assertThat(admin.describeCluster().nodes().get(30, TimeUnit.SECONDS))
                    .hasSize(3);
            assertThat(admin.describeTopics(List.of("t"))
                            .allTopicNames()
                            .get(30, TimeUnit.SECONDS)
                            .get("t")
                            .partitions())
                    .hasSize(6)
                    .allMatch(partition -> partition.leader() != null);
            for (int partition = 0; partition < 6; partition++) {
                ProducerRecord<String, String> record = new ProducerRecord<>("t", partition, "key", "value");
                assertThat(producer.send(record).get(30, TimeUnit.SECONDS).partition())
                        .isEqualTo(partition);
            }
        }
    }

    @Test
    void durableReplicasAnswerWhatTwoOfThemHaveAndTheThirdFollows() throws Exception {
        int port = start();
        int bytes = BareLog.PIECE_BYTES / 10;
        try (KafkaProducer<String, String> producer = producer(port)) {
            for (long sent = 1; sent <= 25; sent++) {
                producer.send(new ProducerRecord<>("t", "x".repeat(bytes))).get(30, TimeUnit.SECONDS);

                assertThat(file(port, "leader").length()).isGreaterThan(sent * bytes);
                assertThat(file(port, "follower-1").length()).isGreaterThan(sent * bytes);
            }
        }
        assertGrowsTo(file(port, "follower-2"), 2L * BareLog.PIECE_BYTES);
    }

    /** Starts one broker with a topic "t", and returns its port. */
    private int start() throws Exception {
        int port = FreePorts.find(1).get(0);
        InstantBrokers.start(List.of(port), data);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port))) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 3))).all().get(30, TimeUnit.SECONDS);
        }
        return port;
    }

    private static KafkaProducer<String, String> producer(int port) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", "127.0.0.1:" + port), new StringSerializer(), new StringSerializer());
    }

    private File file(int port, String replica) {
        return data.resolve("broker-" + port).resolve(replica).toFile();
    }

    private static void assertGrowsTo(File file, long length) throws InterruptedException {
        for (int i = 0; i < 6_000 && file.length() < length; i++) {
            Thread.sleep(10);
        }
        assertThat(file).hasSize(length);
    }
}
