package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.testing.Await;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console for alice, who owns the groups {@code team-*}, may read one topic and only describe another. */
@Tag("ci")
class ConsoleTeamTest {
    private static ConsoleFixture fixture;
    private static Visitor admin;
    private static Visitor alice;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        fixture = new ConsoleFixture(dir, true, Map.of("offsets.topic.num.partitions", "1"));
        Await.until(
                "the first users exist",
                () -> fixture.broker().image().scramUsers().isInitialized());
        int port = fixture.startConsole(Map.of());
        admin = fixture.visitor(port);
        change("/login", "user=admin&password=secret");
        change("/acls", "principal=alice&operation=ALL&type=GROUP&name=team-&pattern=prefixed");
        change("/acls", "principal=alice&operation=READ&operation=DELETE&type=TOPIC&name=readable");
        change("/acls", "principal=alice&operation=DESCRIBE&type=TOPIC&name=listed");
        change("/acls", "principal=alice-ci&operation=READ&type=TOPIC&name=builds");
        change("/acls", "principal=*&operation=READ&type=TOPIC&name=news");
        try (Admin client = Admin.create(Map.of(
                "bootstrap.servers",
                fixture.bootstrap(),
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                ScramLoginModule.class.getName() + " required username=admin password=secret;",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                dir.resolve("ca.pem").toString()))) {
            for (String topic : List.of("readable", "listed", "hidden")) {
                change("/topics", "partitions=1&name=" + topic);
                client.alterConsumerGroupOffsets(
                                "team-" + topic, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0)))
                        .all()
                        .get();
            }
        }
        alice = fixture.visitor(port);
        alice.submit("/login", "user=alice&password=wonder");
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    private static void change(String path, String form) {
        HttpResponse<String> response = admin.submit(path, form);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(303);
    }

    @Test
    void sheStartsWithHerTopics() {
        assertThat(alice.get("/").headers().firstValue("location")).contains("/topics");
        assertThat(alice.get("/topics").body()).contains("/topics/readable");
    }

    @Test
    void aSeekNeedsTheRightToReadTheTopic() {
        assertThat(alice.get("/group?id=team-readable").body()).contains("/group/seek");
        assertThat(alice.get("/group/seek?id=team-readable&to=start").body()).contains("Set offsets");

        assertThat(alice.get("/group?id=team-listed").body())
                .contains("listed-0")
                .doesNotContain("/group/seek");
        assertThat(alice.get("/group/seek?id=team-listed&to=start").body())
                .contains("lacks READ on topic listed")
                .doesNotContain("Set offsets");
    }

    @Test
    void deletingAGroupIsNotCalledHarmlessBecauseItsTopicsAreHidden() {
        assertThat(alice.get("/group/delete?id=team-hidden").body())
                .contains("its offsets in all topics. In those that you may describe, it has none.")
                .doesNotContain("No record is deleted or skipped");
    }

    @Test
    void deletingATopicSaysThatOtherTeamsGroupsWereNotChecked() {
        String unchecked = "Only the groups that you may describe were checked";

        assertThat(alice.get("/topics/readable/manage").body()).contains("Group team-readable loses", unchecked);
        assertThat(admin.get("/topics/readable/manage").body())
                .contains("Group team-readable loses")
                .doesNotContain(unchecked);
    }

    @Test
    void aUsersAclsLeaveOutThoseOfLongerNames() {
        assertThat(admin.get("/users").body()).contains("href=\"/acls?user=alice\"");
        assertThat(admin.get("/acls?user=alice").body())
                .contains("readable", "news")
                .doesNotContain("alice-ci");
    }
}
