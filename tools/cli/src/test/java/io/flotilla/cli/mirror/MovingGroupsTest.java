package io.flotilla.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.Flotilla;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.message.JoinGroupRequest;
import io.flotilla.wire.message.JoinGroupResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups that move between two brokers in this process. Each test has a link of its own, and names with that prefix. */
@Tag("full")
class MovingGroupsTest {
    private static OneBroker there;
    private static OneBroker here;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        Map<String, String> properties = new HashMap<>(Map.of(
                "offsets.topic.num.partitions",
                "1",
                "group.initial.rebalance.delay.ms",
                "0",
                "mirror.sync.interval.ms",
                "100",
                "mirror.promotion.quiet.ms",
                "100"));
        String address = FreePorts.address();
        properties.put("mirror.link.back.bootstrap.servers", address);
        properties.put("schema.registry.listener", FreePorts.address());
        there = OneBroker.start(dir.resolve("there"), "PLAINTEXT", properties);
        properties.remove("schema.registry.listener");
        Path file = Files.writeString(dir.resolve("old.properties"), "bootstrap.servers=" + there.address());
        List.of("a", "b", "c", "d", "e", "f", "g", "h", "s", "skip", "rewind", "busy")
                .forEach(link -> properties.put("mirror.link." + link + ".client.config", file.toString()));
        // The smallest pool, which a single fetch fills.
        properties.put("memory.mirrors.max.bytes", "1048576");
        here = OneBroker.start(dir.resolve("here"), "PLAINTEXT", address, properties);
    }

    @AfterAll
    static void stop() {
        here.close();
        there.close();
    }

    @Test
    void aSplitGroupKeepsAllTopicsOfItsPromotionClosedUntilItIsAllowed() {
        split("a");
        assertThat(run(1, here, "mirror promote a --yes"))
                .contains("group a-app has worked on both", "--allow-split-groups");
        assertThat(run(3, here, "cluster health")).contains("both clusters: a-app");
        assertThat(run(0, here, "mirror failover a")).contains("group a-app has worked on both");
        assertThat(run(1, here, "mirror failover a --yes")).contains("--without-groups");

        // As if the promotion had been armed before the group split.
        try (KafkaClient client = KafkaClient.connect(here.address(), 30_000)) {
            new Mirrors(client).alter("a", Mirrors.Action.PROMOTE, Mirrors.Selection.ofTopics(null), false);
        }
        await("mirror status a", "Promotion of a-in: group a-app has worked.*\nPromotion of a-out: group a-app");

        run(0, here, "mirror promote a --yes --no-wait --allow-split-groups");
        assertThat(run(0, here, "mirror promote a --yes")).containsIgnoringCase("promoted");
        run(0, here, "mirror delete a");
    }

    @Test
    void aSplitGroupThatIsDeletedHereGetsItsOffsetsAgain() {
        split("b");
        run(1, here, "mirror promote b --yes");
        run(0, here, "group delete b-app");

        assertThat(run(0, here, "mirror promote b --yes")).doesNotContain("warning");
        assertThat(run(0, here, "group describe b-app")).containsPattern("b-in +0 +2 ");
    }

    @Test
    void whatTheSourceReceivesAfterAPromotionIsReportedWhileTheLinkExists() {
        mirror("c");
        run(0, here, "mirror promote c --yes");
        run(0, there, "produce c-out");
        commit(there, "c", 2);

        await("mirror status c", "(?s)group c-app has committed.*c-out: the source has 3 offsets");
        assertThat(run(3, here, "cluster health")).contains("promoted topics: c-out", "at the source: c-app");
        commit(here, "c", 3);
        assertThat(run(1, here, "mirror promote c --yes")).contains("group c-app has worked on both");
        run(0, here, "mirror delete c");
        assertThat(run(0, here, "cluster health")).doesNotContain("link c");
    }

    @Test
    void commandsNameActiveGroupsAndTheTopicsThatALinkLeavesOut() {
        List.of("d-in", "d-rates", "d-app-sums-changelog", "d-app-v2-sums-changelog")
                .forEach(MovingGroupsTest::create);
        run(0, there, "group seek d-app --create consumer --topic d-in,d-rates --to-end");
        run(0, there, "group seek d-app-v2 --create consumer --topic d-rates --to-end");
        String all = "d-in|d-app-sums-changelog|d-rates";

        assertThat(run(0, "mirror check --topics d-in --source " + there.address()))
                .contains("--topics '" + all + "'");
        String advice = "`flotilla mirror update d --topics '" + all + "'`";
        assertThat(run(0, here, "mirror create d --topics d-in --groups d-app|d-hidden"))
                .contains(advice, "finds no group d-hidden to");
        await("mirror status d", "caught up");
        assertThat(run(0, here, "mirror promote d")).contains(advice).doesNotContain("still active");

        run(1, here, "mirror promote d --yes");
        assertThat(run(0, here, "mirror update d --topics " + all)).doesNotContain("warning");
        joinAtSource("d-app");
        assertThat(run(0, here, "mirror promote d"))
                .contains("group d-app is still active")
                .doesNotContain("leaves out", "its state");
    }

    @Test
    void settingsFollowTheSourceUntilTheGroupIsUsedHere() {
        run(0, here, "topic create dlq.e");
        run(
                0,
                there,
                "group alter e-app -c share.isolation.level=read_committed -c share.delivery.count.limit=3 -c errors.deadletterqueue.topic.name=dlq.e");
        run(0, here, "group alter e-app -c share.auto.offset.reset=earliest");
        assertThat(run(0, "mirror check --source " + there.address()))
                .contains("e-app (share.isolation.level=read_committed)");
        mirror("e");
        await("export --scope e-", "limit: 3\\s+share.isolation.level: read_committed");
        await("mirror status e", "group e-app: errors.deadletterqueue.topic.name=dlq.e: ");

        run(0, there, "group alter e-app --delete-config share.delivery.count.limit");
        await("export --scope e-", "reset: earliest\\s+share.isolation.level");

        commit(here, "e", 2);
        run(0, there, "group alter e-app -c share.isolation.level=read_uncommitted");
        await("mirror status e", "read_uncommitted: this cluster uses the group");
        assertThat(run(0, here, "export --scope e-")).contains("read_committed");
    }

    @Test
    void aGroupThatReadsNoMirrorKeepsWhatIsSetHere() {
        create("s-in");
        run(0, there, "group alter s-other -c share.auto.offset.reset=latest");
        run(0, here, "group alter s-other -c share.auto.offset.reset=earliest");
        run(0, here, "mirror create s --topics s-in --groups s-.*");
        await("mirror status s", "group s-other: share.auto.offset.reset=latest: it is set to earliest here");
        assertThat(run(0, here, "export --scope s-")).contains("reset: earliest");
    }

    @Test
    void missingStateStopsOnlyThePromotionOfItsGroupsTopics() {
        create("f-app-sums-changelog");
        // A topic of the same name is no copy.
        run(0, here, "topic create f-app-sums-changelog --partitions 1");
        mirror("f");

        assertThat(run(1, here, "mirror promote f --yes --allow-split-groups"))
                .contains("its state in f-app-sums-changelog", "--without-state");
        assertThat(run(0, here, "mirror status f")).containsPattern("f-in +mirroring");
        run(0, here, "mirror promote f --yes --topics f-out");
        run(0, here, "mirror promote f --yes --hold --without-state");
        assertThat(run(0, here, "mirror promote f --yes")).contains("Promoted 1 topic");
    }

    @Test
    void aHeldPromotionCopiesWhatFollowsAPause() {
        mirror("g");
        assertThat(run(0, here, "mirror promote g --yes --hold")).contains("acks=0");
        await("mirror status g", "Promotion of g-out: is held");
        run(0, there, "produce g-out");

        assertThat(run(0, here, "mirror promote g --yes")).contains("first pause");
        assertThat(run(0, here, "consume g-out --from-beginning --until-end")).contains("x\ny\nz\nx\ny\nz\n");
    }

    @Test
    void aStandbyNamesTheSettingsThatItLacksAndTheOldPrimaryItsOldGroups() {
        mirror("h");
        run(0, there, "topic alter h-out -c schema.validation.mode=payload");
        String missing = "topic h-out lacks the source's schema.validation.mode=payload";
        assertThat(run(0, here, "mirror promote h")).contains(missing);
        assertThat(run(0, here, "mirror failover h --yes")).contains(missing);
        run(0, here, "mirror delete h");
        commit(here, "h", 3);

        assertThat(run(0, there, "mirror create back --topics h-.* --groups h-.*"))
                .contains("would skip or repeat records: h-app");
        assertThat(run(1, there, "mirror promote back --yes")).contains("group h-app has worked on both");
        run(0, there, "group delete h-app");
        run(0, there, "mirror promote back --yes");
        assertThat(run(0, there, "group describe h-app")).containsPattern("h-in +0 +3 ");
    }

    @Test
    void aFailoverRewindsAGroupWhoseOutputIsMissingAndTheStatusSaysSo() {
        loseOutput("rewind");
        String cost = "Group rewind-app also repeats 2 records";
        await("mirror status rewind", "(?s)" + cost + ".*safe offsets wait for .* in rewind-out-0");
        assertThat(run(0, here, "mirror status rewind --json")).containsPattern("\"repeatedRecords\" ?: ?2");
        assertThat(run(0, here, "mirror failover rewind --topics rewind-out"))
                .contains("rewound only in the selected topics")
                .doesNotContain(cost);
        assertThat(run(0, here, "mirror failover rewind")).contains(cost);
        assertThat(run(0, here, "group describe rewind-app")).containsPattern("rewind-in +0 +3 ");

        run(0, here, "mirror failover rewind --yes");

        assertThat(run(0, here, "group describe rewind-app")).containsPattern("rewind-in +0 +1 ");
        run(0, here, "mirror delete rewind");
    }

    @Test
    void aFailoverWithTheNewestOffsetsSaysWhatGroupsSkip() {
        loseOutput("skip");

        assertThat(run(0, here, "mirror failover skip --newest-offsets --yes"))
                .contains("Group skip-app skips up to 2 records");
        assertThat(run(0, here, "group describe skip-app")).containsPattern("skip-in +0 +3 ");
    }

    @Test
    @SuppressWarnings("removal") // only a consumer can make the group's metadata otherwise
    void aLinkCopiesTheCommittedOffsetWhileATransactionHasALaterOnePending() {
        mirror("busy");
        run(0, here, "mirror pause busy");
        Map<String, Object> settings = Map.of("bootstrap.servers", there.address(), "transactional.id", "busy");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            TopicPartition input = new TopicPartition("busy-in", 0);
            ConsumerGroupMetadata group = new ConsumerGroupMetadata("busy-app");
            producer.initTransactions();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(input, new OffsetAndMetadata(2)), group);
            producer.commitTransaction();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(input, new OffsetAndMetadata(3)), group);

            run(0, here, "mirror resume busy");
            await("group describe busy-app", "busy-in +0 +2 ");
            run(0, here, "mirror promote busy --yes --no-wait");
            await("mirror status busy", "a transaction may still change those of group busy-app");
            producer.commitTransaction();
        }
        run(0, here, "mirror promote busy --yes");
        assertThat(run(0, here, "group describe busy-app")).containsPattern("busy-in +0 +3 ");
    }

    /** The group goes from offset 1 to 3, and writes to a topic whose mirror has stopped. */
    private static void loseOutput(String link) {
        mirror(link);
        await("mirror status " + link + " --json", "\"repeatedRecords\" ?: ?0");
        run(0, there, "topic delete " + link + "-out");
        create(link + "-out");
        commit(there, link, 3);
        await("group describe " + link + "-app", link + "-in +0 +3 ");
    }

    private static void mirror(String link) {
        create(link + "-in");
        create(link + "-out");
        commit(there, link, 1);
        run(0, here, "mirror create %1$s --topics %1$s-.* --groups %1$s-.*".formatted(link));
        await("mirror status " + link, "(?s)offsets of 1 group copied.*caught up.*caught up");
        await("group describe " + link + "-app", link + "-in +0 +1 ");
    }

    private static void split(String link) {
        mirror(link);
        commit(here, link, 3);
        commit(there, link, 2);
    }

    private static void create(String topic) {
        run(0, there, "topic create " + topic + " --partitions 1");
        run(0, there, "produce " + topic);
    }

    private static void commit(OneBroker cluster, String link, long offset) {
        run(
                0,
                cluster,
                "group seek %1$s-app --create consumer --topic %1$s-in --to-offset %2$d".formatted(link, offset));
    }

    private static void joinAtSource(String group) {
        JoinGroupRequest join = JoinGroupRequest.builder()
                .groupId(group)
                .groupInstanceId("one")
                .sessionTimeoutMs(300_000)
                .rebalanceTimeoutMs(300_000)
                .protocolType("consumer")
                .protocols(List.of(
                        JoinGroupRequest.Protocol.builder().name("range").build()))
                .build();
        try (KafkaClient client = KafkaClient.connect(there.address(), 30_000)) {
            assertThat(client.call(join, JoinGroupResponse.class).errorCode()).isZero();
        }
    }

    private static void await(String command, String regex) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        String output = run(0, here, command);
        while (!Pattern.compile(regex).matcher(output).find() && System.nanoTime() < deadline) {
            KafkaClient.pause(100);
            output = run(0, here, command);
        }
        assertThat(output).containsPattern(regex);
    }

    private static String run(int exitCode, OneBroker cluster, String command) {
        return run(exitCode, command + " -b " + cluster.address());
    }

    /** Returns the output with the errors. The input is three records. */
    private static String run(int exitCode, String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int exit = Flotilla.run(
                new ByteArrayInputStream("x\ny\nz\n".getBytes(StandardCharsets.UTF_8)), out, out, command.split(" "));
        String output = out.toString(StandardCharsets.UTF_8);
        assertThat(exit).as("%s: %s", command, output).isEqualTo(exitCode);
        return output;
    }
}
