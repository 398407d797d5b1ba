package io.flotilla.itests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.console.Console;
import io.flotilla.itests.harness.Browser;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.SaslBroker;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import no.nav.security.mock.oauth2.MockOAuth2Server;
import no.nav.security.mock.oauth2.OAuth2Config;
import no.nav.security.mock.oauth2.token.DefaultOAuth2TokenCallback;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.JavascriptExecutor;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.TakesScreenshot;

/** Chromium logs in to the console at mock-oauth2-server. Screenshots go to {@code target}, beside the audit log. */
@Tag("full")
class SingleSignOnBrowserTest {
    private static final Path DIR = TestDirectory.empty("single-sign-on");
    private static final int SHORT_TOKEN_SECONDS = 10;

    private static MockOAuth2Server issuer;
    private static SaslBroker broker;
    private static Console console;
    private static Browser browser;
    private static String url;
    private static int issuerPort;

    @BeforeAll
    static void start() throws Exception {
        browser = new Browser();
        int[] ports = FreePorts.find(2);
        issuerPort = ports[0];
        startIssuer();
        // On a busy machine, the mock's first answer takes longer than the console waits.
        issuer.wellKnownUrl("ours").url().openStream().close();
        broker = new SaslBroker(
                "single-sign-on-broker",
                Map.of(
                        "sasl.enabled.mechanisms", "SCRAM-SHA-512,OAUTHBEARER",
                        "sasl.oauthbearer.jwks.endpoint.url",
                                issuer.jwksUrl("ours").toString(),
                        "sasl.oauthbearer.expected.issuer",
                                issuer.issuerUrl("ours").toString(),
                        "sasl.oauthbearer.expected.audience", "flotilla",
                        "sasl.oauthbearer.sub.claim.prefix", "",
                        "audit.log.file", DIR.resolve("audit").toString(),
                        "schema.registry.listener", "127.0.0.1:" + ports[1],
                        "console.listener", "127.0.0.1:0",
                        "console.oidc.client.id", "console",
                        "console.oidc.client.secret", "s3cret"));
        console = broker.startConsole();
        url = "https://127.0.0.1:" + console.port();
        broker.createTopic("orders");
        broker.createTopic("payroll");
        allowReading("alice");
    }

    private static void startIssuer() {
        issuer = new MockOAuth2Server(new OAuth2Config());
        issuer.start(InetAddress.getLoopbackAddress(), issuerPort);
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
            console.close();
            broker.close();
            issuer.shutdown();
        }
    }

    @BeforeEach
    void forgetTheSession() {
        browser.open(url + "/login");
        browser.driver().manage().deleteAllCookies();
    }

    @Test
    void aConsumerSeesOnlyItsOwnAndIdlesWithoutADenial() throws Exception {
        browser.open(url + "/topics");
        screenshot("login");
        logIn("alice", "flotilla", 3600);
        browser.awaitText("orders");
        assertThat(browser.text()).contains("alice").doesNotContain("payroll", "Create topic", "Mirrors");
        assertThat(browser.driver().getPageSource() + browser.driver().manage().getCookies())
                .doesNotContain("eyJhbGci", "eyJraWQi");
        screenshot("consumer");
        awaitLiveUpdate();
        browser.click("orders");
        browser.awaitText("Records");
        assertThat(browser.text()).doesNotContain("Manage", "Settings");
        awaitLiveUpdate();
        Await.until("the registry accepts the token", () -> {
            browser.open(url + "/schemas");
            return browser.find("h1").getText().equals("Schemas");
        });

        allowReading("marker");
        Await.until("the audit log has caught up", () -> audit().contains("User:marker"));
        assertThat(audit()).doesNotContain("\"denied\"");

        browser.submit("Log out");
        browser.open(url + "/topics");
        browser.find("#sso");
    }

    @Test
    void aSessionOutlivesItsFirstTokenAndEndsWithoutARenewal() {
        browser.open(url + "/login?next=//127.0.0.2/");
        logIn("admin", "flotilla", SHORT_TOKEN_SECONDS);
        browser.awaitText("Log out");
        assertThat(browser.driver().getCurrentUrl()).isEqualTo(url + "/");

        Instant expired = Instant.now().plusSeconds(SHORT_TOKEN_SECONDS);
        Await.until("the first token has expired", () -> Instant.now().isAfter(expired));
        browser.open(url + "/topics");
        browser.awaitText("payroll");

        issuer.shutdown();
        try {
            browser.find("#sso");
        } finally {
            startIssuer();
        }
    }

    @Test
    void aFailedLoginNamesItsCause() throws IOException {
        logIn("alice", "another-service", 3600);
        browser.awaitText("sasl.oauthbearer.expected.audience");
        screenshot("audience");

        browser.open(url + "/login");
        logIn("alice", "flotilla", -3600);
        browser.awaitText("clock");

        browser.open(url + "/login/callback?code=stolen&state=foreign");
        browser.awaitText("did not start in this browser");
    }

    private static void logIn(String user, String audience, long seconds) {
        issuer.enqueueCallback(
                new DefaultOAuth2TokenCallback("ours", user, "JWT", List.of(audience), Map.of(), seconds));
        browser.find("#sso").click();
    }

    private static void awaitLiveUpdate() {
        String script = "return performance.getEntriesByType('resource').some(entry => entry.initiatorType == 'fetch')";
        Await.until(
                "the page has updated itself",
                () -> Boolean.TRUE.equals(((JavascriptExecutor) browser.driver()).executeScript(script)));
    }

    private static void allowReading(String user) throws Exception {
        AclBinding acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", AclOperation.READ, AclPermissionType.ALLOW));
        try (Admin admin = broker.admin()) {
            Clients.get(admin.createAcls(List.of(acl)).all());
        }
    }

    private static String audit() {
        try {
            return Files.readString(DIR.resolve("audit"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void screenshot(String name) throws IOException {
        Files.write(DIR.resolve(name + ".png"), ((TakesScreenshot) browser.driver()).getScreenshotAs(OutputType.BYTES));
    }
}
