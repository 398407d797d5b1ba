package io.flotilla.itests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Browser;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.support.ui.WebDriverWait;

/** Browses, searches, downloads, copies and republishes records in Chromium. Screenshots go to {@code target}, beside the broker's log. */
@Tag("full")
class RecordsBrowserTest {
    private static final Path DIR = TestDirectory.empty("records-browser");

    /** 2026-01-01 00:00 UTC. */
    private static final long NEW_YEAR = 1_767_225_600_000L;

    private static Browser browser;
    private static ChromeDriver chrome;
    private static ProcessCluster cluster;
    private static Clients clients;
    private static String topics;

    @BeforeAll
    static void start() throws IOException {
        browser = new Browser();
        chrome = (ChromeDriver) browser.driver();
        String address = FreePorts.address();
        cluster = ProcessCluster.stopped(1, DIR);
        cluster.startBroker(
                1,
                Release.PRESENT,
                Map.of(
                        "console.listener",
                        address,
                        "transaction.state.log.num.partitions",
                        "1",
                        "remote.log.storage.system.enable",
                        "true",
                        "remote.storage.url",
                        "file://"
                                + Files.createDirectories(DIR.resolve("store")).toAbsolutePath(),
                        "remote.storage.upload.interval.ms",
                        "1000",
                        "log.retention.check.interval.ms",
                        "200"));
        cluster.awaitReady();
        clients = new Clients(cluster.bootstrap());
        topics = "http://" + address + "/topics/";
        chrome.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", "Asia/Kolkata"));
        chrome.executeCdpCommand(
                "Browser.setDownloadBehavior",
                Map.of("behavior", "allow", "downloadPath", DIR.toAbsolutePath().toString()));
        chrome.executeCdpCommand(
                "Browser.grantPermissions",
                Map.of("permissions", List.of("clipboardReadWrite", "clipboardSanitizedWrite")));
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
    void showsMarksCopiesAndRepublishes() throws Exception {
        createTopic("orders");
        createTopic("retries");
        String value = "\n{\"file\":\"invoice\u202efdp.exe\",\r\n\"total\":12.5}";
        try (KafkaProducer<String, String> plain = clients.producer(Map.of());
                KafkaProducer<String, String> txn = clients.producer(Map.of("transactional.id", "shop"))) {
            ProducerRecord<String, String> first = new ProducerRecord<>("orders", 0, NEW_YEAR, "\0\0\0*", value);
            first.headers()
                    .add("trace", "\nx".getBytes(UTF_8))
                    .add("trace", null)
                    .add("raw", new byte[] {-1});
            plain.send(first).get();
            plain.send(new ProducerRecord<>("orders", "gone", null)).get();
            txn.initTransactions();
            txn.beginTransaction();
            txn.send(new ProducerRecord<>("orders", "order-2", "{\"total\":3,\"note\":\"" + "long ".repeat(60) + "\"}"))
                    .get();
            txn.abortTransaction();
            txn.beginTransaction();
            txn.send(new ProducerRecord<>("orders", "order-3", "undecided")).get();

            browser.open(topics + "orders/records?keys=int32");
            assertThat(browser.find("#r0-0 summary").getText())
                    .contains("42", "invoice<U+202E>fdp.exe", "2026-01-01 05:30:00.000");
            assertThat(browser.find("#r0-2 summary").getText()).contains("Aborted");
            assertThat(browser.find("#r0-4 summary").getText()).contains("Open");
            browser.find("#r0-1 summary").sendKeys(Keys.ARROW_DOWN);
            chrome.switchTo().activeElement().sendKeys(Keys.ENTER);
            assertThat(browser.find("#r0-0 .expanded").getText()).contains("05:30:00.000+05:30", "00:00:00.000 UTC");
            screenshots("table");
            browser.click("UTC");
            assertThat(browser.find("#r0-0 summary").getText()).contains("2026-01-01 00:00:00.000");
            browser.find("#r0-0 [data-copy*='part=value']").click();
            browser.awaitText("Copied.");
            assertThat((String) chrome.executeAsyncScript("navigator.clipboard.readText().then(arguments[0])"))
                    .contains("invoice\u202efdp.exe");

            browser.open(topics + "orders/records?tail=1");
            browser.find("#r0-4[data-outcome=OPEN]");
            txn.abortTransaction();
            browser.find("#r0-4[data-outcome=ABORTED]");

            browser.open(topics + "orders/records/0/0");
            browser.awaitText("42 as int32");
            screenshots("single");
            browser.click("Republish");
            browser.type("to", "retries");
            screenshots("republish");
            browser.submit("Republish");
            browser.open(topics + "orders/records/0/1/republish");
            browser.type("to", "retries");
            browser.type("key", "edited");
            browser.submit("Republish");
            List<ConsumerRecord<String, String>> copies = clients.consume("retries", 2);
            assertThat(copies).extracting(ConsumerRecord::key).containsExactly(first.key(), "edited");
            assertThat(copies).extracting(ConsumerRecord::value).containsExactly(value, null);
            assertThat(copies.get(0).headers()).containsExactlyElementsOf(first.headers());
        }
        browser.open(topics + "__transaction_state/records?field=transactionStatus%3DPrepareAbort");
        browser.awaitText("\"transactionalId\":\"shop\"");
    }

    @Test
    void readsFromATimeInTheZoneThatItShows() throws Exception {
        createTopic("hours");
        try (KafkaProducer<String, String> producer = clients.producer(Map.of())) {
            for (int hour : List.of(0, 2, 8)) {
                long time = NEW_YEAR + Duration.ofHours(hour).toMillis();
                producer.send(new ProducerRecord<>("hours", 0, time, "k", "hour-" + hour))
                        .get();
            }
        }
        browser.open(topics + "hours/records");
        chrome.executeScript("localStorage.clear()");
        chrome.navigate().refresh();
        browser.choose("from", "A time");
        browser.type("at", "2026-01-01 07:00");
        browser.submit("Show");
        assertThat(browser.find(".at").getText()).contains("Asia/");
        assertThat(browser.text()).contains("hour-2").doesNotContain("hour-0");

        browser.click("UTC");
        browser.submit("Show");
        assertThat(browser.text()).contains("hour-8").doesNotContain("hour-2");
        browser.click("UTC");
    }

    @Test
    void searchesOnAndDownloads() throws Exception {
        createTopic("hay");
        clients.produce(new TopicPartition("hay", 0), "=Needle()", "{\"n\":7}");
        clients.produce(new TopicPartition("hay", 0), Clients.numbered("x".repeat(2_000) + "-", 1_200));
        browser.open(topics + "hay/records");
        browser.type("q", "^=N|-\\d*0$");
        browser.choose("match", "Regular expression");
        browser.submit("Show");
        browser.awaitText("The search is complete.");
        assertThat(browser.text()).contains("121 matches in 1,202 offsets", "=Needle()");

        browser.open(topics + "hay/records");
        browser.type("field", "n >= 7");
        browser.submit("Show");
        browser.awaitText("1 match in 1,202 offsets");

        browser.open(topics + "hay/records");
        browser.find("[data-download=csv]").click();
        browser.awaitText("Saved 1,202 records as hay.csv.");
        assertThat(downloaded("hay.csv")).hasSize(1_203).element(1).asString().contains("\"'=Needle()\"");

        // Both clicks come before the first step's response.
        chrome.executeScript(
                "document.querySelector('[data-download=jsonl]').click(); document.querySelector('#download button').click()");
        browser.awaitText("The download was stopped");
        assertThat(downloaded("hay-incomplete.jsonl")).last().asString().startsWith("{\"incomplete\":");

        // Each step counts as half of the limit, so the third does not start.
        chrome.executeScript("Object.defineProperty(Blob.prototype, 'size', {get: () => 128 * 2 ** 20})");
        browser.find("[data-download=csv]").click();
        browser.awaitText("The download reached its limit of 256 MiB at partition 0");
        assertThat(downloaded("hay-incomplete.csv"))
                .hasSizeLessThan(1_203)
                .last()
                .asString()
                .startsWith("\"INCOMPLETE: The download reached its limit");

        browser.open(topics + "hay/records?q=X&match=nocase");
        browser.awaitText("The page is full.");
        browser.click("Continue the search");
        browser.awaitText("Newer");
        browser.awaitText("The page is full.");

        chrome.executeCdpCommand("Network.enable", Map.of());
        chrome.executeCdpCommand("Network.emulateNetworkConditions", latency(500));
        browser.open(topics + "hay/records?q=x");
        browser.click("Stop");
        browser.awaitText("Stopped.");
        chrome.executeCdpCommand("Network.emulateNetworkConditions", latency(0));
        assertThat(chrome.findElements(By.cssSelector("#records > li"))).hasSizeLessThan(500);
        screenshots("search");
    }

    @Test
    void namesAnAbsentObjectStore() throws Exception {
        createTopic(
                "history",
                Map.of("segment.bytes", "20000", "remote.storage.enable", "true", "local.retention.ms", "1"));
        TopicPartition partition = new TopicPartition("history", 0);
        for (int i = 0; i < 10; i++) {
            clients.produce(partition, "x".repeat(15_000));
        }
        try (Admin admin = clients.admin()) {
            new WebDriverWait(chrome, Duration.ofSeconds(60))
                    .until(page -> admin.listOffsets(Map.of(partition, OffsetSpec.earliestLocal()))
                                    .partitionResult(partition)
                                    .toCompletionStage()
                                    .toCompletableFuture()
                                    .join()
                                    .offset()
                            > 0);
        }
        Files.move(DIR.resolve("store"), DIR.resolve("away"));
        for (String page : List.of("?from=start", "?from=time&at=1h", "/0/0")) {
            browser.open(topics + "history/records" + page);
            assertThat(browser.text()).contains("are in the object store").doesNotContain("No leader");
        }
        browser.open(topics + "history/records?from=start");
        browser.find("[data-download=csv]").click();
        browser.awaitText("The download failed");
        assertThat(browser.find("#download").getText()).contains("are in the object store");
        screenshots("store");
    }

    private static Map<String, Object> latency(int millis) {
        return Map.of("offline", false, "latency", millis, "downloadThroughput", -1, "uploadThroughput", -1);
    }

    private static void createTopic(String name) throws Exception {
        createTopic(name, Map.of("retention.ms", "-1"));
    }

    private static void createTopic(String name, Map<String, String> settings) throws Exception {
        try (Admin admin = clients.admin()) {
            Clients.get(admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(settings)))
                    .all());
        }
    }

    private static List<String> downloaded(String name) throws IOException {
        Path file = DIR.resolve(name);
        new WebDriverWait(chrome, Duration.ofSeconds(60))
                .until(page -> file.toFile().length() > 0);
        return Files.readAllLines(file);
    }

    /** Takes a dark one at phone width, at which the page must not scroll sideways, and a light wide one. */
    private static void screenshots(String name) throws IOException {
        for (int width : List.of(390, 1280)) {
            chrome.executeCdpCommand(
                    "Emulation.setDeviceMetricsOverride",
                    Map.of(
                            "width",
                            width,
                            "height",
                            width < 500 ? 1300 : 900,
                            "deviceScaleFactor",
                            1,
                            "mobile",
                            false));
            chrome.executeScript(
                    "document.documentElement.dataset.theme = arguments[0]", width < 500 ? "dark" : "light");
            Files.write(DIR.resolve(name + "-" + width + ".png"), chrome.getScreenshotAs(OutputType.BYTES));
            assertThat((Long) chrome.executeScript("return document.documentElement.scrollWidth"))
                    .isLessThanOrEqualTo(width);
        }
    }
}
