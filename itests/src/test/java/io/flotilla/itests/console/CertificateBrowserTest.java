package io.flotilla.itests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.cli.server.BrowserRelay;
import io.flotilla.console.Console;
import io.flotilla.console.ConsoleSettings;
import io.flotilla.itests.harness.Browser;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;

/** Chromium logs in to the console with Alice's certificate. The broker's own certificate names a super user. */
@Tag("full")
class CertificateBrowserTest {
    private static final Path DIR = TestDirectory.empty("certificate-browser").toAbsolutePath();

    private static Browser browser;
    private static Broker broker;
    private static Console console;
    private static Clients clients;
    private static String url;

    @BeforeAll
    static void start() throws Exception {
        int[] ports = FreePorts.find(2);
        url = "https://127.0.0.1:" + ports[1];
        browser = Browser.withCertificate(TestCertificates.CLIENT, url, DIR.resolve("home"));
        Map<String, String> properties = new HashMap<>();
        properties.put("node.id", "1");
        properties.put("log.dirs", DIR.resolve("data").toString());
        properties.put("listeners", "SSL://127.0.0.1:" + ports[0]);
        properties.put("metrics.listener", "127.0.0.1:0");
        properties.put("ssl.keystore.location", TestCertificates.BROKER_FILE.toString());
        properties.put("ssl.truststore.location", TestCertificates.CA_FILE.toString());
        properties.put("ssl.client.auth", "required");
        properties.put("ssl.principal.mapping.rules", "RULE:^CN=([A-Za-z]+),.*$/$1/");
        properties.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        properties.put("super.users", "User:broker");
        properties.put("transaction.state.log.num.partitions", "1");
        properties.put("console.listener", "127.0.0.1:" + ports[1]);
        properties.put("console.certificate.login", "true");
        BrokerConfig config = BrokerConfig.of(properties);
        broker = Broker.start(config);
        broker.ready().get(60, TimeUnit.SECONDS);
        Await.until("format 4", () -> broker.image().features().formatVersion() >= 4);
        console = Console.start(
                ConsoleSettings.of(config).orElseThrow(),
                broker.memory(),
                (address, user) -> new BrowserRelay(broker, address, user));
        clients = new Clients("127.0.0.1:" + ports[0], TestCertificates.as(TestCertificates.BROKER));
        try (Admin admin = clients.admin()) {
            Clients.get(admin.createTopics(
                            List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("payroll", 1, (short) 1)))
                    .all());
        }
        allow(AclOperation.READ, ResourceType.TOPIC, "orders");
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (console != null) {
            console.close();
        }
        if (broker != null) {
            broker.shutdown();
        }
    }

    @Test
    void theCertificateNamesTheUserWhoseRightsApply() {
        logIn("/topics");
        browser.awaitText("orders");
        assertThat(browser.text()).contains("Alice").doesNotContain("payroll", "Create topic");

        browser.submit("Log out");
        browser.open(url + "/topics");
        assertThat(browser.text()).contains("Your certificate names").doesNotContain("orders");
    }

    @Test
    void abortIsOfferedOnlyWithWriteOnTheTransactionalId() throws Exception {
        allow(AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, "checkout");
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("transactional.id", "checkout"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "open")).get();

            logIn("/transaction?id=checkout");
            browser.awaitText("The transaction is open");
            assertThat(browser.driver().findElements(By.linkText("Abort"))).isEmpty();
            browser.open(url + "/transaction/abort?id=checkout");
            browser.awaitText("flotilla acl create --user Alice --operation WRITE --transactional-id checkout");

            allow(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, "checkout");
            logIn("/transaction?id=checkout");
            browser.click("Abort");
            browser.type("confirm", "abort");
            browser.submit("Abort transaction");
            browser.awaitText("This id has no open transaction");
        }
    }

    /** Starts a new session, which remembers no rights, on a page. */
    private static void logIn(String page) {
        browser.driver().manage().deleteAllCookies();
        browser.open(url + page);
        browser.awaitText("Your certificate names the user Alice.");
        browser.submit("Log in");
    }

    private static void allow(AclOperation operation, ResourceType type, String name) throws Exception {
        AclBinding acl = new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:Alice", "*", operation, AclPermissionType.ALLOW));
        try (Admin admin = clients.admin()) {
            Clients.get(admin.createAcls(List.of(acl)).all());
        }
    }
}
