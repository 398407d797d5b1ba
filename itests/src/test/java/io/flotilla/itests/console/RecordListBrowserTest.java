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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.support.ui.WebDriverWait;

/** Picks columns, finds a key and decodes by a subject in Chromium. Screenshots go to {@code target}, beside the broker's log. */
@Tag("full")
class RecordListBrowserTest {
    private static final Path DIR = TestDirectory.empty("record-list-browser");
    private static final String MARKUP = "<img id=injected src=x>";
    private static final String ENVELOPE = """
            {"specversion":"1.0","type":"com.example.shop.order.updated","source":"/shop/checkout/eu-west-1",\
            "data":{"customer":{"name":"Customer %d"},"total":%d.50,"%s":"<b id=injected>bold</b>"}}""";

    private static Browser browser;
    private static ChromeDriver chrome;
    private static ProcessCluster cluster;
    private static Clients clients;
    private static String console;

    @BeforeAll
    static void start() throws IOException {
        browser = new Browser();
        chrome = (ChromeDriver) browser.driver();
        int[] ports = FreePorts.find(2);
        console = "http://127.0.0.1:" + ports[0];
        cluster = ProcessCluster.stopped(1, DIR);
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
        chrome.executeCdpCommand(
                "Browser.setDownloadBehavior",
                Map.of("behavior", "allow", "downloadPath", DIR.toAbsolutePath().toString()));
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
    void picksColumnsWithMarkupInTheirNames() throws Exception {
        createTopic("events", 1);
        try (KafkaProducer<String, String> producer = clients.producer(Map.of())) {
            for (int i = 0; i < 5; i++) {
                ProducerRecord<String, String> record =
                        new ProducerRecord<>("events", "order-" + i, ENVELOPE.formatted(i, 10 * i, MARKUP));
                record.headers().add("\">" + MARKUP, ("trace-" + i).getBytes(UTF_8));
                producer.send(record).get();
            }
            producer.send(new ProducerRecord<>("events", "order-0", null)).get();
        }
        browser.open(console + "/topics/events/records");
        browser.find("#columns summary").click();
        chrome.findElements(By.cssSelector(".choices label")).stream()
                .filter(label ->
                        label.getText().contains(MARKUP) || label.getText().equals("data.customer.name"))
                .forEach(WebElement::click);
        browser.find("#columns .field input").sendKeys("data.total");
        screenshots("picker");
        browser.submit("Show columns");

        browser.open(chrome.getCurrentUrl());
        assertThat(texts(".titles .cells bdi"))
                .containsExactly("data.customer.name", "data." + MARKUP, "header:\">" + MARKUP, "data.total");
        assertThat(texts("#r0-3 .cells bdi"))
                .containsExactly("Customer 3", "<b id=injected>bold</b>", "trace-3", "30.50");
        assertThat(chrome.findElements(By.id("injected"))).isEmpty();
        screenshots("columns");

        browser.find("[data-download=csv]").click();
        Path file = DIR.resolve("events.csv");
        new WebDriverWait(chrome, Duration.ofSeconds(60))
                .until(page -> file.toFile().length() > 0);
        assertThat(Files.readString(file)).startsWith("\uFEFFtopic,");
        assertThat(Files.readAllLines(file).get(4))
                .endsWith("\"Customer 3\",\"<b id=injected>bold</b>\",\"trace-3\",\"30.50\"");

        browser.find("#columns summary").click();
        browser.click("Show whole values");
        browser.awaitText("specversion\":");

        browser.type("field", "header:'\">" + MARKUP + "' = trace-3");
        browser.submit("Show");
        assertThat(texts("#records .key")).singleElement().asString().endsWith("order-3");
    }

    @Test
    void findsAKeyInEveryPartition() throws Exception {
        createTopic("orders", 205);
        try (KafkaProducer<String, String> producer = clients.producer(Map.of())) {
            long now = System.currentTimeMillis();
            producer.send(new ProducerRecord<>("orders", null, now - 2, MARKUP, "placed"))
                    .get();
            producer.send(new ProducerRecord<>("orders", 203, now - 1, MARKUP, "by another partitioner"))
                    .get();
            producer.send(new ProducerRecord<>("orders", null, now, MARKUP, "shipped"))
                    .get();
        }

        browser.open(console + "/topics/orders/records");
        browser.type("key", MARKUP);
        browser.submit("Show");
        browser.awaitText("The search is complete.");
        assertThat(texts("#records .value bdi")).containsExactly("shipped", "by another partitioner", "placed");
        assertThat(chrome.findElements(By.id("injected"))).isEmpty();
        browser.find("[data-download=csv]").click();
        browser.awaitText("Saved 3 records as orders.csv.");
        screenshots("key");
    }

    @Test
    void twelveColumnsKeepTheirWidthAndScroll() throws Exception {
        createTopic("wide", 1);
        List<String> names = IntStream.range(0, 12).mapToObj(i -> "field" + i).toList();
        String value = names.stream()
                .map(name -> "\"" + name + "\":\"value of " + name + "\"")
                .collect(Collectors.joining(",", "{", "}"));
        clients.produce(new TopicPartition("wide", 0), value, value, value);

        browser.open(console + "/topics/wide/records?column=" + String.join("&column=", names));
        browser.find("#r0-1 .place").click();
        chrome.executeScript("document.querySelector('.sheet').scrollLeft = 10000");

        assertThat(
                        chrome.executeScript(
                                "return [...document.querySelectorAll('.cells > span')].filter(cell => cell.scrollWidth > cell.clientWidth).length"))
                .isEqualTo(0L);
        assertThat(left("#r0-2 .cells > :last-child"))
                .isEqualTo(left(".titles .cells > :last-child"))
                .isLessThan(left(".sheet") + browser.find(".sheet").getSize().getWidth());
        assertThat(left("#r0-1 .expanded")).isEqualTo(left(".sheet"));
        screenshots("twelve");
    }

    @Test
    void theTailLeavesAnOpenedRecordInPlace() throws Exception {
        createTopic("ticks", 1);
        TopicPartition partition = new TopicPartition("ticks", 0);
        clients.produce(partition, "first");
        browser.open(console + "/topics/ticks/records?tail=1");
        browser.find("#r0-0 summary").click();
        int top = browser.find("#r0-0").getLocation().getY();

        clients.produce(partition, Clients.numbered("tick-", 40));
        browser.awaitText("40 new");
        assertThat(browser.find("#r0-0").getLocation().getY()).isEqualTo(top);
        screenshots("tail");

        browser.find("#r0-0 summary").click();
        browser.awaitText("Live tail, newest first");
        assertThat(texts("#records .value bdi"))
                .hasSize(41)
                .startsWith("tick-39")
                .endsWith("first");
    }

    @Test
    void decodesByAPickedSubjectAndMessage() throws Exception {
        createTopic("refunds", 1);
        try (KafkaProducer<String, String> producer = clients.producer(Map.of())) {
            producer.send(new ProducerRecord<>("refunds", "r-1", "\u0010*")).get();
        }
        browser.open(console + "/schemas");
        browser.click("New subject");
        browser.type("subject", "shop");
        browser.find("[name=type] [value=PROTOBUF]").click();
        browser.type(
                "schema",
                "syntax = \"proto3\"; message Order { string item = 1; } message Refund { int32 cents = 2; }");
        browser.submit("Check compatibility");
        browser.submit("Register as checked");

        browser.open(console + "/topics/refunds/records");
        browser.find("#subjects summary").click();
        browser.type("valueSubject", browser.find("#known-subjects option").getDomAttribute("value"));
        browser.submit("Decode");
        browser.choose("valueMessage", "Refund");
        browser.awaitText("{\"cents\":42}");
        browser.find("#r0-0 summary").click();
        screenshots("subject");

        browser.click("Partition 0 · offset 0");
        browser.awaitText("Read on from here");
        assertThat(browser.text()).contains("\"cents\": 42", "shop, version 1");
    }

    private static List<String> texts(String selector) {
        browser.find(selector);
        return chrome.findElements(By.cssSelector(selector)).stream()
                .map(WebElement::getText)
                .toList();
    }

    private static int left(String selector) {
        return browser.find(selector).getLocation().getX();
    }

    private static void createTopic(String name, int partitions) throws Exception {
        try (Admin admin = clients.admin()) {
            Clients.get(admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1)))
                    .all());
        }
    }

    /** The page must not scroll sideways at either width. */
    private static void screenshots(String name) throws IOException {
        for (int width : List.of(390, 1440)) {
            chrome.executeCdpCommand(
                    "Emulation.setDeviceMetricsOverride",
                    Map.of(
                            "width",
                            width,
                            "height",
                            width < 500 ? 1400 : 800,
                            "deviceScaleFactor",
                            1,
                            "mobile",
                            false));
            Files.write(DIR.resolve(name + "-" + width + ".png"), chrome.getScreenshotAs(OutputType.BYTES));
            assertThat((Long) chrome.executeScript("return document.documentElement.scrollWidth"))
                    .isLessThanOrEqualTo(width);
        }
        chrome.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
    }
}
