package io.flotilla.cli;

import static io.flotilla.wire.frame.ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
import static io.flotilla.wire.frame.ErrorCode.INVALID_REQUEST;
import static io.flotilla.wire.frame.ErrorCode.TOPIC_AUTHORIZATION_FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.TeamCluster.Run;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.ClusterName;
import io.flotilla.wire.message.CheckRestoreRequest;
import io.flotilla.wire.message.DescribeRemoteRequest;
import io.flotilla.wire.message.DescribeSavedTopicRequest;
import io.flotilla.wire.message.DescribeTopicSizesRequest;
import io.flotilla.wire.message.DescribeTopicSizesResponse;
import io.flotilla.wire.message.RescueTopicRequest;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.VerifyBackupRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a team may restore and see without any right on the cluster. Alice is in the sales team. */
@Tag("ci")
class TeamBackupsTest {
    private static final String DELETED = "sales.gone sales.kept sales.forever billing.gone";
    private static final Map<String, UUID> IDS = new HashMap<>();

    @TempDir
    static Path dir;

    private static TeamCluster cluster;
    private static KafkaClient alice;
    private static String clusterId;

    @BeforeAll
    static void start() throws Exception {
        cluster = new TeamCluster(dir);

        alice = cluster.connect("alice");
        cluster.admin("topic create sales.orders shared.news " + DELETED);
        cluster.admin("topic create billing.orders -c remote.storage.enable=true");
        cluster.admin("topic alter sales.forever -c retention.ms=-1");
        try (KafkaClient admin = cluster.connect("admin")) {
            clusterId = ClusterName.of(admin).id();
            for (String topic : ("sales.orders shared.news billing.orders " + DELETED).split(" ", -1)) {
                cluster.admin("produce " + topic);
                IDS.put(topic, admin.topic(topic, false).topicId());
            }
        }
        for (String group : List.of("sales.app", "billing.app")) {
            cluster.admin("group seek " + group + " --create consumer --topic sales.gone --to-offset 2");
        }
        cluster.awaitBackup();
        cluster.admin("topic delete --yes " + DELETED);
        cluster.limitRetention();
    }

    @AfterAll
    static void stop() {
        alice.close();
        cluster.close();
    }

    @Test
    void aDeletedTopicReturnsWithTheTeamsGroupsAndAnAdministratorAddsTheOthers() {
        assertThat(succeeds("topic restore sales.gone"))
                .contains("offsets of 1 group", "groups that you may not read")
                .doesNotContain("billing");
        assertThat(succeeds("consume sales.gone --from-beginning --until-end")).isEqualToIgnoringWhitespace("a b c");
        assertThat(succeeds("consume sales.gone --group sales.app -n 1")).endsWith("FLOTILLA_COMMAND_CONFIG\nc\n");

        assertThat(cluster.admin("topic restore sales.gone")).contains("offsets of 2 groups");
        assertThat(cluster.admin("consume sales.gone --group billing.app -n 1"))
                .endsWith("FLOTILLA_COMMAND_CONFIG\nc\n");
    }

    @Test
    void trimmedRecordsReturnWithinTheTopicRules() {
        succeeds("topic trim sales.orders --before-offset 2 --yes");
        cluster.awaitBackup();
        String rescue = "topic restore sales.orders --with-deleted --as sales.rescued";
        assertThat(fails(rescue)).contains("breaks the topic rule", "--config");
        assertThat(fails(rescue + " -c retention.ms=31d")).contains("breaks the topic rule");

        succeeds(rescue + " -c retention.ms=30d");
        assertThat(succeeds("consume sales.rescued --from-beginning --until-end"))
                .isEqualToIgnoringWhitespace("a b c");
    }

    @Test
    void onlyAnAdministratorRestoresATopicThatBreaksARule() {
        assertThat(fails("topic restore sales.forever")).contains("breaks the topic rule", "--as");
        cluster.admin("topic restore sales.forever");
    }

    @ParameterizedTest
    @CsvSource({"READ, sales.kept", "DELETE, sales.kept", "CREATE, sales.copy", "WRITE, sales.copy"})
    void eachRightIsNeeded(String operation, String topic) {
        String member = cluster.newMember();
        cluster.admin("acl create --deny --user %s --operation %s --topic %s".formatted(member, operation, topic));
        Run run = cluster.run(member, "topic restore sales.kept --as sales.copy -c retention.ms=7d");
        assertThat(run.code()).isOne();
        assertThat(run.text()).contains("lacks " + operation + " on topic " + topic);
        cluster.admin("acl delete --deny --user %s --operation %s --topic %s".formatted(member, operation, topic));
        succeeds("topic restore sales.kept --as sales.copy -c retention.ms=7d --dry-run");
    }

    @Test
    void theBrokerRefusesAnotherTeamsTopicUnderAnyName() {
        assertThat(restore("billing.gone", clusterId, "billing.gone")).isEqualTo(TOPIC_AUTHORIZATION_FAILED.code());
        assertThat(restore("sales.kept", clusterId, "billing.gone")).isEqualTo(INVALID_REQUEST.code());
        for (String source : List.of("billing.gone", "billing.orders", "shared.news")) {
            assertThat(rescue(source, clusterId, source)).isEqualTo(TOPIC_AUTHORIZATION_FAILED.code());
            assertThat(rescue("sales.kept", clusterId, source)).isEqualTo(INVALID_REQUEST.code());
        }
        var summary = alice.call(new DescribeSavedTopicRequest(clusterId, IDS.get("billing.gone"), false, false, 0));
        assertThat(summary.errorCode()).isEqualTo(TOPIC_AUTHORIZATION_FAILED.code());
        assertThat(summary.errorMessage()).doesNotContain("billing");
        assertThat(alice.call(new VerifyBackupRequest(IDS.get("billing.orders"), 0, 0, false))
                        .errorCode())
                .isEqualTo(TOPIC_AUTHORIZATION_FAILED.code());
    }

    @Test
    void otherClustersNeedAnAdministrator() {
        // A predecessor may have had this cluster's id, but its topics have ids that this cluster does not know.
        IDS.put("of a predecessor", new UUID(1, 2));
        Map.of("other", "sales.kept", "elsewhere", "sales.orders", clusterId, "of a predecessor")
                .forEach((from, topic) -> {
                    var topics = List.of(new CheckRestoreRequest.Topic("sales.kept", IDS.get(topic)));
                    assertThat(List.of(
                                    restore("sales.kept", from, topic),
                                    rescue("sales.kept", from, topic),
                                    alice.call(new DescribeSavedTopicRequest(from, IDS.get(topic), false, false, 0))
                                            .errorCode(),
                                    alice.call(new CheckRestoreRequest(from, new UUID(3, 4), false, topics, 0))
                                            .errorCode()))
                            .containsOnly(CLUSTER_AUTHORIZATION_FAILED.code());
                });
    }

    @Test
    void sizesCoverOnlyTheTeamsTopics() {
        List<UUID> both = List.of(IDS.get("sales.orders"), IDS.get("billing.orders"));
        assertThat(alice.call(new DescribeTopicSizesRequest(both)).replicas())
                .allMatch(replica -> replica.bytes() > 0)
                .extracting(DescribeTopicSizesResponse.Replica::topicId)
                .containsExactly(IDS.get("sales.orders"));
        assertThat(alice.call(new DescribeRemoteRequest(both)).partitions()).isEmpty();
        try (KafkaClient admin = cluster.connect("admin")) {
            assertThat(admin.call(new DescribeRemoteRequest(both)).partitions()).hasSize(1);
        }
        assertThat(succeeds("topic describe sales.orders --json")).containsPattern("\"bytes\" ?: ?[1-9]");
    }

    @Test
    void theConsoleAndCommandsShowOnlyTheTeamsBackupsAndQuotas() throws IOException {
        cluster.admin("user create bob --out DIR/bob.properties");
        cluster.admin("quota create --user bob producer_byte_rate=1111111");
        cluster.admin("quota create --user billing producer_byte_rate=2222222");
        cluster.admin("quota create --client-id billing.service request_percentage=333");
        cluster.admin("quota create --default-user producer_byte_rate=4444444 consumer_byte_rate=5555555");
        assertThat(cluster.run("bob", "quota list").text())
                .contains("1111111", "5555555")
                .doesNotContain("billing", "4444444");
        assertThat(succeeds("backup status")).contains("sales.orders").doesNotContain("billing");

        ConsoleFixture.Visitor browser = cluster.logIn("bob");
        assertThat(browser.get("/quotas").body())
                .contains("bob", "consumer byte rate")
                .doesNotContain("billing");
        assertThat(browser.get("/backups").body()).contains("sales.orders").doesNotContain("billing");
        assertThat(browser.get("/topics").body())
                .contains("href=\"/backups\"", "href=\"/quotas\"")
                .containsPattern("[1-9]\\d* B\\b");
    }

    private static short restore(String name, String from, String idOf) {
        return alice.call(RestoreTopicRequest.builder()
                        .name(name)
                        .clusterId(from)
                        .topicId(IDS.get(idOf))
                        .build())
                .errorCode();
    }

    private static short rescue(String name, String from, String idOf) {
        return alice.call(new RescueTopicRequest(
                        name, from, IDS.get(idOf), "sales.taken", true, (short) -1, false, 86_400_000, -1, 0, 0, false))
                .errorCode();
    }

    private static String succeeds(String line) {
        Run run = cluster.run("alice", line);
        assertThat(run.code()).as(run.text()).isZero();
        return run.text();
    }

    private static String fails(String line) {
        Run run = cluster.run("alice", line);
        assertThat(run.code()).as(run.text()).isOne();
        return run.text();
    }
}
