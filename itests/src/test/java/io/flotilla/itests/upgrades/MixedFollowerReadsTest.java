package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Release 0.7.0 neither reports a follower's consumers nor reads such a report. Consumers read from followers all the same. */
@Tag("full")
final class MixedFollowerReadsTest {
    private static final int OLD = 1;
    private static final int NEW = 2;
    private static final int RECORDS = 200;

    @Test
    void aFollowerOfEitherReleaseServesConsumersForALeaderOfTheOther() throws Exception {
        Map<String, String> properties = Map.of("auto.leader.rebalance.enable", "false");
        Release previous = Release.build(Release.SEVENTH_COMMIT);
        try (ProcessCluster cluster = ProcessCluster.stopped(3, TestDirectory.empty("mixed-follower-reads"))) {
            for (int id = 1; id <= 3; id++) {
                cluster.startBroker(id, id == OLD ? previous : Release.PRESENT, properties);
            }
            cluster.awaitReady();
            read(cluster, OLD, NEW);
            read(cluster, NEW, OLD);
            for (int id = 1; id <= 3; id++) {
                assertThat(cluster.logLines(id, "malformed")).isEmpty();
            }
        }
    }

    /** Reads from the follower, from the leader while the follower is frozen, and from the follower again. */
    private static void read(ProcessCluster cluster, int leader, int follower) throws Exception {
        Clients clients = new Clients("127.0.0.1:" + cluster.port(3));
        TopicPartition partition = new TopicPartition("led-by-" + leader, 0);
        Map<String, Object> settings = Map.of("client.rack", "rack" + follower, "request.timeout.ms", 3_000);
        try (Admin admin = clients.admin();
                KafkaProducer<String, String> producer = clients.producer(Map.of());
                KafkaConsumer<String, String> consumer = clients.consumer(settings)) {
            NewTopic topic = new NewTopic(partition.topic(), Map.of(0, List.of(leader, follower, 3)));
            Clients.get(admin.createTopics(List.of(topic)).all());
            consumer.assign(List.of(partition));
            for (boolean frozen : List.of(false, true, false)) {
                if (frozen) {
                    cluster.pause(follower);
                } else {
                    cluster.resume(follower);
                }
                Await.until("the consumer changes its replica", () -> {
                    assertThat(consumer.poll(Duration.ofMillis(100))).isEmpty();
                    return Clients.readsFromFollower(consumer, follower) != frozen;
                });
                List<String> values = new ArrayList<>();
                for (String value : Clients.numbered("record", RECORDS)) {
                    producer.send(new ProducerRecord<>(partition.topic(), value))
                            .get();
                    values.add(value);
                }
                assertThat(Clients.values(Clients.poll(consumer, RECORDS))).isEqualTo(values);
                assertThat(Clients.readsFromFollower(consumer, follower)).isNotEqualTo(frozen);
            }
        }
    }
}
