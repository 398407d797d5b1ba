package io.flotilla.itests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.console.Console;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Browser;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.SaslBroker;
import io.flotilla.itests.harness.Screenshots;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.itests.objectstore.TieredTopic;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import no.nav.security.mock.oauth2.MockOAuth2Server;
import no.nav.security.mock.oauth2.OAuth2Config;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.openqa.selenium.JavascriptExecutor;

/**
 * Every page of the console in Chromium, on four brokers of which one is dead, with a tiered topic whose store is absent. Then an
 * operator repairs the cluster. Screenshots and contact sheets go to {@code target/screenshots}.
 */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleScreenshotsTest {
    private static final String LONG_NAME = "com.example.logistics.warehouse.shipments.confirmed.v2";

    /** The values of the variables in paths. */
    private static final Map<String, String> VARIABLES =
            Map.of("{topic}", "orders", "{partition}", "0", "{offset}", "0", "{broker}", "1");

    /** The queries that pages need, by path or by its first segment. */
    private static final Map<String, String> QUERIES = Map.of(
            "/group",
            "?id=billing&to=start&topic=orders",
            "/transaction",
            "?id=checkout",
            "/client",
            "?user=ANONYMOUS&id=flotilla-console&address=127.0.0.1",
            "/schema",
            "?subject=orders-value",
            "/users/delete",
            "?name=bob",
            "/quotas/delete",
            "?user=bob&key=producer_byte_rate",
            "/acls/delete",
            "?principal=User:bob&permission=allow&operation=READ&type=TOPIC&name=orders&pattern=literal&host=*",
            "/topics/{topic}/partitions/{partition}/move",
            "?to=1,2,4",
            "/topics/{topic}/records/download",
            "?as=csv",
            "/topics/{topic}/records/{partition}/{offset}/copy",
            "?part=value");

    /** Pages that look different for these parameters. */
    private static final List<String> VARIANTS = List.of(
            "/topics/history",
            "/topics/history/partitions/0",
            "/topics/history/records/0/0",
            "/topics/ledger/manage",
            "/topics/moving/partitions/0/move",
            "/brokers/3",
            "/brokers/3/decommission");

    private static Browser browser;
    private static Screenshots screenshots;
    private static ProcessCluster cluster;
    private static KafkaProducer<String, String> producer;
    private static Cli cli;
    private static Path store;
    private static String console;

    @BeforeAll
    static void start() throws Exception {
        browser = new Browser();
        screenshots = new Screenshots(browser, Path.of("target", "screenshots"));
        Path dir = TestDirectory.empty("console-screenshots");
        store = Files.createDirectory(dir.resolve("store"));
        int[] ports = FreePorts.find(2);
        console = "http://127.0.0.1:" + ports[0];
        cluster = ProcessCluster.stopped(4, dir);
        for (int id = 1; id <= 4; id++) {
            cluster.startBroker(id, Release.PRESENT, properties(id == 1 ? ports : new int[0]));
        }
        cluster.awaitReady();
        cli = TieredTopic.cli(cluster);
        TieredTopic tiered = new TieredTopic();
        tiered.create(cluster);
        tiered.write(cluster, 0, 4 * TieredTopic.LOCAL_BYTES);
        fill(new Clients(cluster.bootstrap()));
        tiered.awaitMostlyRemote(cluster);

        Files.move(store, dir.resolve("unmounted"));
        tiered.write(cluster, 0, 2 * TieredTopic.LOCAL_BYTES);
        cluster.kill(3);
        browser.open(console + "/");
        browser.awaitText("1 of 4 brokers is down. The object store is unavailable.");
        cli.out("partition move moving-0 --to 1,2,3");
    }

    private static Map<String, String> properties(int[] ports) {
        Map<String, String> all = new HashMap<>(TieredTopic.brokerProperties(Map.of(
                "remote.log.storage.system.enable", "true",
                "remote.storage.url", store.toUri().toString(),
                "inter.broker.secret", "the secret of the test cluster",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:ANONYMOUS",
                "transaction.state.log.num.partitions", "1")));
        if (ports.length > 0) {
            all.put("console.listener", "127.0.0.1:" + ports[0]);
            all.put("schema.registry.listener", "127.0.0.1:" + ports[1]);
        }
        return all;
    }

    /** Gives every page something to show. */
    private static void fill(Clients clients) throws Exception {
        TopicPartition orders = new TopicPartition("orders", 0);
        try (Admin admin = clients.admin()) {
            Clients.get(admin.createTopics(List.of(
                            new NewTopic("orders", Map.of(0, List.of(1, 2, 3), 1, List.of(2, 4, 1))),
                            new NewTopic("moving", Map.of(0, List.of(1, 2, 4))),
                            new NewTopic("single", Map.of(0, List.of(3))),
                            new NewTopic("ledger", 1, (short) 3).configs(Map.of("deletion.protection", "true")),
                            new NewTopic(LONG_NAME, 2, (short) 3).configs(Map.of("cleanup.policy", "compact"))))
                    .all());
            clients.produce(orders, "{\"item\": \"anchor\", \"quantity\": 2}", "{\"item\": \"rope\", \"quantity\": 9}");
            Clients.get(admin.alterConsumerGroupOffsets("billing", Map.of(orders, new OffsetAndMetadata(1)))
                    .all());
            Clients.get(admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            "bob", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096), "bob-secret")))
                    .all());
            Clients.get(admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            new ClientQuotaEntity(Map.of("user", "bob")),
                            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1048576.0)))))
                    .all());
        }
        cli.out("acl create --user bob --consumer --topic orders --group billing");
        producer = clients.producer(Map.of("transactional.id", "checkout", "transaction.timeout.ms", 900_000));
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("orders", 0, "order-3", "aborted")).get();
        producer.abortTransaction();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("orders", 0, "order-4", "open")).get();

        browser.open(console + "/new-schema?subject=orders-value");
        browser.type(
                "schema",
                "{\"type\": \"record\", \"name\": \"Order\", \"fields\": [{\"name\": \"item\", \"type\": \"string\"}]}");
        browser.submit("Check compatibility");
        browser.submit("Register as checked");
    }

    @AfterAll
    static void stop() {
        if (producer != null) {
            producer.close(Duration.ZERO);
        }
        if (cluster != null) {
            cluster.close();
        }
        if (browser != null) {
            browser.close();
        }
    }

    @Test
    @Order(1)
    void pagesTellTheTruthAboutTheOutages() {
        browser.open(console + "/topics");
        browser.awaitText("B/s");
        assertThat(browser.text()).contains("broker 3 is down", "MiB tiered", "MiB local", "latest per key", "7 days");
        browser.open(console + "/topics/orders");
        assertThat(browser.text()).contains("broker 3 is down").doesNotContain("out of sync");
        browser.open(console + "/topics/history");
        assertThat(browser.text()).contains("Its history is in the object store", "Total size", "Local", "Tiered");
        browser.open(console + "/topics/history/partitions/0");
        browser.awaitText("object store unavailable");
        browser.open(console + "/topics/ledger/manage");
        assertThat(browser.text()).contains("protected against deletion").doesNotContain("Delete topic");
    }

    @Test
    @Order(2)
    void everyPageFitsEveryScreen() throws Exception {
        List<String> failures = new ArrayList<>();
        HttpClient http = HttpClient.newHttpClient();
        for (String route : Console.pages()) {
            String url = url(route);
            HttpResponse<Void> response = http.send(
                    HttpRequest.newBuilder(URI.create(console + url)).build(), HttpResponse.BodyHandlers.discarding());
            if (response.statusCode() != 200) {
                failures.add(url + " has status " + response.statusCode() + "; does it need an entry in QUERIES?");
            } else if (response.headers().firstValue("content-type").orElse("").startsWith("text/html")) {
                take(url);
            }
        }
        for (String url : VARIANTS) {
            take(url);
        }
        takeLoginPages();
        screenshots.writeContactSheets();
        failures.addAll(screenshots.problems());
        assertThat(failures).isEmpty();
    }

    /** The damaged cluster has no logins, so these pages come from brokers of their own. */
    private static void takeLoginPages() throws Exception {
        takeLoginPage("login", "Password", Map.of());
        MockOAuth2Server issuer = new MockOAuth2Server(new OAuth2Config());
        issuer.start(InetAddress.getLoopbackAddress(), 0);
        try {
            takeLoginPage(
                    "login-sso",
                    "Log in with single sign-on",
                    Map.of(
                            "sasl.enabled.mechanisms", "SCRAM-SHA-512,OAUTHBEARER",
                            "sasl.oauthbearer.jwks.endpoint.url",
                                    issuer.jwksUrl("ours").toString(),
                            "sasl.oauthbearer.expected.issuer",
                                    issuer.issuerUrl("ours").toString(),
                            "sasl.oauthbearer.expected.audience", "flotilla",
                            "console.oidc.client.id", "console",
                            "console.oidc.client.secret", "s3cret"));
        } finally {
            issuer.shutdown();
        }
    }

    private static void takeLoginPage(String name, String text, Map<String, String> properties) throws Exception {
        Map<String, String> all = new HashMap<>(properties);
        all.put("console.listener", "127.0.0.1:0");
        try (SaslBroker broker = new SaslBroker("console-screenshots-" + name, all);
                Console secured = broker.startConsole()) {
            browser.open("https://127.0.0.1:" + secured.port() + "/login");
            browser.awaitText(text);
            screenshots.take(name);
            // Cookies ignore ports, and a secure one would shadow that of the other console.
            browser.driver().manage().deleteAllCookies();
        }
    }

    private static String url(String route) {
        String path = route;
        for (Map.Entry<String, String> variable : VARIABLES.entrySet()) {
            path = path.replace(variable.getKey(), variable.getValue());
        }
        return path + QUERIES.getOrDefault(route, QUERIES.getOrDefault(route.replaceFirst("(?<=.)/.*", ""), ""));
    }

    private static void take(String url) throws IOException {
        browser.open(console + url);
        screenshots.take(
                url.equals("/") ? "overview" : url.replaceAll("^/|\\?.*", "").replace('/', '-'));
    }

    @Test
    @Order(3)
    void changesALogLevelAndStartsAndEndsMaintenance() {
        browser.open(console + "/brokers");
        browser.click("Broker 2");
        browser.click("Log levels");
        browser.type("logger", "io.flotilla.broker.dispatch");
        browser.choose("level", "ERROR");
        browser.submit("Set level");
        assertThat(browser.find("tbody").getText()).contains("io.flotilla.broker.dispatch ERROR");

        browser.click("State");
        browser.click("Maintenance");
        browser.awaitText("Do not stop this broker now");
        browser.submit("Start maintenance");
        browser.awaitText("It leads no partition");
        browser.click("End maintenance");
        browser.awaitText("The broker becomes active");
        browser.submit("End maintenance");
        assertThat(cli.json("broker list").findValuesAsText("state")).containsOnly("active");
    }

    @Test
    @Order(4)
    void abortsOnlyTheTransactionThatItShowed() throws Exception {
        browser.open(console + "/transactions");
        browser.click("checkout");
        browser.click("Abort");
        browser.awaitText("has written to 1 partition");
        producer.commitTransaction();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("orders", 1, "order-5", "later")).get();
        browser.type("confirm", "abort");
        browser.click("Abort transaction");
        browser.awaitText("its producer has begun another");

        browser.driver().navigate().refresh();
        browser.type("confirm", "abort");
        browser.submit("Abort transaction");
        browser.awaitText("This id has no open transaction");
        assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
    }

    @Test
    @Order(5)
    void cancelsOneMoveAndMakesAnother() {
        browser.open(console + "/moves");
        browser.find("a[href='/topics/moving/partitions/0/move']").click();
        browser.submit("Cancel the move");
        browser.awaitText("Cancelled the move of moving-0");

        browser.open(console + "/topics/orders/partitions/0");
        browser.click("Move replicas");
        browser.type("to", "1, 2, 4");
        browser.submit("Preview");
        assertThat(browser.text()).contains("Broker 4 gets a replica", "Broker 3 deletes its replica");
        browser.submit("Start the move");
        Await.untilAsserted(() -> {
            assertThat(replicas("orders")).isEqualTo("[1,2,4]");
            assertThat(replicas("moving")).isEqualTo("[1,2,4]");
        });
    }

    private static String replicas(String topic) {
        return cli.json("topic describe " + topic).at("/partitions/0/replicas").toString();
    }

    @Test
    @Order(6)
    void decommissionsTheDeadBrokerAtTheSecondAttempt() throws IOException {
        Files.move(store.resolveSibling("unmounted"), store);
        decommission();
        browser.awaitText("single-0 has no leader");
        browser.click("Cancel decommission");
        browser.submit("Keep the broker");
        browser.awaitText("broker 3 is active again");

        cli.out("topic delete single");
        decommission();
        browser.awaitText("Broker 3 is decommissioned");
    }

    private static void decommission() {
        browser.open(console + "/brokers/3");
        browser.click("Decommission");
        browser.awaitText("removes it for good");
        browser.type("confirm", "broker 3");
        browser.submit("Decommission");
    }

    @Test
    @Order(7)
    void rebalancesAfterAPreview() throws Exception {
        Map<Integer, List<Integer>> lopsided = new HashMap<>();
        for (int partition = 0; partition < 6; partition++) {
            lopsided.put(partition, List.of(1));
        }
        try (Admin admin = new Clients(cluster.bootstrap()).admin()) {
            Clients.get(admin.createTopics(List.of(new NewTopic("lopsided", lopsided)))
                    .all());
        }
        Await.untilAsserted(() -> {
            browser.open(console + "/rebalance?unpin=on");
            assertThat(browser.text()).contains("A rebalance would move", "lopsided-");
        });
        browser.submit("Start rebalance");
        Await.untilAsserted(() -> assertThat(cli.json("topic describe lopsided").findValuesAsText("leader"))
                .contains("2", "4"));
    }

    @Test
    @Order(8)
    void showsTheRepairedClusterAsHealthy() throws IOException {
        // A new session has empty charts.
        browser.driver().manage().deleteAllCookies();
        browser.open(console + "/");
        browser.awaitText("Every broker is up");
        try (KafkaProducer<String, String> traffic = new Clients(cluster.bootstrap()).producer(Map.of())) {
            for (int point = 0; point < 15; point++) {
                long updates = liveUpdates() + 1;
                Await.until("the charts have another point", () -> {
                    for (int i = 0; i < 20; i++) {
                        var _ = traffic.send(new ProducerRecord<>("orders", "order-" + i, "x".repeat(500)));
                    }
                    traffic.flush();
                    return liveUpdates() >= updates;
                });
            }
        }
        browser.awaitText("Every broker is up");
        screenshots.take("healthy");
    }

    private static long liveUpdates() {
        return (Long)
                ((JavascriptExecutor) browser.driver())
                        .executeScript(
                                "return performance.getEntriesByType('resource').filter(e => e.initiatorType == 'fetch').length");
    }
}
