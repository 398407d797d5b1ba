package io.flotilla.itests.schemas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Browser;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.Screenshots;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.JavascriptExecutor;
import org.openqa.selenium.Keys;

/**
 * Records are typed into the console in Chromium, and Confluent's deserializers read them. Confluent's serializers register the schemas,
 * which have references, and write the first record of each topic. Screenshots go to {@code target}, beside the broker's log.
 */
@Tag("full")
class TypedInBrowserTest {
    private static final String TOPICS = "typed-avro,typed-json,typed-protobuf";
    private static final String TYPED = "{\n\"item\": \"Müller\", \"quantity\": %s,\n\"price\": {\"cents\": 99}}";

    private static Browser browser;
    private static Screenshots screenshots;
    private static ProcessCluster cluster;
    private static Cli cli;
    private static String console;
    private static String registry;

    @BeforeAll
    static void start() throws IOException {
        assumeTrue(
                Files.exists(Path.of(SchemaClientsTest.PYTHON)),
                SchemaClientsTest.PYTHON + " is missing; .ci/run --part schemas installs it");
        browser = new Browser();
        Path dir = TestDirectory.empty("typed-in-browser");
        screenshots = new Screenshots(browser, dir.resolve("screenshots"));
        int[] ports = FreePorts.find(2);
        console = "http://127.0.0.1:" + ports[0];
        registry = "http://127.0.0.1:" + ports[1];
        cluster = ProcessCluster.stopped(1, dir);
        cluster.startBroker(
                1,
                Release.PRESENT,
                Map.of(
                        "console.listener", "127.0.0.1:" + ports[0],
                        "schema.registry.listener", "127.0.0.1:" + ports[1]));
        cluster.awaitReady();
        cli = new Cli(cluster.bootstrap(), "");
        for (String topic : TOPICS.split(",", -1)) {
            cli.out("topic create " + topic + " --partitions 1");
        }
        confluent("write", TOPICS);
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

    @AfterEach
    void pagesFitTheScreenAndRunTheirScripts() {
        List<String> problems = new ArrayList<>(screenshots.problems());
        screenshots.problems().clear();
        assertThat(problems).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"typed-avro", "typed-json", "typed-protobuf"})
    void confluentsDeserializerReadsWhatWasTyped(String topic) throws IOException {
        String records = console + "/topics/" + topic + "/records";
        browser.open(records + "/new");
        browser.type("value", TYPED.formatted("\"many\""));
        browser.click("Produce");
        assertThat(browser.find(".form-error").getText()).contains("quantity", topic + "-value");
        assertThat(value()).isEqualTo(TYPED.formatted("\"many\""));
        browser.type("value", TYPED.formatted(7));
        browser.submit("Produce");

        browser.open(records + "/new");
        browser.click("Insert template");
        browser.submit("Produce");

        browser.open(records + "/0/0/republish");
        browser.type("value", value().replace("anchor", "rope"));
        browser.submit("Republish");

        assertThat(confluent("read", topic))
                .containsExactly(
                        topic + " anchor 2 250", topic + " Müller 7 99", topic + "  0 0", topic + " rope 2 250");
    }

    @Test
    void jsonThatIsNotEncodedIsMarkedAndFoldsAndCopies() throws Exception {
        cli.out("topic create raw --partitions 1");
        new RegistryAt(URI.create(registry).getPort())
                .register("raw-value", "Empty")
                .orFail();
        browser.open(console + "/topics/raw/records/new");
        browser.type("value", "{\"item\":\"<b>oar</b>\",\"price\":{\"cents\":99},\"paid\":[true]}");
        browser.choose("valueEncoding", "Not encoded: write it as it is");
        screenshots.take("produce");
        browser.submit("Produce");
        assertThat(browser.find("summary.line").getText()).contains("Not encoded");
        assertThat(browser.driver().getTitle())
                .contains(browser.find("#cluster strong").getText());

        browser.find("summary.line").click();
        screenshots.take("raw");
        String selected =
                "getSelection().selectAllChildren(document.querySelector('.json')); return String(getSelection()).trim()";
        assertThat(((JavascriptExecutor) browser.driver()).executeScript(selected))
                .isEqualTo("""
                        {
                          "item": "<b>oar</b>",
                          "price": {
                            "cents": 99
                          },
                          "paid": [
                            true
                          ]
                        }""");
        browser.find(".json details details summary").sendKeys(Keys.ENTER);
        assertThat(browser.find(".json").getText()).contains("price", "paid").doesNotContain("cents");

        browser.click("Republish");
        browser.awaitText("Value encoding");
        screenshots.take("republish");
    }

    private static String value() {
        return String.valueOf(browser.find("[name=value]").getDomProperty("value"));
    }

    private static List<String> confluent(String action, String topics) {
        String script =
                SchemaClientsTest.SCRIPTS.resolve("schemas_confluent.py").toString();
        return Command.of(SchemaClientsTest.PYTHON, "-X", "utf8", script, action, registry, topics, cluster.bootstrap())
                .run()
                .orFail()
                .lines();
    }
}
