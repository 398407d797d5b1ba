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
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kafka's share consumer releases every job for five seconds, in a group whose first backoff is one second. */
@Tag("full")
final class ShareBackoffTest {
    private static final Duration HALF_OUTAGE = Duration.ofMillis(2_500);
    private static final String[] JOBS = Clients.numbered("job-", 100);
    private static final Map<String, String> PROPERTIES =
            Map.of("offsets.topic.num.partitions", "1", "share.coordinator.state.topic.num.partitions", "1");

    @Test
    void anOutageLosesNoJobEvenIfTheLeaderIsKilled() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(3, TestDirectory.empty("share-backoff"), PROPERTIES)) {
            surviveOutage(cluster, "calm", false);
            surviveOutage(cluster, "killed", true);
        }
    }

    private static void surviveOutage(ProcessCluster cluster, String name, boolean killsLeader) throws Exception {
        Clients clients = new Clients(cluster.bootstrap());
        clients.createTopic(name, 1);
        clients.produce(new TopicPartition(name, 0), JOBS);
        ShareConsumers group =
                new ShareConsumers(clients, name, name).configure(Map.of("share.redelivery.backoff.ms", "1000"));
        try (var worker = group.join()) {
            Await.until(
                    "the first job fails",
                    () -> !poll(worker, AcknowledgeType.RELEASE).isEmpty());
            failForHalfTheOutage(worker);
            if (killsLeader) {
                cluster.kill(leader(clients, name));
            }
            failForHalfTheOutage(worker);

            Set<String> done = new HashSet<>();
            Await.until("every job is done", () -> {
                done.addAll(poll(worker, AcknowledgeType.ACCEPT));
                return done.size() == JOBS.length;
            });
            assertThat(done).containsExactlyInAnyOrder(JOBS);
        }
    }

    private static void failForHalfTheOutage(KafkaShareConsumer<String, String> worker) {
        long start = System.nanoTime();
        while (System.nanoTime() - start < HALF_OUTAGE.toNanos()) {
            poll(worker, AcknowledgeType.RELEASE);
        }
    }

    private static Set<String> poll(KafkaShareConsumer<String, String> worker, AcknowledgeType outcome) {
        Set<String> jobs = new HashSet<>();
        for (ConsumerRecord<String, String> record : worker.poll(Duration.ofMillis(100))) {
            jobs.add(record.value());
            worker.acknowledge(record, outcome);
        }
        worker.commitSync();
        return jobs;
    }

    private static int leader(Clients clients, String topic) throws Exception {
        try (Admin admin = clients.admin()) {
            return Clients.get(admin.describeTopics(List.of(topic)).allTopicNames())
                    .get(topic)
                    .partitions()
                    .get(0)
                    .leader()
                    .id();
        }
    }
}
