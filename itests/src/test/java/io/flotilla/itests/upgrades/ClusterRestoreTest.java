package io.flotilla.itests.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.ShareConsumers;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.itests.mirror.Mirrored;
import io.flotilla.itests.objectstore.Backup;
import io.flotilla.itests.objectstore.TieredTopic;
import io.flotilla.itests.schemas.RegistryAt;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One broker loses its disk, and returns with the same properties, its cluster id included. A directory is the object store. */
@Tag("ci")
final class ClusterRestoreTest {
    /** Partition 0 of the tiered topic in the buckets of formats 3 and 4. */
    static final String[] HISTORY = Clients.numbered("history ".repeat(1000), 11);

    private static final String CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qk";

    private final RegistryAt registry = new RegistryAt(FreePorts.one());
    private Path store;
    private ProcessCluster cluster;
    private Cli cli;

    @BeforeEach
    void prepare(TestInfo test) throws IOException {
        Path directory = TestDirectory.empty(
                "cluster-restore-" + test.getTestMethod().orElseThrow().getName());
        store = Files.createDirectory(directory.resolve("store"));
        cluster = ProcessCluster.stopped(1, directory);
        cli = TieredTopic.cli(cluster);
    }

    @AfterEach
    void stop() throws IOException {
        try (ProcessCluster brokers = cluster) {
            brokers.assertLogsClean();
        }
    }

    private void start(Release release, Map<String, String> more) throws IOException {
        Map<String, String> properties = TieredTopic.brokerProperties(
                Map.of("remote.log.storage.system.enable", "true", "remote.storage.url", "file://" + store));
        properties.putAll(more);
        cluster.startBroker(1, release, properties);
        cluster.awaitReady();
    }

    private void start() throws IOException {
        start(Release.PRESENT);
    }

    private void start(Release release) throws IOException {
        start(
                release,
                Map.of(
                        "cluster.id",
                        CLUSTER_ID,
                        "schema.registry.listener",
                        registry.address(),
                        "share.coordinator.state.topic.num.partitions",
                        "2",
                        "remote.storage.sweep.interval.ms",
                        "200"));
        Backup.await(cli);
    }

    private void loseDisk() throws Exception {
        cluster.kill(1);
        cluster.wipe(1);
        start();
    }

    private void fill() throws Exception {
        fill(Release.PRESENT);
    }

    private void fill(Release release) throws Exception {
        start(release);
        register("jobs-value", "Job");
        cli.out("topic create scratch --partitions 3 --config retention.ms=5000");
        cli.out("quota create --user ann producer_byte_rate=1048576");
        cli.out("cluster config set remote.storage.delete.delay.ms=3600000");
        createJobs(new Clients(cluster.bootstrap()));
    }

    /** A fixture holds these too, so change nothing that it would contradict. */
    static void createJobs(Clients clients) throws Exception {
        Cli cli = new Cli(clients);
        cli.out("topic create jobs --partitions 2 --config backup.enable=true --config retention.ms=-1");
        clients.produce(new TopicPartition("jobs", 0), "a", "b", "c");
        cli.out("group seek billing --create consumer --topic jobs --partition 0 --to-offset 1");
        cli.out("group seek workers --create share --topic jobs --partition 0 --to-offset 2");
        Backup.await(cli);
    }

    private int register(String subject, String name) throws Exception {
        return registry.register(subject, name).orFail().get("id").asInt();
    }

    private void assertJobsResume() {
        Clients clients = new Clients(cluster.bootstrap());
        try (var billing = clients.consumer(Map.of("group.id", "billing"));
                var worker = new ShareConsumers(clients, "workers", "jobs").join()) {
            billing.assign(List.of(new TopicPartition("jobs", 0)));
            assertThat(Clients.values(Clients.poll(billing, 2))).containsExactly("b", "c");
            assertThat(worker.poll(Await.SOON))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("c");
        }
    }

    private List<Path> objects(String part) throws IOException {
        try (Stream<Path> files = Files.walk(store)) {
            return files.filter(file -> Files.isRegularFile(file)
                            && store.relativize(file).toString().contains(part))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void everythingReturnsAndADeletionCanBeUndone() throws Exception {
        fill();
        cli.out("topic create mistake --config backup.enable=true");
        Backup.await(cli);
        cli.out("topic delete mistake");
        Backup.await(cli);
        loseDisk();

        assertThat(cli.out("cluster restore"))
                .containsPattern("jobs +with records")
                .containsPattern("scratch +empty")
                .containsPattern("quotas +1 +1")
                .doesNotContain("mistake");
        assertThat(cli.out("topic list")).doesNotContain("jobs", "scratch", "_schemas");

        register("early-value", "Early");
        assertThat(cli.failure("cluster restore --yes")).contains("Schema id 1", "early-value");
        assertThat(cli.failure("topic restore jobs")).contains("Schema id 1", "--skip-schemas");
        assertThat(cli.out("topic list")).doesNotContain("jobs");
        registry.delete("early-value").orFail();

        cli.out("cluster restore --yes");
        assertThat(cli.out("cluster restore --yes"))
                .contains("restored earlier")
                .containsPattern("quotas +1 +0");
        assertThat(cli.out("topic describe scratch")).contains("retention.ms=5000");
        assertThat(register("jobs-value", "Job")).isOne();
        assertThat(register("late-value", "Late")).isGreaterThan(1_000_000);

        Backup.await(cli);
        String id = cli.json("topic describe jobs").get("id").asText();
        cli.out("topic delete jobs");
        Backup.await(cli);
        assertThat(cli.failure("topic restore jobs")).contains(id + "  deleted", "of an earlier cluster");
        cli.out("topic restore jobs --from " + id);
        assertJobsResume();
    }

    @Test
    @Tag("full")
    void aRegistryThatStartsAfterTheRestoreReusesNoId() throws Exception {
        fill();
        cluster.kill(1);
        cluster.wipe(1);
        start(Release.PRESENT, Map.of("cluster.id", CLUSTER_ID, "share.coordinator.state.topic.num.partitions", "2"));
        cli.out("cluster restore --yes");
        cluster.kill(1);
        start();

        assertThat(register("jobs-value", "Job")).isOne();
        assertThat(register("late-value", "Late")).isEqualTo(1_000_002);
        cli.out("cluster restore --yes --again");
        assertThat(register("later-value", "Later")).isEqualTo(1_000_003);
    }

    @Test
    @Tag("full")
    void aRestoreThatLosesItsBrokerCanBeRepeated() throws Exception {
        fill();
        loseDisk();
        var interrupted =
                CompletableFuture.supplyAsync(() -> cli.run("cluster restore --yes"), Thread::startVirtualThread);
        Await.until("the first log is restored", () -> cluster.log(1).contains("restored its log"));
        cluster.kill(1);
        start();
        interrupted.join();

        cli.out("cluster restore --yes");
        assertThat(cli.out("cluster restore")).containsPattern("quotas +1 +0").containsPattern("scratch +exists");
        assertThat(register("jobs-value", "Job")).isOne();
        assertJobsResume();
    }

    @Test
    @Tag("full")
    void corruptAndMissingObjectsAreNamedAndTheRestReturns() throws Exception {
        fill();
        String schemas = cli.json("topic describe _schemas").get("id").asText();
        List<Path> small = objects("-offsets/").stream()
                .sorted(Comparator.comparingLong(file -> file.toFile().length()))
                .toList();
        Path state = objects("-cluster.").get(0);
        loseDisk();
        Files.write(small.get(0), new byte[20]);
        Files.delete(small.get(1));
        for (Path object : objects(schemas)) {
            Files.delete(object);
        }

        assertThat(cli.failure("cluster restore --yes"))
                .contains(
                        store.relativize(small.get(0)).toString(),
                        store.relativize(small.get(1).getParent()).toString(),
                        "Schemas are missing",
                        schemas);
        assertThat(register("jobs-value", "Other")).isGreaterThan(100_000_000);
        assertJobsResume();

        cli.out("topic delete jobs");
        Files.write(state, new byte[20]);
        assertThat(cli.failure("cluster restore --yes --again"))
                .contains(store.relativize(state).toString());
        assertThat(cli.out("consume jobs --from-beginning --until-end").lines()).containsExactly("a", "b", "c");
    }

    @Test
    @Tag("full")
    void theBucketOfTheLastReleaseRestoresWhole() throws Exception {
        fill(Release.last());
        TieredTopic history = new TieredTopic();
        history.create(cluster);
        history.write(cluster, 0, 4 * TieredTopic.LOCAL_BYTES);
        history.awaitMostlyRemote(cluster);
        cli.out("topic create ledger --partitions 1 --config backup.enable=true");
        Clients clients = new Clients(cluster.bootstrap());
        try (var producer = clients.producer(Map.of("transactional.id", "teller"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("ledger", "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("ledger", "committed")).get();
            producer.commitTransaction();
        }
        // The commit returns before its marker is in the log.
        Await.untilAsserted(() ->
                assertThat(Mirrored.read(clients, "ledger", "read_committed")).hasSize(1));
        Backup.await(cli);
        String definitions = cli.out("export");
        loseDisk();

        assertThat(cli.failure("cluster restore --yes")).contains("topic ledger has transactions", "--newest-records");
        cli.out("cluster restore --yes --newest-records");
        assertThat(cli.out("export")).contains("scratch", "ann").isEqualTo(definitions);
        assertThat(Clients.values(clients.consumeAll("jobs"))).containsExactly("a", "b", "c");
        assertThat(Clients.values(Mirrored.read(clients, "ledger", "read_committed")))
                .containsExactly("committed");
        history.assertReadByJava(cluster);
        assertThat(register("jobs-value", "Job")).isOne();
        assertJobsResume();
    }

    @Test
    @Tag("full")
    void theBucketOfTheFirstReleaseWithBackupsRestoresWhole() throws Exception {
        FixtureFolder.unzip("format-5-bucket", store);
        start();

        assertThat(cli.run("cluster restore --yes").orFail().errors()).contains("groups may skip input");
        assertJobsResume();
    }

    @ParameterizedTest(name = "format version {0}")
    @ValueSource(ints = {3, 4})
    @Tag("full")
    void theBucketOfAnOlderReleaseRestoresWithAWarning(int formatVersion) throws Exception {
        FixtureFolder.unzip("format-" + formatVersion + "-bucket", store);
        start();

        assertThat(cli.run("cluster restore --yes").orFail().errors())
                .contains("saved no schemas", "flotilla schema import");
        assertThat(cli.out("topic restore --all")).contains("Already restored", "1 group");
        assertThat(Clients.values(new Clients(cluster.bootstrap()).consumeAll("history")))
                .containsExactly(HISTORY);
        assertThat(cli.out("group export billing").lines()).containsExactly("history,0,7");
        assertThat(register("history-value", "New")).isGreaterThan(100_000_000);
    }
}
