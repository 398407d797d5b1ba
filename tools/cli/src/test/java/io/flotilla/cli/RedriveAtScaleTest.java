package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.deletion.Trim;
import io.flotilla.client.queues.DeadLetterQueue;
import io.flotilla.client.queues.Redrive;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Producer;
import io.flotilla.client.topics.Offsets;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.DeadLetterHeaders;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.Unpooled;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Redrives many letters, with repeats and interruptions, and counts what that costs. {@code @} is a test's own group and topic. */
@Tag("ci")
@NullMarked
@SuppressWarnings("NullAway.Init") // start sets the fields
class RedriveAtScaleTest {
    private static final long TIME = System.currentTimeMillis() - 3_600_000;

    private static ConsoleFixture fixture;
    private static KafkaClient client;
    private static URI metrics;
    private static int tests;

    private String name = "";

    private record Job(int partition, int offset, int bytes) {
        byte[] value() {
            String id = partition + "@" + offset;
            return (id + " ".repeat(Math.max(0, bytes - id.length()))).getBytes(UTF_8);
        }

        NewRecord record() {
            return new NewRecord(null, value(), List.of(), partition, TIME);
        }
    }

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        String address = "127.0.0.1:" + FreePorts.one();
        metrics = URI.create("http://" + address + "/metrics");
        fixture = new ConsoleFixture(
                dir,
                false,
                Map.of(
                        "metrics.listener", address,
                        "offsets.topic.num.partitions", "1",
                        "transaction.state.log.num.partitions", "1",
                        "share.coordinator.state.topic.num.partitions", "1",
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
    void chooseName() {
        name = "queue" + ++tests + "x";
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 6, 9})
    void repeatsFarApartAreSkippedWhereverRedrivesAreInterrupted(int steps) {
        List<Job> jobs = namedQueue(1, 2_600, 0, 1);
        // The group is past the jobs, and a broker was down for an hour between their two letters.
        succeeds("group seek @ --to-end");
        produce("dlq.@", jobs.stream().map(job -> letter(job, TIME)));
        produce("dlq.@", jobs.stream().map(job -> letter(job, TIME + 3_600_000)));

        for (int run = 0; run < 2; run++) {
            try (Redrive redrive = redrive()) {
                for (int step = 0; step < steps && !redrive.isDone(); step++) {
                    redrive.step();
                }
            }
        }
        succeeds("group redrive @ --yes");

        assertEachCameBackOnce(jobs);
    }

    @Test
    void redrivesThatFenceEachOtherSendEachJobOnce() {
        List<Job> jobs = namedQueue(1, 2_000, 0, 1);
        produce("dlq.@", jobs.stream().map(job -> letter(job, TIME)));
        produce("dlq.@", jobs.stream().map(job -> letter(job, TIME + 1)));

        Stream.generate(() -> CompletableFuture.runAsync(
                        () -> IntStream.range(0, 3).forEach(attempt -> run("group redrive @ --yes")),
                        Thread::startVirtualThread))
                .limit(2)
                .toList()
                .forEach(CompletableFuture::join);
        succeeds("group redrive @ --yes");

        assertEachCameBackOnce(jobs);
    }

    @Test
    void aBuiltInTopicKeepsASentLetterOnlyWhileItsJobCanGetAnother() {
        succeeds("topic create @ -p 1");
        succeeds("group alter @ -c share.delivery.count.limit=2");
        succeeds("group seek @ --create share --topic @ --to-start");
        produce("@", Stream.of(new Job(0, 0, 0).record()));
        work(2, offset -> AcknowledgeType.RELEASE);
        awaitLetters();
        // This is what a new leader finds if the job's end was not stored.
        succeeds("group seek @ --to-start");

        assertThat(succeeds("group redrive @ --yes")).contains("Sent 1 job");
        assertThat(stored("__dlq.@..@")).hasSize(1);
        assertThat(succeeds("group list --dead-letters")).doesNotContain(name);
        work(3, offset -> offset == 0 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
        awaitLetters();
        Await.until(
                "the group is past both",
                () -> succeeds("group describe @ --json").matches("(?s).*\"offset\": ?[23].*"));

        assertThat(succeeds("group redrive @ --yes")).contains("Sent 0 jobs");
        assertThat(stored("@")).hasSize(2);
        assertThat(stored("__dlq.@..@")).isEmpty();
    }

    @Test
    void sentLettersDoNotKeepAQueueAtItsBound() {
        succeeds("topic create @ -p 1 -c retention.bytes=1000000 -c max.message.bytes=4000000");
        succeeds("group alter @ -c share.delivery.count.limit=2");
        succeeds("group seek @ --create share --topic @ --to-start");
        byte[] noise = new byte[1_500_000];
        new Random(1).nextBytes(noise);
        produce("@", Stream.of(new NewRecord(null, Base64.getEncoder().encode(noise), List.of(), 0, null)));
        work(2, offset -> AcknowledgeType.RELEASE);
        awaitLetters();
        // The start offset now stays at the job of the letter that fills the topic.
        succeeds("group seek @ --to-start");
        work(2, offset -> AcknowledgeType.RELEASE);
        Await.until("the queue is blocked", () -> succeeds("group describe @").contains("is blocked"));

        assertThat(succeeds("group redrive @ --yes")).contains("Sent 1 job");

        assertThat(new Offsets(client)
                        .at(List.of(new TopicPartition("__dlq." + name + ".." + name, 0)), new Position.Start()))
                .containsValue(1L);
    }

    @Test
    void aRejectedJobThatItsTopicHasLostDoesNotFailTheRedrive() {
        succeeds("topic create @ -p 1");
        succeeds("group seek @ --create share --topic @ --to-start");
        produce("@", Stream.of(new Job(0, 0, 0).record(), new Job(0, 1, 0).record()));
        work(2, offset -> AcknowledgeType.REJECT);
        Await.until("both have letters", () -> succeeds("group explain @").contains("The workers rejected 2"));
        Trim.plan(client, List.of(new TopicPartition(name, 0)), new Position.Offset(1))
                .deleteRecords();

        assertThat(succeeds("group redrive @ --yes")).contains("Skipped: 1 rejected job", "Sent 1 job");
        assertThat(stored("@")).containsExactly("0@1", "0@1");
    }

    /** The letters take turns among the partitions, which is the worst order for the originals. */
    @ParameterizedTest
    @CsvSource({"1, 3000, 100, 1", "12, 500, 2000, 1", "12, 1500, 100, 1", "1, 40, 500000, 1", "2, 10000, 1000, 500"})
    void aRedriveFetchesLittleTwiceAndSendsFewRequests(int partitions, int each, int bytes, int failsEvery)
            throws Exception {
        List<Job> failed = namedQueue(partitions, each, bytes, failsEvery);
        produce("dlq.@", failed.stream().map(job -> letter(job, TIME)));
        // The batch of a rare job has 16 KiB of other jobs.
        long needed = failed.size() * (250L + (failsEvery == 1 ? bytes : 16 << 10));
        double fetchedBefore = metric("flotilla_response_bytes_total{api=\"Fetch\"}");
        double requestsBefore = metric("flotilla_request_seconds_count");

        assertThat(succeeds("group redrive @ --yes")).contains("Sent " + failed.size() + " jobs");

        assertThat(metric("flotilla_response_bytes_total{api=\"Fetch\"}") - fetchedBefore)
                .isBetween(needed * 0.5, needed * 2.5);
        assertThat(metric("flotilla_request_seconds_count") - requestsBefore)
                .isLessThan(100 + failed.size() / 20.0 + needed / 200_000.0);
    }

    @Test
    void listingTheGroupsTakesNoRequestForEachQueue() throws Exception {
        succeeds("topic create @ -p 1");
        for (int i = 0; i < 20; i++) {
            succeeds("group seek @" + i + " --create share --topic @ --to-start");
        }
        ConsoleFixture.Visitor browser = fixture.visitor(fixture.startConsole(Map.of()));
        String reports = "flotilla_request_seconds_count{api=\"ListBlockedQueues\"}";
        double before = metric(reports);

        succeeds("group list --lag");
        assertThat(browser.get("/groups").body()).contains(name + 19);

        // A slow page may outlast the console's cache.
        assertThat(metric(reports) - before).isBetween(2.0, 5.0);
    }

    /** Writes jobs in batches of about 16 KiB, and returns those that fail, taking turns among the partitions. */
    private List<Job> namedQueue(int partitions, int each, int bytes, int failsEvery) {
        succeeds("topic create @ -p " + partitions);
        succeeds("topic create dlq.@ -p 1 -c errors.deadletterqueue.group.enable=true");
        succeeds("group alter @ -c errors.deadletterqueue.topic.name=dlq.@");
        succeeds("group seek @ --create share --topic @ --to-start");
        List<Job> failed = new ArrayList<>();
        int perBatch = Math.max(1, (16 << 10) / Math.max(bytes, 10));
        try (Producer producer = new Producer(client, name, (short) -1, Compression.NONE)) {
            for (int offset = 0; offset < each; offset++) {
                for (int partition = 0; partition < partitions; partition++) {
                    Job job = new Job(partition, offset, bytes);
                    producer.add(job.record());
                    if (offset % failsEvery == 0) {
                        failed.add(job);
                    }
                }
                if ((offset + 1) % perBatch == 0) {
                    producer.flush();
                }
            }
            producer.flush();
        }
        return failed;
    }

    /** Returns a letter that points to its job. */
    private NewRecord letter(Job job, long timestamp) {
        Record original = new Record(job.offset(), TIME, null, Unpooled.wrappedBuffer(job.value()), List.of());
        List<RecordHeader> headers = List.of(
                RecordHeader.of(DeadLetterHeaders.TOPIC, name),
                RecordHeader.of(DeadLetterHeaders.PARTITION, Integer.toString(job.partition())),
                RecordHeader.of(DeadLetterHeaders.OFFSET, Integer.toString(job.offset())),
                RecordHeader.of(DeadLetterHeaders.GROUP, name),
                RecordHeader.of(DeadLetterHeaders.CHECKSUM, DeadLetterHeaders.checksum(original)));
        return new NewRecord(null, null, headers, 0, timestamp);
    }

    private void assertEachCameBackOnce(List<Job> jobs) {
        List<String> expected =
                jobs.stream().map(job -> new String(job.value(), UTF_8)).toList();
        List<String> stored = stored("@");
        assertThat(stored.size()).isEqualTo(2 * jobs.size());
        assertThat(stored.subList(jobs.size(), stored.size())).isEqualTo(expected);
    }

    private void work(int deliveries, IntFunction<AcknowledgeType> byOffset) {
        Worker.answer(
                Map.of("bootstrap.servers", fixture.bootstrap()),
                name,
                name,
                deliveries,
                job -> byOffset.apply((int) job.offset()));
    }

    private void awaitLetters() {
        Await.until(
                "the letter is written",
                () -> succeeds("group list --dead-letters").contains(name));
    }

    private Redrive redrive() {
        var options = new Redrive.Options(null, null, false, false, Redrive.Unverified.STOP, false);
        return new Redrive(client, DeadLetterQueue.of(client, name), options, warning -> {});
    }

    private static double metric(String prefix) throws Exception {
        try (var page = metrics.toURL().openStream()) {
            return new String(page.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(prefix))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }
    }

    private void produce(String topic, Stream<NewRecord> records) {
        try (Producer producer = new Producer(client, topic.replace("@", name), (short) -1, Compression.NONE)) {
            records.forEach(producer::add);
            producer.flush();
        }
    }

    private List<String> stored(String topic) {
        return succeeds("consume " + topic + " --from-beginning --until-end --isolation read_committed")
                .lines()
                .toList();
    }

    private String succeeds(String command) {
        TeamCluster.Run run = run(command);
        assertThat(run.code()).as("%s: %s", command, run.text()).isZero();
        return run.text();
    }

    private TeamCluster.Run run(String command) {
        CommandFixture cli = new CommandFixture() {};
        int code = cli.flotilla((command.replace("@", name) + " -b " + fixture.bootstrap()).split(" ", -1));
        return new TeamCluster.Run(code, code == 0 ? cli.out() : cli.err());
    }
}
