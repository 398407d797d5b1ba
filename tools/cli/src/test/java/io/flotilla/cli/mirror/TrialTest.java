package io.flotilla.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.CommandFixture;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.mirror.MirrorLink;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.client.mirror.TrialReporter;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.message.ReportReturnRequest;
import io.flotilla.wire.message.ReturnEvent;
import io.flotilla.wire.message.ReturnProgress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the cluster does during and after a trial. The test reports in place of {@code mirror return}, which needs Kafka. */
@Tag("full")
class TrialTest extends CommandFixture {
    private static final String CREATE = "mirror create old --topics orders.* --groups .*";

    private final List<String> warnings = new CopyOnWriteArrayList<>();

    @TempDir
    Path dir;

    private OneBroker source;
    private OneBroker here;
    private KafkaClient client;

    @BeforeEach
    void promoteOrders() throws Exception {
        source = OneBroker.start(dir.resolve("old"), "PLAINTEXT", Map.of("offsets.topic.num.partitions", "1"));
        startHere(FreePorts.address());
        create(source, "orders", 2);
        assertThat(must(here, CREATE)).doesNotContain("earlier move", "old offsets");
        awaitRecords("orders", 2);
        must(here, "mirror promote old --yes");
    }

    private void startHere(String address) throws Exception {
        here = OneBroker.start(
                dir.resolve("new"),
                "PLAINTEXT",
                address,
                Map.of(
                        "mirror.link.old.bootstrap.servers", source.address(),
                        "mirror.sync.interval.ms", "100",
                        "mirror.promotion.quiet.ms", "100",
                        "offsets.topic.num.partitions", "1",
                        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "allow.everyone.if.no.acl.found", "true"));
        client = KafkaClient.connect(address, 15_000);
    }

    @AfterEach
    void stop() {
        client.close();
        here.close();
        source.close();
    }

    @Test
    void aBlockedWayBackIsReportedAcrossARestartUntilTheTrialEnds() throws Exception {
        assertThat(must(here, "mirror status old")).doesNotContain("--follow");
        try (TrialReporter reporter = reporter()) {
            reporter.start();
            assertThat(must(here, "mirror status old")).contains("Trial: `mirror return --follow` keeps Kafka");
            assertThat(health()).doesNotContain("link old");
            reporter.cycle(true, List.of("orders-0: another producer wrote"));
        }
        assertThat(must(here, "mirror status old")).contains("Warning: the way back to Kafka is blocked: orders-0");
        // The leader stores the problem in the poll that starts a round.
        awaitRounds();

        client.close();
        here.close();
        startHere(here.address());
        Await.until("health warns", () -> health().contains("link old: the way back to Kafka is blocked: orders-0"));

        must(here, "mirror end-trial old");
        ReportReturnRequest late = ReportReturnRequest.builder()
                .link("old")
                .event(ReturnEvent.RUNNING.code())
                .blocked("late")
                .build();
        assertThat(client.call(late).followed()).isFalse();
        assertThat(health()).doesNotContain("way back");
        assertThat(warnings).isEmpty();
    }

    @Test
    void onlyAReturnOfAllPromotedTopicsByTheirReaderEndsTheTrial() {
        try (TrialReporter reporter = reporter()) {
            reporter.start();
        }
        try (TrialReporter reporter = reporter()) {
            reporter.finish(List.of("other"));
            assertThat(warnings).singleElement().asString().contains("the trial goes on for orders");

            must(here, "acl create --user ANONYMOUS --topic orders --operation describe");
            reporter.finish(List.of("orders"));
            assertThat(link().followed()).isTrue();
            assertThat(warnings).anyMatch(warning -> warning.contains("cannot end the trial"));

            must(here, "acl create --user ANONYMOUS --topic orders --operation read");
            reporter.finish(List.of("orders"));
            assertThat(link().followed()).isFalse();
        }
    }

    @Test
    void aDeletedTopicOfTheTrialStaysDeletedButOneThatWasOnlyInTheWayIsCopied() throws Exception {
        create(here, "orders-retry", 1);
        create(here, "orders-clash", 1);
        try (TrialReporter reporter = reporter()) {
            reporter.returning(List.of("orders", "orders-retry"));
        }
        create(source, "orders-retry", 1);
        create(source, "orders-clash", 3);
        must(source, "group seek billing --create consumer --to-end --topic orders-retry");
        must(source, "group seek " + ReturnProgress.id("old") + " --create consumer --to-end --topic orders-clash");
        awaitRounds();
        assertThat(must(here, "mirror status old"))
                .contains("orders-clash: a topic of this name exists here; delete it")
                .doesNotContain("orders-retry", "Warning");
        assertThat(must(here, "mirror verify old")).contains("orders-clash").doesNotContain("no difference");

        for (String topic : List.of("orders", "orders-retry", "orders-clash")) {
            must(here, "topic delete " + topic);
        }
        awaitRecords("orders-clash", 3);
        awaitRounds();
        create(here, "orders", 1);
        create(here, "orders-retry", 1);
        awaitRounds();
        assertThat(must(here, "mirror status old")).doesNotContain("Not copied");
        assertThat(warnings).isEmpty();
    }

    @Test
    void aSecondMoveNamesWhatIsInTheWayAndItsAdviceWorks() throws Exception {
        must(here, "group seek billing --create consumer --to-end --topic orders");
        write(here, "orders", 1);
        write(source, "orders", 1);
        assertThat(must(here, "mirror verify old")).contains("no difference");
        assertThat(must(here, "mirror update old --topics orders.*")).doesNotContain("earlier move");
        must(here, "mirror delete old");
        write(source, "orders", 7);
        for (String group : List.of("billing", ReturnProgress.id("old"))) {
            must(source, "group seek " + group + " --create consumer --to-end --topic orders");
        }

        assertThat(flotilla("mirror", "check", "--source", source.address())).isZero();
        assertThat(out()).containsPattern("WARNING: These topics came back .*\\R +orders\\R");
        assertThat(must(here, CREATE)).contains("copies nothing of orders", "repeat records: billing");
        assertThat(run(here, "mirror verify old")).isEqualTo(1);
        assertThat(out()).contains("lacks 7 offsets").doesNotContain("no difference");

        must(here, "mirror delete old");
        must(here, "topic delete orders");
        run(here, "group delete billing");
        assertThat(must(here, CREATE)).doesNotContain("earlier move", "old offsets");
        awaitRecords("orders", 10);
        assertThat(must(here, "mirror verify old")).contains("Compared 10 records in 1 partition: no difference");
        Await.until(
                "the group is copied",
                () -> run(here, "group describe billing") == 0 && out().matches("(?s).*orders.* 10 +10 .*"));
    }

    @Test
    void verifyFailsForAMirrorThatHasCopiedNothingButNotForOneThatLags() throws Exception {
        create(source, "orders-empty", 0);
        create(source, "orders-late", 1);
        awaitRecords("orders-late", 1);
        Await.until("the empty topic is a mirror", () -> run(here, "mirror verify old --topics orders-empty") == 0);
        assertThat(out()).contains("nothing to compare");
        must(here, "mirror pause old");
        Await.until(
                "both are paused",
                () -> must(here, "mirror status old")
                        .matches("(?s).*empty +mirroring +paused.*late +mirroring +paused.*"));
        write(source, "orders-empty", 1);
        write(source, "orders-late", 1);

        String verify = "mirror verify old --source " + source.address() + " --topics ";
        assertThat(run(here, verify + "orders-empty")).isEqualTo(1);
        assertThat(must(here, verify + "orders-late")).contains("these match, but this cluster lacks 1 offset");
    }

    private TrialReporter reporter() {
        return new TrialReporter(client, "old", warnings::add);
    }

    private MirrorLink link() {
        return new Mirrors(client).status().link("old");
    }

    /** Waits for a round that has begun after this call. */
    private void awaitRounds() {
        for (int round = 0; round < 2; round++) {
            Long before = link().lastSyncMs();
            Await.until("a round ends", () -> !Objects.equals(link().lastSyncMs(), before));
        }
    }

    private void awaitRecords(String topic, int count) {
        Await.until(
                topic + " is copied",
                () -> link().partitions()
                        .anyMatch(partition -> partition.id().topic().equals(topic)
                                && Objects.equals(partition.copiedOffset(), (long) count)));
    }

    private void create(OneBroker cluster, String topic, int records) throws Exception {
        must(cluster, "topic create " + topic + " --partitions 1");
        write(cluster, topic, records);
    }

    private static void write(OneBroker cluster, String topic, int records) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.address());
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>(topic, "value")).get();
            }
        }
    }

    private String health() {
        run(here, "cluster health");
        return out();
    }

    private String must(OneBroker cluster, String command) {
        assertThat(run(cluster, command)).as(() -> out() + err()).isZero();
        return out() + err();
    }

    private int run(OneBroker cluster, String command) {
        out.reset();
        err.reset();
        return flotilla((command + " -b " + cluster.address()).split(" ", -1));
    }
}
