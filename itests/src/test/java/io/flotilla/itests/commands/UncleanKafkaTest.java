package io.flotilla.itests.commands;

import static io.flotilla.itests.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.KafkaTools;
import io.flotilla.itests.harness.Rehearsal;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code flotilla cluster test} reports what a real Kafka loses when it elects a leader that was out of sync. */
@Tag("full")
@SuppressWarnings("try") // the controller only has to run
final class UncleanKafkaTest {
    private final Path directory = TestDirectory.empty("unclean-kafka");
    private final String clusterId = Uuid.randomUuid().toString();
    /** By node id; node 0 is the controller. */
    private final int[] ports = FreePorts.find(3);

    private final String bootstrap = "127.0.0.1:" + ports[1] + ",127.0.0.1:" + ports[2];

    @Test
    void reportsTheLossOfAnUncleanElection() throws Exception {
        try (Background controller = start(0);
                Background first = start(1);
                Background second = start(2);
                Admin admin =
                        new Clients(bootstrap).plus("request.timeout.ms", 3_000).admin()) {
            Map<Integer, Background> brokers = Map.of(1, first, 2, second);
            Await.untilAsserted(
                    () -> assertThat(get(admin.describeCluster().nodes())).hasSize(2));
            Rehearsal rehearsal = new Rehearsal(bootstrap, "--minutes 1.5 --partitions 1 --wait-seconds 40");
            TopicPartition partition = new TopicPartition(rehearsal.idempotentTopic(), 0);
            int leader = describe(admin, partition).leader().id();
            int follower = 3 - leader;

            brokers.get(follower).kill();
            Await.untilAsserted(
                    () -> assertThat(describe(admin, partition).isr()).hasSize(1));
            long replicated = end(admin, partition);
            Await.untilAsserted(() -> assertThat(end(admin, partition)).isGreaterThan(replicated + 100));
            brokers.get(leader).kill();
            brokers.get(follower).start(kafka(follower));
            Await.untilAsserted(() -> {
                admin.electLeaders(ElectionType.UNCLEAN, null);
                assertThat(describe(admin, partition).leader())
                        .satisfies(node -> assertThat(node != null && node.id() == follower)
                                .isTrue());
            });
            brokers.get(leader).start(kafka(leader));

            JsonNode verdict = rehearsal.verdict();
            assertThat(rehearsal.exitCode()).isOne();
            assertThat(verdict.get("violations")).anySatisfy(violation -> {
                assertThat(violation.get("kind").asText()).isEqualTo("lost");
                assertThat(violation.get("topic").asText()).isEqualTo(partition.topic());
                assertThat(violation.get("records").asLong()).isGreaterThanOrEqualTo(100);
            });
            assertThat(verdict.get("outages")).isNotEmpty();
        }
    }

    private static TopicPartitionInfo describe(Admin admin, TopicPartition partition) throws Exception {
        return get(admin.describeTopics(List.of(partition.topic())).allTopicNames())
                .get(partition.topic())
                .partitions()
                .get(0);
    }

    private static long end(Admin admin, TopicPartition partition) throws Exception {
        return get(admin.listOffsets(Map.of(partition, OffsetSpec.latest())).partitionResult(partition))
                .offset();
    }

    private Background start(int node) throws IOException {
        Files.writeString(properties(node), """
                process.roles=%s
                node.id=%d
                listeners=%s://127.0.0.1:%d
                controller.listener.names=CONTROLLER
                controller.quorum.voters=0@127.0.0.1:%d
                log.dirs=%s
                log.cleaner.enable=false
                broker.heartbeat.interval.ms=500
                broker.session.timeout.ms=4000
                group.initial.rebalance.delay.ms=0
                offsets.topic.num.partitions=1
                offsets.topic.replication.factor=2
                transaction.state.log.num.partitions=1
                transaction.state.log.replication.factor=2
                transaction.state.log.min.isr=1
                """.formatted(
                        node == 0 ? "controller" : "broker",
                        node,
                        node == 0 ? "CONTROLLER" : "PLAINTEXT",
                        ports[node],
                        ports[0],
                        directory.resolve("data-" + node)));
        KafkaTools.tool("kafka.tools.StorageTool")
                .and(
                        "format",
                        "--cluster-id",
                        clusterId,
                        "--config",
                        properties(node).toString())
                .run()
                .orFail();
        return new Background(kafka(node), directory.resolve(node + ".log"));
    }

    private Path properties(int node) {
        return directory.resolve(node + ".properties");
    }

    private Command kafka(int node) {
        return KafkaTools.tool("kafka.Kafka").and(properties(node).toString());
    }
}
