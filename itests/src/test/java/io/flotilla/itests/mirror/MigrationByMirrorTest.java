package io.flotilla.itests.mirror;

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
import io.flotilla.itests.harness.SecuredCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows {@code docs/start/migration.md} from a real, secured Kafka and back, with the page's own commands. A consumer group, an
 * exactly-once Streams application and a Spark query make the trip, with a password that only Kafka was given. The user of {@code
 * old.properties} gets each right when the page asks for it.
 */
@Tag("full")
final class MigrationByMirrorTest {
    private static final ManualPage PAGE = new ManualPage("start/migration.md");
    private static final Path SCRIPT = Path.of("..", "bin", "flotilla").toAbsolutePath();
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition TOTALS = new TopicPartition(PaymentPipeline.OUTPUT, 0);
    private static final String FOLLOW = "Keep Kafka following";
    private static final int STEP = 10;
    private static final Map<String, String> TOOLS = Map.of(
            "kafka-consumer-groups.sh", "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
            "kafka-acls.sh", "org.apache.kafka.tools.AclCommand",
            "kafka-dump-log.sh", "org.apache.kafka.tools.DumpLogSegments");

    private final Path directory = TestDirectory.empty("migration-by-mirror");
    private final List<String> billed = new ArrayList<>();
    private final PaymentPipeline pipeline = new PaymentPipeline(directory);
    private SecuredKafka old;
    private Account kafka;
    private Account flotilla;
    private Account shopOnKafka;
    private Account shopOnFlotilla;

    @Test
    void applicationsProcessEachRecordOnceOnTheWayThereAndBack() throws Exception {
        try (SecuredCluster cluster = new SecuredCluster("migration-by-mirror-flotilla", 1, Map.of());
                SecuredKafka source = new SecuredKafka("migration-by-mirror-kafka", 3);
                pipeline) {
            old = source;
            kafka = old.admin();
            flotilla = cluster.admin();
            old.awaitReady();
            installTools(old.mirror());
            openTheShop();

            assertThat(run("Check", 0)).contains("shop", "user import");
            run("Move the users", 0);
            assertThat(run("Move the users", 1)).contains("would import 2 users");
            assertThat(run("Move the users", 2)).contains("Imported 2 users");
            nameTheSource(cluster.brokers());
            copy();
            allowTheWayBack();
            moveTheConsumers();
            goBackBeforeThePromotion();
            moveTheConsumers();
            promoteThePipeline();
            Command follow = shell("exec " + PAGE.examples(FOLLOW).get(1).strip());
            try (Background follower = new Background(follow, directory.resolve("follow.log"))) {
                Await.untilAsserted(() -> assertThat(run(FOLLOW, 2)).contains("keeps Kafka up to date"));
                pipeline.start(shopOnFlotilla);
                moveTheProducers();
                keepKafkaFollowing(follower, follow);
            }
            goBack();
            assertThat(run("Stay", 0)).contains("promoted");
            assertThat(run("Stay", 1)).contains("Deleted link old");
            cluster.brokers().assertLogsClean();
        }
    }

    private void installTools(Account user) throws IOException {
        Files.copy(user.file(), directory.resolve("old.properties"));
        Path bin = Files.createDirectory(directory.resolve("KAFKA"));
        for (Map.Entry<String, String> tool : TOOLS.entrySet()) {
            String java =
                    KafkaTools.tool(tool.getValue()).words().stream().collect(Collectors.joining("' '", "'", "'"));
            Path script = Files.writeString(bin.resolve(tool.getKey()), "#!/bin/sh\nexec " + java + " \"$@\"\n");
            assertThat(script.toFile().setExecutable(true)).isTrue();
        }
    }

    private void openTheShop() throws Exception {
        shopOnKafka = Account.create("shop", kafka.bootstrap(), Files.createDirectory(directory.resolve("old")));
        shopOnFlotilla = Account.create("shop", flotilla.bootstrap(), Files.createDirectory(directory.resolve("new")));
        kafka.cli().reading(shopOnKafka.password() + "\n").out("user create shop");
        kafka.cli().out("acl create --user shop --operation all --topic * --group * --transactional-id *");
        for (String topic : List.of(ORDERS.topic(), PaymentPipeline.INPUT, PaymentPipeline.OUTPUT)) {
            kafka.clients().createTopic(topic, topic.equals(ORDERS.topic()) ? 1 : 2);
            grant("--topic " + topic + " --prefixed --operation read,describe_configs");
        }
        grant("--topic __consumer_offsets --operation describe");
        grant("--group * --operation describe,describe_configs");
        grant("--cluster --operation describe,describe_configs");
        kafka.clients().produce(ORDERS, Clients.numbered("order", 5 * STEP - 1));
        bill(shopOnKafka);
        pipeline.start(shopOnKafka);
        pipeline.finishAndCheck();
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
        assertThat(run("Copy", 0)).contains("Created link old", "5 topics");
        run("Copy", 1);
        Await.untilAsserted(
                () -> assertThat(flotilla.cli().json("mirror status old").at("/links/0/topics"))
                        .hasSize(5)
                        .allMatch(topic -> topic.get("state").asText().equals("caught_up")));
        assertThat(run("Copy", 2)).contains("no difference");
    }

    private void allowTheWayBack() throws IOException {
        grant("--cluster --operation alter");
        for (int step = 0; step < 3; step++) {
            assertThat(run("Allow the way back", step)).contains("Adding ACLs");
        }
    }

    private void promoteThePipeline() throws Exception {
        String heading = "Move applications that consume and produce";
        assertThat(run(heading, 0)).contains("This would promote 4 topics");
        assertThat(run(heading, 1)).contains("Promoted");
        assertThat(run(heading, 2)).contains("Adding ACLs");
        assertThat(run(FOLLOW, 0)).contains("open for 8 of 8 partitions");
        // The producers of orders are still on Kafka.
        shopOnKafka.clients().produce(ORDERS, "order" + 5 * STEP);
    }

    private void moveTheConsumers() throws IOException {
        String row = "orders +0 +" + billed.size() + " ";
        assertThat(run("Move the consumers", 0)).containsPattern(row);
        Await.untilAsserted(() -> assertThat(run("Move the consumers", 1)).containsPattern(row));
        bill(shopOnFlotilla);
    }

    private void goBackBeforeThePromotion() throws Exception {
        // An open transaction stands for producers that have not moved.
        try (var producer =
                kafka.clients().producer(Map.of("transactional.id", "shop", "transaction.timeout.ms", 600_000))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(ORDERS.topic(), "order" + (5 * STEP - 1)))
                    .get();
            flotilla.cli().out("mirror promote old --topics orders --yes --hold");
            assertThat(run("Go back before the promotion", 0)).contains("Cancelled the promotion of orders");
            producer.commitTransaction();
        }
        for (int step = 1; step <= 3; step++) {
            run("Go back before the promotion", step);
        }
        bill(shopOnKafka);
    }

    private void moveTheProducers() throws Exception {
        assertThat(run("Move the producers", 0)).contains("This would promote 1 topic");
        assertThat(run("Move the producers", 1)).contains("Holding the promotion");
        try (var producer = shopOnFlotilla.clients().producer(Map.of())) {
            Future<RecordMetadata> sent = producer.send(new ProducerRecord<>(ORDERS.topic(), "order" + (5 * STEP + 1)));
            assertThat(run("Move the producers", 2)).containsIgnoringCase("promoted");
            // After the records and one transaction marker.
            assertThat(sent.get(60, TimeUnit.SECONDS).offset()).isEqualTo(5 * STEP + 2);
        }
        run("Move the producers", 3);
        bill(shopOnFlotilla);
    }

    private void keepKafkaFollowing(Background follower, Command follow) throws Exception {
        assertThatThrownBy(() -> shopOnKafka.clients().produce(ORDERS, "stray"))
                .hasCauseInstanceOf(AuthorizationException.class);

        try (Admin admin = kafka.clients().admin()) {
            payUntilKafkaFollows(follower, admin);
            follower.kill();
            follower.start(follow);
            payUntilKafkaFollows(follower, admin);
            var topic = Clients.get(
                            admin.describeTopics(List.of(TOTALS.topic())).allTopicNames())
                    .get(TOTALS.topic());
            old.kill(topic.partitions().get(TOTALS.partition()).leader().id());
            payUntilKafkaFollows(follower, admin);
        }
    }

    /** Keeps transactions going until Kafka has output that did not exist before this call. */
    private void payUntilKafkaFollows(Background follower, Admin onKafka) throws Exception {
        try (Admin onFlotilla = flotilla.clients().admin()) {
            long before = endOfTotals(onFlotilla);
            Await.until(Duration.ofMinutes(3), () -> "Kafka follows; see " + directory, () -> {
                follower.assertNotFailed();
                pipeline.pay();
                return endOfTotals(onKafka) > before;
            });
        }
    }

    private static long endOfTotals(Admin admin) throws Exception {
        return Clients.get(
                        admin.listOffsets(Map.of(TOTALS, OffsetSpec.latest())).partitionResult(TOTALS))
                .offset();
    }

    private void goBack() throws Exception {
        String[] orders = Clients.numbered("order", 6 * STEP);
        shopOnFlotilla.clients().produce(ORDERS, Arrays.copyOfRange(orders, 5 * STEP + 2, orders.length));
        pipeline.finishAndCheck();

        assertThat(run("Go back", 0)).contains("Returned and verified", "moved 2 groups");
        run("Go back", 1);

        bill(shopOnKafka);
        assertThat(billed).containsExactly(orders);
        pipeline.start(shopOnKafka);
        pipeline.finishAndCheck();
    }

    /** Runs one code block of a section, and returns its output. */
    private String run(String heading, int block) throws IOException {
        String commands = PAGE.examples(heading).get(block);
        Command.Result result = shell(commands).run();
        Files.writeString(
                directory.resolve("transcript.log"),
                commands + result.output() + result.errors(),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        return result.orFail().output();
    }

    private Command shell(String example) {
        String commands = example.replace("bin/flotilla", "'" + SCRIPT + "'")
                .replace("KAFKA_DATA", "'" + old.data(1).toAbsolutePath() + "'")
                .replace("OLD_BROKER", kafka.bootstrap())
                .replace("NEW_BROKER", flotilla.bootstrap());
        return Command.of("env", "FLOTILLA_NO_BUILD=1", "FLOTILLA_COMMAND_CONFIG=" + flotilla.file())
                .and("bash", "-e", "-o", "pipefail", "-c", commands)
                .in(directory);
    }
}
