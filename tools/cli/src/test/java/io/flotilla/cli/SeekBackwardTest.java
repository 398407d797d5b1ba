package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.Position;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupPause;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.groups.Seek;
import io.flotilla.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** {@code group seek --backward-only}. Each test has a topic {@code @}, whose first partition has 5 old records and 5 new ones. */
@Tag("ci")
class SeekBackwardTest {
    private static final String BACK = " --backward-only --to-time 1h";
    private static final Duration POLL = Duration.ofMillis(50);

    private static ConsoleFixture fixture;
    private static KafkaClient client;

    private final CommandFixture cli = new CommandFixture() {};
    private String name = "";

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
        succeeds("topic create @ -p 2");
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", fixture.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 10; i++) {
                Instant time = Instant.now().minus(Duration.ofHours(i < 5 ? 2 : 0));
                var _ = producer.send(new ProducerRecord<>(name, 0, time.toEpochMilli(), null, "job"));
            }
        }
    }

    @Test
    void movesOnlyTheGroupsThatAreAhead() {
        create("@-ahead", "consumer", 9);
        create("@-behind", "consumer", 2);
        create("@-queue-ahead", "share", 9);
        create("@-queue-behind", "share", 2);
        create("other-@", "consumer", 9);

        assertThat(succeeds("group seek --regex @-.* --dry-run" + BACK)).containsPattern("-ahead +\\w+ +0 +9 +5\n");
        assertThat(offsets("@-ahead")).containsExactly(9L);
        assertThat(succeeds("group seek --regex @-.*" + BACK))
                .contains("Kept the offsets of group " + name + "-behind");

        assertThat(offsets("@-ahead")).containsExactly(5L);
        assertThat(offsets("@-behind")).containsExactly(2L);
        assertThat(offsets("@-queue-ahead")).containsExactly(5L);
        assertThat(offsets("@-queue-behind")).containsExactly(2L);
        assertThat(offsets("other-@")).containsExactly(9L);
    }

    @Test
    void aSeekByTimeMovesNoGroupIfOneWouldSkipRecords() {
        create("@-ahead", "consumer", 9);
        create("@-behind", "consumer", 2);

        assertThat(run("group seek @-ahead @-behind --to-time 1h")).isOne();
        assertThat(cli.err()).contains("--backward-only", "--yes");
        assertThat(offsets("@-ahead")).containsExactly(9L);

        assertThat(succeeds("group seek @-ahead @-behind --to-time 1h --yes --json"))
                .contains("\"group\"");

        assertThat(cli.err()).contains("-behind skips about 3 records").doesNotContain("-ahead");
        assertThat(offsets("@-behind")).containsExactly(5L);
        assertThat(succeeds("group seek @-ahead --to-start --json")).doesNotContain("\"group\"");
    }

    @Test
    void aPartitionWithoutAnOffsetGetsNone() {
        succeeds("group seek @ --create consumer --topic @ --partition 1 --to-end");

        succeeds("group seek @ --topic @" + BACK);

        assertThat(cli.err()).contains("has no offset in [" + name + "-0]");
        assertThat(offsets("@")).containsExactly(0L);
    }

    @Test
    void aQueueThatIsBehindForgetsItsLaterAcknowledgements() throws Exception {
        create("@", "share", 2);
        assertThat(work(8)).contains(9L);
        assertThat(offsets("@")).startsWith(2L);
        Await.until("no members", () -> group("@").members().isEmpty());

        succeeds("group seek @" + BACK);

        assertThat(work(8)).contains(2L, 9L);
    }

    @Test
    void aRunningGroupFailsAlone() throws Exception {
        create("@-running", "consumer", 9);
        create("@-stopped", "consumer", 9);
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", fixture.bootstrap(), "group.id", name + "-running"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of(name));
            Await.until("a record", () -> !consumer.poll(POLL).isEmpty());

            assertThat(run("group seek --regex @-.*" + BACK)).isOne();
        }

        assertThat(cli.err()).contains("add --live", "1 of 2 groups failed: " + name + "-running");
        assertThat(offsets("@-stopped")).containsExactly(5L);
    }

    @Test
    void aLiveSeekByPatternAlsoServesGroupsThatCannotPause() {
        create("@-ahead", "consumer", 9);
        create("@-behind", "consumer", 2);

        succeeds("group seek --regex @-.* --live" + BACK);

        assertThat(offsets("@-ahead")).containsExactly(5L);
        assertThat(offsets("@-behind")).containsExactly(2L);
    }

    @Test
    void aPatternLeavesOutTheGroupsOfRedrives() {
        create("@", "share", 9);
        create("@.flotilla-redrive", "consumer", 9);

        succeeds("group seek --regex @.*" + BACK);

        assertThat(offsets("@")).containsExactly(5L);
        assertThat(offsets("@.flotilla-redrive")).containsExactly(9L);
        assertThat(succeeds("group export --regex @.*")).doesNotContain("flotilla-redrive");
        succeeds("group seek @.flotilla-redrive" + BACK);
        assertThat(offsets("@.flotilla-redrive")).containsExactly(5L);
    }

    @Test
    void aSeekSaysThatItDiscardsMetadata() {
        TopicPartition partition = new TopicPartition(name, 0);
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", fixture.bootstrap(), "group.id", name),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(9, "the next is finished")));
        }

        succeeds("group seek @" + BACK);
        assertThat(cli.err()).contains("discards the metadata");

        succeeds("group seek @ --to-start");
        assertThat(cli.err()).isEmpty();
    }

    @Test
    void aLiveSeekByTimeSkipsNoRecordThatArrivesAfterItsPreview() throws Exception {
        create("@", "share", 10);
        Seek seek = Seek.plan(
                client,
                group("@"),
                group("@").claimed(),
                new Position.Time(Instant.now().plus(Duration.ofHours(1))));
        assertThat(seek.preview(true).isHarmless()).isTrue();
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", fixture.bootstrap()), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(name, 0, null, "late")).get();
        }

        seek.applyLive(new GroupPause.Wait(Duration.ofSeconds(30), what -> {}));

        assertThat(offsets("@")).containsExactly(10L);
    }

    @Test
    void aPatternWithoutAMatchFails() {
        assertThat(run("group seek --regex @" + BACK)).isOne();
        assertThat(cli.err()).contains("no group with offsets matches");
    }

    /** Receives so many different jobs, and finishes all but the one at offset 2. */
    private List<Long> work(int jobs) throws Exception {
        List<Long> received = new ArrayList<>();
        try (var worker = new KafkaShareConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        fixture.bootstrap(),
                        "group.id",
                        name,
                        "share.acknowledgement.mode",
                        "explicit"),
                new StringDeserializer(),
                new StringDeserializer())) {
            worker.subscribe(List.of(name));
            Await.until(jobs + " jobs", () -> {
                worker.poll(POLL).forEach(job -> {
                    received.add(job.offset());
                    worker.acknowledge(job, job.offset() == 2 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                });
                return received.stream().distinct().count() == jobs;
            });
            worker.commitSync();
        }
        return received;
    }

    private void create(String group, String type, int offset) {
        succeeds("group seek %s --create %s --topic @ --partition 0 --to-offset %d".formatted(group, type, offset));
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
