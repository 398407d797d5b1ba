package io.flotilla.itests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.InstalledClients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Site;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** kafkajs with a {@code rackId} leaves a follower that cannot serve it, without a rebalance, and gets every record once. */
@Tag("full")
final class KafkaJsRackTest {
    private static final String TOPIC = "orders";
    private static final int LEADER = 1;
    private static final int OTHER = 2;
    private static final int FOLLOWER = 3;
    private static final Duration SLOW_SYNC = Duration.ofMillis(1_500);

    /** Far below the five minutes after which kafkajs leaves a follower by itself. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path directory = TestDirectory.empty("kafkajs-rack");
    private final Path log = directory.resolve("kafkajs.log");
    private final List<String> written = new ArrayList<>();

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void followsAMoveAndLeavesASlowDisk() throws Exception {
        SlowMachines.assumeWorks();
        InstalledClients.assumeKafkaJs();
        Files.createDirectories(directory);
        try (SlowMachines machines = machines();
                ProcessCluster cluster = ProcessCluster.start(machines.sites(), directory, machines.listeners());
                Admin admin = new Clients(cluster.bootstrap()).admin();
                KafkaProducer<String, String> producer = new Clients(cluster.bootstrap()).producer(Map.of())) {
            Clients.get(admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(LEADER, OTHER, FOLLOWER)))))
                    .all());
            try (Background consumer = new Background(consume(cluster), log)) {
                writeUntilItReadsFrom(FOLLOWER, producer);
                move(admin, LEADER, OTHER);
                writeUntilItReadsFrom(LEADER, producer);
                move(admin, LEADER, OTHER, FOLLOWER);
                writeUntilItReadsFrom(FOLLOWER, producer);
                assertThat(printed("joined")).hasSize(1);

                machines.setDisk(FOLLOWER, 0, SLOW_SYNC);
                writeUntilItReadsFrom(LEADER, producer);
                assertThat(printed("joined"))
                        .as("its coordinator may leave the slow broker")
                        .hasSizeLessThan(3);
                consumer.assertNotFailed();
            }
        }
    }

    private SlowMachines machines() throws IOException {
        int[] ports = FreePorts.find(3);
        List<Site> sites = IntStream.of(LEADER, OTHER, FOLLOWER)
                .mapToObj(id -> new Site("127.0.0." + id, ports[0], ports[1], List.of()))
                .toList();
        return new SlowMachines(sites, ports[2], directory);
    }

    private static Command consume(ProcessCluster cluster) {
        return Command.of("env", "NODE_PATH=" + InstalledClients.KAFKAJS_HOME.resolve("node_modules"), "node")
                .and("src/test/resources/clients/kafkajs_rack.js", cluster.bootstrap(), TOPIC, "rack" + FOLLOWER);
    }

    private static void move(Admin admin, Integer... replicas) throws Exception {
        var target = Optional.of(new NewPartitionReassignment(List.of(replicas)));
        Clients.get(admin.alterPartitionReassignments(Map.of(new TopicPartition(TOPIC, 0), target))
                .all());
    }

    private void writeUntilItReadsFrom(int broker, KafkaProducer<String, String> producer) throws Exception {
        Await.until(LIMIT, () -> "kafkajs reads from broker " + broker, () -> {
            write(producer);
            List<String> replicas = printed("Preferred read replica is now ");
            return !replicas.isEmpty() && replicas.get(replicas.size() - 1).equals(String.valueOf(broker));
        });
        write(producer);
        Await.untilAsserted(LIMIT, () -> assertThat(printed("value ")).isEqualTo(written));
    }

    private void write(KafkaProducer<String, String> producer) throws Exception {
        String value = "order-" + written.size();
        producer.send(new ProducerRecord<>(TOPIC, value)).get();
        written.add(value);
    }

    /** The rest of each of the consumer's lines that starts so. */
    private List<String> printed(String prefix) throws IOException {
        return Files.readAllLines(log).stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }
}
