package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.queues.DeadLetterQueue;
import io.flotilla.client.queues.Redrive;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Partitioner;
import io.flotilla.client.records.Partitioning;
import io.flotilla.client.records.Producer;
import io.flotilla.testing.Await;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.DeadLetterHeaders;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.flotilla.wire.text.Uuids;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Sends dead letters back with the command and the console. Each test has a group and a topic, which {@code @} stands for. */
@Tag("ci")
class RedriveTest {
    /** The tag of the tests that run in the cluster with ACLs. */
    private static final String ACLS = "acls";

    private static ConsoleFixture open;
    private static ConsoleFixture guarded;

    private final CommandFixture cli = new CommandFixture() {};
    private ConsoleFixture fixture;
    private KafkaClient client;
    private String name = "";
    private String topicId = "";

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        Map<String, String> settings = new HashMap<>(Map.of(
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1",
                "share.coordinator.state.topic.num.partitions", "1",
                "group.share.min.record.lock.duration.ms", "1000",
                "group.share.min.heartbeat.interval.ms", "100",
                "group.share.heartbeat.interval.ms", "100"));
        open = new ConsoleFixture(dir.resolve("open"), false, settings);
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("allow.everyone.if.no.acl.found", "true");
        guarded = new ConsoleFixture(dir.resolve("guarded"), false, settings);
    }

    @AfterAll
    static void stop() {
        open.close();
        guarded.close();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @BeforeEach
    void createQueue(TestInfo test) {
        fixture = test.getTags().contains(ACLS) ? guarded : open;
        client = KafkaClient.connect(fixture.bootstrap(), 30_000);
        name = test.getTestMethod().orElseThrow().getName();
        succeeds("topic create @ -p 2");
        topicId = Uuids.text(client.topic(name, false).topicId());
        succeeds("topic create dlq.@ -p 1 -c errors.deadletterqueue.group.enable=true");
        succeeds("group alter @ -c errors.deadletterqueue.topic.name=dlq.@ -c share.auto.offset.reset=earliest");
        succeeds("group seek @ --create share --topic @ --to-start");
    }

    @Test
    void sendsOnlyItsOwnLettersAndEachOnce() {
        produce(name, Stream.of(job("a"), job("b"), job("c")));
        produce(
                "dlq." + name,
                Stream.of(
                        letter(name, 2, null),
                        letter("other", 1, null),
                        letter(name, 0, "a"),
                        letter(name, 2, null),
                        letter(name, -1, "junk")));
        succeeds("group seek audit --create consumer --topic @ --to-end");

        assertThat(succeeds("group redrive @"))
                .contains("to send 2 jobs", "these jobs too: audit", "--allow-duplicates");
        assertThat(run("group redrive @ --yes --to @")).isOne();
        assertThat(run("group redrive @ --yes")).isOne();
        assertThat(cli.err()).contains("these jobs too: audit", "--allow-duplicates");
        assertThat(jobsFrom(3)).isEmpty();
        assertThat(succeeds("group list")).doesNotContain(name + ".flotilla-redrive");

        assertThat(succeeds("group redrive @ --yes --allow-duplicates")).containsPattern("2 +0 +0 +1\nSent 2 jobs");
        assertThat(run("group delete --regex @.* --yes")).isZero();
        assertThat(succeeds("group redrive @ --yes")).contains("no dead letters");
        assertThat(jobsFrom(3)).containsExactly("c", "a");
        assertThat(succeeds("consume @ --partition 1 --offset 3 -n 1 --json")).contains("trace");
    }

    @Test
    void writesToNoTopicThatTheGroupHasNotRead() throws IOException {
        succeeds("topic create payouts -p 2");
        produce(
                "dlq." + name,
                Stream.of(letter(name, 50, "a"), letter(name, "payouts", 0, "made up"), letter(name, 51, "b")));
        ConsoleFixture.Visitor visitor = fixture.visitor(fixture.startConsole(Map.of()));

        assertThat(succeeds("group redrive @")).contains("Not sent: 1 letter", "will stop");
        assertThat(run("group redrive @ --yes --unverified send")).isOne();
        assertThat(cli.err()).contains("names payouts-1", "Stopped after 1 job");
        assertThat(visitor.submit("/group/dead-letters?id=" + name, "confirm=" + name)
                        .body())
                .contains("has not read");
        succeeds(cli.err()
                .replaceAll("(?s).*`flotilla (group seek.*?)`.*", "$1")
                .replace("GROUP", "@.flotilla-redrive"));
        succeeds("group redrive @ --yes");

        assertThat(jobsFrom(0)).containsExactly("a", "b");
        assertThat(succeeds("consume payouts --from-beginning --until-end")).isEmpty();
    }

    @Test
    void copiesFromNoTopicThatTheGroupHasNotRead() {
        succeeds("topic create salaries -p 2");
        produce("salaries", Stream.of(job("secret")));
        produce("dlq." + name, Stream.of(letter(name, "salaries", 0, null)));

        assertThat(run("group redrive @ --yes --to @ --unverified send")).isOne();
        assertThat(succeeds("consume @ --from-beginning --until-end")).isEmpty();
        assertThat(succeeds("group redrive @ --yes --to salaries --unverified send"))
                .contains("Sent 1 job");
    }

    @Test
    void warnsOfTheWrongPartitionerAndTakesTheOther() {
        deadJobs(List.of("a"));
        succeeds("topic create keyed -p 7");
        try (Producer producer = new Producer(client, "keyed", (short) -1, Compression.NONE)) {
            producer.partitionBy(Partitioning.LIBRDKAFKA);
            producer.add(new NewRecord(job("").key(), new byte[1], List.of(), null, null));
            producer.flush();
        }

        assertThat(succeeds("group redrive @ --to keyed")).contains("--partitioner librdkafka");
        assertThat(succeeds("group redrive @ --to keyed --partitioner librdkafka --yes"))
                .doesNotContain("not match");
        assertThat(succeeds("consume keyed --from-beginning --until-end --format %p"))
                .matches("(\\d)\\s*\\1\\s*");
    }

    @Test
    void followsLibrdkafkasKeysInAnotherTopic() {
        assertPlacement(Partitioning.LIBRDKAFKA, "", Partitioning.LIBRDKAFKA);
    }

    @Test
    void followsJavasKeysInAnotherTopic() {
        assertPlacement(Partitioning.JAVA, "", Partitioning.JAVA);
    }

    @Test
    void prefersANamedPartitioner() {
        assertPlacement(Partitioning.LIBRDKAFKA, " --partitioner java", Partitioning.JAVA);
    }

    private void assertPlacement(Partitioning theirs, String option, Partitioning expected) {
        deadJobs(List.of("a"));
        String topic = name + "-keyed";
        succeeds("topic create " + topic + " -p 7");
        try (Producer producer = new Producer(client, topic, (short) -1, Compression.NONE)) {
            producer.partitionBy(theirs);
            for (int i = 0; i < 20; i++) {
                producer.add(new NewRecord(("other " + i).getBytes(UTF_8), new byte[1], List.of(), null, null));
            }
            producer.flush();
        }

        succeeds("group redrive @ --yes --to " + topic + option);

        int partition = new Partitioner(expected, 7, 0).partition(job("").key());
        assertThat(succeeds("consume " + topic + " --from-beginning --until-end --format %p:%s\\n"))
                .contains(partition + ":a\n");
    }

    @Test
    void usesTheCopyWhereTheOriginalIsGoneOrAnotherRecord() {
        produce(name, Stream.of(job("a"), job("b"), job("c"), job("of a re-created topic")));
        NewRecord madeUp = new NewRecord(
                (name + ":" + name + ":1:2").getBytes(UTF_8),
                new byte[0],
                letter(name, 2, null).headers(),
                0,
                null);
        produce(
                "dlq." + name,
                Stream.of(
                        letter(name, 0, "a"),
                        letter(name, 1, null),
                        madeUp,
                        letter(name, 3, "d"),
                        letter(name, 99, "e")));
        succeeds("topic trim @ --partition 1 --before-offset 3");

        assertThat(loses("group redrive @ --yes")).contains("Without headers: 3 jobs", "Skipped: 2 letters");
        assertThat(jobsFrom(4)).containsExactly("a", "d", "e");
    }

    @Test
    void aWorkerGetsNoMoreRedrivenJobsThanItAsksFor() throws Exception {
        produce("dlq." + name, IntStream.range(50, 90).mapToObj(offset -> letter(name, offset, "job")));
        succeeds("group redrive @ --yes");

        assertThat(answer(40, AcknowledgeType.ACCEPT)).allMatch(polled -> polled <= 5);
    }

    @Test
    void aTopicWithANewIdSuppliesOnlyTheRecordsThatFailed() throws Exception {
        succeeds("group alter @ -c errors.deadletterqueue.copy.record.enable=false");
        long time = System.currentTimeMillis() - 60_000;
        reject(jobAt(time, "restored"), jobAt(time, "lost"), jobAt(time, "daily"));
        recreateTopic();
        produce(name, Stream.of(jobAt(time, "restored"), jobAt(time, "succeeded"), jobAt(time + 1, "daily")));

        assertThat(succeeds("consume dlq.@ --from-beginning -n 1 --json"))
                .contains(topicId)
                .doesNotContain("restored");
        assertThat(loses("group redrive @ --yes")).contains("Skipped: 2 letters");
        assertThat(jobsFrom(3)).containsExactly("restored");
    }

    @Test
    void aReusedOffsetOfTheSameTopicIsNotSent() {
        produce(name, Stream.of(job("written after a forced recovery")));
        List<RecordHeader> headers = new ArrayList<>(letter(name, 0, null).headers());
        Record lost = new Record(0, 0, null, Unpooled.EMPTY_BUFFER, List.of());
        headers.add(RecordHeader.of(DeadLetterHeaders.CHECKSUM, DeadLetterHeaders.checksum(lost)));
        produce("dlq." + name, Stream.of(new NewRecord(null, null, headers, 0, null)));

        assertThat(loses("group redrive @ --yes --unverified send")).contains("Skipped: 1 letter", "Sent 0 jobs");
    }

    @Test
    void aJobThatDiedOnAPrimaryAndOnItsStandbyIsSentOnce() {
        produce(name, Stream.of(new NewRecord(null, null, List.of(), 1, 7L)));
        String checksum = DeadLetterHeaders.checksum(new Record(0, 7, null, null, List.of()));
        for (String cluster : List.of("the primary's id", topicId)) {
            topicId = cluster;
            List<RecordHeader> headers = new ArrayList<>(letter(name, 0, null).headers());
            headers.add(RecordHeader.of(DeadLetterHeaders.CHECKSUM, checksum));
            produce("dlq." + name, Stream.of(new NewRecord(null, null, headers, 0, null)));
        }

        assertThat(succeeds("group redrive @ --yes")).contains("Sent 1 job.");
    }

    @Test
    void anOlderLetterWithoutACopyWaitsForADecision() {
        topicId = "";
        produce(name, Stream.of(job("a"), job("b"), job("c")));
        produce("dlq." + name, Stream.of(letter(name, 0, "a"), letter(name, 1, null)));

        assertThat(succeeds("group redrive @")).contains("not sent: 1 letter", "--unverified send");
        assertThat(run("group redrive @ --yes")).isOne();
        assertThat(cli.err()).contains("letter at offset 1", "--unverified skip", "Stopped after 1 job");
        succeeds("group redrive @ --yes --unverified send");
        produce("dlq." + name, Stream.of(letter(name, 2, null)));
        succeeds("group redrive @ --yes --unverified skip");

        assertThat(jobsFrom(3)).containsExactly("a", "b");
        assertThat(succeeds("group redrive @")).contains("no dead letters");
    }

    @Test
    void aCopyKeepsItsHeadersEvenIfTheyLookLikeTheBrokers() throws Exception {
        reject(new NewRecord(null, null, List.of(RecordHeader.of(DeadLetterHeaders.TOPIC, "elsewhere")), 1, null));
        recreateTopic();

        assertThat(succeeds("group redrive @ --yes")).contains("Sent 1 job").doesNotContain("Without headers");
        assertThat(succeeds("consume @ --from-beginning -n 1 --json")).contains("\"__dlq.errors.topic\"", "elsewhere");
    }

    @Test
    void aGroupThatReadsAbortedRecordsGetsEachJobOnceAfterAnAbort() {
        abortAndRedrive("read_uncommitted");
    }

    @Test
    void aGroupThatSkipsAbortedRecordsGetsEachJobOnceAfterAnAbort() {
        abortAndRedrive("read_committed");
    }

    private void abortAndRedrive(String isolation) {
        succeeds("group alter @ -c share.isolation.level=" + isolation);
        String large = "x".repeat(2_000);
        produce(
                "dlq." + name,
                Stream.of(
                        letter(name, 50, "a"), letter(name, 51, "a"), letter(name, 52, large), letter(name, 53, "a")));
        Redrive.Options options =
                new Redrive.Options(name, Partitioning.JAVA, false, false, Redrive.Unverified.STOP, false);
        try (Redrive first = new Redrive(client, DeadLetterQueue.of(client, name), options, warning -> {})) {
            // The redrive has read the old limit, so it fails in the middle of its transaction.
            succeeds("topic alter @ -c max.message.bytes=1000");
            assertThatThrownBy(first::step).hasMessageContaining("MESSAGE_TOO_LARGE");
        }
        succeeds("topic alter @ -c max.message.bytes=8000");
        succeeds("group redrive @ --yes");

        assertThat(succeeds("consume @ --from-beginning --until-end --isolation " + isolation)
                        .lines())
                .containsExactly("a", "a", large, "a");
    }

    @Test
    void theCommandAndTheConsoleSayThatLocksKeepExpiring() throws Exception {
        succeeds("group alter @ -c share.record.lock.duration.ms=1000");
        produce(name, Stream.of(job("a"), job("b")));
        try (KafkaShareConsumer<String, String> worker = worker()) {
            Await.until(
                    "the worker has the jobs",
                    () -> !worker.poll(Duration.ofMillis(100)).isEmpty());
            Await.until("the command warns", () -> succeeds("group describe @").contains("Locks keep expiring"));
        }
        assertThat(fixture.visitor(fixture.startConsole(Map.of()))
                        .get("/group?id=" + name)
                        .body())
                .contains("Locks keep expiring", "record_limit");
    }

    @Test
    void aSecondRedriveStopsTheFirstAndSendsTheRest() {
        List<String> jobs =
                deadJobs(IntStream.range(0, 1_200).mapToObj(Integer::toString).toList());
        try (Redrive first = redrive()) {
            first.step();
            try (Redrive second = redrive()) {
                assertThatThrownBy(first::step).hasMessageContaining("another redrive");
                second.step();
            }
        }

        assertThat(succeeds("group redrive @ --yes")).contains("Sent 200 jobs");
        assertThat(jobsFrom(jobs.size())).isEqualTo(jobs);
    }

    @Test
    void aRepeatedLetterIsSkippedAlsoWithoutItsOriginalAndInTheNextRun() {
        produce("dlq." + name, Stream.of(letter(name, 50, "a"), letter(name, 50, "a")));
        succeeds("group redrive @ --yes");
        produce("dlq." + name, Stream.of(letter(name, 50, "a"), letter(name, 50, "of a re-created topic")));
        succeeds("group redrive @ --yes");

        assertThat(jobsFrom(0)).containsExactly("a", "of a re-created topic");
    }

    @Test
    void aRefusedWriteAbortsThePosition() {
        produce(
                "dlq." + name,
                Stream.of(
                        new NewRecord(null, new byte[1], letter(name, 50, null).headers(), 0, null)));
        succeeds("topic alter @ -c cleanup.policy=compact");

        assertThat(run("group redrive @ --yes --allow-compacted")).isOne();
        assertThat(succeeds("group redrive @ --allow-compacted")).contains("to send 1 job");
    }

    @Test
    void stopsBeforeRetentionCouldDeleteItsJobs() {
        List<String> jobs = deadJobs(List.of("a".repeat(20_000), "b".repeat(20_000), "c".repeat(20_000)));
        succeeds("topic alter @ -c retention.bytes=100000 --yes");

        assertThat(run("group redrive @ --yes")).isOne();
        assertThat(cli.err()).contains("half of the retention.bytes", "Stopped after 2 jobs");

        succeeds("group redrive @ --yes");
        assertThat(jobsFrom(3)).isEqualTo(jobs);
    }

    @Test
    void stopsBeforeAJobThatIsTooLarge() {
        List<String> jobs = deadJobs(
                List.of("small", new Random(1).ints(1_000).boxed().toList().toString()));
        succeeds("topic alter @ -c max.message.bytes=1000");
        succeeds("group alter @ -c share.isolation.level=read_uncommitted");

        assertThat(run("group redrive @ --yes")).isOne();
        assertThat(cli.err()).contains("letter at offset 1", "--to-offset 2", "Stopped after 1 job", "read_committed");

        // The large job fits only when compressed.
        succeeds("topic alter @ -c max.message.bytes=8000");
        succeeds("group redrive @ --yes");
        assertThat(jobsFrom(2)).isEqualTo(jobs);
    }

    @Test
    void largeOriginalsTakeSeveralTransactions() {
        List<String> jobs = deadJobs(
                IntStream.range(0, 11).mapToObj(i -> i + "x".repeat(900_000)).toList());

        succeeds("group redrive @ --yes");
        assertThat(jobsFrom(jobs.size()).equals(jobs)).isTrue();
        assertThat(succeeds("group redrive @")).contains("no dead letters");
    }

    @Test
    void refusesUnfitTargets() {
        produce("dlq." + name, Stream.of(letter(name, 0, "a")));
        succeeds("topic delete @");
        succeeds("topic create latest -p 3 -c cleanup.policy=compact");
        Map.of(
                        "@",
                        "does not exist",
                        "@ --to dlq.@",
                        "the dead-letter topic itself",
                        "@ --to latest",
                        "is compacted",
                        "typo",
                        "no group typo")
                .forEach((arguments, problem) -> {
                    assertThat(run("group redrive --yes " + arguments)).isOne();
                    assertThat(cli.err()).contains(problem);
                });

        succeeds("group redrive @ --yes --to latest --allow-compacted");
        assertThat(succeeds("consume latest --from-beginning --until-end")).isEqualTo("a\n");
    }

    @Test
    @Tag(ACLS)
    void namesEachMissingRightAndWritesNothingUntilItHasAll() throws Exception {
        succeeds("group alter @ -c errors.deadletterqueue.copy.record.enable=false");
        reject(job("a"));
        for (String resource : List.of(
                "topic @",
                "topic dlq.@",
                "group @",
                "group @.flotilla-redrive",
                "transactional-id @.flotilla-redrive")) {
            succeeds("acl create --user somebody --operation ALL --" + resource);
        }
        for (String right : List.of(
                "DESCRIBE_CONFIGS --group @",
                "WRITE --transactional-id @.flotilla-redrive",
                "READ --topic dlq.@",
                "READ --group @.flotilla-redrive",
                "READ --topic @",
                "DESCRIBE_CONFIGS --topic @",
                "WRITE --topic @")) {
            String grant = "acl create --user ANONYMOUS --operation " + right.replace("@", name);
            assertThat(run("group redrive @ --yes")).isOne();
            assertThat(cli.err()).contains(grant);
            succeeds(grant);
        }

        assertThat(succeeds("group redrive @ --yes")).contains("Without DESCRIBE on the group");
        assertThat(succeeds("consume @ --from-beginning --until-end --isolation read_uncommitted"))
                .isEqualTo("a\na\n");
    }

    @Test
    @Tag(ACLS)
    void warnsOfReadersThatTheUserCannotSee() throws Exception {
        reject(job("a"));
        succeeds("group seek billing --create consumer --topic @ --to-end");
        assertThat(succeeds("group redrive @")).contains("too: billing").doesNotContain("cannot see");
        ConsoleFixture.Visitor visitor = fixture.visitor(fixture.startConsole(Map.of()));
        String warning = "Groups that you cannot see, or readers without a group, may read " + name;

        // First the group is listed but not described, then not even listed.
        List<String> denials = List.of("--group billing", "--cluster");
        succeeds("acl create --user ANONYMOUS --operation ALL --cluster");
        try {
            for (String resource : denials) {
                succeeds("acl create --user ANONYMOUS --deny --operation DESCRIBE " + resource);
                assertThat(List.of(
                                succeeds("group redrive @"),
                                visitor.get("/group/dead-letters?preview=1&id=" + name)
                                        .body()))
                        .allSatisfy(
                                preview -> assertThat(preview).contains(warning).doesNotContain("billing"));
            }
        } finally {
            try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", fixture.bootstrap()))) {
                var denied = new AccessControlEntryFilter(null, null, AclOperation.ANY, AclPermissionType.DENY);
                admin.deleteAcls(List.of(new AclBindingFilter(ResourcePatternFilter.ANY, denied)))
                        .all()
                        .get();
            }
        }
    }

    @Test
    void theConsoleCountsListsAndRedrives() throws IOException {
        produce(name, Stream.of(job("<b>")));
        produce("dlq." + name, Stream.of(letter(name, 0, "<b>"), letter("other", 0, "not ours")));
        succeeds("group seek @ --to-end");
        ConsoleFixture.Visitor visitor = fixture.visitor(fixture.startConsole(Map.of()));
        String page = "/group/dead-letters?id=" + name;

        assertThat(succeeds("group describe @ --json")).containsPattern("\"dead\": ?1");
        assertThat(visitor.get("/group?id=" + name).body()).contains("<dt>Dead</dt><dd>1</dd>");
        assertThat(visitor.get(page + "&preview=1").body())
                .contains("Offset rejected by client.", "&lt;b&gt;", "This sends 1 job")
                .doesNotContain("not ours");
        assertThat(visitor.submit(page, "confirm=wrong").statusCode()).isEqualTo(400);
        assertThat(jobsFrom(1)).isEmpty();

        MemoryPool memory = fixture.broker().memory().pool(Pool.REDRIVES);
        memory.setLimit(Redrive.HEAP_BYTES - 1);
        assertThat(visitor.submit(page, "confirm=" + name).body()).contains("memory pool redrives is full");
        assertThat(jobsFrom(1)).isEmpty();
        memory.setLimit(null);

        visitor.submit(page, "confirm=" + name);
        assertThat(memory.usedBytes()).isZero();
        assertThat(jobsFrom(1)).containsExactly("<b>");
        assertThat(visitor.get(page).body()).contains("No dead letters");
        assertThat(visitor.get("/group?id=" + name).body()).contains("<dt>Ready</dt><dd>", "<dt>Dead</dt><dd>0</dd>");
    }

    @Test
    void theConsoleRepeatsRecordsOnlyOnceTheUserAcceptsThat() throws IOException {
        deadJobs(List.of("a"));
        succeeds("group seek reports --create consumer --topic @ --to-end");
        ConsoleFixture.Visitor visitor = fixture.visitor(fixture.startConsole(Map.of()));
        String page = "/group/dead-letters?id=" + name;

        assertThat(visitor.get(page + "&preview=1").body()).contains("name=\"duplicates\"");
        assertThat(visitor.submit(page, "confirm=" + name).body()).contains("these jobs too: reports");
        assertThat(jobsFrom(1)).isEmpty();
        visitor.submit(page, "duplicates=1&confirm=" + name);
        assertThat(jobsFrom(1)).containsExactly("a");
    }

    private KafkaShareConsumer<String, String> worker() {
        KafkaShareConsumer<String, String> worker = new KafkaShareConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        fixture.bootstrap(),
                        "group.id",
                        name,
                        "share.acknowledgement.mode",
                        "explicit",
                        "max.poll.records",
                        5,
                        "fetch.max.wait.ms",
                        50),
                new StringDeserializer(),
                new StringDeserializer());
        worker.subscribe(List.of(name));
        return worker;
    }

    /** Returns how many jobs each poll brought. */
    private List<Integer> answer(int jobs, AcknowledgeType outcome) throws Exception {
        List<Integer> polls = new ArrayList<>();
        try (KafkaShareConsumer<String, String> worker = worker()) {
            Await.until("all jobs are answered", () -> {
                var polled = worker.poll(Duration.ofMillis(100));
                polled.forEach(job -> worker.acknowledge(job, outcome));
                worker.commitSync();
                polls.add(polled.count());
                return polls.stream().reduce(0, Integer::sum) == jobs;
            });
        }
        return polls;
    }

    /** Produces jobs, and waits for the broker's letters about them. */
    private void reject(NewRecord... jobs) throws Exception {
        produce(name, Stream.of(jobs));
        answer(jobs.length, AcknowledgeType.REJECT);
        succeeds("consume dlq.@ --from-beginning -n " + jobs.length);
    }

    private void recreateTopic() throws Exception {
        succeeds("topic delete @");
        succeeds("topic create @ -p 2");
        assertThat(run("group redrive @ --yes")).isOne();
        assertThat(cli.err()).contains("start its workers first");
        try (KafkaShareConsumer<String, String> worker = worker()) {
            Await.until("the group reads the new topic", () -> {
                worker.poll(Duration.ofMillis(100));
                return !succeeds("group redrive @").contains("has not read");
            });
        }
    }

    private static NewRecord jobAt(long timestamp, String value) {
        return new NewRecord(null, value.getBytes(UTF_8), List.of(), 1, timestamp);
    }

    private Redrive redrive() {
        return new Redrive(
                client,
                DeadLetterQueue.of(client, name),
                new Redrive.Options(null, Partitioning.JAVA, false, false, Redrive.Unverified.STOP, false),
                warning -> {});
    }

    /** Produces jobs, and a letter without a copy for each. */
    private List<String> deadJobs(List<String> jobs) {
        produce(name, jobs.stream().map(RedriveTest::job));
        produce("dlq." + name, IntStream.range(0, jobs.size()).mapToObj(offset -> letter(name, offset, null)));
        return jobs;
    }

    private static NewRecord job(String value) {
        return new NewRecord(
                "key".getBytes(UTF_8), value.getBytes(UTF_8), List.of(RecordHeader.of("trace", "7")), 1, null);
    }

    private NewRecord letter(String group, long offset, String copy) {
        return letter(group, name, offset, copy);
    }

    private NewRecord letter(String group, String topic, long offset, String copy) {
        List<RecordHeader> headers = List.of(
                RecordHeader.of("__dlq.errors.topic", topic),
                RecordHeader.of("__dlq.errors.topic.id", topicId),
                RecordHeader.of("__dlq.errors.partition", "1"),
                RecordHeader.of("__dlq.errors.offset", Long.toString(offset)),
                RecordHeader.of("__dlq.errors.group", group),
                RecordHeader.of("__dlq.errors.message", "Offset rejected by client."));
        return copy == null
                ? new NewRecord(null, null, headers, 0, null)
                : new NewRecord(job(copy).key(), job(copy).value(), headers, 0, null);
    }

    private void produce(String topic, Stream<NewRecord> records) {
        try (Producer producer = new Producer(client, topic, (short) -1, Compression.NONE)) {
            records.forEach(producer::add);
            producer.flush();
        }
    }

    private List<String> jobsFrom(long offset) {
        return succeeds("consume @ --partition 1 --until-end --isolation read_committed --offset " + offset)
                .lines()
                .toList();
    }

    private String succeeds(String command) {
        assertThat(run(command)).as(cli::err).isZero();
        return cli.out();
    }

    /** Runs a redrive that passes letters whose jobs are gone. */
    private String loses(String command) {
        assertThat(run(command)).isOne();
        assertThat(cli.err()).contains("could not return");
        return cli.out();
    }

    private int run(String command) {
        cli.out.reset();
        cli.err.reset();
        return cli.flotilla((command.replace("@", name) + " -b " + fixture.bootstrap()).split(" "));
    }
}
