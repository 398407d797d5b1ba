package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an operator sees of a share group whose dead-letter topic is unfit, on a broker in this JVM. */
@Tag("full")
class DeadLettersTest extends CommandFixture {
    private static final String ENABLE = " -c errors.deadletterqueue.group.enable=true";
    private static final String USE = "group alter workers -c errors.deadletterqueue.topic.name=";

    private String address = "";
    private Broker broker;

    @BeforeEach
    void start() throws Exception {
        address = FreePorts.address();
        broker = Broker.start(
                BrokerConfig.of(Map.of(
                        "node.id", "1",
                        "listeners", "PLAINTEXT://" + address,
                        "metrics.listener", FreePorts.address(),
                        "log.dirs", "/data",
                        "offsets.topic.num.partitions", "1",
                        "share.coordinator.state.topic.num.partitions", "1")),
                new MemoryFileSystem());
        broker.ready().get(60, TimeUnit.SECONDS);
        succeeds("topic create jobs -p 1");
        succeeds("group alter workers -c share.auto.offset.reset=earliest -c share.partition.max.record.locks=100");
    }

    @AfterEach
    void stop() {
        broker.shutdown();
    }

    @Test
    void aTopicThatCanTakeNoDeadLetterIsRefusedWhenItIsSet() {
        succeeds("topic create dlq.closed");
        succeeds("topic create dlq.tiny -c max.message.bytes=100" + ENABLE);
        Map.of(
                        "jobs", "its name must start with 'dlq.'",
                        "dlq.closed", "the topic needs errors.deadletterqueue.group.enable=true",
                        "dlq.tiny", "no dead letter fits into its max.message.bytes=100")
                .forEach((topic, problem) -> {
                    assertThat(run(USE + topic, "")).isOne();
                    assertThat(err()).contains(problem);
                });
    }

    @Test
    void aBlockedQueueIsNamedAndGoesOnOnceACompactedTopicTakesItsLettersWithoutKeys() throws Exception {
        succeeds(USE + "dlq.jobs");
        assertThat(run("produce jobs", "job\n".repeat(150))).isZero();
        Set<Long> seen = new HashSet<>();
        try (KafkaShareConsumer<String, String> consumer = join()) {
            Await.until("all locks are taken", () -> rejectAll(consumer, seen) >= 100);
            String cause = "cannot write dead letters to dlq.jobs: the topic does not exist";
            Await.until("health notices", () -> run("cluster health", "") == 3 && out().contains(cause));
            assertThat(out()).contains("Share group workers " + cause, "(jobs-0)");
            assertThat(succeeds("group describe workers")).contains("jobs-0 is blocked: " + cause);
            assertThat(succeeds("group describe workers --json")).contains(cause);

            succeeds("topic create dlq.jobs -p 1 -c cleanup.policy=compact" + ENABLE);
            Await.until("all jobs are delivered", () -> rejectAll(consumer, seen) == 150);
        }
        Await.until("the cluster is healthy", () -> run("cluster health", "") == 0);
        assertThat(succeeds("consume dlq.jobs --from-beginning -n 150 --json"))
                .contains("workers:jobs:0:0", "workers:jobs:0:149");
    }

    private KafkaShareConsumer<String, String> join() {
        KafkaShareConsumer<String, String> consumer = new KafkaShareConsumer<>(
                Map.of(
                        "bootstrap.servers", address,
                        "group.id", "workers",
                        "share.acknowledgement.mode", "explicit",
                        "share.acquire.mode", "record_limit",
                        "fetch.max.wait.ms", 100),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.subscribe(List.of("jobs"));
        return consumer;
    }

    private static int rejectAll(KafkaShareConsumer<String, String> consumer, Set<Long> seen) {
        for (var job : consumer.poll(Duration.ofMillis(100))) {
            seen.add(job.offset());
            consumer.acknowledge(job, AcknowledgeType.REJECT);
        }
        consumer.commitSync();
        return seen.size();
    }

    private String succeeds(String command) {
        assertThat(run(command, "")).as(this::err).isZero();
        return out();
    }

    private int run(String command, String input) {
        out.reset();
        err.reset();
        return Flotilla.run(
                new ByteArrayInputStream(input.getBytes(UTF_8)), out, err, (command + " -b " + address).split(" "));
    }
}
