package io.flotilla.itests.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.InstalledClients;
import io.flotilla.itests.harness.PollingMember;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Program;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Pauses and live seeks give each client library exactly the expected records, also when the coordinator is killed. */
@Tag("full")
final class PausedClientsTest {
    private static final String TOPIC = "orders";
    private static final String SCRIPTS = "src/test/resources/clients/";
    private static final String CONFLUENT = System.getenv().getOrDefault("FLOTILLA_CONFLUENT_PYTHON", "python3");

    private final Path directory = TestDirectory.empty("paused-clients");
    private final Map<String, Callable<List<String>>> readByGroup = new TreeMap<>();
    private final List<Runnable> stops = new ArrayList<>();
    private final List<String> expected = new ArrayList<>();
    private Clients clients;

    @Test
    @Timeout(900)
    void everyClientFollowsPausesAndSeeks() throws Exception {
        InstalledClients.assumeKafkaJs();
        InstalledClients.assumeKafkaPython();
        Assumptions.assumeTrue(
                Command.of(CONFLUENT, "-c", "import confluent_kafka").works(), "confluent-kafka is not installed");
        // With one partition, all groups have the same coordinator.
        try (ProcessCluster cluster = ProcessCluster.start(3, directory, Map.of("offsets.topic.num.partitions", "1"))) {
            clients = new Clients(cluster.bootstrap());
            clients.createTopic(TOPIC, 2);
            try {
                startMembers();
                pauseAndSeek(cluster);
            } finally {
                stops.forEach(Runnable::run);
            }
        }
    }

    private void pauseAndSeek(ProcessCluster cluster) throws Exception {
        produce("a", "b");
        expect("a", "b");
        onEachGroup("pause").join();
        produce("c");
        expect();
        onEachGroup("resume").join();
        expect("c");

        onEachGroup("pause").join();
        produce("bad", "d");
        int first = coordinator();
        cluster.kill(first);
        onEachGroup("seek --to-offset 4").join();
        expect();
        onEachGroup("resume").join();
        expect("d");
        cluster.startBroker(first);
        cluster.awaitReady();

        onEachGroup("seek --live --to-offset 3").join();
        expect("bad", "d");

        // Without these commits, a member that loses its coordinator may read records again, pause or not.
        for (String group : readByGroup.keySet()) {
            Await.until(
                    group + " has committed",
                    () -> new Cli(clients)
                                    .json("group describe " + group)
                                    .get("lag")
                                    .asInt()
                            == 0);
        }
        int second = coordinator();
        int pauses = cluster.logLines(second, ": paused").size();
        CompletableFuture<?> seeks = onEachGroup("seek --live --to-offset 2");
        Await.until(
                "a pause has begun", () -> cluster.logLines(second, ": paused").size() > pauses);
        cluster.kill(second);
        seeks.join();
        produce("e");
        expect("c", "bad", "d", "e");
    }

    private void startMembers() throws IOException {
        startJava("java-eager", "group.protocol", "classic");
        startJava("java-cooperative", "partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
        startJava("java-consumer", "group.protocol", "consumer");
        start("spring", Program.of("spring", "io.flotilla.programs.SpringMember"));
        Command librdkafka = Command.of(CONFLUENT, SCRIPTS + "confluent_kafka_member.py");
        start("librdkafka-eager", librdkafka, "group.protocol=classic");
        start("librdkafka-cooperative", librdkafka, "partition.assignment.strategy=cooperative-sticky");
        start("librdkafka-consumer", librdkafka, "group.protocol=consumer");
        start(
                "kafkajs",
                Command.of("env", "NODE_PATH=target/clients/node_modules", "node", SCRIPTS + "kafkajs_member.js"));
        start("kafka-python", Command.of(InstalledClients.PYTHON, SCRIPTS + "kafka_python_member.py"));
    }

    private void startJava(String group, String setting, String value) {
        Map<String, Object> settings = Map.of(setting, value, "enable.auto.commit", true);
        List<PollingMember> members = Stream.generate(() -> PollingMember.of(clients, group, TOPIC, settings))
                .limit(2)
                .toList();
        members.forEach(member -> stops.add(member::close));
        Await.until(
                group + " is balanced",
                () -> members.stream().allMatch(member -> member.assignment().size() == 1));
        readByGroup.put(
                group,
                () -> members.stream()
                        .flatMap(member -> member.values().stream())
                        .toList());
    }

    private void start(String group, Command program, String... more) throws IOException {
        Path log = directory.resolve(group + ".log");
        Background process =
                new Background(program.and(clients.bootstrap(), TOPIC, group).and(more), log);
        stops.add(process::close);
        readByGroup.put(group, () -> {
            process.assertNotFailed();
            return Files.readAllLines(log).stream()
                    .filter(line -> line.startsWith("read "))
                    .map(line -> line.substring("read ".length()))
                    .toList();
        });
    }

    private CompletableFuture<?> onEachGroup(String command) {
        return CompletableFuture.allOf(readByGroup.keySet().stream()
                .map(group -> CompletableFuture.runAsync(
                        () -> new Cli(clients).out("group " + command + " " + group), task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new));
    }

    private int coordinator() throws Exception {
        try (var admin = clients.admin()) {
            return Clients.get(admin.describeConsumerGroups(List.of("spring")).all())
                    .get("spring")
                    .coordinator()
                    .id();
        }
    }

    private void produce(String... values) throws Exception {
        for (int partition = 0; partition < 2; partition++) {
            clients.produce(new TopicPartition(TOPIC, partition), inPartition(partition, values));
        }
    }

    /** Waits until each group has read these values of both partitions after the earlier ones, and nothing else. */
    private void expect(String... values) {
        expected.addAll(List.of(inPartition(0, values)));
        expected.addAll(List.of(inPartition(1, values)));
        readByGroup.forEach((group, read) -> Await.untilAsserted(
                () -> assertThat(read.call()).as(group).containsExactlyInAnyOrderElementsOf(expected)));
    }

    private static String[] inPartition(int partition, String... values) {
        return Stream.of(values).map(value -> value + partition).toArray(String[]::new);
    }
}
