package io.flotilla.itests.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.testkit.FlotillaCluster;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kafka's clients and an operator meet coordinators with little memory. */
@Tag("ci")
class CoordinatorHeapTest {
    private static final int PATIENT_MS = 30_000;
    private static final int IMPATIENT_MS = 1_000;

    @Test
    void newGroupsAndIdsWaitWhileExistingOnesGoOn() throws ExecutionException, InterruptedException {
        try (FlotillaCluster cluster = FlotillaCluster.builder()
                        .brokers(1)
                        .topic("t", 1)
                        .property("group.coordinator.max.heap.bytes", "1500")
                        .property("transaction.coordinator.max.heap.bytes", "1500")
                        .start();
                Admin admin = Admin.create(cluster.clientProperties())) {
            String firstId = "a".repeat(1_000);
            initTransactions(cluster, firstId, PATIENT_MS);
            commit(admin, "first", PATIENT_MS).get();

            assertThatThrownBy(commit(admin, "second", IMPATIENT_MS)::get).hasCauseInstanceOf(TimeoutException.class);
            assertThatThrownBy(() -> initTransactions(cluster, "b".repeat(1_000), IMPATIENT_MS))
                    .isInstanceOf(TimeoutException.class);
            commit(admin, "first", PATIENT_MS).get();
            initTransactions(cluster, firstId, PATIENT_MS);

            KafkaFuture<Void> waiting = commit(admin, "second", PATIENT_MS);
            admin.deleteConsumerGroups(List.of("first")).all().get();
            waiting.get();
            assertThat(admin.listConsumerGroupOffsets("second")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .hasSize(1);
        }
    }

    @Test
    void healthNamesTheLargestHolderUntilAShorterExpiryFreesItsIds() {
        try (FlotillaCluster cluster = FlotillaCluster.builder().brokers(1).start()) {
            Cli cli = new Cli(cluster.bootstrapServers(), "");
            initTransactions(cluster, "sink-" + "1".repeat(2_000), PATIENT_MS);
            cli.out("cluster config set transaction.coordinator.max.heap.bytes=2000");
            Await.until(
                    "the cluster is critical", () -> cli.run("cluster health").exit() == 4);
            assertThat(cli.run("cluster health").output())
                    .contains(
                            "refuses new transactional ids",
                            "sink-* of User:ANONYMOUS",
                            "transactional.id.expiration.ms");

            cli.out("cluster config set transactional.id.expiration.ms=1");
            initTransactions(cluster, "sink-2", PATIENT_MS);
            Await.until(
                    "the cluster is healthy", () -> cli.run("cluster health").exit() == 0);
        }
    }

    @Test
    void healthWarnsWhileABrokerCouldNotTakeOverAnother() throws ExecutionException, InterruptedException {
        try (FlotillaCluster cluster = FlotillaCluster.builder()
                        .brokers(3)
                        .topic("t", 1)
                        .property("offsets.topic.num.partitions", "3")
                        .property("group.coordinator.max.heap.bytes", "15000")
                        .start();
                Admin admin = Admin.create(cluster.clientProperties())) {
            Cli cli = new Cli(cluster.bootstrapServers(), "");
            for (int run = 10; run < 40; run++) {
                commit(admin, "job-" + run, PATIENT_MS).get();
            }
            assertThat(cli.run("cluster health").output())
                    .contains("degraded", "to take over a stopped broker's groups", "job-*");
            cli.out("cluster config set group.coordinator.max.heap.bytes=1MiB");
            Await.until(
                    "the cluster is healthy", () -> cli.run("cluster health").exit() == 0);
        }
    }

    @Test
    void aStoppingBrokerSpreadsItsLeadershipsOverTheOthers() throws ExecutionException, InterruptedException {
        try (FlotillaCluster cluster = FlotillaCluster.builder()
                        .brokers(3)
                        .topic("t", 60)
                        .property("auto.leader.rebalance.enable", "false")
                        .start();
                Admin admin = Admin.create(cluster.clientProperties())) {
            Await.untilAsserted(() -> assertThat(admin.describeTopics(List.of("t"))
                            .allTopicNames()
                            .get()
                            .get("t")
                            .partitions())
                    .allMatch(partition -> partition.isr().size() == 3));
            List<Integer> before = leaders(admin);
            cluster.stop(3);

            Await.untilAsserted(() -> assertThat(leaders(admin)).containsOnly(1, 2));
            List<Integer> after = leaders(admin);
            int share = Collections.frequency(before, 3) / 2;
            assertThat(Collections.frequency(after, 1) - Collections.frequency(before, 1))
                    .isCloseTo(share, Offset.offset(share / 2));
        }
    }

    private static List<Integer> leaders(Admin admin) throws ExecutionException, InterruptedException {
        return admin.describeTopics(List.of("t")).allTopicNames().get().get("t").partitions().stream()
                .map(partition ->
                        partition.leader() == null ? -1 : partition.leader().id())
                .toList();
    }

    private static KafkaFuture<Void> commit(Admin admin, String group, int timeoutMs) {
        return admin.alterConsumerGroupOffsets(
                        group,
                        Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(0)),
                        new AlterConsumerGroupOffsetsOptions().timeoutMs(timeoutMs))
                .all();
    }

    private static void initTransactions(FlotillaCluster cluster, String id, int timeoutMs) {
        Map<String, Object> properties = new HashMap<>(cluster.clientProperties());
        properties.putAll(Map.of("transactional.id", id, "max.block.ms", timeoutMs));
        var producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
        try {
            producer.initTransactions();
        } finally {
            producer.close(Duration.ZERO);
        }
    }
}
