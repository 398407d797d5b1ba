package io.flotilla.itests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Browser;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.SaslBroker;
import io.flotilla.itests.harness.Screenshots;
import io.flotilla.itests.harness.Site;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.openqa.selenium.By;
import org.openqa.selenium.chrome.ChromeDriver;

/**
 * The records pages in Chromium when the user lacks rights, the registry hangs, or a partition has no leader. The last test kills
 * broker 2. Screenshots go to {@code target}, beside the brokers' logs.
 */
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RecordObstaclesBrowserTest {
    private static final Path DIR = TestDirectory.empty("record-obstacles-browser");
    private static final List<String> UNANSWERED = new CopyOnWriteArrayList<>();

    private static Browser browser;
    private static Screenshots screenshots;
    private static HttpServer registry;
    private static ProcessCluster cluster;
    private static Clients clients;
    private static String console;

    @BeforeAll
    static void start() throws IOException {
        browser = new Browser();
        screenshots = new Screenshots(browser, DIR.resolve("screenshots"));
        ((ChromeDriver) browser.driver())
                .executeCdpCommand(
                        "Browser.setDownloadBehavior",
                        Map.of(
                                "behavior",
                                "allow",
                                "downloadPath",
                                DIR.toAbsolutePath().toString()));
        startRegistry();
        String address = FreePorts.address();
        console = "http://" + address;
        cluster = ProcessCluster.stopped(Site.onLoopback(2), 1, DIR);
        for (int id = 1; id <= 2; id++) {
            Map<String, String> properties = new HashMap<>(Map.of(
                    "listeners", "SASL_PLAINTEXT://127.0.0.1:" + cluster.port(id),
                    "inter.broker.secret", "the secret of the test cluster",
                    "sasl.scram.initial.users", "admin=admin-secret,alice=alice-secret",
                    "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "super.users", "User:admin"));
            if (id == 1) {
                properties.put("console.listener", address);
                properties.put(
                        "console.schema.registry.url",
                        "http://127.0.0.1:" + registry.getAddress().getPort());
            }
            cluster.startBroker(id, Release.PRESENT, properties);
        }
        cluster.awaitReady();
        clients = new Clients(cluster.bootstrap(), SaslBroker.login("SCRAM-SHA-512", "admin", "admin-secret"))
                .plus("security.protocol", "SASL_PLAINTEXT");
    }

    /** It never answers about the topic {@code stalled} or about an id, and has no other subject. */
    private static void startRegistry() throws IOException {
        registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        registry.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            if (path.matches(".*(stalled|/ids/).*")) {
                UNANSWERED.add(path);
                return;
            }
            byte[] body = "{\"error_code\": 40401, \"message\": \"Subject not found\"}".getBytes(UTF_8);
            exchange.sendResponseHeaders(404, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        registry.start();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
        if (browser != null) {
            browser.close();
        }
        if (registry != null) {
            registry.stop(0);
        }
    }

    @Test
    void onlyAUserWhoMayReadATopicIsOfferedItsRecords() throws Exception {
        try (Admin admin = clients.admin()) {
            for (String topic : List.of("readable", "writable", "visible")) {
                createTopic(topic, 1);
                TopicPartition partition = new TopicPartition(topic, 0);
                clients.produce(partition, "content of " + topic);
                Clients.get(admin.alterConsumerGroupOffsets("team", Map.of(partition, new OffsetAndMetadata(0)))
                        .all());
            }
            Clients.get(admin.createAcls(List.of(
                            allowAlice(AclOperation.READ, ResourceType.TOPIC, "readable"),
                            allowAlice(AclOperation.WRITE, ResourceType.TOPIC, "writable"),
                            allowAlice(AclOperation.DESCRIBE, ResourceType.TOPIC, "visible"),
                            allowAlice(AclOperation.READ, ResourceType.GROUP, "team")))
                    .all());
        }
        logIn("alice");

        browser.open(console + "/group?id=team");
        browser.awaitText("visible-0");
        assertThat(linksToRecords()).singleElement().asString().startsWith("/topics/readable/records?");
        browser.open(console + "/topics/visible");
        assertThat(linksToRecords()).isEmpty();
        for (String page : List.of("/0/0", "/0/0/republish", "/download?as=csv", "")) {
            browser.open(console + "/topics/visible/records" + page);
            assertThat(browser.text()).as(page).contains("lacks READ").doesNotContain("content of", "Live tail");
        }
        screenshots.take("denied");

        browser.open(console + "/topics/writable");
        assertThat(linksToRecords()).containsExactly("/topics/writable/records/new");
        browser.click("Produce");
        browser.type("value", "written blind");
        browser.submit("Produce");
        browser.awaitText("Produced a record to writable.");
        assertThat(browser.text()).doesNotContain("lacks");
        screenshots.take("write-only");

        browser.open(console + "/topics/readable/records");
        assertThat(browser.text()).doesNotContain("Produce");
        browser.find("#r0-0 summary").click();
        browser.click("Republish");
        browser.type("to", "writable");
        browser.submit("Republish");
        browser.awaitText("Produced a record to writable.");
        assertThat(Clients.values(clients.consumeAll("writable")))
                .containsExactly("content of writable", "written blind", "content of readable");
        assertThat(screenshots.problems()).isEmpty();
    }

    @Test
    void aRegistryThatHangsHidesNoRecordAndLetsNothingThroughUnasked() throws Exception {
        createTopic("stalled", 1, 1);
        clients.produce(new TopicPartition("stalled", 0), "\0\0\0\0\7framed");
        clients.produce(new TopicPartition("stalled", 1), "plain");
        logIn("admin");

        browser.open(console + "/topics/stalled/records?q=a");
        browser.awaitText("2 matches in 2 offsets");
        assertThat(browser.text()).contains("searched as bytes: the schema registry is unavailable");
        assertThat(UNANSWERED)
                .as("the page does not wait again for a record's schema")
                .noneMatch(path -> path.contains("/ids/"));
        screenshots.take("registry");

        browser.click("Produce");
        browser.type("value", "typed");
        browser.click("Produce");
        assertThat(browser.find(".form-error").getText()).contains("Nothing was written");
        browser.choose("valueEncoding", "Not encoded: write it as it is");
        browser.submit("Produce");
        browser.awaitText("Produced a record");
        assertThat(Clients.values(clients.consumeAll("stalled"))).containsOnlyOnce("typed");
        assertThat(screenshots.problems()).isEmpty();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aLeaderlessPartitionIsNamedAndTheOthersAreRead() throws Exception {
        createTopic("split", 1, 2, 1);
        try (KafkaProducer<String, String> producer = clients.producer(Map.of())) {
            for (int partition = 0; partition < 3; partition++) {
                producer.send(new ProducerRecord<>("split", partition, "order", "in-" + partition))
                        .get();
            }
        }
        logIn("admin");
        cluster.kill(2);

        browser.open(console + "/topics/split/records?key=order");
        browser.awaitText("2 matches in 2 offsets");
        assertThat(browser.text()).contains("in-0", "in-2", "No leader answered in time for partition 1");
        browser.find("[data-download=csv]").click();
        browser.awaitText("Saved 2 records as split-incomplete.csv. The file lacks 1 partition");
        Path file = DIR.resolve("split-incomplete.csv");
        Await.until("the file is saved", () -> file.toFile().length() > 0);
        assertThat(Files.readString(file))
                .containsSubsequence("in-0", "INCOMPLETE: Records of partition 1 are missing", "in-2");
        screenshots.take("leaderless");

        browser.open(console + "/topics/split/records?q=in-1");
        browser.awaitText("No match in the partitions that answered");
        browser.open(console + "/topics/split/records/1/0");
        browser.awaitText("The leader of split-1 did not answer.");
        browser.open(console + "/topics/split/records?tail=1");
        clients.produce(new TopicPartition("split", 0), "arrived");
        browser.awaitText("arrived");
        assertThat(browser.text()).contains("No leader answered in time for partition 1");
        assertThat(screenshots.problems()).isEmpty();
    }

    /** Creates one partition, with one replica, on each of these brokers. */
    private static void createTopic(String name, int... brokers) throws Exception {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        for (int partition = 0; partition < brokers.length; partition++) {
            replicas.put(partition, List.of(brokers[partition]));
        }
        try (Admin admin = clients.admin()) {
            Clients.get(
                    admin.createTopics(List.of(new NewTopic(name, replicas))).all());
        }
    }

    private static AclBinding allowAlice(AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:alice", "*", operation, AclPermissionType.ALLOW));
    }

    private static void logIn(String user) {
        browser.driver().manage().deleteAllCookies();
        browser.open(console + "/login");
        browser.type("user", user);
        browser.type("password", user + "-secret");
        browser.submit("Log in");
    }

    private static List<String> linksToRecords() {
        return browser.driver().findElements(By.cssSelector("a[href*='/records']")).stream()
                .map(link -> link.getDomAttribute("href"))
                .toList();
    }
}
