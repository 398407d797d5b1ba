package io.flotilla.itests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Browser;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.Screenshots;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;

/** The forms that write records and schemas, in Chromium. Screenshots go to {@code target}, beside the broker's log. */
@Tag("full")
class RecordFormsBrowserTest {
    private static final String NOTE = """
            {"type": "record", "name": "Note", "fields": [
              {"name": "to", "type": ["null", "string"]}, {"name": "%s", "type": "string"}]}""";

    private static Browser browser;
    private static ChromeDriver chrome;
    private static Screenshots screenshots;
    private static ProcessCluster cluster;
    private static Clients clients;
    private static String console;

    @BeforeAll
    static void start() throws IOException {
        browser = new Browser();
        chrome = (ChromeDriver) browser.driver();
        Path dir = TestDirectory.empty("record-forms-browser");
        screenshots = new Screenshots(browser, dir.resolve("screenshots"));
        int[] ports = FreePorts.find(2);
        console = "http://127.0.0.1:" + ports[0];
        cluster = ProcessCluster.stopped(1, dir);
        cluster.startBroker(
                1,
                Release.PRESENT,
                Map.of(
                        "console.listener",
                        "127.0.0.1:" + ports[0],
                        "schema.registry.listener",
                        "127.0.0.1:" + ports[1]));
        cluster.awaitReady();
        clients = new Clients(cluster.bootstrap());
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
    void aFormDoesNotActAgainWhileTheNextPageLoads() throws Exception {
        createTopic("clicks");
        browser.open(console + "/topics/clicks/records/new");
        browser.type("value", "once");
        // The second click comes at the worst time: the action has been answered, and the next page has not arrived.
        chrome.executeScript("""
                const send = fetch;
                window.fetch = (...request) => {
                  sessionStorage.sent = Number(sessionStorage.sent ?? 0) + 1;
                  return send(...request);
                };
                addEventListener("beforeunload", () => setTimeout(() => document.querySelector(".form .primary").click()), {once: true});
                """);
        browser.submit("Produce");
        browser.awaitText("Produced a record");

        assertThat(chrome.executeScript("return sessionStorage.sent")).isEqualTo("1");
        assertThat(Clients.values(clients.consumeAll("clicks"))).containsExactly("once");
    }

    @Test
    void theSecondClickOfADoubleClickSubmitsNoForm() {
        browser.open(console + "/new-topic");
        browser.type("name", "doubled");
        // As if each answer came at once, with a form in the same place.
        chrome.executeScript("""
                window.submitted = 0;
                addEventListener("submit", event => {
                  submitted++;
                  event.preventDefault();
                  event.stopPropagation();
                }, true);
                """);
        new Actions(chrome).doubleClick(browser.find(".form .primary")).perform();

        assertThat(chrome.executeScript("return submitted")).isEqualTo(1L);
    }

    @Test
    void anEditWithdrawsTheCheckOfASchema() throws IOException {
        check("edited-value", "before");
        browser.awaitText("Register as checked");
        browser.type("schema", NOTE.formatted("after"));
        assertThat(browser.text())
                .contains("Edited since the check")
                .doesNotContain("Register as checked", "Compatible");
        screenshots.take("edited");

        browser.submit("Check compatibility");
        browser.submit("Register as checked");
        browser.awaitText("Registered as version 1");
        assertThat(browser.text()).contains("\"after\"").doesNotContain("\"before\"");
        assertThat(screenshots.problems()).isEmpty();
    }

    @Test
    void aCopyOfAvroWithoutAnIdDoesNotPassForEncoded() throws Exception {
        createTopic("bare");
        createTopic("notes");
        // The null branch is a zero byte, with which a schema id starts too.
        String avro = "\0\brope";
        clients.produce(new TopicPartition("bare", 0), avro);
        check("notes-value", "text");
        browser.submit("Register as checked");

        browser.open(console + "/topics/bare/records/0/0?valueSubject=notes-value");
        browser.awaitText("\"text\": \"rope\"");
        browser.click("Republish");
        browser.type("to", "notes");
        browser.click("Republish");
        assertThat(browser.find(".form-error").getText()).contains("it has no schema id", "Nothing was written");
        assertThat(clients.consumeAll("notes")).isEmpty();
        screenshots.take("no-id");

        browser.type("to", "bare");
        browser.submit("Republish");
        assertThat(browser.find("#r0-1 summary").getText()).contains("\"text\":\"rope\"");
        assertThat(Clients.values(clients.consumeAll("bare"))).containsExactly(avro, avro);
    }

    @Test
    void theTypeOfAKeyLastsFromTheListThroughProduceAndRepublish() throws Exception {
        createTopic("accounts");
        browser.open(console + "/topics/accounts/records?keys=int32");
        browser.click("Produce");
        browser.type("key", "42");
        browser.submit("Produce");
        browser.find("#r0-0 summary").click();
        browser.click("Republish");
        browser.type("key", "43");
        browser.submit("Republish");
        assertThat(browser.find("#r0-1 .key").getText()).endsWith("43");

        browser.open(console + "/topics/accounts/records/0/0/republish");
        browser.choose("keyAs", "int32");
        browser.type("key", "44");
        browser.submit("Republish");
        assertThat(browser.find("#r0-2 .key").getText()).endsWith("44");
        assertThat(clients.consumeAll("accounts"))
                .extracting(record -> record.key())
                .containsExactly("\0\0\0*", "\0\0\0+", "\0\0\0,");
    }

    private static void createTopic(String name) {
        new Cli(clients).out("topic create " + name + " --partitions 1");
    }

    private static void check(String subject, String field) {
        browser.open(console + "/new-schema?subject=" + subject);
        browser.type("schema", NOTE.formatted(field));
        browser.submit("Check compatibility");
    }
}
