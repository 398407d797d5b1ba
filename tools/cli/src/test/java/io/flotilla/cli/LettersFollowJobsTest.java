package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.cli.TeamCluster.Run;
import io.flotilla.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** What backups, trims, limits and revoked rights do to failed jobs. Each test has a topic and a group, which {@code @} stands for. */
@Tag("ci")
class LettersFollowJobsTest {
    private static final String COPIES = "__dlq.@..@";
    private static final String REJECTIONS = "__rej.@..@";
    private static final int DELIVERY_LIMIT = 2;
    private static final int LARGE_BYTES = 2 << 20;

    @TempDir
    static Path dir;

    private static TeamCluster cluster;
    private String name = "";

    @BeforeAll
    static void start() throws Exception {
        cluster = new TeamCluster(dir);
        cluster.admin("user create billing --out DIR/billing.properties");
        cluster.admin("acl create --user billing --operation ALL --prefixed --group billing.");
        cluster.admin("acl create --user billing --operation ALL --prefixed --transactional-id billing.");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void createQueue(TestInfo test) {
        name = "billing." + test.getTestMethod().orElseThrow().getName();
        succeeds("topic create @ -p 2 -c max.message.bytes=" + 2 * LARGE_BYTES);
        succeeds("group seek @ --create share --topic @ --to-start");
        succeeds("group alter @ -c share.delivery.count.limit=" + DELIVERY_LIMIT);
    }

    @Test
    void theTopicFollowsItsSourceAndTakesNoSetting() throws Exception {
        succeeds("topic alter @ -c backup.enable=false --yes");
        fail(0, "job");
        assertThat(run("admin", "backup verify " + COPIES).text()).contains("is not saved");

        succeeds("topic alter @ -c remote.storage.enable=true --yes");
        cluster.awaitBackup();
        assertThat(succeeds("backup verify @")).contains("in 3 partitions");
        for (String change : List.of("-c retention.ms=1", "-c deletion.protection=true", "--partitions 2")) {
            assertThat(run("admin", "topic alter " + COPIES + " --yes " + change)
                            .text())
                    .contains("no settings of its own");
        }
        assertThat(run("admin", "topic create __dlq.@..other -c retention.ms=1").text())
                .contains("no settings of its own");
    }

    @Test
    void aTeamUndeletesItsTopicWithTheLetters() throws Exception {
        cluster.admin("cluster config set remote.storage.delete.delay.ms=3600000");
        fail(0, "failed");
        reject(1, "rejected");
        cluster.awaitBackup();
        succeeds("topic delete @ --yes --force");

        succeeds("topic restore @");

        assertThat(succeeds("group redrive @ --yes")).contains("Sent 2 jobs");
    }

    @Test
    void aRejectedJobReturnsUntilItsTopicLosesIt() throws Exception {
        reject(0, "old");
        reject(0, "new");
        assertThat(read(REJECTIONS)).doesNotContain("old", "new");

        succeeds("topic trim @ --partition 0 --before-offset 1 --yes");
        awaitLetters(REJECTIONS, 1);

        assertThat(succeeds("group redrive @ --yes")).contains("Sent 1 job");
        assertThat(work(1, ACCEPT)).containsExactly("new");
    }

    @Test
    void aTrimErasesTheLettersOfItsRecordsOnly() throws Exception {
        fail(0, "erased");
        fail(0, "kept");

        assertThat(succeeds("topic trim @ --partition 0 --before-offset 1 --dry-run"))
                .contains("erases 1 dead letter");
        assertThat(read(COPIES)).contains("erased");
        succeeds("topic trim @ --partition 0 --before-offset 1 --yes");

        assertThat(read(COPIES)).isEqualTo("kept\n");
    }

    @Test
    void aTrimLosesOtherJobsOnlyByChoice() throws Exception {
        fail(1, "other");
        fail(0, "erased");
        String trim = "topic trim @ --partition 0 --all --yes";

        assertThat(run("billing", trim).text()).contains("nothing was deleted", "--discard-dead-letters");
        assertThat(read("@")).contains("erased");
        assertThat(read(COPIES)).contains("other", "erased");

        succeeds(trim + " --discard-dead-letters");
        assertThat(read(COPIES)).isEmpty();
    }

    @Test
    void aProtectedTopicKeepsItsLetters() throws Exception {
        fail(0, "job");
        String owner = cluster.newMember();
        cluster.admin("acl create --user " + owner + " --operation DELETE --topic " + name);
        succeeds("topic alter @ -c deletion.protection=true");
        String trim = "topic trim @ --all --yes --ignore-groups";

        assertThat(run(owner, trim).code()).isOne();
        assertThat(read(COPIES)).contains("job");

        succeeds("topic alter @ -c deletion.protection=false --yes");
        assertThat(run(owner, trim).code()).isZero();
        assertThat(read(COPIES)).isEmpty();
    }

    @Test
    void kafkasAdminDeletesNoRecordThatHasACopy() throws Exception {
        produce(0, "done");
        work(1, ACCEPT);
        fail(0, "failed");
        reject(1, "rejected");

        try (Admin admin = Admin.create(cluster.clientProperties("billing"))) {
            assertThatThrownBy(() -> deleteRecords(admin, 0, -1)).hasCauseInstanceOf(PolicyViolationException.class);
            deleteRecords(admin, 0, 1);
            deleteRecords(admin, 1, -1);
            assertThat(read("@")).isEqualTo("failed\n");

            succeeds("topic trim " + COPIES + " --all --yes");
            deleteRecords(admin, 0, -1);
        }
        assertThat(read("@")).isEmpty();
    }

    private void deleteRecords(Admin admin, int partition, long offset) throws Exception {
        admin.deleteRecords(Map.of(new TopicPartition(name, partition), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    @Test
    void retentionSparesLettersAndTheErasureCheckCountsThem() throws Exception {
        fail(0, "job");
        assertThat(succeeds("backup verify @ --json")).doesNotContain("dead_letters");
        succeeds("topic alter @ -c retention.ms=1 --yes");
        Await.until("retention has run", () -> read("@").isEmpty());

        Await.until(
                "the check counts it", () -> succeeds("backup verify @ --json").contains("dead_letters"));
        succeeds("topic trim @ --before-time 1h --yes");
        assertThat(read(COPIES)).contains("job");

        succeeds("topic trim @ --all --yes");
        assertThat(read(COPIES)).isEmpty();
        assertThat(succeeds("backup verify @ --json")).doesNotContain("dead_letters");
    }

    @Test
    void onlyExhaustedJobsWaitAtTheBound() throws Exception {
        succeeds("topic alter @ -c retention.bytes=1000000 --yes");
        fail(0, "x".repeat(LARGE_BYTES));
        byte[] noise = new byte[LARGE_BYTES];
        new Random(1).nextBytes(noise);
        fail(0, new String(Base64.getEncoder().encode(noise), UTF_8));

        produce(1, "waits");
        work(DELIVERY_LIMIT, RELEASE);
        Await.until(
                "health says why", () -> run("admin", "cluster health").text().contains("limit of 1 MiB"));
        reject(1, "passes");
        assertThat(letters(COPIES)).isEqualTo(2);

        succeeds("topic trim " + COPIES + " --all --yes");
        Await.until("the job has its letter", () -> read(COPIES).equals("waits\n"));
    }

    @Test
    void aJobThatDoesNotFitANamedTopicStillReturnsOnce() throws Exception {
        succeeds("topic create @.dlq -p 1 -c errors.deadletterqueue.group.enable=true");
        succeeds("group alter @ -c errors.deadletterqueue.topic.name=@.dlq");
        produce(0, "r".repeat(LARGE_BYTES));
        work(1, REJECT);
        fail(1, "x".repeat(LARGE_BYTES));
        produce(0, "small");
        work(1, REJECT);
        awaitLetters("@.dlq", 3);

        assertThat(read("@.dlq")).contains("small").hasSizeLessThan(100);
        assertThat(succeeds("group redrive @ --yes")).contains("Sent 3 jobs");
    }

    @Test
    void copiesStopWithTheRightOfWhoeverAskedForThem() throws Exception {
        String user = cluster.newMember();
        String mine = "sales." + name;
        cluster.admin(
                "acl create --user " + user + " --operation READ,alter_configs --topic " + name + " --group " + name);
        cluster.admin("topic create " + mine + " -p 1 -c errors.deadletterqueue.group.enable=true");
        assertThat(run(user, "group alter @ -c errors.deadletterqueue.topic.name=" + mine)
                        .code())
                .isZero();
        assertThat(run(user, "group alter @ -c errors.deadletterqueue.copy.author=Broker%3Acluster,,groups")
                        .text())
                .contains("Only brokers set");
        produce(0, "allowed");
        work(1, REJECT);
        awaitLetters(mine, 1);

        cluster.admin("acl create --user " + user + " --deny --operation READ --topic " + name);
        succeeds("group alter @ -c share.record.lock.duration.ms=40000");
        produce(0, "secret");
        work(1, REJECT);
        fail(1, "secret");
        awaitLetters(mine, 3);

        assertThat(read(mine)).contains("allowed").doesNotContain("secret");
        assertThat(cluster.admin("group redrive " + name + " --yes")).contains("Sent 3 jobs");
    }

    private void fail(int partition, String job) throws Exception {
        long before = letters(COPIES);
        produce(partition, job);
        work(DELIVERY_LIMIT, RELEASE);
        awaitLetters(COPIES, before + 1);
    }

    private void reject(int partition, String job) throws Exception {
        long before = letters(REJECTIONS);
        produce(partition, job);
        work(1, REJECT);
        awaitLetters(REJECTIONS, before + 1);
    }

    private void awaitLetters(String topic, long count) {
        Await.until(topic + " has " + count + " letters", () -> letters(topic) == count);
    }

    /** Returns 0 while the topic does not exist. */
    private long letters(String topic) {
        Run run = run("admin", "consume " + topic + " --from-beginning --until-end");
        return run.code() == 0 ? run.text().lines().count() : 0;
    }

    private String read(String topic) {
        return cluster.admin(("consume " + topic + " --from-beginning --until-end").replace("@", name));
    }

    private void produce(int partition, String job) throws Exception {
        Map<String, Object> config = cluster.clientProperties("billing");
        config.put("max.request.size", 2 * LARGE_BYTES);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(name, partition, null, job)).get();
        }
    }

    /** Returns the job of each delivery. */
    private List<String> work(int deliveries, AcknowledgeType outcome) {
        Map<String, Object> config = cluster.clientProperties("billing");
        config.putAll(Map.of("group.id", name, "share.acknowledgement.mode", "explicit", "fetch.max.wait.ms", 50));
        List<String> jobs = new ArrayList<>();
        try (var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(name));
            Await.until("the worker gets " + deliveries + " deliveries", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(job -> {
                    jobs.add(job.value());
                    consumer.acknowledge(job, outcome);
                });
                consumer.commitSync();
                return jobs.size() >= deliveries;
            });
        }
        return jobs;
    }

    private String succeeds(String line) {
        Run run = run("billing", line);
        assertThat(run.code()).as("%s: %s", line, run.text()).isZero();
        return run.text();
    }

    private Run run(String user, String line) {
        return cluster.run(user, line.replace("@", name));
    }
}
