package io.flotilla.itests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.ShareConsumers;
import io.flotilla.itests.harness.TestDirectory;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Share consumers while each broker is killed in turn, and dead letters whose topic is not ready for them. */
@Tag("full")
final class ShareGroupFailuresTest {
    private static final int PARTITIONS = 3;
    private static final int RECORDS = 300;
    private static final Map<String, String> PROPERTIES = Map.of(
            "offsets.topic.num.partitions", "1",
            "share.coordinator.state.topic.num.partitions", "1",
            "group.share.min.record.lock.duration.ms", "2000",
            "group.share.record.lock.duration.ms", "2000",
            "errors.deadletterqueue.auto.create.topics.enable", "true");

    private final Set<String> delivered = new HashSet<>();
    private final Set<String> confirmed = new HashSet<>();

    @Test
    void noConfirmedRecordComesAgainAndEveryRejectedOneHasItsDeadLetter() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(3, TestDirectory.empty("share-kills"), PROPERTIES)) {
            Clients clients = new Clients(cluster.bootstrap());
            clients.createTopic("jobs", PARTITIONS);
            for (int partition = 0; partition < PARTITIONS; partition++) {
                clients.produce(new TopicPartition("jobs", partition), Clients.numbered(partition + "-", RECORDS));
            }
            ShareConsumers group = new ShareConsumers(clients, "workers", "jobs")
                    .configure(Map.of(
                            "share.delivery.count.limit", "10",
                            "errors.deadletterqueue.topic.name", "dlq.jobs",
                            "errors.deadletterqueue.copy.record.enable", "true"));
            try (var first = group.join();
                    var second = group.join()) {
                List<KafkaShareConsumer<String, String>> consumers = List.of(first, second);
                for (int broker = 1; broker <= 3; broker++) {
                    work(consumers, delivered.size() + 100);
                    cluster.kill(broker);
                    work(consumers, delivered.size() + 100);
                    cluster.startBroker(broker);
                    cluster.awaitReady();
                }
                work(consumers, PARTITIONS * RECORDS);
                List<String> rejected =
                        delivered.stream().filter(ShareGroupFailuresTest::isBad).toList();
                Await.until("all dead letters are written", () -> {
                    consumers.forEach(this::poll);
                    return Clients.values(clients.consumeAll("dlq.jobs")).containsAll(rejected);
                });
            }
            assertThat(confirmed).hasSizeGreaterThan(RECORDS);
            assertThat(Clients.values(clients.consumeAll("dlq.jobs"))).allMatch(ShareGroupFailuresTest::isBad);
            cluster.assertNoLeaksAndNoErrors();
        }
    }

    @Test
    void deadLettersWaitForATopicThatAllowsThem() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(3, TestDirectory.empty("share-guards"), PROPERTIES)) {
            Clients clients = new Clients(cluster.bootstrap());
            clients.createTopic("jobs", 1);
            clients.createTopic("dlq.open", 1, Map.of("errors.deadletterqueue.group.enable", "true"));
            clients.produce(new TopicPartition("jobs", 0), "7");
            ShareConsumers group = new ShareConsumers(clients, "workers", "jobs")
                    .configure(Map.of("errors.deadletterqueue.topic.name", "dlq.closed"));
            clients.createTopic("dlq.closed", 1);
            try (var consumer = group.join()) {
                work(List.of(consumer), 1);
            }
            awaitLog(cluster, "the topic needs errors.deadletterqueue.group.enable=true");
            group.configure(Map.of("errors.deadletterqueue.topic.name", "dlq.open"));

            assertThat(clients.consume("dlq.open", 1).get(0).value())
                    .as("naming a topic turns copies on")
                    .isEqualTo("7");
            assertThat(clients.consumeAll("dlq.closed")).isEmpty();
        }
    }

    private static void awaitLog(ProcessCluster cluster, String text) throws Exception {
        Await.until(text, () -> (cluster.log(1) + cluster.log(2) + cluster.log(3)).contains(text));
    }

    private static boolean isBad(String value) {
        return value.endsWith("7");
    }

    private void work(List<KafkaShareConsumer<String, String>> consumers, int target) throws Exception {
        Await.until(target + " records are delivered", () -> {
            consumers.forEach(this::poll);
            return delivered.size() >= Math.min(target, PARTITIONS * RECORDS);
        });
    }

    private void poll(KafkaShareConsumer<String, String> consumer) {
        ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(100));
        for (ConsumerRecord<String, String> record : records) {
            assertThat(confirmed).doesNotContain(record.value());
            delivered.add(record.value());
            consumer.acknowledge(record, isBad(record.value()) ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
        }
        consumer.commitSync().forEach((partition, failure) -> {
            if (failure.equals(Optional.empty())) {
                records.records(partition.topicPartition()).forEach(record -> confirmed.add(record.value()));
            }
        });
    }
}
