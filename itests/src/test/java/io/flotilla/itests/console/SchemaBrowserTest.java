package io.flotilla.itests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.cli.Flotilla;
import io.flotilla.itests.harness.Browser;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.TakesScreenshot;
import org.openqa.selenium.WebElement;

/** Registers, changes and uses a schema in Chromium. Screenshots go to {@code target}, beside the broker's log. */
@Tag("full")
class SchemaBrowserTest {
    private static final String ORDER = """
            {"type": "record", "name": "Order", "doc": "<img id=injected src=x>", "fields": [
              {"name": "item", "type": "string"}, {"name": "quantity", "type": "int"}%s]}""";

    private final Path dir = TestDirectory.empty("schema-browser");

    @Test
    void registersComparesAndDecodes() throws IOException {
        int[] ports = FreePorts.find(2);
        String console = "http://127.0.0.1:" + ports[0];
        try (Browser browser = new Browser();
                ProcessCluster cluster = ProcessCluster.stopped(1, dir)) {
            cluster.startBroker(
                    1,
                    Release.PRESENT,
                    Map.of(
                            "console.listener",
                            "127.0.0.1:" + ports[0],
                            "schema.registry.listener",
                            "127.0.0.1:" + ports[1]));
            cluster.awaitReady();
            browser.open(console + "/schemas");
            browser.click("New subject");
            browser.type("subject", "orders-value");
            check(browser, "");
            browser.submit("Register as checked");
            browser.awaitText("Registered as version 1");

            produce(cluster, "{\"item\": \"anchor\", \"quantity\": 4711}", "--encode");
            produce(cluster, "{\"valueBase64\": \"AAAAf/8C\"}", "--json");
            browser.click("New version");
            check(browser, ", {\"name\": \"price\", \"type\": \"long\"}");
            assertThat(browser.find("#verdict").getText()).contains("Not compatible", "price");
            screenshot(browser, "incompatible");
            check(browser, ", {\"name\": \"price\", \"type\": \"long\", \"default\": 0}");
            browser.submit("Register as checked");
            browser.choose("compare", "1");
            browser.awaitText("Changes from version 1 to 2");
            assertThat(browser.driver().findElements(By.tagName("ins")))
                    .anyMatch(line -> line.getText().contains("price"));
            assertThat(browser.driver().findElements(By.id("injected"))).isEmpty();
            screenshot(browser, "difference");

            browser.open(console + "/topics/orders/records");
            browser.driver()
                    .findElements(By.cssSelector("#records summary.line"))
                    .forEach(WebElement::click);
            assertThat(browser.text()).contains("\"quantity\":4711", "Not decoded");
            screenshot(browser, "records");
            browser.click("orders-value, version 1");
            browser.awaitText("\"name\": \"quantity\"");
        }
    }

    private static void check(Browser browser, String moreFields) {
        browser.type("schema", ORDER.formatted(moreFields));
        browser.submit("Check compatibility");
    }

    private static void produce(ProcessCluster cluster, String line, String option) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        int code = Flotilla.run(
                new ByteArrayInputStream(line.getBytes(UTF_8)),
                said,
                said,
                "produce",
                "orders",
                option,
                "-b",
                cluster.bootstrap());
        assertThat(code).as(said.toString(UTF_8)).isZero();
    }

    private void screenshot(Browser browser, String name) throws IOException {
        Files.write(dir.resolve(name + ".png"), ((TakesScreenshot) browser.driver()).getScreenshotAs(OutputType.BYTES));
    }
}
