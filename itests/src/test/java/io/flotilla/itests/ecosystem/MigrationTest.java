package io.flotilla.itests.ecosystem;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.ApacheKafka;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.Program;
import io.flotilla.itests.harness.SecuredCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Migrates from a real Kafka with {@code examples/mirrormaker/mm2.properties}, as its comments describe. */
@Tag("full")
@ExtendWith(SecuredCluster.Shared.class)
final class MigrationTest {
    private static final Path EXAMPLE = Path.of("..", "examples", "mirrormaker", "mm2.properties");
    private static final Path SCRIPT = Path.of("..", "bin", "flotilla").toAbsolutePath();
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 2;
    private static final int BATCH = 150;
    private static final Map<String, Object> BILLING =
            Map.of("group.id", "billing", "isolation.level", "read_committed", "enable.auto.commit", false);

    private final Path directory = TestDirectory.empty("migration");
    private final Account admin;

    MigrationTest(SecuredCluster cluster) {
        admin = cluster.admin();
    }

    @Test
    void aGroupContinuesOnFlotillaWhereItStoppedOnKafka() throws Exception {
        Clients flotilla = admin.clients();
        List<String> topicsBefore = admin.cli().out("topic list").lines().toList();
        try (ApacheKafka server = new ApacheKafka(TestDirectory.empty("migration-kafka"))) {
            Clients kafka = server.clients();
            createTopic(kafka);
            produce(kafka, "before");
            consumeBatch(kafka);

            try (Background mirrorMaker = startMirrorMaker(kafka)) {
                awaitCopy(mirrorMaker, BATCH);
                produce(kafka, "during");
                consumeBatch(kafka);
                awaitCopy(mirrorMaker, 2 * BATCH);
                awaitProgress(kafka);
                Await.untilAsserted(() -> {
                    JsonNode partitions =
                            admin.cli().json("group describe billing").get("partitions");
                    assertThat(partitions.findValuesAsText("lag")).containsExactly("0", "0");
                });
            }
            assertThat(contents(flotilla)).hasSize(2 * BATCH).isEqualTo(contents(kafka));
            assertThat(new Cli(kafka).out("topic list").lines()).containsExactly(TOPIC);
        }
        assertThat(admin.cli().out("topic describe " + TOPIC)).containsPattern("retention.ms.*2592000000");

        produce(flotilla, "after");
        assertThat(consumeBatch(flotilla)).containsExactlyInAnyOrder(Clients.numbered("after", BATCH));

        run("""
                for topic in heartbeats kafka.checkpoints.internal mm2-{configs,offsets,offset-syncs,status}.kafka.internal; do
                  bin/flotilla topic delete $topic
                done
                bin/flotilla acl delete --user mirror
                bin/flotilla user delete mirror
                """);
        Await.untilAsserted(
                () -> assertThat(admin.cli().out("topic list").lines().filter(topic -> !topicsBefore.contains(topic)))
                        .containsExactly(TOPIC));
    }

    private static void createTopic(Clients kafka) throws Exception {
        try (Admin kafkaAdmin = kafka.admin()) {
            NewTopic topic = new NewTopic(TOPIC, PARTITIONS, (short) 1).configs(Map.of("retention.ms", "2592000000"));
            Clients.get(kafkaAdmin.createTopics(List.of(topic)).all());
        }
    }

    /** Aborts one batch and commits another, so that the offsets of the two clusters differ. */
    private static void produce(Clients clients, String prefix) throws Exception {
        try (var producer = clients.producer(Map.of("transactional.id", "shop"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(TOPIC, 0, null, "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            for (int i = 0; i < BATCH; i++) {
                var record = new ProducerRecord<>(TOPIC, i % PARTITIONS, "key" + i, prefix + i);
                record.headers().add("origin", prefix.getBytes(UTF_8));
                var _ = producer.send(record); // The commit reports failures.
            }
            producer.commitTransaction();
        }
    }

    private static List<String> consumeBatch(Clients clients) {
        try (var consumer = clients.consumer(BILLING)) {
            consumer.subscribe(List.of(TOPIC));
            List<String> values = Clients.values(Clients.poll(consumer, BATCH));
            consumer.commitSync();
            return values;
        }
    }

    private Background startMirrorMaker(Clients kafka) throws IOException {
        Files.writeString(
                directory.resolve("mm2.properties"),
                Files.readString(EXAMPLE)
                        .replace("OLD_BROKER", kafka.bootstrap())
                        .replace("NEW_BROKER", admin.bootstrap()));
        run("""
                bin/flotilla user create mirror --out mirror.properties
                bin/flotilla acl create --user mirror --topic '*' --operation create,alter,read,write,alter_configs
                bin/flotilla acl create --user mirror --group '*' --operation read
                sed -n 's/^[a-z]/flotilla.&/p' mirror.properties >> mm2.properties
                """);
        Command command = Program.of("connect", "org.apache.kafka.connect.mirror.MirrorMaker")
                .and("mm2.properties")
                .in(directory);
        return new Background(command, directory.resolve("mirror-maker.log"));
    }

    private void awaitCopy(Background mirrorMaker, int count) {
        Await.until(PATIENCE, () -> "MirrorMaker copies " + count + " records; see " + directory, () -> {
            mirrorMaker.assertNotFailed();
            return admin.cli()
                            .run("consume " + TOPIC + " --from-beginning --timeout-ms 5000 --max-messages " + count)
                            .exit()
                    == 0;
        });
    }

    /** Waits until the example's command shows the Kafka offset of each partition's last record. */
    private void awaitProgress(Clients kafka) throws Exception {
        String command =
                "bin/flotilla consume mm2-offsets.kafka.internal --from-beginning --until-end --format '%k %s\\n'";
        String[] expected = new String[PARTITIONS];
        for (ConsumerRecord<String, String> record : committed(kafka)) {
            expected[record.partition()] = "\"partition\":%d,\"topic\":\"%s\"}] {\"offset\":%d}"
                    .formatted(record.partition(), TOPIC, record.offset());
        }
        Await.untilAsserted(() -> assertThat(run(command)).contains(expected));
    }

    /** All that must survive the copy, partition by partition. */
    private static List<String> contents(Clients clients) throws Exception {
        return committed(clients).stream()
                .sorted(Comparator.comparingInt(ConsumerRecord::partition))
                .map(record -> "%d %d %s %s %s"
                        .formatted(
                                record.partition(),
                                record.timestamp(),
                                record.key(),
                                record.value(),
                                Arrays.toString(record.headers().toArray())))
                .toList();
    }

    private static List<ConsumerRecord<String, String>> committed(Clients clients) throws Exception {
        try (CommittedReader reader = new CommittedReader(clients, TOPIC)) {
            reader.readToEnd();
            return reader.records(TOPIC);
        }
    }

    private String run(String commands) {
        return Command.of("env", "FLOTILLA_NO_BUILD=1", "FLOTILLA_COMMAND_CONFIG=" + admin.file())
                .and("bash", "-e", "-c", commands.replace("bin/flotilla", "'" + SCRIPT + "'"))
                .in(directory)
                .run()
                .orFail()
                .output();
    }
}
