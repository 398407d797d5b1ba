package io.flotilla.itests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Browser;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.PollingMember;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.SaslBroker;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.openqa.selenium.By;

/** Uses the web console of three secured brokers in one Chromium. Broker 2's console is read-only, and the last test kills broker 3. */
@Tag("ci")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleBrowserTest {
    private static final String MARKUP = "<img id=injected src=x>\"'&amp;</script>";

    private static Browser browser;
    private static ProcessCluster cluster;
    private static Clients clients;
    private static String console;
    private static String readOnlyConsole;

    @BeforeAll
    static void start() throws IOException {
        browser = new Browser();
        cluster = ProcessCluster.stopped(3, TestDirectory.empty("console-browser"));
        int[] ports = FreePorts.find(3);
        for (int id = 1; id <= 3; id++) {
            cluster.startBroker(id, Release.PRESENT, properties(id, ports[id - 1]));
        }
        cluster.awaitReady();
        clients = new Clients(cluster.bootstrap(), SaslBroker.login("SCRAM-SHA-512", "admin", "admin-secret"));
        console = "https://127.0.0.1:" + ports[0];
        readOnlyConsole = "https://127.0.0.1:" + ports[1];
        logIn(console, "admin");
    }

    private static Map<String, String> properties(int id, int consolePort) {
        Map<String, String> all = new HashMap<>();
        all.put("listeners", "SASL_SSL://127.0.0.1:" + cluster.port(id));
        all.put("inter.broker.secret", "the secret of the test cluster");
        all.put("ssl.keystore.type", "PEM");
        all.put("ssl.keystore.location", TestCertificates.BROKER_FILE.toString());
        all.put("ssl.truststore.type", "PEM");
        all.put("ssl.truststore.location", TestCertificates.CA_FILE.toString());
        all.put("sasl.scram.initial.users", "admin=admin-secret");
        all.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        all.put("super.users", "User:admin");
        all.put("transaction.state.log.num.partitions", "1");
        all.put("console.listener", "127.0.0.1:" + consolePort);
        all.put("console.read.only", String.valueOf(id == 2));
        return all;
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
        if (browser != null) {
            browser.close();
        }
    }

    @Test
    void createsATopicAndProducesFindsAndFollowsRecords() throws Exception {
        browser.open(console + "/topics");
        browser.click("Create topic");
        browser.type("name", "orders");
        browser.submit("Create");
        browser.click("Records");
        browser.awaitText("No records yet");

        browser.click("Produce");
        browser.type("key", "order-1");
        browser.type("value", "{\"item\":\"anchor\"}");
        browser.type("headers", "source=console");
        browser.submit("Produce");
        ConsumerRecord<String, String> produced = clients.consume("orders", 1).get(0);
        assertThat(produced.key()).isEqualTo("order-1");
        assertThat(produced.headers().lastHeader("source").value())
                .asString(UTF_8)
                .isEqualTo("console");

        TopicPartition partition = new TopicPartition("orders", produced.partition());
        clients.produce(partition, Clients.numbered("filler-", 70));
        browser.open(console + "/topics/orders/records");
        assertThat(browser.text()).contains("filler-69").doesNotContain("anchor");
        browser.type("q", "anchor");
        browser.submit("Show");
        assertThat(browser.text()).contains("1 match in 71 offsets", "order-1");
        browser.find("#records summary").click();
        browser.click("Partition " + partition.partition() + " · offset 0");
        browser.awaitText("\"item\": \"anchor\"");

        browser.open(console + "/topics/orders/records?q=rope&tail=1");
        browser.awaitText("Waiting for records");
        clients.produce(partition, "a chain", "a rope");
        browser.awaitText("a rope");
        assertThat(browser.text()).doesNotContain("a chain");
    }

    @Test
    @Tag("full")
    void pausesSeeksAndResumesARunningGroup() throws Exception {
        topicWithGroup("parcels", "shipping");
        try (PollingMember member =
                PollingMember.of(clients, "shipping", "parcels", Map.of("heartbeat.interval.ms", 100))) {
            Await.until("it has joined", () -> !member.assignment().isEmpty());
            browser.open(console + "/group?id=shipping");
            browser.click("Pause");
            browser.submit("Pause group");
            browser.awaitText("The group is paused.");
            browser.open(console + "/group/seek?id=shipping&to=offset&at=2");
            browser.type("confirm", "shipping");
            browser.submit("Seek live");
            browser.click("Resume");
            browser.submit("Resume group");
            Await.untilAsserted(() -> assertThat(member.values()).containsExactly("parcels-2"));
        }
    }

    @Test
    void deletesTheOffsetsOfATopicThatARunningGroupHasLeft() throws Exception {
        String group = "movers " + MARKUP;
        TopicPartition kept = topicWithGroup("crates", group);
        topicWithGroup("barrels", group);
        try (PollingMember member = PollingMember.of(clients, group, "crates", Map.of());
                Admin admin = clients.admin()) {
            Await.until("it has joined", () -> !member.assignment().isEmpty());
            browser.open(console + "/group?id=" + URLEncoder.encode(group, UTF_8));
            assertThat(browser.find("select[name=topic]").getText().strip()).isEqualTo("barrels");
            browser.submit("Delete offsets…");
            browser.awaitText("Group " + group + " loses its offsets in 1 partition of topic barrels");
            assertThat(browser.driver().findElements(By.id("injected"))).isEmpty();
            assertThat(committed(admin, group)).hasSize(2);

            browser.type("confirm", "barrels");
            browser.submit("Delete offsets");

            assertThat(committed(admin, group)).containsOnlyKeys(kept);
            assertThat(browser.text()).contains("Deleted the offsets").doesNotContain("Topics that no member reads");
        }
    }

    @Test
    @Tag("full")
    void seeksAGroupAfterAPreviewAndDeletesIt() throws Exception {
        TopicPartition partition = topicWithGroup("invoices", "billing");
        browser.open(console + "/groups");
        browser.awaitText(" idle");
        browser.click("billing");
        browser.click("Seek");
        browser.choose("to", "An offset");
        browser.type("at", "1");
        browser.submit("Preview");
        assertThat(browser.text()).contains("read 2 offsets again");
        try (Admin admin = clients.admin()) {
            assertThat(committed(admin, "billing").get(partition).offset()).isEqualTo(3);

            browser.type("confirm", "billing");
            browser.submit("Set offsets");
            assertThat(committed(admin, "billing").get(partition).offset()).isEqualTo(1);
            assertThat(browser.find(".stats dd").getText()).as("the lag").isEqualTo("2");

            browser.click("Delete");
            browser.type("confirm", "billing");
            browser.submit("Delete group");
            assertThat(committed(admin, "billing")).isEmpty();
        }
    }

    @Test
    void markupThatClientsChoseStaysText() throws Exception {
        clients.createTopic("markup", 1);
        Map<String, Object> member =
                Map.of("group.id", "group" + MARKUP, "client.id", "client" + MARKUP, "group.protocol", "consumer");
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("transactional.id", "txn" + MARKUP));
                KafkaConsumer<String, String> consumer = clients.consumer(member)) {
            ProducerRecord<String, String> record = new ProducerRecord<>("markup", "key" + MARKUP, "value" + MARKUP);
            record.headers().add("name" + MARKUP, ("header" + MARKUP).getBytes(UTF_8));
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(record).get();
            consumer.subscribe(List.of("markup"));
            Clients.poll(consumer, 1);

            browser.open(console + "/transactions");
            assertShownAsText("txn");
            browser.open(console + "/topics/markup/records");
            browser.find("#records summary").click();
            assertShownAsText("key", "value", "name", "header");
            browser.open(console + "/groups?type=consumer");
            assertShownAsText("group");
            browser.find("tbody a").click();
            assertShownAsText("group", "client");
            browser.click("Members");
            browser.awaitText("Member id");
            assertShownAsText("group", "client");
            producer.commitTransaction();
        }
    }

    @Test
    @Tag("full")
    void aUserWithFewRightsSeesOnlyThose() throws Exception {
        topicWithGroup("weather", "forecast");
        topicWithGroup("salaries", "payroll");
        browser.open(console + "/users");
        browser.type("name", "alice");
        browser.type("password", "alice-secret");
        browser.submit("Create user");
        allowAliceToRead("Topic", "weather");
        allowAliceToRead("Group", "forecast");

        browser.submit("Log out");
        try {
            logIn(console, "alice");
            browser.open(console + "/topics");
            assertThat(browser.text()).contains("weather").doesNotContain("salaries");
            browser.open(console + "/groups");
            assertThat(browser.text()).contains("forecast").doesNotContain("payroll");
            browser.open(console + "/topics/salaries/records");
            assertThat(browser.text()).contains("lacks READ").doesNotContain("salaries-0");
            browser.open(console + "/users");
            assertThat(browser.text()).contains("You may not see the users").doesNotContain("Create user");
            browser.open(console + "/topics/weather/records");
            browser.find("#records summary").click();
            assertThat(browser.text()).contains("weather-0", "Copy value").doesNotContain("Produce", "Republish");
            browser.open(console + "/topics/weather/records/new");
            browser.type("value", "forged");
            browser.click("Produce");
            browser.awaitText("AUTHORIZATION_FAILED");
            assertThat(clients.consumeAll("weather")).hasSize(3);
        } finally {
            browser.submit("Log out");
            logIn(console, "admin");
        }
    }

    @Test
    @Tag("full")
    void setsAndDeletesAQuotaAndAnAcl() throws Exception {
        browser.open(console + "/quotas");
        browser.type("user", "bob");
        browser.type("limit", "1048576");
        browser.submit("Set quota");
        assertThat(browser.find("tbody").getText()).contains("user bob", "producer byte rate", "1.0 MiB/s");
        browser.click("Delete");
        browser.type("confirm", "bob");
        browser.submit("Delete quota");
        try (Admin admin = clients.admin()) {
            assertThat(Clients.get(
                            admin.describeClientQuotas(ClientQuotaFilter.all()).entities()))
                    .isEmpty();
        }

        allowAliceToRead("Topic", "obsolete");
        browser.open(console + "/acls?q=obsolete");
        browser.click("Delete");
        browser.type("confirm", "alice");
        browser.submit("Delete ACL");
        browser.open(console + "/acls?q=obsolete");
        assertThat(browser.text()).contains("No ACL matches");
    }

    @Test
    @Tag("full")
    void aReadOnlyConsoleOffersNoChanges() throws Exception {
        topicWithGroup("archive", "archivist");
        logIn(readOnlyConsole, "admin");
        browser.open(readOnlyConsole + "/topics/archive/records");
        assertThat(browser.text()).contains("archive-0").doesNotContain("Produce");
        browser.open(readOnlyConsole + "/group?id=archivist");
        assertThat(browser.text()).contains("Offsets").doesNotContain("Seek", "Delete");
        browser.open(readOnlyConsole + "/users");
        assertThat(browser.text()).contains("SCRAM-SHA-512").doesNotContain("Create", "Delete");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    @Tag("full")
    void showsThatABrokerIsDownAndWhatIsLeft() throws Exception {
        try (Admin admin = clients.admin()) {
            Map<Integer, List<Integer>> replicas = Map.of(0, List.of(1), 1, List.of(3));
            Clients.get(admin.createTopics(List.of(new NewTopic("single", replicas)))
                    .all());
        }
        clients.produce(new TopicPartition("single", 0), "still there");
        clients.produce(new TopicPartition("single", 1), "out of reach");
        browser.open(console + "/");
        browser.awaitText("3 brokers");
        cluster.assertLogsClean();

        cluster.kill(3);
        browser.awaitText("1 of 3 brokers is down");
        browser.open(console + "/topics/single/records");
        assertThat(browser.text()).contains("still there", "No leader answered in time for partition 1");
    }

    private static void logIn(String url, String user) {
        browser.open(url + "/login");
        browser.type("user", user);
        browser.type("password", user + "-secret");
        browser.submit("Log in");
    }

    private static void allowAliceToRead(String type, String name) {
        browser.open(console + "/acls");
        browser.type("principal", "alice");
        browser.choose("type", type);
        browser.type("name", name);
        browser.find("[value=READ]").click();
        browser.submit("Create ACLs");
    }

    /** Creates a topic with three records, named after it, and a group that has read them. */
    private static TopicPartition topicWithGroup(String topic, String group) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        clients.createTopic(topic, 1);
        clients.produce(partition, Clients.numbered(topic + "-", 3));
        try (Admin admin = clients.admin()) {
            Clients.get(admin.alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(3)))
                    .all());
        }
        return partition;
    }

    private static Map<TopicPartition, OffsetAndMetadata> committed(Admin admin, String group) throws Exception {
        return Clients.get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
    }

    private static void assertShownAsText(String... prefixes) {
        for (String prefix : prefixes) {
            browser.awaitText(prefix + MARKUP);
        }
        assertThat(browser.driver().findElements(By.id("injected"))).isEmpty();
    }
}
