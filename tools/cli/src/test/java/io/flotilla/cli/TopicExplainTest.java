package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.testing.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code topic explain}, the topic's page and the preview of a deletion, with Java's clients on a broker with ACLs. */
@Tag("ci")
class TopicExplainTest {
    private static final Duration POLL = Duration.ofMillis(100);

    private static Path dir;
    private static ConsoleFixture cluster;

    private record Result(int code, String out, String err) {}

    @BeforeAll
    static void start(@TempDir Path temp) throws Exception {
        dir = temp;
        cluster = new ConsoleFixture(dir, true);
        for (String user : List.of("admin", "alice")) {
            Files.writeString(
                    dir.resolve(user),
                    login(user).entrySet().stream().map(Object::toString).collect(Collectors.joining("\n")));
        }
        Await.until("the users exist", () -> run("admin", "user list").code() == 0);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void namesWritersReadersSkewAndTheHotKey() throws IOException {
        admin("topic create orders -p 4");
        try (var producer = producer("admin", "<b>checkout\033[2J")) {
            for (int i = 0; i < 1_000; i++) {
                var _ = producer.send(new ProducerRecord<>("orders", i % 5 == 0 ? "user-" + i : "big-shop", "v"));
            }
        }
        try (var lone = consumer("audit", Map.of());
                var member = consumer("billing-1", Map.of("group.id", "billing"))) {
            lone.assign(List.of(new TopicPartition("orders", 0)));
            member.subscribe(List.of("orders"));
            Await.until("the lone consumer reads", () -> !lone.poll(POLL).isEmpty());
            Await.until("the member reads", () -> !member.poll(POLL).isEmpty());

            admin("topic explain orders");
            assertThat(admin("topic explain orders"))
                    .startsWith("orders has 1 writer (")
                    .contains("and 2 readers (", "The key big-shop has about 80% of the records", "have watched for")
                    .containsPattern("orders-\\d has 8\\d% of the records of the last hour")
                    .containsPattern("\n<b>checkout\\\\x1b\\[2J +admin +127.0.0.1 ")
                    .containsPattern("\naudit +admin .* -\n")
                    .containsPattern("\nbilling-1 +admin .* billing\n")
                    .doesNotContain("flotilla-");
            assertThat(admin("topic explain orders --json"))
                    .contains(
                            "\"records\": 1000,",
                            "\"kind\": \"hot_key\"",
                            "\"key\": \"big-shop\"",
                            "\"watchedSince\": \"2");

            ConsoleFixture.Visitor browser = cluster.visitor(cluster.startConsole(Map.of()));
            browser.submit("/login", "user=admin&password=secret");
            assertThat(browser.get("/topics/orders/records").body()).contains("big-shop");
            assertThat(browser.get("/topics/orders").body())
                    .contains("&lt;b&gt;checkout", "<bdi>audit</bdi>", "group of billing-1", "B/s")
                    .doesNotContain("<b>checkout", "flotilla-console");
            assertThat(browser.get("/topics/orders/manage").body())
                    .contains("was read by", "audit (admin at 127.0.0.1)");
        }

        assertThat(run("admin", "topic delete orders").err())
                .contains("Topic orders was written by <b>checkout", "audit (admin at 127.0.0.1)")
                .doesNotContain("\033");
        admin("topic create orders");
        assertThat(admin("topic explain orders")).startsWith("The brokers have seen no client");
    }

    @Test
    void theCommandAndTheConsoleShowTheLagOfAStoppedReaderWithoutAGroup() throws IOException {
        admin("topic create clicks");
        try (var producer = producer("admin", "web")) {
            var first = producer.send(new ProducerRecord<>("clicks", "v"));
            try (var job = consumer("job-1", Map.of("fetch.max.wait.ms", "0"))) {
                job.assign(List.of(new TopicPartition("clicks", 0)));
                Await.until(
                        "the job reads", () -> first.isDone() && !job.poll(POLL).isEmpty());
            }
            for (int i = 0; i < 7; i++) {
                var _ = producer.send(new ProducerRecord<>("clicks", "v"));
            }
        }
        try (var member = consumer("counter", Map.of("group.id", "counter"))) {
            member.subscribe(List.of("clicks"));
            Await.until("the member reads", () -> !member.poll(POLL).isEmpty());
        }

        Await.until("the lag shows", () -> admin("topic explain clicks --json").contains("\"lagSeconds\""));
        assertThat(admin("topic explain clicks")).containsPattern("WITHOUT A GROUP.*\nadmin +briefly .* 7\n\n");
        ConsoleFixture.Visitor browser = cluster.visitor(cluster.startConsole(Map.of()));
        browser.submit("/login", "user=admin&password=secret");
        assertThat(browser.get("/topics/clicks").body())
                .contains("Readers without a group", "\"Lag\" class=\"num\">7<");
    }

    @Test
    void theCommandAndTheConsoleNameAConsumerWithAnUnknownRack() throws IOException {
        admin("topic create zoned");
        try (var lost = consumer("lost", Map.of("client.rack", "<i>zone\033[2J" + "x".repeat(1_000)))) {
            lost.assign(List.of(new TopicPartition("zoned", 0)));
            Await.until("the consumer fetches", () -> {
                lost.poll(POLL);
                return admin("topic explain zoned").contains("which no broker has");
            });

            assertThat(admin("topic explain zoned"))
                    .contains("lost (admin at 127.0.0.1): names the rack \"<i>zone\\x1b[2J", "Set broker.rack")
                    .doesNotContain("\033", "x".repeat(256));
            assertThat(admin("topic explain zoned --json")).contains("\"kind\": \"unknown_rack\"");
            ConsoleFixture.Visitor browser = cluster.visitor(cluster.startConsole(Map.of()));
            browser.submit("/login", "user=admin&password=secret");
            assertThat(browser.get("/clients?sort=rack").body())
                    .contains("&lt;i&gt;zone", "unknown rack")
                    .doesNotContain("<i>zone");
            assertThat(browser.get("/client?user=admin&id=lost&address=127.0.0.1")
                            .body())
                    .contains("&lt;i&gt;zone", "which no broker has")
                    .doesNotContain("<i>zone");
        }
    }

    @Test
    void worksWithATeamsRightsAndShowsItsRefusedWrites() {
        admin("topic create team-events team-secret");
        try (var producer = producer("admin", "loader")) {
            var _ = producer.send(new ProducerRecord<>("team-events", "private-key", "v"));
        }
        admin("acl create --user alice --topic team-events --operation describe");
        assertThat(run("alice", "topic explain team-events").err()).contains("DESCRIBE_CONFIGS");

        admin("acl create --user alice --topic team-events --operation describe_configs");
        try (var producer = producer("alice", "intruder")) {
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>("team-events", "v"))
                            .get())
                    .isInstanceOf(ExecutionException.class);
        }
        Result limited = run("alice", "topic explain team-events");
        assertThat(limited.code()).as(limited.err()).isZero();
        assertThat(limited.out())
                .contains("has 1 writer", "loader", "The keys are missing", "READ")
                .containsPattern("intruder \\(alice at 127.0.0.1\\): 1 batch refused, .* TOPIC_AUTHORIZATION_FAILED")
                .doesNotContain("private-key");

        assertThat(run("alice", "topic explain team-evnets").err()).contains("did you mean team-events?");
        assertThat(run("alice", "topic explain team-secrte").err()).doesNotContain("team-secret");
        assertThat(run("admin", "topic explain team-secrte").err()).contains("did you mean team-secret?");
    }

    @Test
    void namesTheQuotaThatThrottlesAReader() {
        admin("topic create bulk");
        admin("quota create --client-id slow consumer_byte_rate=1000");
        try (var producer = producer("admin", "loader");
                var consumer = consumer("slow", Map.of())) {
            var _ = producer.send(new ProducerRecord<>("bulk", "x".repeat(500_000)));
            consumer.assign(List.of(new TopicPartition("bulk", 0)));
            Await.until("the consumer reads", () -> !consumer.poll(POLL).isEmpty());
        }

        assertThat(admin("topic explain bulk"))
                .containsPattern("slow \\(admin .*throttled .* by consumer_byte_rate=1000 of client-id=slow");
    }

    @Test
    void listsAShareConsumerThatWaitsForRecords() {
        admin("topic create jobs");
        Map<String, Object> settings = settings("admin", "worker-1");
        settings.put("group.id", "workers");
        try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("jobs"));
            Await.until(
                    "it is listed",
                    () -> consumer.poll(POLL).isEmpty()
                            && admin("topic explain jobs").matches("(?s).*\nworker-1 +admin .* workers\n.*"));
        }
    }

    private static KafkaProducer<String, String> producer(String user, String clientId) {
        Map<String, Object> settings = settings(user, clientId);
        settings.put("enable.idempotence", false);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static KafkaConsumer<String, String> consumer(String clientId, Map<String, String> more) {
        Map<String, Object> settings = settings("admin", clientId);
        settings.put("auto.offset.reset", "earliest");
        settings.putAll(more);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private static Map<String, Object> settings(String user, String clientId) {
        Map<String, Object> settings = new HashMap<>(login(user));
        settings.put("client.id", clientId);
        return settings;
    }

    private static Map<String, String> login(String user) {
        return Map.of(
                "bootstrap.servers",
                cluster.bootstrap().replace("SASL_SSL://", ""),
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                dir.resolve("ca.pem").toString(),
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, user.equals("admin") ? "secret" : "wonder"));
    }

    private static String admin(String command) {
        Result result = run("admin", command);
        assertThat(result.code()).as(result.err()).isZero();
        return result.out();
    }

    private static Result run(String user, String command) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        String[] words = (command + " --command-config " + dir.resolve(user)).split(" ");
        int code = Flotilla.run(InputStream.nullInputStream(), out, err, words);
        return new Result(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
