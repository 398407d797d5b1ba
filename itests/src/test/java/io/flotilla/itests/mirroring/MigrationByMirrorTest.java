package io.flotilla.itests.mirroring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.KafkaTools;
import io.flotilla.itests.harness.ManualPage;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Program;
import io.flotilla.itests.harness.SecuredCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows the mirroring way of {@code docs/start/migration.md} from a real Kafka, with the page's own commands. It goes back once before
 * the promotion, and once after it. The user of {@code old.properties} gets each right when the page asks for it.
 */
@Tag("full")
final class MigrationByMirrorTest {
    private static final ManualPage PAGE = new ManualPage("start/migration.md");
    private static final Path SCRIPT = Path.of("..", "bin", "flotilla").toAbsolutePath();
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int STEP = 10;
    private static final Map<String, String> TOOLS = Map.of(
            "kafka-consumer-groups.sh", "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
            "kafka-acls.sh", "org.apache.kafka.tools.AclCommand",
            "kafka-topics.sh", "org.apache.kafka.tools.TopicCommand");

    private final Path directory = TestDirectory.empty("migration-by-mirror");
    private final List<String> billed = new ArrayList<>();
    private Account kafka;
    private Account flotilla;

    @Test
    void aGroupReadsEachRecordOnceOnTheWayThereAndBack() throws Exception {
        try (SecuredKafka old = new SecuredKafka("migration-by-mirror-kafka", 1);
                SecuredCluster cluster = new SecuredCluster("migration-by-mirror-flotilla", 1, Map.of())) {
            kafka = old.admin();
            flotilla = cluster.admin();
            old.awaitReady();
            prepare(old.mirror());

            assertThat(run("Check", 0)).contains("mirror", "admin");
            nameTheSource(cluster.brokers());
            copy();
            moveTheConsumers();
            goBackBeforeThePromotion();
            moveTheConsumers();
            moveTheProducers();
            finish();
            assertThat(billed).containsExactly(Clients.numbered("order", 5 * STEP));
            goBackAfterThePromotion();
            cluster.brokers().assertLogsClean();
        }
    }

    private void prepare(Account user) throws Exception {
        Files.copy(user.file(), directory.resolve("old.properties"));
        Path bin = Files.createDirectory(directory.resolve("KAFKA"));
        for (Map.Entry<String, String> tool : TOOLS.entrySet()) {
            String java =
                    KafkaTools.tool(tool.getValue()).words().stream().collect(Collectors.joining("' '", "'", "'"));
            Path script = Files.writeString(bin.resolve(tool.getKey()), "#!/bin/sh\nexec " + java + " \"$@\"\n");
            assertThat(script.toFile().setExecutable(true)).isTrue();
        }
        try (Admin admin = kafka.clients().admin()) {
            Clients.get(admin.createTopics(List.of(new NewTopic(ORDERS.topic(), 1, (short) 1)))
                    .all());
        }
        kafka.clients().produce(ORDERS, Clients.numbered("order", 5 * STEP - 1));
        bill(kafka);
        grant("--topic orders --prefixed --operation read,describe_configs");
        grant("--group * --operation describe");
        grant("--cluster --operation describe,describe_configs");
    }

    private void grant(String right) {
        kafka.cli().out("acl create --user mirror " + right);
    }

    /** Runs the group's consumer for the next records. */
    private void bill(Account cluster) {
        try (var consumer = cluster.clients()
                .consumer(Map.of("group.id", "billing", "enable.auto.commit", false, "max.poll.records", 1))) {
            consumer.subscribe(List.of(ORDERS.topic()));
            billed.addAll(Clients.values(Clients.poll(consumer, STEP)));
            consumer.commitSync();
        }
    }

    private void nameTheSource(ProcessCluster brokers) throws Exception {
        run("Name the source", 0);
        Files.writeString(
                brokers.data(1).resolveSibling("server.properties"),
                Files.readString(directory.resolve("link.properties")),
                StandardOpenOption.APPEND);
        assertThat(brokers.stop(1)).isZero();
        brokers.startBroker(1);
        brokers.awaitReady();
    }

    private void copy() throws IOException {
        assertThat(run("Copy", 0)).contains("Created link old", "1 topic");
        new Mirrored("old", kafka.clients(), flotilla.clients(), flotilla.cli()).awaitCopy(ORDERS.topic());
        assertThat(run("Copy", 1)).contains("in 1 partition: no difference");
    }

    private void moveTheConsumers() {
        String row = "orders +0 +" + billed.size() + " ";
        Await.untilAsserted(
                () -> assertThat(flotilla.cli().out("group describe billing")).containsPattern(row));
        Await.untilAsserted(() -> assertThat(run("Move the consumers", 0)).containsPattern("(?s)" + row + ".*" + row));
        bill(flotilla);
    }

    private void goBackBeforeThePromotion() throws Exception {
        // An open transaction stands for producers that have not moved: it keeps the promotion waiting.
        try (var producer =
                kafka.clients().producer(Map.of("transactional.id", "shop", "transaction.timeout.ms", 600_000))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(ORDERS.topic(), "order" + (5 * STEP - 1)))
                    .get();
            assertThat(run("Move the producers", 0)).contains("This would promote 1 topic", "Armed");
            assertThat(run("Go back", 0)).contains("Cancelled the promotion of orders");
            producer.commitTransaction();
        }
        grant("--group billing --operation read");
        run("Go back", 1);
        bill(kafka);
        run("Go back", 2);
    }

    private void moveTheProducers() throws Exception {
        run("Move the producers", 0);
        try (var producer = flotilla.clients().producer(Map.of())) {
            Future<RecordMetadata> sent = producer.send(new ProducerRecord<>(ORDERS.topic(), "moved"));
            assertThat(run("Move the producers", 1)).containsIgnoringCase("promoted");
            // After the records and one transaction marker.
            assertThat(sent.get(60, TimeUnit.SECONDS).offset()).isEqualTo(5 * STEP + 1);
        }
        bill(flotilla);
    }

    private void finish() throws Exception {
        grant("--cluster --operation alter");
        grant("--topic orders --operation write");
        run("Finish", 0);
        Clients forgotten = new Account("mirror", kafka.bootstrap(), directory).clients();
        assertThatThrownBy(() -> forgotten.produce(ORDERS, "lost")).hasCauseInstanceOf(AuthorizationException.class);
        assertThat(run("Finish", 1)).contains("promoted");
    }

    private void goBackAfterThePromotion() throws Exception {
        grant("--topic orders --operation delete");
        run("Go back", 3);
        StringBuilder properties = new StringBuilder(PAGE.examples("Alternative: MirrorMaker")
                .get(0)
                .replace("OLD_BROKER", flotilla.bootstrap())
                .replace("NEW_BROKER", kafka.bootstrap()));
        properties.append(flotilla.properties("kafka.")).append(kafka.properties("flotilla."));
        Stream.of(
                        "",
                        "checkpoints.topic.",
                        "heartbeats.topic.",
                        "offset-syncs.topic.",
                        "config.storage.",
                        "offset.storage.",
                        "status.storage.")
                .forEach(prefix -> properties.append(prefix).append("replication.factor=1\n"));
        Path file = Files.writeString(directory.resolve("mm2.properties"), properties);
        Command command = Program.of("connect", "org.apache.kafka.connect.mirror.MirrorMaker")
                .and(file.toString());
        List<String> all = Clients.values(flotilla.clients().consumeAll(ORDERS.topic()));
        assertThat(all).endsWith("moved");
        Clients reader = kafka.clients().plus("allow.auto.create.topics", false);
        try (Background mirrorMaker = new Background(command, directory.resolve("mirror-maker.log"))) {
            Await.until(Duration.ofMinutes(3), () -> "Kafka has every record; see " + directory, () -> {
                mirrorMaker.assertNotFailed();
                return Clients.values(reader.consumeAll(ORDERS.topic())).equals(all);
            });
        }
        new Account("mirror", kafka.bootstrap(), directory).clients().produce(ORDERS, "back");
    }

    /** Runs one code block of a section, and returns its output. */
    private String run(String heading, int block) throws IOException {
        String commands = PAGE.examples(heading)
                .get(block)
                .replace("bin/flotilla", "'" + SCRIPT + "'")
                .replace("OLD_BROKER", kafka.bootstrap())
                .replace("NEW_BROKER", flotilla.bootstrap());
        return Command.of("env", "FLOTILLA_NO_BUILD=1", "FLOTILLA_COMMAND_CONFIG=" + flotilla.file())
                .and("bash", "-e", "-o", "pipefail", "-c", commands)
                .in(directory)
                .run()
                .orFail()
                .output();
    }
}
