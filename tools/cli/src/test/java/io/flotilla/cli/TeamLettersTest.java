package io.flotilla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Producer;
import io.flotilla.testing.Await;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.DeadLetterHeaders;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a team sees of its dead letters, and what it cannot do with them. {@code @} is a test's own group and topic of the sales team, and
 * {@code %} a topic of another team, which sales may read.
 */
@Tag("ci")
@NullMarked
@SuppressWarnings("NullAway.Init") // start sets the field
class TeamLettersTest {
    private static TeamCluster cluster;
    private static int tests;

    private String name = "";
    private String foreign = "";
    private String team = "";

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new TeamCluster(dir);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void createQueue() {
        name = "sales.q" + ++tests + "x";
        foreign = "billing.t" + tests + "x";
        team = cluster.newMember();
        succeeds(team, "topic create @ -p 1");
        succeeds(team, "group alter @ -c share.delivery.count.limit=2");
        succeeds(team, "group seek @ --create share --topic @ --to-start");
    }

    @Test
    void aRedriveWritesNothingThatATeamMadeUpEvenAfterItsRightIsRevoked() {
        readForeignTopicWithNamedLetters();
        long time = System.currentTimeMillis();
        write("admin", foreign, new NewRecord(null, "paid".getBytes(UTF_8), List.of(), 0, time));
        String checksum = DeadLetterHeaders.checksum(new Record(0, time, null, bytes("paid"), List.of()));
        write(team, name + ".dlq", new NewRecord(null, "made up".getBytes(UTF_8), letter(7, "0"), 0, null));
        // This one would repeat a true record.
        write(team, name + ".dlq", new NewRecord(null, null, letter(0, checksum), 0, null));
        succeeds("admin", "acl create --user " + team + " --deny --operation WRITE --topic @.dlq");

        assertThat(succeeds("admin", "group redrive @")).contains("not sent: 2 letters", "to send 0 jobs");
        TeamCluster.Run refused = run("admin", "group redrive @ --yes");
        assertThat(refused.code()).isOne();
        assertThat(refused.text()).contains("would write to " + foreign, "--unverified skip");
        succeeds("admin", "group redrive @ --yes --unverified skip");

        assertThat(records(foreign)).containsExactly("paid");
    }

    @Test
    void aRedriveWritesWhatTheBrokerWroteAlsoToAnotherTeamsTopicAndFromACopy() {
        readForeignTopicWithNamedLetters();
        succeeds("admin", "produce %");
        Worker.answer(cluster.clientProperties(team), name, foreign, 3, job -> AcknowledgeType.REJECT);
        succeeds(team, "consume @.dlq --from-beginning -n 3");
        succeeds("admin", "topic trim % --all --ignore-groups");

        assertThat(succeeds("admin", "group redrive @ --yes")).contains("Sent 3 jobs");
        assertThat(records(foreign)).containsExactly("a", "b", "c");
    }

    @Test
    void aTeamCannotImitateTheBrokersMark() {
        assertThat(writeWithEpoch(DeadLetterHeaders.BROKER_EPOCH)).isEqualTo(ErrorCode.INVALID_RECORD);
        assertThat(writeWithEpoch(RecordBatch.NO_PRODUCER_EPOCH)).isEqualTo(ErrorCode.NONE);
        assertThat(records(name)).hasSize(1);
    }

    @Test
    void aTeamIsToldOfItsLettersAndOthersAreNot() throws Exception {
        assertThat(succeeds(team, "group explain @")).contains("keeps up");
        failThreeJobs();

        assertThat(succeeds(team, "group list")).containsPattern("DEAD\n(?s:.*)" + name + " .* 3\n");
        assertThat(succeeds(team, "group list --lag --json")).containsPattern("\"dead\": ?3");
        assertThat(succeeds(team, "group explain @"))
                .contains("has dead letters", "3 jobs failed", "flotilla group redrive " + name + " --yes")
                .doesNotContain("keeps up");
        ConsoleFixture.Visitor browser = cluster.logIn(team);
        assertThat(browser.get("/topics").body()).contains("href=\"/dead-letters\"");
        assertThat(browser.get("/groups?q=" + name).body())
                .contains("has dead letters", "/group/dead-letters?id=" + name + "\">3<")
                .doesNotContain("keeps up");
        assertThat(browser.get("/group?id=" + name).body()).contains("3 jobs failed");
        assertThat(cluster.audited(team)).noneMatch(line -> line.startsWith("denied"));
        assertThat(cluster.logIn("admin").get("/").body()).containsOnlyOnce("href=\"/dead-letters\"");

        assertThat(succeeds("alice", "group list --dead-letters")).contains(name);
        succeeds("admin", "acl create --user alice --deny --operation ALL --topic @");
        assertThat(succeeds("alice", "group list --dead-letters")).doesNotContain(name);

        succeeds(team, "group redrive @ --yes");
        assertThat(succeeds(team, "group explain @ --json")).doesNotContain("dead_letters");
    }

    @Test
    void aQueueWhoseJobsDiedIntoANamedTopicDoesNotKeepUpUntilTheyAreDiscarded() throws Exception {
        nameTopic();
        succeeds(team, "produce @");
        Worker.answer(cluster.clientProperties(team), name, name, 3, job -> AcknowledgeType.REJECT);
        succeeds(team, "consume @.dlq --from-beginning -n 3");
        Await.until(
                "the jobs are finished", () -> succeeds(team, "group explain @").contains("has dead letters"));

        ConsoleFixture.Visitor browser = cluster.logIn(team);
        HttpResponse<String> preview = browser.get(discardPage(name + ".dlq"));
        assertThat(preview.body()).contains("gives up 3 dead letters", "stay in the topic");
        confirm(browser, preview, name + ".dlq");

        assertThat(succeeds(team, "group explain @")).contains("keeps up");
        assertThat(records(name + ".dlq")).hasSize(3);
    }

    @Test
    void theConsoleRedrivesTheLettersOfADeletedGroup() throws Exception {
        failThreeJobs();
        ConsoleFixture.Visitor browser = cluster.logIn(team);
        String kept = "Group " + name + " has 3 dead letters, which the deletion leaves";
        Await.until(
                "the group is empty",
                () -> browser.get("/group/delete?id=" + name).body().contains(kept));
        assertThat(succeeds(team, "group delete @")).contains(kept);

        assertThat(succeeds(team, "group list")).contains("Deleted groups have left");
        assertThat(browser.get("/dead-letters").body()).contains(name + "</a> <span class=\"badge\">Deleted");
        String page = "/group/dead-letters?id=" + name;
        assertThat(browser.get(page + "&preview=1").body()).contains("This sends 3 jobs");
        browser.submit(page, "confirm=" + name);

        assertThat(records(name)).containsExactly("a", "b", "c", "a", "b", "c");
        assertThat(browser.get(page).body()).contains("No dead letters");
        assertThat(browser.get(page + "-typo").statusCode()).isEqualTo(404);
    }

    @Test
    void theConsoleReachesTheLettersOfAGroupWhoseIdDoesNotFitTheirTopicsName() throws Exception {
        String group = name + "g".repeat(240);
        succeeds(team, "group alter " + group + " -c share.delivery.count.limit=2");
        succeeds(team, "group seek " + group + " --create share --topic @ --to-start");
        succeeds(team, "produce @");
        Worker.answer(cluster.clientProperties(team), group, name, 6, job -> AcknowledgeType.RELEASE);
        Await.until(
                "the list counts them", () -> succeeds(team, "group list").matches("(?s).*" + group + " [^\n]* 3\n.*"));

        ConsoleFixture.Visitor browser = cluster.logIn(team);
        String link = browser.get("/dead-letters")
                .body()
                .replaceFirst("(?s).*href=\"(/group/dead-letters\\?id=" + name + "[^\"]*)\".*", "$1");

        assertThat(link).doesNotContain(group);
        assertThat(browser.get(link).headers().firstValue("location")).hasValue("/group/dead-letters?id=" + group);
    }

    @Test
    void theConsoleDiscardsOnlyTheLettersThatItPreviewed() throws Exception {
        failThreeJobs();
        ConsoleFixture.Visitor browser = cluster.logIn(team);
        String topic = "__dlq." + name + ".." + name;
        HttpResponse<String> preview = browser.get(discardPage(topic));
        assertThat(preview.body()).contains("data-preview", "gives up 3 dead letters", "deleted for good");
        succeeds(team, "produce @");
        releaseThreeJobs(6);
        Await.until("the group is empty", () -> run(team, "group delete @").code() == 0);

        assertThat(browser.submit(discardPage(topic), "end0=3&confirm=wrong").statusCode())
                .isEqualTo(400);
        assertThat(browser.submit(discardPage(name), "end0=3&confirm=" + name).body())
                .contains("is no dead-letter topic");
        assertThat(records(topic)).hasSize(6);
        confirm(browser, preview, topic);

        assertThat(records(topic)).hasSize(3);
        assertThat(records(name)).hasSize(6);
    }

    private void confirm(ConsoleFixture.Visitor browser, HttpResponse<String> preview, String topic) {
        String end = preview.body().replaceFirst("(?s).*name=\"end0\" value=\"(\\d+)\".*", "$1");
        assertThat(browser.submit(discardPage(topic), "end0=" + end + "&confirm=" + name)
                        .statusCode())
                .isEqualTo(303);
    }

    private String discardPage(String topic) {
        return "/group/dead-letters/discard?id=" + name + "&topic=" + topic;
    }

    private void failThreeJobs() {
        succeeds(team, "produce @");
        releaseThreeJobs(3);
    }

    private void releaseThreeJobs(int letters) {
        Worker.answer(cluster.clientProperties(team), name, name, 6, job -> AcknowledgeType.RELEASE);
        Await.until(
                "the letters are written",
                () -> succeeds(team, "group list --dead-letters")
                        .matches("(?s).*" + name + " +exhausted +" + letters + " .*"));
        Await.until(
                "the jobs are finished",
                () -> succeeds(team, "group describe @ --json").matches("(?s).*\"offset\": ?" + letters + "\\b.*"));
    }

    private void readForeignTopicWithNamedLetters() {
        succeeds("admin", "topic create % -p 1");
        succeeds("admin", "acl create --user " + team + " --operation READ --topic %");
        succeeds(team, "group seek @ --topic % --to-start");
        nameTopic();
    }

    private void nameTopic() {
        succeeds(team, "topic create @.dlq -p 1 -c errors.deadletterqueue.group.enable=true");
        succeeds(team, "group alter @ -c errors.deadletterqueue.topic.name=@.dlq");
    }

    private List<RecordHeader> letter(long offset, String checksum) {
        return List.of(
                RecordHeader.of(DeadLetterHeaders.TOPIC, foreign),
                RecordHeader.of(DeadLetterHeaders.PARTITION, "0"),
                RecordHeader.of(DeadLetterHeaders.OFFSET, Long.toString(offset)),
                RecordHeader.of(DeadLetterHeaders.GROUP, name),
                RecordHeader.of(DeadLetterHeaders.CHECKSUM, checksum));
    }

    private static void write(String user, String topic, NewRecord record) {
        try (KafkaClient client = cluster.connect(user);
                Producer producer = new Producer(client, topic, (short) -1, Compression.NONE)) {
            producer.add(record);
            producer.flush();
        }
    }

    private ErrorCode writeWithEpoch(short epoch) {
        try (KafkaClient client = cluster.connect(team)) {
            return RawBatch.write(client, name, epoch, List.of());
        }
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.wrappedBuffer(text.getBytes(UTF_8));
    }

    private List<String> records(String topic) {
        return succeeds("admin", "consume " + topic + " --from-beginning --until-end")
                .lines()
                .toList();
    }

    private String succeeds(String user, String line) {
        TeamCluster.Run run = run(user, line);
        assertThat(run.code()).as("%s: %s", line, run.text()).isZero();
        return run.text();
    }

    private TeamCluster.Run run(String user, String line) {
        return cluster.run(user, line.replace("@", name).replace("%", foreign));
    }
}
