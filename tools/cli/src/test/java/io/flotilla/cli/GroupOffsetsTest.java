package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.Groups;
import io.flotilla.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Saves, restores and deletes offsets. Each test has the topics {@code @} and {@code @-old}, with 10 records each. */
@Tag("ci")
class GroupOffsetsTest {
    private static final Duration POLL = Duration.ofMillis(50);

    private static ConsoleFixture fixture;
    private static KafkaClient client;

    private final CommandFixture cli = new CommandFixture() {};
    private String name = "";

    @TempDir
    Path files;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        fixture = new ConsoleFixture(
                dir,
                false,
                Map.of(
                        "offsets.topic.num.partitions", "1",
                        "share.coordinator.state.topic.num.partitions", "1",
                        "group.initial.rebalance.delay.ms", "0",
                        "group.share.min.heartbeat.interval.ms", "100",
                        "group.share.heartbeat.interval.ms", "100"));
        client = KafkaClient.connect(fixture.bootstrap(), 30_000);
    }

    @AfterAll
    static void stop() {
        client.close();
        fixture.close();
    }

    @BeforeEach
    void createTopic(TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName();
        succeeds("topic create @ @-old -p 1");
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", fixture.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 20; i++) {
                var _ = producer.send(new ProducerRecord<>(i < 10 ? name : name + "-old", "job"));
            }
        }
    }

    @Test
    void restoresOneGroupAndCopiesIt() throws IOException {
        create("@", "consumer", 3);
        assertThat(succeeds("group export @")).isEqualTo(name + ",0,3\n" + name + "-old,0,3\n");
        String file = file(cli.out());
        succeeds("group seek @ --to-end");

        succeeds("group seek @ --dry-run --from-file " + file);
        assertThat(offsets("@")).containsExactly(10L, 10L);
        succeeds("group seek @ -t @-old --from-file " + file);
        assertThat(offsets("@")).containsExactly(10L, 3L);
        succeeds("group seek @-copy --create share --from-file " + file);
        assertThat(offsets("@-copy")).containsExactly(3L, 3L);
    }

    @Test
    void restoresSeveralGroupsOrThoseNamed() throws IOException {
        create("@-a,b", "consumer", 3);
        create("@-queue", "share", 4);
        String file = file(succeeds("group export --regex @-.*"));
        succeeds("group seek --regex @-.* --to-end");

        succeeds("group seek @-queue --from-file " + file);
        assertThat(offsets("@-queue")).containsExactly(4L, 4L);
        assertThat(offsets("@-a,b")).containsExactly(10L, 10L);
        succeeds("group seek --from-file " + file);
        assertThat(offsets("@-a,b")).containsExactly(3L, 3L);
    }

    @Test
    void oneWrongLineMovesNoGroup() throws IOException {
        create("@-a", "consumer", 3);
        create("@-b", "consumer", 3);

        assertThat(run("group seek --from-file " + file("@-a,@,0,1\n@-b,@,0,11")))
                .isOne();
        assertThat(cli.err()).contains("has no offset 11");
        assertThat(run("group seek --from-file " + file("@-a,@,0,1\n@-b,@,1,1")))
                .isOne();
        assertThat(cli.err()).contains("no partition 1");

        assertThat(offsets("@-a")).containsExactly(3L, 3L);
    }

    @Test
    void aDeletedOffsetBecomesTheStart() throws IOException {
        create("@", "consumer", 9);
        succeeds("topic trim @ --before-offset 5");

        succeeds("group seek @ --from-file " + file("@,0,2"));

        assertThat(cli.err()).contains("no longer has offset 2; it starts at 5");
        assertThat(offsets("@")).containsExactly(5L, 9L);
    }

    @Test
    void aRunningGroupLosesOnlyTheTopicThatItLeft() throws Exception {
        create("@", "consumer", 9);
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", fixture.bootstrap(), "group.id", name),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of(name));
            Await.until("a record", () -> !consumer.poll(POLL).isEmpty());
            consumer.commitSync();
            String command = "group delete-offsets @ --topic @-old";
            assertThat(succeeds("group explain @")).contains(command.replace("@", name));

            assertThat(run(command + ",@")).isOne();
            assertThat(cli.err()).contains("still subscribe");
            assertThat(offsets("@")).containsExactly(10L, 9L);
            succeeds(command);

            assertThat(group("@").topics()).containsExactly(name);
            assertThat(run(command)).isOne();
            assertThat(cli.err()).contains("has no offsets in topic");
        }
    }

    @Test
    void aShareGroupLosesATopicOnceItHasNoMembers() throws Exception {
        create("@", "share", 9);
        try (var worker = new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", fixture.bootstrap(), "group.id", name),
                new StringDeserializer(),
                new StringDeserializer())) {
            worker.subscribe(List.of(name));
            Await.until("a job", () -> !worker.poll(POLL).isEmpty());

            assertThat(run("group delete-offsets @ -t @-old")).isOne();
            assertThat(cli.err()).contains("it has members; stop them first");
        }
        Await.until("no members", () -> group("@").members().isEmpty());

        succeeds("group delete-offsets @ -t @-old");

        assertThat(group("@").topics()).containsExactly(name);
    }

    private void create(String group, String type, int offset) {
        succeeds("group seek %s --create %s --topic @,@-old --to-offset %d".formatted(group, type, offset));
    }

    private String file(String text) throws IOException {
        return Files.writeString(files.resolve("offsets.csv"), text.replace("@", name))
                .toString();
    }

    private Group group(String id) {
        return new Groups(client).describe(id.replace("@", name));
    }

    private List<Long> offsets(String id) {
        return group(id).partitions().stream()
                .map(Group.Progress::offset)
                .filter(Objects::nonNull)
                .toList();
    }

    private String succeeds(String command) {
        assertThat(run(command)).as(cli::err).isZero();
        return cli.out();
    }

    private int run(String command) {
        cli.out.reset();
        cli.err.reset();
        return cli.flotilla((command.replace("@", name) + " -b " + fixture.bootstrap()).split(" "));
    }
}
