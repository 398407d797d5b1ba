package io.flotilla.itests.commands;

import static io.flotilla.itests.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Rehearsal;
import io.flotilla.testkit.FlotillaCluster;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code flotilla cluster test} on Flotilla. {@link UncleanKafkaTest} shows that it can fail. */
final class ClusterTestCommandTest {
    private static FlotillaCluster.Builder brokers(int count) {
        return FlotillaCluster.builder().brokers(count).topic("flotilla-test-not-its-own", 1);
    }

    @Test
    void passesThroughAPowerLossReportsTheOutageAndRemovesOnlyItsOwn() throws Exception {
        try (FlotillaCluster cluster = brokers(3).start();
                Admin admin = new Clients(cluster.bootstrapServers()).admin()) {
            Rehearsal rehearsal = new Rehearsal(cluster.bootstrapServers(), "--minutes 0.05 --outage-ms 100");
            cluster.losePower();
            cluster.startAll();

            JsonNode verdict = rehearsal.verdict();
            assertThat(rehearsal.exitCode()).isZero();
            assertThat(verdict.get("acknowledged").asLong()).isPositive();
            assertThat(verdict.get("violations")).isEmpty();
            assertThat(verdict.get("unverified")).isEmpty();
            assertThat(verdict.get("outages")).anySatisfy(outage -> {
                assertThat(outage.get("affected").toString()).contains("writes to partition");
                assertThat(outage.get("lengthMs").asLong()).isGreaterThanOrEqualTo(100);
            });
            Await.untilAsserted(
                    () -> assertThat(get(admin.listTopics().names())).containsExactly("flotilla-test-not-its-own"));
            assertThat(get(admin.listGroups().all())).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void theFinalReadFindsWhatDisappearedBehindTheLiveReaders() throws Exception {
        try (FlotillaCluster cluster = brokers(1).start();
                Admin admin = new Clients(cluster.bootstrapServers()).admin()) {
            Rehearsal rehearsal = new Rehearsal(cluster.bootstrapServers(), "--minutes 0.1 --wait-seconds 15");
            TopicPartition partition = new TopicPartition(rehearsal.idempotentTopic(), 0);
            Await.until(
                    "five records",
                    () -> get(admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                                            .partitionResult(partition))
                                    .offset()
                            >= 5);
            get(admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(5)))
                    .all());

            assertThat(rehearsal.verdict().get("lost").asLong()).isEqualTo(5);
            assertThat(rehearsal.exitCode()).isOne();
            assertThat(get(admin.listTopics().names())).contains(rehearsal.idempotentTopic());
        }
    }

    @Test
    @Tag("full")
    void namesTheReplicasOfABrokerThatStaysDown() throws Exception {
        try (FlotillaCluster cluster = brokers(3).start()) {
            Rehearsal rehearsal = new Rehearsal(cluster.bootstrapServers(), "--minutes 0.1 --wait-seconds 15 -p 1");
            cluster.kill(3);

            assertThat(rehearsal.verdict().get("unverified"))
                    .hasSize(2)
                    .allSatisfy(replica -> assertThat(replica.asText()).endsWith("on broker 3"));
            assertThat(rehearsal.exitCode()).isZero();
        }
    }

    @Test
    @Tag("full")
    void raisesNoFalseAlarmUnderPausesAndCuts() throws Exception {
        try (FlotillaCluster cluster = brokers(3).start()) {
            Rehearsal rehearsal = new Rehearsal(cluster.bootstrapServers(), "--minutes 0.75");
            for (int broker : List.of(1, 2, 3)) {
                cluster.pause(broker);
                awaitNextReport(rehearsal);
                cluster.resume(broker);
                cluster.cutOff(broker % 3 + 1);
                awaitNextReport(rehearsal);
                cluster.heal(broker % 3 + 1);
            }

            assertThat(rehearsal.verdict().get("violations")).isEmpty();
            assertThat(rehearsal.verdict().get("abortedTransactions").asLong()).isPositive();
        }
    }

    /** Reports are five seconds apart, which outlasts the command's timeouts. */
    private static void awaitNextReport(Rehearsal rehearsal) {
        int reports = rehearsal.messages().length();
        Await.until(
                "the next report, or the end",
                () -> rehearsal.messages().length() > reports
                        || rehearsal.messages().contains("Reading every replica"));
    }
}
