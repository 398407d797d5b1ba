package io.flotilla.cli.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.Flotilla;
import io.flotilla.testing.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code mirror return} between two brokers in this process; the second stands for Kafka wherever no filler is needed. Each test has a
 * link of its own, whose name prefixes its topics and groups.
 */
@Tag("full")
@SuppressWarnings("try") // the follower only has to run
class ReturnCommandTest {
    private static final int MAX_TESTS = 10;

    private static OneBroker kafka;
    private static OneBroker here;
    private static Map<OneBroker, Admin> admins;
    private static int tests;

    private String link;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        Map<String, String> properties = new HashMap<>(Map.of(
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1",
                "mirror.sync.interval.ms", "100",
                "mirror.promotion.quiet.ms", "100"));
        kafka = OneBroker.start(dir.resolve("kafka"), "PLAINTEXT", properties);
        for (int i = 0; i < MAX_TESTS; i++) {
            properties.put("mirror.link.t" + i + ".bootstrap.servers", kafka.address());
        }
        here = OneBroker.start(dir.resolve("here"), "PLAINTEXT", properties);
        admins = Map.of(
                kafka, Admin.create(Map.of("bootstrap.servers", kafka.address())),
                here, Admin.create(Map.of("bootstrap.servers", here.address())));
    }

    @AfterAll
    static void stop() {
        admins.values().forEach(admin -> admin.close(Duration.ZERO));
        here.close();
        kafka.close();
    }

    @BeforeEach
    void nextLink() {
        link = "t" + tests++;
    }

    @AfterEach
    void deleteLink() {
        run(0, here, "mirror delete @");
    }

    @Test
    void offsetsInAMirrorReturnAndLeaveItsPromotionPossible() throws Exception {
        mirror("in", "out");
        commit(kafka, "app", "in", 1);
        awaitOffset(here, "app", "in", 1);
        run(0, here, "mirror promote @ --topics @-out --yes");
        commit(here, "app", "in", 2);
        produce(here, "out", "result");

        assertThat(goBack(0, "--yes --topics @-out")).contains("moved 1 group");
        assertThat(offset(kafka, "app", "in")).isEqualTo(2);
        assertThat(run(0, here, "mirror promote @ --topics @-in")).doesNotContain("both clusters");

        commit(kafka, "app", "in", 3);
        assertThat(run(1, here, "mirror promote @ --yes")).contains("group " + link + "-app has worked on both");
        assertThat(goBack(0, "--yes")).contains("group " + link + "-app is further in topic");
        assertThat(offset(kafka, "app", "in")).isEqualTo(3);
    }

    @Test
    void aShareGroupThatWorkedHereStopsTheReturnUntilKafkaHasItsPosition() {
        promote("jobs");
        produce(here, "jobs", "3", "4");
        run(0, here, "group seek @-workers --create share --topic @-jobs --to-offset 4");

        String problem = "problem: share group " + name("workers");
        assertThat(goBack(1, "")).contains(problem);
        assertThat(goBack(1, "--yes")).contains(problem, "--without-groups").doesNotContain("Start the applications");
        run(0, kafka, "group seek @-workers --create share --topic @-jobs --to-offset 1");
        assertThat(goBack(1, "")).contains(problem, name("jobs") + "-0 at 4");
        goBack(0, "--without-groups");

        run(0, kafka, "group seek @-workers --topic @-jobs --to-offset 4 --yes");
        goBack(0, "--yes");
    }

    @Test
    void aShareGroupOfATopicThatStaysDoesNotStopTheReturn() {
        promote("out");
        run(0, here, "topic create local-@ --partitions 1");
        run(0, here, "group seek @-workers --create share --topic local-@ --to-start");

        assertThat(goBack(0, "--yes")).doesNotContain("share group");
    }

    @Test
    void theLinksCopyOfAnOffsetDoesNotUndoASeekOnKafka() throws Exception {
        mirror("in", "out");
        commit(kafka, "stayed", "in", 3);
        awaitOffset(here, "stayed", "in", 3);
        run(0, here, "mirror promote @ --topics @-out --yes");
        run(0, here, "mirror pause @");
        Await.until("the link pauses", () -> run(0, here, "mirror status @").matches("(?s).*mirroring +paused.*"));
        commit(kafka, "stayed", "in", 1);

        assertThat(goBack(0, "--yes")).contains("moved 0 groups");
        assertThat(offset(kafka, "stayed", "in")).isEqualTo(1);
    }

    @Test
    void aGroupThatHasReadRecordsWhichStayBehindIsNamed() throws Exception {
        promote("in", "rates");
        produce(here, "rates", "new");
        commit(here, "app", "in", 2);
        commit(here, "app", "rates", 3);
        commit(here, "other", "rates", 4);
        goBack(0, "--yes --topics @-in");
        assertThat(offset(kafka, "app", "rates")).isEqualTo(3);

        commit(here, "app", "rates", 4);
        assertThat(goBack(1, "--yes --topics @-in"))
                .contains("group %1$s-app cannot take its offsets in topic %1$s-rates".formatted(link))
                .doesNotContain("-other");
        assertThat(offset(kafka, "app", "rates")).isEqualTo(3);
    }

    @Test
    void purgedOffsetsShiftTheGroupAcrossRestartsAndSeveralGaps() throws Exception {
        String topic = "app-sums-repartition";
        promote(topic);
        produce(here, topic, "purged", "purged", "a", "b");
        purge(topic, 5);
        commit(here, "app", topic, 6);
        try (Follower follower = new Follower()) {
            awaitOffset(kafka, "app", topic, 4);
        }

        produce(here, topic, "c");
        goBack(0, "--yes");
        produce(here, topic, "purged", "purged", "purged", "d", "e");
        purge(topic, 11);
        commit(here, "app", topic, 12);
        goBack(0, "--yes");

        assertThat(consume(kafka, topic)).containsExactly("0", "1", "2", "a", "b", "c", "d", "e");
        assertThat(offset(kafka, "app", topic)).isEqualTo(7);

        produce(kafka, topic, "stray");
        produce(here, topic, "f");
        assertThat(goBack(1, "")).contains("another producer has written to Kafka (at offset 13,");
    }

    @Test
    void aReturnThatAnEarlierReleaseBeganResumesWithAShift() throws Exception {
        String topic = "app-sums-repartition";
        promote(topic);
        produce(here, topic, "copied", "purged", "purged", "a");
        produce(kafka, topic, "copied");
        var id = admins.get(here)
                .describeTopics(List.of(name(topic)))
                .allTopicNames()
                .get()
                .get(name(topic))
                .topicId();
        String saved = new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()) + " 3";
        admins.get(kafka)
                .alterConsumerGroupOffsets(
                        "flotilla-return-" + link, Map.of(partition(topic), new OffsetAndMetadata(6, saved)))
                .all()
                .get();
        purge(topic, 6);
        commit(here, "app", topic, 6);

        goBack(0, "--yes");

        assertThat(consume(kafka, topic)).containsExactly("0", "1", "2", "copied", "a");
        assertThat(offset(kafka, "app", topic)).isEqualTo(4);
    }

    @Test
    void aRecreatedTopicHoldsGroupsOnlyWhileItHasRecordsThatKafkaLacks() throws Exception {
        promote("orders", "scratch");
        try (Follower follower = new Follower()) {
            Await.until(
                    "the trial begins", () -> run(0, here, "mirror status @").contains("keeps Kafka up to date"));
            run(0, here, "topic delete @-scratch");
            run(0, here, "topic create @-scratch --partitions 1");
            follower.await("scratch-0 is blocked: the topic was created or re-created here");
            commit(here, "billing", "orders", 1);
            awaitOffset(kafka, "billing", "orders", 1);

            produce(here, "scratch", "output");
            commit(here, "billing", "orders", 2);
            follower.await("group offsets stop following (" + link + "-billing)");
            assertThat(offset(kafka, "billing", "orders")).isEqualTo(1);
            Await.until("status warns", () -> run(0, here, "mirror status @").contains("re-created here"));

            run(0, kafka, "topic delete @-scratch");
            awaitOffset(kafka, "billing", "orders", 2);
            assertThat(consume(kafka, "scratch")).containsExactly("output");
        }
        assertThat(run(0, here, "mirror status @")).doesNotContain("--follow");
    }

    @Test
    void aBlockedInternalTopicHoldsOnlyItsStreamsApplication() throws Exception {
        promote("orders", "app-sums-repartition", "billing-audit-changelog");
        block("app-sums-repartition");
        commit(here, "app", "app-sums-repartition", 3);
        commit(here, "app", "orders", 1);
        commit(here, "billing", "orders", 1);
        commit(here, "shipping", "orders", 1);

        assertThat(goBack(1, "--yes")).contains("group offsets stop following (" + link + "-app)");
        assertThat(offset(kafka, "app", "orders")).isEqualTo(-1);
        assertThat(offset(kafka, "shipping", "orders")).isEqualTo(1);

        // Only the name suggests Streams, so any group may write there.
        block("billing-audit-changelog");
        commit(here, "shipping", "orders", 2);
        goBack(1, "--yes");
        assertThat(offset(kafka, "shipping", "orders")).isEqualTo(1);
    }

    /** Runs {@code --follow}, until a final return takes over. */
    private final class Follower implements AutoCloseable {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private final Thread thread = new Thread(() -> execute(here, returnCommand("--follow --yes"), "", out));

        Follower() {
            thread.setDaemon(true);
            thread.start();
        }

        void await(String text) {
            Await.until("the command prints " + text, () -> out.toString(UTF_8).contains(text));
        }

        @Override
        public void close() {
            execute(here, returnCommand("--yes"), "", new ByteArrayOutputStream());
            await("has taken over this link");
        }
    }

    private void mirror(String... topics) {
        for (String topic : topics) {
            run(0, kafka, "topic create @-" + topic + " --partitions 1");
            produce(kafka, topic, "0", "1", "2");
        }
        run(0, here, "mirror create @ --topics @-.* --groups @-.*");
        Await.until(
                "the topics are copied",
                () -> run(0, here, "mirror status @").split("caught up", -1).length > topics.length);
    }

    private void promote(String... topics) {
        mirror(topics);
        run(0, here, "mirror promote @ --yes");
    }

    private void block(String topic) {
        produce(kafka, topic, "stray");
        produce(here, topic, "output");
    }

    private void purge(String topic, long start) throws Exception {
        admins.get(here)
                .deleteRecords(Map.of(partition(topic), RecordsToDelete.beforeOffset(start)))
                .all()
                .get();
    }

    private void commit(OneBroker cluster, String group, String topic, long offset) throws Exception {
        admins.get(cluster)
                .alterConsumerGroupOffsets(name(group), Map.of(partition(topic), new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    /** Returns -1 if there is none. */
    private long offset(OneBroker cluster, String group, String topic) {
        OffsetAndMetadata commit = admins.get(cluster)
                .listConsumerGroupOffsets(name(group))
                .partitionsToOffsetAndMetadata()
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .get(partition(topic));
        return commit == null ? -1 : commit.offset();
    }

    private void awaitOffset(OneBroker cluster, String group, String topic, long offset) {
        Await.until("group " + group + " reaches " + offset, () -> offset(cluster, group, topic) == offset);
    }

    private void produce(OneBroker cluster, String topic, String... values) {
        run(0, cluster, "produce @-" + topic, String.join("\n", values) + "\n");
    }

    private List<String> consume(OneBroker cluster, String topic) {
        return run(0, cluster, "consume @-" + topic + " --from-beginning --until-end")
                .lines()
                .toList();
    }

    private String name(String suffix) {
        return link + "-" + suffix;
    }

    private TopicPartition partition(String topic) {
        return new TopicPartition(name(topic), 0);
    }

    private String goBack(int exitCode, String options) {
        return run(exitCode, here, returnCommand(options));
    }

    private static String returnCommand(String options) {
        return ("mirror return @ --source " + kafka.address() + " " + options).strip();
    }

    private String run(int exitCode, OneBroker cluster, String command) {
        return run(exitCode, cluster, command, "");
    }

    /** Returns the output with the errors. */
    private String run(int exitCode, OneBroker cluster, String command, String input) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int exit = execute(cluster, command, input, out);
        assertThat(exit).as("%s: %s", command, out.toString(UTF_8)).isEqualTo(exitCode);
        return out.toString(UTF_8);
    }

    /** In a command, {@code @} stands for the link. */
    private int execute(OneBroker cluster, String command, String input, ByteArrayOutputStream out) {
        String[] words = (command.replace("@", link) + " -b " + cluster.address()).split(" ", -1);
        return Flotilla.run(new ByteArrayInputStream(input.getBytes(UTF_8)), out, out, words);
    }
}
