package io.flotilla.itests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.BrokerProcess;
import io.flotilla.itests.harness.Browser;
import io.flotilla.itests.harness.ClassArchive;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ManualPage;
import io.flotilla.itests.harness.Site;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.chromium.HasCdp;

/** Runs the manual's recipe for single sign-on, with only its addresses and paths replaced. The realm signs with EdDSA. */
@Tag("full")
final class KeycloakTest {
    private static final long TOKEN_SECONDS = 12;
    private static final String REALM = """
            {"realm": "main", "enabled": true, "accessTokenLifespan": %d, "defaultSignatureAlgorithm": "EdDSA", "revokeRefreshToken": true,
             "groups": [{"name": "interns"}, {"name": "sales", "subGroups": [{"id": "analysts", "name": "analysts"}]}],
             "users": [%s, %s, %s]}""".formatted(
            TOKEN_SECONDS, user("alice", "/sales/analysts"), user("ian", "/sales/analysts", "/interns"), user("admin"));

    private static Path dir;
    private static Keycloak keycloak;
    private static BrokerProcess broker;
    private static Browser browser;
    private static String console;
    private static Account admin;

    @BeforeAll
    static void followTheRecipe() throws Exception {
        dir = Files.createDirectories(TestDirectory.empty("keycloak").toAbsolutePath());
        keycloak = new Keycloak(dir);
        browser = new Browser();
        keycloak.awaitReady();
        int[] ports = FreePorts.find(3);
        broker = new BrokerProcess(dir.resolve("broker"), new Site("127.0.0.1", ports[0], ports[1], List.of()));
        console = "https://127.0.0.1:" + ports[2];
        Files.copy(TestCertificates.CA_FILE, dir.resolve("ca.pem"));
        Files.copy(TestCertificates.CA_FILE, dir.resolve("issuer-ca.pem"));
        keycloak.administer("kcadm.sh create realms -b '" + REALM + "'");
        keycloak.administer(
                "CONSOLE_SECRET=CONSOLE_SECRET SERVICE_SECRET=SERVICE_SECRET\n" + recipe("Set up Keycloak", 0));

        admin = Account.create("admin", broker.site().address(), dir);
        startBroker();
        Await.untilAsserted(() -> admin.cli().out("topic list"));
        admin.cli().out("topic create orders --partitions 1");
        admin.cli().reading("first-order\n").out("produce orders");
        recipe("Set up the brokers", 2).lines().forEach(line -> admin.cli().out(line.replaceFirst("flotilla ", "")));
    }

    private static void startBroker() throws IOException {
        Map<String, String> properties = properties(recipe("Set up the brokers", 0));
        properties.put("node.id", "1");
        properties.put("log.dirs", broker.data().toString());
        properties.put("listeners", "SASL_SSL://" + broker.site().address());
        properties.put("metrics.listener", broker.site().metricsAddress());
        properties.put("console.listener", URI.create(console).getAuthority());
        properties.put("ssl.keystore.location", TestCertificates.BROKER_FILE.toString());
        properties.put("ssl.truststore.location", TestCertificates.CA_FILE.toString());
        properties.put("sasl.scram.initial.users", "admin=" + admin.password());
        properties.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        properties.put("super.users", "User:admin");
        broker.writeProperties(properties);
        broker.setJvmOptions(
                Command.of("bash", "-euc", recipe("Set up the brokers", 1) + "printf '%s\\n' $FLOTILLA_OPTS")
                        .run()
                        .orFail()
                        .lines());
        broker.start();
        Await.until("the broker is ready", () -> {
            assertThat(broker.isRunning()).as(broker.log()).isTrue();
            return broker.isReady();
        });
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (keycloak != null) {
            keycloak.close();
        }
        if (broker != null) {
            broker.kill();
        }
        if (browser != null) {
            browser.close();
        }
    }

    @Test
    void aGroupGrantsARightUntilItsMemberIsRemoved() throws Exception {
        logInToConsole("alice");
        awaitRecords("first-order");
        logInWithCommand();
        assertThat(flotilla("topic list").run().orFail().lines()).containsExactly("orders");

        Path log = dir.resolve("consume.log");
        try (Background consumer = new Background(flotilla("consume orders --from-beginning"), log)) {
            awaitLine(consumer, log, "first-order");
            keycloak.administer("kcadm.sh delete users/alice/groups/analysts -r main");
            Await.untilAsserted(() -> assertThat(log).content().contains("TOPIC_AUTHORIZATION_FAILED"));
        }
        awaitRecords("lacks");

        assertThat(flotilla("profile logout").run().orFail().errors()).isEmpty();
        assertThat(flotilla("topic list").run().errors()).contains("is not logged in");
    }

    @Test
    void aGroupsDenialWins() {
        logInToConsole("ian");
        browser.awaitText("orders");
        awaitRecords("lacks");
        assertThat(browser.text()).doesNotContain("first-order");
    }

    @Test
    void theIssuersAdminIsNotTheSuperUser() throws IOException {
        logInToConsole("admin");
        assertThat(browser.text()).doesNotContain("orders");
        assertThat(broker.log()).doesNotContain("can collide", "eyJhbGci");
    }

    @Test
    void theCommandAndKafkasClientShareAServicesFile() throws Exception {
        String text = recipe("Log in as a service", 0);
        Path file = Files.writeString(dir.resolve("billing.properties"), text);
        Cli billing = new Account("billing", broker.site().address(), file).cli();
        assertThat(billing.reading("command\n").run("produce orders").orFail().errors())
                .doesNotContain("warning");
        assertThat(billing.failure("topic delete orders")).contains("AUTHORIZATION_FAILED");

        String allowedUrls = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
        Map<String, String> settings = properties(text);
        System.setProperty(allowedUrls, settings.get("sasl.oauthbearer.token.endpoint.url"));
        try {
            new Clients(broker.site().address(), new HashMap<>(settings))
                    .produce(new TopicPartition("orders", 0), "java");
        } finally {
            System.clearProperty(allowedUrls);
        }
    }

    @Test
    void aLinkKeepsCopyingWhileItsTokensExpire() throws Exception {
        Path file = Files.writeString(dir.resolve("link.properties"), recipe("Log in as a service", 0));
        admin.cli().out("topic create ticks --partitions 1");
        admin.cli()
                .out("acl create --user sso:service-account-billing --topic ticks"
                        + " --operation read,describe_configs,alter_configs");
        Command.Result check = flotilla(
                        "mirror check --topics ticks --source " + broker.site().address() + " --source-config " + file)
                .run();
        assertThat(String.join("\n", check.lines()))
                .as(check.errors())
                .contains("UNCHECKED")
                .doesNotContain("PROBLEM");

        BrokerProcess target = startWithLink(file);
        try {
            Await.until("the target is ready", target::isReady);
            Cli here = new Cli(target.site().address(), "");
            here.out("mirror create old --topics ticks");
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(3 * TOKEN_SECONDS);
            StringBuilder sent = new StringBuilder();
            do {
                String record = sent.length() + "\n";
                admin.cli().reading(record).out("produce ticks");
                sent.append(record);
                Await.untilAsserted(() -> assertThat(here.out("consume ticks --from-beginning --until-end"))
                        .isEqualToIgnoringNewLines(sent));
                assertThat(here.out("mirror status old")).doesNotContain("Problem");
            } while (System.nanoTime() < end);
            here.out("mirror verify old");
            assertThat(target.log()).doesNotContain("cannot follow", " broke;", "SERVICE_SECRET", "eyJhbGci");
        } finally {
            target.kill();
        }
    }

    private static BrokerProcess startWithLink(Path clientFile) throws IOException {
        int[] ports = FreePorts.find(2);
        BrokerProcess target =
                new BrokerProcess(dir.resolve("target"), new Site("127.0.0.1", ports[0], ports[1], List.of()));
        target.writeProperties(Map.of(
                "node.id",
                "1",
                "log.dirs",
                target.data().toString(),
                "listeners",
                "PLAINTEXT://" + target.site().address(),
                "metrics.listener",
                target.site().metricsAddress(),
                "mirror.link.old.client.config",
                clientFile.toString()));
        target.start();
        return target;
    }

    /** Retries, because a cold Keycloak can take longer for its first answers than the console waits. */
    private static void logInToConsole(String user) {
        Await.untilAsserted(() -> {
            ((HasCdp) browser.driver()).executeCdpCommand("Network.clearBrowserCookies", Map.of());
            browser.open(console + "/login/sso?next=/topics");
            assertThat(browser.text()).contains("Sign in");
            browser.type("username", user);
            browser.type("password", "secret");
            browser.submit("Sign In");
            assertThat(browser.text()).contains("sso:" + user);
        });
    }

    /** Confirms the code as the user whom the browser has logged in. */
    private static void logInWithCommand() throws IOException {
        Path file = Files.writeString(dir.resolve("work.properties"), recipe("Log in as a person", 0));
        flotilla("profile create work --command-config " + file).run().orFail();
        Path log = dir.resolve("login.log");
        try (Background login = new Background(flotilla("profile login"), log)) {
            browser.open(awaitLine(login, log, "Your code is").split(" ", -1)[1]);
            browser.find("[name=accept]").click();
            awaitLine(login, log, "The cluster accepts the token");
        }
    }

    private static void awaitRecords(String text) {
        Await.untilAsserted(() -> {
            browser.open(console + "/topics/orders/records");
            assertThat(browser.text()).contains(text);
        });
    }

    private static String awaitLine(Background process, Path log, String text) throws IOException {
        Await.until(log + " has '" + text + "'", () -> {
            process.assertNotFailed();
            return Files.readString(log).contains(text);
        });
        return Files.readString(log)
                .lines()
                .filter(line -> line.contains(text))
                .findFirst()
                .orElseThrow();
    }

    private static Command flotilla(String arguments) {
        return Command.of("env", "XDG_CONFIG_HOME=" + dir, "FLOTILLA_PROFILE=work")
                .and(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC")
                .and(BrokerProcess.NATIVE_ACCESS)
                .and(ClassArchive.options().toArray(String[]::new))
                .and("io.flotilla.broker.cli.Flotilla")
                .and(Command.split(arguments));
    }

    private static String recipe(String heading, int example) throws IOException {
        return new ManualPage("operate/single-sign-on.md")
                .examples(heading)
                .get(example)
                .replace("https://login.example.com", keycloak.url())
                .replace("https://console.example.com", console)
                .replace("broker1.example.com:9093", broker.site().address())
                .replace(
                        "/etc/flotilla",
                        Path.of("").toAbsolutePath().relativize(dir).toString());
    }

    private static Map<String, String> properties(String text) throws IOException {
        Properties parsed = new Properties();
        parsed.load(new StringReader(text));
        Map<String, String> properties = new HashMap<>();
        parsed.forEach((name, value) -> properties.put((String) name, (String) value));
        return properties;
    }

    private static String user(String name, String... groups) {
        return """
                {"id": "%1$s", "username": "%1$s", "enabled": true, "firstName": "A", "lastName": "B", "email": "%1$s@example.com",
                 "credentials": [{"type": "password", "value": "secret"}], "groups": %2$s}""".formatted(
                        name, Stream.of(groups).map(group -> '"' + group + '"').toList());
    }
}
