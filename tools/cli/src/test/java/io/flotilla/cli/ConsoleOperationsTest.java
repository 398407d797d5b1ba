package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.ConsoleFixture.Visitor;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The console's pages for operators: what they show to whom, and what they cost. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("ci")
class ConsoleOperationsTest {
    private static final int PARTITIONS = 40;

    private static ConsoleFixture fixture;
    private static Visitor metrics;
    private static Visitor admin;
    private static int port;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        String address = FreePorts.address();
        fixture = new ConsoleFixture(dir, true, Map.of("metrics.listener", address));
        metrics = new Visitor(HttpClient.newHttpClient(), "http://" + address);
        Await.until(
                "the first users exist",
                () -> fixture.broker().image().scramUsers().isInitialized());
        port = fixture.startConsole(Map.of());
        admin = loggedIn("user=admin&password=secret");
        change("/topics", "name=wide&partitions=" + PARTITIONS);
        change("/topics", "name=prices&settings=cleanup.policy%3Dcompact");
        change("/topics", "name=orders&settings=retention.ms%3D172800000%0Aretention.bytes%3D1073741824");
        awaitPage("/", "Every broker is up");
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    private static Visitor loggedIn(String credentials) throws IOException {
        Visitor visitor = fixture.visitor(port);
        visitor.submit("/login", credentials);
        return visitor;
    }

    private static void change(String path, String form) {
        HttpResponse<String> response = admin.submit(path, form);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(303);
    }

    private static void awaitPage(String path, String text) {
        Await.until(path + " shows " + text, () -> admin.get(path).body().contains(text));
    }

    /** It grants nothing, and must run before the test that does. */
    @Test
    @Order(1)
    void clientsAreListedUnderTheirUsersForThoseWhoMayDescribeTheCluster() throws IOException {
        Visitor alice = loggedIn("user=alice&password=wonder");
        assertThat(alice.get("/topics").body()).doesNotContain("href=\"/clients\"");
        assertThat(alice.get("/clients").statusCode()).isEqualTo(403);
        assertThat(alice.get("/topic-rules").statusCode()).isEqualTo(403);
        assertThat(alice.get("/client?user=admin&id=flotilla-console&address=127.0.0.1")
                        .statusCode())
                .isEqualTo(403);

        assertThat(admin.get("/clients").body())
                .contains("/client?user=alice&amp;id=flotilla-console&amp;address=127.0.0.1")
                .doesNotContain("ANONYMOUS");
    }

    private static double responseBytes(String api) {
        return metrics.get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("flotilla_response_bytes_total") && line.contains('"' + api + '"'))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    /** Loads a page in a new session, which has nothing cached, and returns the bytes of one API's responses. */
    private static double cost(String path, String api) throws IOException {
        Visitor fresh = loggedIn("user=admin&password=secret");
        double before = responseBytes(api);
        assertThat(fresh.get(path).statusCode()).isEqualTo(200);
        Await.until(api + " is counted", () -> responseBytes(api) > before);
        return responseBytes(api) - before;
    }

    @Test
    void pagesDoNotPayForPartitionsThatTheyDoNotShow() throws IOException {
        assertThat(cost("/", "DescribeReplicas"))
                .as("a replica's report has over 100 bytes")
                .isLessThan(PARTITIONS * 10);
        assertThat(cost("/topics?q=orders", "DescribeLogDirs"))
                .as("a replica's size has over 20 bytes")
                .isLessThan(PARTITIONS * 10);
        assertThat(cost("/topics/prices", "Metadata"))
                .as("only the search for coordinators lists all topics; a partition's metadata has 26 bytes")
                .isLessThan(PARTITIONS * 26 * 2);
    }

    @Test
    void theTopicListShowsPolicyRetentionAndThroughput() throws IOException {
        assertThat(admin.get("/topics?q=prices").body()).contains("compact", "latest per key");
        assertThat(admin.get("/topics?q=orders").body()).contains("delete", "2 days or 1.0 GiB per partition");
        // An action discards the readings of its own session.
        Visitor writer = loggedIn("user=admin&password=secret");
        Await.until("the list shows a rate", () -> {
            writer.submit("/topics/orders/records", "value=" + "x".repeat(1000));
            return admin.get("/topics?q=orders").body().matches("(?s).*\"In\" class=\"num\">[1-9].*");
        });
    }

    @Test
    void aBrokersPagesShowDisksAndSourcesAndHideSecrets() {
        assertThat(admin.get("/brokers/1").body()).contains("working", "/brokers/1/maintenance");
        assertThat(admin.get("/brokers/1/settings").body())
                .contains("set at startup", "sasl.scram.initial.users", ">hidden<")
                .doesNotContain("wonder");
        assertThat(admin.get("/brokers/1/decommission").body())
                .contains("The cluster would refuse it")
                .doesNotContain("name=\"confirm\"");
        assertThat(admin.get("/brokers/1/maintenance").body()).contains("Do not stop this broker");
        assertThat(admin.get("/brokers/7").statusCode()).isEqualTo(404);
    }

    @Test
    void aMoveExplainsBadInput() {
        String move = "/topics/orders/partitions/0/move?to=";
        assertThat(admin.get(move + "1,x").body()).contains("Name the brokers by their ids");
        assertThat(admin.get(move + "1,1").body()).contains("only once");
        assertThat(admin.get(move + "9").body())
                .contains("There is no broker 9")
                .doesNotContain("Start the move");
    }

    @Test
    void theFormCreatesAndDeletesAnAclForAGroup() throws IOException {
        String acl = "principal=Group:ops&permission=deny&operation=READ&type=TOPIC&name=pay&pattern=literal&host=*";

        change("/acls", acl);
        assertThat(admin.get("/acls").body()).contains("Group:ops").doesNotContain("User:Group:");

        change("/acls/delete", acl + "&confirm=Group:ops");
        assertThat(admin.get("/acls").body()).doesNotContain("Group:ops");
    }

    @Test
    void aNewPasswordAsksAboutOpenConnectionsAndClosesThem() throws IOException {
        change("/users", "name=carol&password=first");
        change("/users", "name=carol&password=first&replace=1");
        assertThat(loggedIn("user=carol&password=first").get("/topics").statusCode())
                .isEqualTo(200);

        assertThat(admin.submit("/users", "name=carol&password=second&replace=1")
                        .body())
                .contains("has open connections");
        change("/users", "name=carol&password=second&replace=1&connections=keep");
        assertThat(admin.get("/clients").body()).contains("user=carol");

        change("/users", "name=carol&password=third&replace=1&connections=close");
        Await.until("her connections close", () -> !admin.get("/clients").body().contains("user=carol"));
    }

    @Test
    void aUserWhoMayOnlyLookIsOfferedNoChange() throws IOException {
        change("/acls", "principal=alice&permission=allow&operation=DESCRIBE&type=CLUSTER&pattern=literal&host=*");
        change(
                "/acls",
                "principal=alice&permission=allow&operation=DESCRIBE&type=TOPIC&name=orders&pattern=literal&host=*");
        Await.until(
                "the ACLs apply", () -> fixture.broker().image().acls().all().size() == 2);
        Visitor alice = loggedIn("user=alice&password=wonder");

        assertThat(alice.get("/").body())
                .as("the brief health check still notices topics that she may not describe")
                .contains("Could not check at least " + (PARTITIONS + 1));
        assertThat(alice.get("/brokers/1").body())
                .contains("Disks")
                .doesNotContain("/maintenance", "/decommission", "/settings");
        assertThat(alice.get("/moves").body())
                .contains("No replicas are moving")
                .doesNotContain("/rebalance");
        assertThat(alice.get("/topics/orders/partitions/0").body())
                .contains("Raft group")
                .doesNotContain("/move");
        assertThat(alice.get("/topics/orders").body()).contains("Partition 0").doesNotContain("/manage", "/settings");
        for (String action : List.of("/brokers/1/maintenance", "/rebalance")) {
            assertThat(alice.get(action).statusCode()).as(action).isEqualTo(403);
        }
    }
}
