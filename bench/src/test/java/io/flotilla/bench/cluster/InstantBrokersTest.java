package io.flotilla.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstantBrokersTest {
    @Test
    void kafkasClientsTakeThemForACluster() throws Exception {
        List<Integer> ports = FreePorts.find(3);
        InstantBrokers.start(ports, null);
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
    void bareReplicasWriteAsMuchAsWasSentThreeTimes(@TempDir Path data) throws Exception {
        List<Integer> ports = FreePorts.find(1);
        InstantBrokers.start(ports, data);
        Map<String, Object> config = Map.of("bootstrap.servers", "127.0.0.1:" + ports.get(0));
        try (Admin admin = Admin.create(config);
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 3))).all().get(30, TimeUnit.SECONDS);
            for (int i = 0; i < 21; i++) {
                producer.send(new ProducerRecord<>("t", "x".repeat(BareReplicas.PIECE_BYTES / 2)));
            }
        }
        File[] files = data.resolve("broker-" + ports.get(0)).toFile().listFiles();
        long wanted = 10L * BareReplicas.PIECE_BYTES;
        for (int i = 0; i < 6_000 && Arrays.stream(files).anyMatch(file -> file.length() < wanted); i++) {
            Thread.sleep(10);
        }
        assertThat(files).extracting(File::length).containsExactly(wanted, wanted, wanted);
    }
}
