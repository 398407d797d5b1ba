package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.client.admin.AclCheck;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.message.CreateAclsRequest.Creation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code produce} and the commands for ACLs say when a write would not do what its author means. */
@Tag("ci")
class WriteWarningsTest {
    private static ConsoleFixture cluster;
    private static ConsoleFixture.Visitor visitor;
    private static String bootstrap;

    private record Run(int code, String out, String err) {}

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new ConsoleFixture(
                dir,
                false,
                Map.of(
                        "transaction.state.log.num.partitions", "1",
                        "offsets.topic.num.partitions", "1",
                        "group.initial.rebalance.delay.ms", "0",
                        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users", "User:ANONYMOUS",
                        "schema.registry.listener", "127.0.0.1:" + FreePorts.one()));
        bootstrap = cluster.bootstrap();
        visitor = cluster.visitor(cluster.startConsole(Map.of()));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Run run(String input, String line) {
        return run(input, line, new ByteArrayOutputStream());
    }

    private static Run run(String input, String line, ByteArrayOutputStream err) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int code = Flotilla.run(
                new ByteArrayInputStream(input.getBytes(UTF_8)), out, err, (line + " -b " + bootstrap).split(" "));
        return new Run(code, out.toString(UTF_8), err.toString(UTF_8));
    }

    private static Run ok(String input, String line) {
        Run run = run(input, line);
        assertThat(run.code()).as(run.err()).isZero();
        return run;
    }

    private static String read(String topic, String options) {
        return ok("", "consume " + topic + " --from-beginning --until-end" + options)
                .out();
    }

    private static KafkaProducer<String, String> transactional(String id) {
        KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "transactional.id", id),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    private static void begin(KafkaProducer<String, String> producer, String value) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("payments", value)).get();
    }

    @Test
    void aCopySkipsAbortedRecordsAndStopsAtAnOpenOne() throws Exception {
        ok("plain\n", "produce payments");
        try (KafkaProducer<String, String> quick = transactional("quick");
                KafkaProducer<String, String> slow = transactional("slow")) {
            begin(quick, "aborted");
            quick.abortTransaction();
            begin(quick, "paid");
            quick.commitTransaction();
            // A transaction starts once the markers of the one before are written.
            begin(quick, "late");
            begin(slow, "open");
            quick.abortTransaction();
            begin(quick, "last");

            Run newest = ok("", "consume payments --last 2 --until-end");
            assertThat(newest.out()).isEqualTo("plain\npaid\n");
            assertThat(newest.err()).contains("an open transaction holds back the records of payments-0");
            Run cut = run("", "consume payments --from-beginning --until-end --timeout-ms 2000");
            assertThat(cut.code()).isOne();
            assertThat(cut.out()).isEqualTo("plain\npaid\n");
            assertThat(cut.err()).contains("the output is incomplete");
            String all = " --isolation read_uncommitted";
            assertThat(read("payments", all)).isEqualTo("plain\naborted\npaid\nlate\nopen\nlast\n");
            String dump = read("payments", " --json" + all);
            assertThat(dump.lines().map(line -> line.replaceAll(".*\"transaction\": ?\"(\\w+)\".*|.+", "$1")))
                    .containsExactly("", "aborted", "", "aborted", "open", "open");
            assertThat(ok("", "consume payments --from-beginning --json -g g -n 6" + all)
                            .out())
                    .isEqualTo(dump);
            Run copy = run(dump, "produce early --json");
            assertThat(copy.code()).isOne();
            assertThat(copy.err()).contains("line 5", "--isolation read_committed");
            assertThat(read("early", "")).isEqualTo("plain\npaid\n");

            String ended = dump.lines().limit(4).collect(Collectors.joining("\n"));
            assertThat(ok(ended, "produce copy --json").err()).contains("skipped 2 records of aborted");
            assertThat(read("copy", "")).isEqualTo("plain\npaid\n");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anExportWaitsForTheRecordsBehindAnOpenTransaction(boolean commits) throws Exception {
        String topic = "export-" + commits;
        ok("before\n", "produce " + topic);
        try (KafkaProducer<String, String> producer = transactional(topic)) {
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, "open")).get();
            ok("behind\n", "produce " + topic);
            producer.send(new ProducerRecord<>(topic, "last")).get();
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            var export = CompletableFuture.supplyAsync(() -> run("", "consume " + topic + " --from-beginning -e", err));
            Await.until("the export waits", () -> err.toString(UTF_8).contains("an open transaction holds back"));
            ok("later\n", "produce " + topic);
            if (commits) {
                producer.commitTransaction();
            } else {
                producer.abortTransaction();
            }

            assertThat(export.get(1, TimeUnit.MINUTES).out())
                    .isEqualTo(commits ? "before\nopen\nbehind\nlast\n" : "before\nbehind\n");
        }
    }

    @Test
    void recordsFollowThePartitionerOfTheTopicsKeys() {
        ok("", "topic create users --partitions 6");
        ok(keys("v"), "produce users -k : --partitioner consistent_random");

        assertThat(ok(keys("w"), "produce users -k :").err()).isEqualTo("Wrote 60 records to users\n");
        assertThat(inConsole("users", "key=user-1&value=x")).doesNotContain("Warning:");
        assertThat(read("users", " -f %p/%k\\n").lines().distinct()).hasSize(60);

        assertThat(ok("user-1:y\n", "produce users -k : --partitioner java").err())
                .containsOnlyOnce("warning")
                .contains("--partitioner librdkafka");
        assertThat(inConsole("users", "key=user-1&value=x&partitioner=java"))
                .contains("choose the partitioner librdkafka");
    }

    @Test
    void aTombstoneGoesWhereItsKeyIsAndNowhereElse() {
        ok("", "topic create people --partitions 3 -c cleanup.policy=compact");
        ok(keys("old"), "produce people -k : --partitioner librdkafka");
        ok("", "topic alter people --partitions 7 --yes");
        Await.until(
                "the partition is there",
                () -> run(keys("stray"), "produce people -k : --partition 6").code() == 0);
        ok(keys("new"), "produce people -k : --partitioner java");

        assertThat(inConsole("people", "key=user-1&tombstone=1&partitioner=java"))
                .contains("The tombstone also went to");
        assertThat(lastValues("people"))
                .hasEntrySatisfying("6/user-1", value -> assertThat(value).isEmpty());
        Set<String> places = lastValues("people").keySet();
        ok(keys(""), "produce people -k : -Z --partitioner java");

        assertThat(lastValues("people")).containsOnlyKeys(places);
        assertThat(lastValues("people").values()).containsOnly("");
    }

    private static String keys(String value) {
        return IntStream.range(0, 60)
                .mapToObj(i -> "user-" + i + ":" + value + "\n")
                .collect(Collectors.joining());
    }

    /** By partition and key; a tombstone's is empty. */
    private static Map<String, String> lastValues(String topic) {
        return read(topic, " -f %p/%k=%s\\n")
                .lines()
                .map(line -> line.split("=", -1))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1], (older, newer) -> newer));
    }

    private static String inConsole(String topic, String form) {
        String next = visitor.submit("/topics/" + topic + "/records", form)
                .headers()
                .firstValue("location")
                .orElseThrow();
        return visitor.get(next).body();
    }

    @Test
    void refusesARecordThatWouldExpireAtOnce() {
        String fresh = "{\"value\": 1, \"timestamp\": " + System.currentTimeMillis() + "}\n";
        String expired = "{\"value\": 2, \"timestamp\": 5}\n";

        Run refused = run(fresh + expired + fresh, "produce old --json");
        assertThat(refused.code()).isOne();
        assertThat(refused.err()).contains("line 2", "retention.ms", "tail -n +2");
        assertThat(read("old", "")).isEqualTo("1\n");

        ok(expired, "produce old --json --keep-expired");
        ok("", "topic create archive -c retention.ms=-1");
        ok(expired, "produce archive --json");
    }

    @Test
    void warnsOfUnencodedValuesButNotOfIndentedJsonOrItsCopy() {
        ok("{\"type\": \"map\", \"values\": \"int\"}", "schema register counts-value -");
        assertThat(ok("{\n  \"a\": 1\n}\n{\n  \"a\": 2\n}\n", "produce counts --encode")
                        .err())
                .contains("Wrote 2 records")
                .doesNotContain("warning");
        assertThat(ok(read("counts", " --json"), "produce counts --json").err()).doesNotContain("warning");
        assertThat(run("{\n\"a\": 1\n}\n{\n\"a\": true\n}\n", "produce counts --encode")
                        .err())
                .contains("line 4:", "tail -n +4");
        Await.until(
                "the registry answers in time",
                () -> ok("{}\n", "produce counts")
                        .err()
                        .contains("warning: topic counts has the subject counts-value"));
        assertThat(ok("{}\n", "produce schemaless").err()).doesNotContain("warning");
    }

    @Test
    void warnsOfAnAclThatMatchesNothingWhenItIsCreatedAndListed() {
        assertThat(ok("", "acl create --user a --operation read --topic *").err())
                .isEmpty();
        assertThat(ok("", "acl create --user a --deny --operation read --topic pay.*")
                        .err())
                .contains("match no topic");
        Await.until("the ACL is listed", () -> ok("", "acl list --json").err().contains("match no topic"));
        assertThat(visitor.get("/acls").body()).containsOnlyOnce("match no topic");
    }

    @ParameterizedTest
    @EnumSource(ResourceType.class)
    void theClientKnowsTheBrokersOperations(ResourceType type) {
        try (KafkaClient client = KafkaClient.connect(bootstrap, 15_000)) {
            for (Operation operation : Operation.values()) {
                Creation acl = new Creation(type.code(), "n", (byte) 3, "User:a", "*", operation.code(), (byte) 3);
                assertThat(new AclCheck(client).warnings(List.of(acl)))
                        .hasSize(operation == Operation.ALL || type.operations().contains(operation) ? 0 : 1)
                        .allMatch(warning -> warning.contains(" " + operation + " "));
            }
        }
    }
}
