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
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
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

            assertThat(read("payments", "")).isEqualTo("plain\naborted\npaid\nlate\nopen\nlast\n");
            String dump = read("payments", " --json");
            assertThat(dump.lines().map(line -> line.replaceAll(".*\"transaction\": ?\"(\\w+)\".*|.+", "$1")))
                    .containsExactly("", "aborted", "", "aborted", "open", "open");
            assertThat(ok("", "consume payments --from-beginning --json -g g -n 6")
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

    @Test
    void tombstonesWarnUnlessTheyFollowThePartitionerOfTheirKeys() {
        String keys = IntStream.range(0, 60).mapToObj(i -> "user-" + i + ":\n").collect(Collectors.joining());
        ok("", "topic create users --partitions 6");
        assertThat(ok(keys.replace(":", ":v"), "produce users -k : --partitioner consistent_random")
                        .err())
                .doesNotContain("warning");
        assertThat(ok(keys, "produce users -k : -Z --partitioner librdkafka").err())
                .doesNotContain("warning");
        assertThat(tombstoneInConsole("librdkafka"))
                .contains("Produced a record")
                .doesNotContain("Warning:");
        assertThat(read("users", " -f %p/%k\\n").lines().distinct()).hasSize(60);
        assertThat(ok(keys, "produce users -k : -Z").err())
                .containsOnlyOnce("warning")
                .contains("--partitioner librdkafka");
        assertThat(tombstoneInConsole("java")).contains("choose the partitioner librdkafka");
    }

    private static String tombstoneInConsole(String partitioner) {
        String next = visitor.submit("/topics/users/records", "key=user-1&tombstone=1&partitioner=" + partitioner)
                .headers()
                .firstValue("location")
                .orElseThrow();
        return visitor.get(next).body();
    }

    @Test
    void warnsOnceOfRecordsThatHaveExpired() {
        String fresh = "{\"value\": 1, \"timestamp\": " + System.currentTimeMillis() + "}\n";
        assertThat(ok(fresh, "produce old --json").err()).doesNotContain("warning");
        assertThat(ok(fresh + "{\"value\": 1, \"timestamp\": 5}\n".repeat(2), "produce old --json")
                        .err())
                .containsOnlyOnce("warning")
                .contains("line 2", "retention");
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
        Await.until("the registry answers in time", () -> ok("{}\n", "produce counts")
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
