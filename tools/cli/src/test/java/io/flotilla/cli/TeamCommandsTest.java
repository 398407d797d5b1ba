package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.TeamCluster.Run;
import io.flotilla.cli.TeamTable.Row;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.ProducerIdentity;
import io.flotilla.client.records.TransactionRequests;
import io.flotilla.testing.Await;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.DeadLetterHeaders;
import io.flotilla.wire.record.RecordHeader;
import io.flotilla.wire.text.Uuids;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every remote command as a member of a team, and compares it with {@code team-commands.txt}. The rows build on each other. */
@Tag("full")
class TeamCommandsTest {
    private static final Pattern LACK = Pattern.compile(
            "lacks (?:the right )?([A-Z_]+ on (?:the cluster|(?:topic|group|transactional id) [\\w.-]*\\w))");
    private static final Pattern OF_BILLING = Pattern.compile("billing(\\.[a-z]+)?");

    @TempDir
    static Path dir;

    private static TeamCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new TeamCluster(dir);
        String key = Base64.getEncoder().encodeToString(new byte[32]);
        Files.writeString(
                dir.resolve("users.txt"),
                "Configs for user-principal 'dave' are SCRAM-SHA-256=salt=%s,stored_key=%1$s,server_key=%1$s,iterations=4096\n"
                        .formatted(key));
        Files.writeString(dir.resolve("text.avsc"), "\"string\"");
        cluster.admin("user create billing --out DIR/billing.properties");
        cluster.admin("quota create --user billing producer_byte_rate=1234567");
        cluster.admin("quota create --client-id billing.service producer_byte_rate=2345678");
        cluster.admin("quota create --default-user producer_byte_rate=99999999");
        cluster.admin("topic create shared.news");
        cluster.admin("produce shared.news");
        for (String team : List.of("sales", "billing")) {
            Files.writeString(dir.resolve(team + ".yaml"), "topics: {" + team + ".applied: {partitions: 1}}");
            createResources(team);
        }
        // The other team also reads this team's topics.
        cluster.admin("group seek billing.reader --create consumer --topic sales.orders --topic sales.gone --to-start");
        cluster.admin("schema register billing.secret-value DIR/text.avsc");
        cluster.admin("topic create sales.requests sales.results");
        cluster.admin("group seek sales.job --create consumer --topic sales.requests --to-start");
        cluster.awaitBackup();
        String preview = "group restore sales.job --as new --output sales.results=new --until-time 0s --at-cut";
        Await.until("a cut has the group", () -> cluster.run("admin", preview).code() == 0);
        cluster.admin("topic delete sales.gone billing.gone --yes");
        cluster.limitRetention();
        try (KafkaClient client = cluster.connect("admin")) {
            for (String team : List.of("sales", "billing")) {
                addDeadLetter(client, team);
                TransactionRequests requests = new TransactionRequests(team + ".tx");
                ProducerIdentity producer = client.retrying(() -> requests.nextEpoch(client, ProducerIdentity.NONE));
                client.retry(() -> requests.add(client, producer, team + ".orders", List.of(0)));
            }
        }
    }

    private static void createResources(String team) {
        for (String line : List.of(
                "topic create @.orders @.gone",
                "topic create @.dlq -c errors.deadletterqueue.group.enable=true",
                "group alter @.workers -c errors.deadletterqueue.topic.name=@.dlq",
                "produce @.orders",
                "produce @.gone",
                "group seek @.app --create consumer --topic @.orders --topic @.gone --to-offset 1",
                "group seek @.workers --create share --topic @.orders --to-start")) {
            cluster.admin(line.replace("@", team));
        }
    }

    private static void addDeadLetter(KafkaClient client, String team) {
        String topic = team + ".orders";
        List<RecordHeader> headers = List.of(
                RecordHeader.of("__dlq.errors.topic", topic),
                RecordHeader.of(
                        "__dlq.errors.topic.id",
                        Uuids.text(client.topic(topic, false).topicId())),
                RecordHeader.of("__dlq.errors.partition", "0"),
                RecordHeader.of("__dlq.errors.offset", "2"),
                RecordHeader.of("__dlq.errors.group", team + ".workers"));
        assertThat(RawBatch.write(client, team + ".dlq", DeadLetterHeaders.BROKER_EPOCH, headers))
                .isEqualTo(ErrorCode.NONE);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("io.flotilla.cli.TeamTable#rows")
    void aCommandDoesWhatTheTableSays(Row row) throws Exception {
        String member = cluster.newMember();
        Run run = cluster.run(member, row.line());

        assertThat(result(run)).as("%s: %s", row, run.text()).isEqualTo(row.result());
        assertThat(run.text()).as(row.line()).contains(row.text()).doesNotContain("ALTER --cluster");
        assertThat(OF_BILLING.matcher(run.text()).results().map(MatchResult::group))
                .as("the other team's names in the output of %s: %s", row, run.text())
                .allMatch(name -> row.line().contains(name) || row.result().contains(name));
        assertThat(cluster.audited(member))
                .as("the audit lines of %s", row)
                .containsExactlyInAnyOrderElementsOf(row.audit());
    }

    private static String result(Run run) {
        Matcher lack = LACK.matcher(run.text().replace("'", ""));
        if (run.code() == 0) {
            return "ok";
        } else if (run.text().contains("ask an administrator to do this")) {
            return "ask an administrator";
        }
        return lack.find() ? "lacks " + lack.group(1) : "exit " + run.code();
    }
}
