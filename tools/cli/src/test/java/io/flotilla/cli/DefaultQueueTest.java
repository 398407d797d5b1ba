package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.ClosedTopic;
import io.flotilla.cli.TeamCluster.Run;
import io.flotilla.client.Position;
import io.flotilla.client.deletion.TopicDeletion;
import io.flotilla.client.deletion.Trim;
import io.flotilla.client.topics.Topics;
import io.flotilla.testing.Await;
import io.flotilla.wire.message.DescribeTopicRulesRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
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

/**
 * Queues whose groups have no settings, in a cluster with ACLs and topic rules. Each test has a topic and a group, which {@code @} stands
 * for. Its worker may only read those two.
 */
@Tag("ci")
class DefaultQueueTest {
    private static final String KEPT = "__dlq.@..@";
    private static final int DELIVERY_LIMIT = 5;
    private static final int LARGE_BYTES = 2 << 20;

    @TempDir
    static Path dir;

    private static TeamCluster cluster;

    private String name = "";
    private String group = "";
    private String worker = "";

    @BeforeAll
    static void start() throws Exception {
        cluster = new TeamCluster(dir);
        cluster.admin("user create billing --out DIR/billing.properties");
        cluster.admin("acl create --user billing --operation ALL --prefixed --group billing.");
        cluster.admin("acl create --user billing --operation ALL --prefixed --transactional-id billing.");
        Files.writeString(
                dir.resolve("rules.yaml"),
                "topic-rules: [{match: 'billing.full.*', total-partitions: 1, settings: {retention.ms: 1h..30d}}]");
        cluster.admin("apply DIR/rules.yaml --yes");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void createQueue(TestInfo test) {
        name = "billing." + test.getTestMethod().orElseThrow().getName();
        group = name;
        worker = cluster.newMember();
        succeeds("billing", "topic create @ -p 1 -c max.message.bytes=" + 2 * LARGE_BYTES);
        succeeds("billing", "group seek @ --create share --topic @ --to-start");
        succeeds("admin", "acl create --user " + worker + " --operation READ --topic @");
        succeeds("admin", "acl create --user " + worker + " --operation READ --group @");
    }

    @Test
    void aJobThatRunsOutOfDeliveriesIsCountedReportedAndReturnedWhole() throws Exception {
        String large = "x".repeat(LARGE_BYTES);
        succeeds("billing", "group alter @ -c share.dead.letters.keep=exhausted");
        produce("rejected", "small", large);
        work(1 + 2 * DELIVERY_LIMIT, job -> job.equals("rejected") ? AcknowledgeType.REJECT : AcknowledgeType.RELEASE);
        awaitDead(2);
        succeeds("billing", "topic alter @ -c retention.ms=1 --yes");
        Await.until(
                "retention has run",
                () -> succeeds("billing", "consume @ --from-beginning --until-end")
                        .isEmpty());
        succeeds("billing", "topic alter @ -c retention.ms=-1 --yes");

        assertThat(run("admin", "cluster health").code()).isNotZero();
        assertThat(run("admin", "cluster health").text()).contains("failed job");
        assertThat(succeeds("billing", "group redrive @ --yes")).contains("Sent 2 jobs");

        assertThat(work(2, job -> AcknowledgeType.ACCEPT).stream().map(String::length))
                .containsExactlyInAnyOrder("small".length(), LARGE_BYTES);
        assertThat(succeeds("admin", "group list --dead-letters")).doesNotContain(name);
        assertThat(succeeds("billing", "consume " + KEPT + " --from-beginning --until-end"))
                .isEmpty();
    }

    @Test
    void onlyThoseWhoMayReadAJobSeeItsLetter() throws Exception {
        String other = cluster.newMember();
        succeeds("admin", "acl create --user " + other + " --operation ALL --prefixed --topic __dlq.");
        succeeds("admin", "acl create --user " + other + " --operation ALL --group @");
        fail("secret");
        String consume = "consume " + KEPT + " --from-beginning --until-end";

        assertThat(succeeds(worker, consume)).contains("secret");
        assertThat(run(other, consume).text()).contains("lacks").doesNotContain("secret");
        assertThat(succeeds(other, "topic list --internal")).doesNotContain(name);
        assertThat(run("billing", "produce " + KEPT).text()).contains("WRITE");
        assertThat(run(worker, "topic trim " + KEPT + " --all --yes").text()).contains("DELETE");
    }

    @Test
    void deletingTheLettersTopicNeedsWhatDeletingItsSourceNeeds() throws Exception {
        fail("job");
        succeeds("admin", "acl create --user " + worker + " --operation READ --group @.flotilla-redrive");
        String delete = "topic delete " + KEPT + " --force --yes";

        assertThat(run(worker, delete).text()).contains("DELETE").doesNotContain("Deleted");
        succeeds("admin", "topic alter @ -c deletion.protection=true");
        assertThat(run("billing", delete).text()).contains("'" + name + "' is protected");

        succeeds(worker, "topic trim " + KEPT + " --all --yes");
        succeeds("admin", "topic alter @ -c deletion.protection=false --yes");
        succeeds("billing", delete);
    }

    @Test
    void previewsSayWhatBecomesOfTheLetters() throws Exception {
        fail("job");
        String kept = "Share group %s keeps 1 failed job of topic %1$s. ".formatted(name);

        try (var client = cluster.connect("billing")) {
            assertThat(TopicDeletion.preview(client, List.of(name)).details())
                    .contains(kept + "Deleting the topic deletes them too.");
            Trim trim = Trim.plan(client, new Topics(client).partitions(name, List.of()), new Position.End());
            assertThat(trim.preview(Clock.systemUTC()).details())
                    .contains("The trim erases 1 dead letter of share group " + name + ".");
        }
    }

    @Test
    void groupsWithLongOrSimilarIdsKeepTheirJobs() throws Exception {
        produce("job");
        succeeds("admin", "acl create --user " + worker + " --operation READ --prefixed --group @");
        List<String> suffixes = List.of("g".repeat(245), "я".repeat(44), "a_b", "a.5fb");
        for (String suffix : suffixes) {
            group = name + suffix;
            succeeds("billing", "group seek " + group + " --create share --topic @ --to-start");
            work(DELIVERY_LIMIT, any -> AcknowledgeType.RELEASE);
            awaitDead(1);
        }

        for (String suffix : suffixes) {
            assertThat(succeeds("billing", "group redrive @" + suffix + " --yes --allow-duplicates"))
                    .contains("Sent 1 job")
                    .doesNotContain("stay in");
        }
    }

    @Test
    void aRedriveFailsWhileLettersRemainThatItsUserCannotSee() throws Exception {
        fail("job");
        String other = cluster.newMember();
        succeeds("admin", "acl create --user " + other + " --operation ALL --prefixed --group @");
        String redrive = "group redrive @ --yes";

        Run refused = run(other, redrive);

        assertThat(refused.code()).isOne();
        assertThat(refused.text()).contains("dead letters remain").doesNotContain(name);
        succeeds("billing", redrive);
        assertThat(succeeds(other, redrive)).contains("no dead letters");
    }

    @Test
    void aRedriveRepeatsNoRecordForAGroupWithoutOffsets() throws Exception {
        // The brokers do not count the fetches of this client id, so only the subscription shows the reader.
        refusesWhileReading("flotilla-subscriber", reader -> reader.subscribe(List.of(name)));
    }

    @Test
    void aRedriveRepeatsNoRecordForAReaderWithoutAGroup() throws Exception {
        refusesWhileReading("job", reader -> reader.assign(List.of(new TopicPartition(name, 0))));
    }

    private void refusesWhileReading(String clientId, Consumer<KafkaConsumer<String, String>> start) throws Exception {
        fail("job");
        Map<String, Object> config = cluster.clientProperties("admin");
        config.putAll(Map.of(
                "client.id",
                clientId,
                "group.id",
                "uncommitted",
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest"));
        try (var reader = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            start.accept(reader);
            Await.until(
                    "the reader gets the job",
                    () -> !reader.poll(Duration.ofMillis(100)).isEmpty());

            assertThat(run("billing", "group redrive @ --yes").text())
                    .contains("--allow-duplicates")
                    .doesNotContain("Sent");
            assertThat(run("admin", "group redrive @ --yes").text())
                    .contains("--allow-duplicates")
                    .doesNotContain("Sent");
        }

        Await.until(
                "the reader no longer counts",
                () -> run("billing", "group redrive @ --yes").code() == 0);
    }

    @Test
    void retentionWaitsForAJobWhoseLetterWaits() throws Exception {
        blockALetter();
        succeeds("billing", "topic create @.control -p 1");
        succeeds("billing", "produce @.control");
        succeeds("billing", "topic alter @ -c retention.ms=1 --yes");
        for (int round = 0; round < 2; round++) {
            succeeds("billing", "topic alter @.control -c retention.ms=1 --yes");
            Await.until(
                    "retention has run",
                    () -> succeeds("billing", "consume @.control --from-beginning --until-end")
                            .isEmpty());
            succeeds("billing", "produce @.control");
        }

        succeeds("admin", "topic alter " + KEPT + " -c " + ClosedTopic.NAME + "=false --yes");

        awaitDead(2);
        Await.until(
                "retention goes on",
                () -> succeeds("billing", "consume @ --from-beginning --until-end")
                        .isEmpty());
        assertThat(succeeds("billing", "consume " + KEPT + " --from-beginning --until-end")
                        .length())
                .isGreaterThan(LARGE_BYTES);
    }

    @Test
    void aJobThatIsDeletedBeforeItsLetterIsNotCountedAsKept() throws Exception {
        blockALetter();

        succeeds("billing", "topic trim @ --all --yes");

        Await.until(
                "the queue goes on",
                () -> !succeeds("billing", "group describe @").contains("is closed"));
        assertThat(succeeds("admin", "group list --dead-letters")).doesNotContain(name);
        assertThat(succeeds("billing", "consume " + KEPT + " --from-beginning --until-end"))
                .isEmpty();
    }

    /** Leaves one letter, and a job that waits for its letter. */
    private void blockALetter() throws Exception {
        fail("small");
        succeeds("admin", "topic alter " + KEPT + " -c " + ClosedTopic.NAME + "=true --yes");
        produce("x".repeat(LARGE_BYTES));
        work(DELIVERY_LIMIT, any -> AcknowledgeType.RELEASE);
        Await.until(
                "the queue reports it",
                () -> succeeds("billing", "group describe @").contains("is closed"));
    }

    @Test
    void patternSubscribersGetNoLetters() throws Exception {
        fail("job");
        String pattern = ".*patternSubscribers.*";
        assertThat(succeeds("admin", "topic list --internal")).contains(KEPT.replace("@", name));
        for (String protocol : List.of("classic", "consumer")) {
            Map<String, Object> config = cluster.clientProperties("admin");
            config.putAll(Map.of("group.id", protocol, "group.protocol", protocol, "exclude.internal.topics", false));
            try (var reader = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                if (protocol.equals("classic")) {
                    reader.subscribe(Pattern.compile(pattern));
                } else {
                    reader.subscribe(new SubscriptionPattern(pattern));
                }
                Await.until("the reader has partitions", () -> {
                    reader.poll(Duration.ofMillis(100));
                    return !reader.assignment().isEmpty();
                });
                assertThat(reader.assignment()).containsExactly(new TopicPartition(name, 0));
            }
        }
    }

    @Test
    void fullTotalsKeepNoLetterOutAndCountItsTopic() throws Exception {
        fail("job");

        assertThat(run("billing", "topic create billing.full2 -p 1").text()).contains("billing.full.*");
        try (var client = cluster.connect("admin")) {
            assertThat(client.call(DescribeTopicRulesRequest.builder().build()).rules())
                    .singleElement()
                    .satisfies(rule -> assertThat(rule.partitions()).isEqualTo(2));
        }
    }

    @Test
    void lettersOutliveTheirGroupButNotTheirTopic() throws Exception {
        fail("job");
        Await.until("the group is empty", () -> run("billing", "group delete @").code() == 0);
        assertThat(succeeds("billing", "group redrive @")).contains("to send 1 job");

        succeeds("billing", "topic delete @ --yes");
        assertThat(succeeds("admin", "topic list --internal")).doesNotContain(name);
    }

    @Test
    void aRedriveRepeatsNoRecordForAGroupThatItsUserCannotSee() throws Exception {
        fail("job");
        succeeds("admin", "group seek audit --create consumer --topic @ --to-end");

        Run refused = run("billing", "group redrive @ --yes");
        assertThat(refused.code()).isOne();
        assertThat(refused.text()).contains("cannot see", "--allow-duplicates").doesNotContain("audit");
        assertThat(succeeds("billing", "consume @ --from-beginning --until-end"))
                .isEqualTo("job\n");
        assertThat(succeeds("billing", "group redrive @ --yes --allow-duplicates"))
                .contains("Sent 1 job");
    }

    @Test
    void aJobOfAnAbortedTransactionDoesNotRun() throws Exception {
        Map<String, Object> config = cluster.clientProperties("billing");
        config.put("transactional.id", name);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(name, "aborted")).get();
            producer.abortTransaction();
        }
        produce("committed");

        assertThat(work(1, job -> AcknowledgeType.ACCEPT)).containsExactly("committed");
    }

    private void fail(String job) throws Exception {
        produce(job);
        work(DELIVERY_LIMIT, any -> AcknowledgeType.RELEASE);
        awaitDead(1);
    }

    private void awaitDead(int letters) throws Exception {
        Predicate<String> counted = Pattern.compile("\"dead\": ?" + letters).asPredicate();
        Await.until(
                "the letters are written", () -> counted.test(succeeds(worker, "group describe " + group + " --json")));
    }

    private void produce(String... jobs) throws Exception {
        Map<String, Object> config = cluster.clientProperties("billing");
        config.put("max.request.size", 2 * LARGE_BYTES);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (String job : jobs) {
                producer.send(new ProducerRecord<>(name, job)).get();
            }
        }
    }

    /** Returns the job of each delivery. */
    private List<String> work(int deliveries, Function<String, AcknowledgeType> outcome) throws Exception {
        Map<String, Object> config = cluster.clientProperties(worker);
        config.putAll(Map.of("group.id", group, "share.acknowledgement.mode", "explicit", "fetch.max.wait.ms", 50));
        List<String> jobs = new ArrayList<>();
        try (var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(name));
            Await.until("the worker gets " + deliveries + " deliveries", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(job -> {
                    jobs.add(job.value());
                    consumer.acknowledge(job, outcome.apply(job.value()));
                });
                consumer.commitSync();
                return jobs.size() >= deliveries;
            });
        }
        return jobs;
    }

    private String succeeds(String user, String line) {
        Run run = run(user, line);
        assertThat(run.code()).as("%s: %s", line, run.text()).isZero();
        return run.text();
    }

    private Run run(String user, String line) {
        return cluster.run(user, line.replace("@", name));
    }
}
