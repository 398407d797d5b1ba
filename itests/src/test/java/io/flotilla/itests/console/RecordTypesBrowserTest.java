package io.flotilla.itests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Browser;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.Screenshots;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.DoubleSerializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console in Chromium, with records of Kafka's serializers. Screenshots go to {@code target}, beside the broker's log. */
@Tag("full")
class RecordTypesBrowserTest {
    private static Browser browser;
    private static Screenshots screenshots;
    private static ProcessCluster cluster;
    private static Cli cli;
    private static String topics;

    @BeforeAll
    static void start() throws IOException {
        browser = new Browser();
        Path dir = TestDirectory.empty("record-types-browser");
        screenshots = new Screenshots(browser, dir.resolve("screenshots"));
        String address = FreePorts.address();
        topics = "http://" + address + "/topics/";
        cluster = ProcessCluster.stopped(1, dir);
        cluster.startBroker(1, Release.PRESENT, Map.of("console.listener", address));
        cluster.awaitReady();
        cli = new Cli(cluster.bootstrap(), "");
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
    void producesAndShowsNumbersAndWarnsOfATextKey() throws Exception {
        send(new ProducerRecord<>("prices", 42L, 1.5));

        browser.open(topics + "prices/records/new");
        browser.type("key", "<b>42</b>");
        browser.choose("keys", "int64");
        browser.type("value", "1.5");
        browser.choose("values", "double");
        browser.click("Produce");
        assertThat(browser.find(".form-error").getText()).contains("The key '<b>42</b>' is not of type int64");
        screenshots.take("produce");
        browser.type("key", "42");
        browser.submit("Produce");
        assertThat(browser.find("#r0-1 summary").getText())
                .contains("42", "1.5")
                .doesNotContain("0x");
        assertThat(browser.text()).doesNotContain("Warning");

        browser.open(topics + "prices/records/0/1?format=hex");
        String typed = browser.find(".record").getText();
        browser.open(topics + "prices/records/0/0?format=hex");
        assertThat(browser.find(".record").getText()).isEqualTo(typed);

        browser.open(topics + "prices/records/0/0");
        browser.choose("values", "boolean");
        browser.awaitText("boolean takes 1 byte, not 8");

        browser.open(topics + "prices/records/new?values=double");
        browser.type("key", "42");
        browser.find("[name=tombstone]").click();
        browser.submit("Produce");
        browser.awaitText("its tombstone deletes none of them; choose the key type int64");
        screenshots.take("warning");
        assertThat(screenshots.problems()).isEmpty();
    }

    @Test
    void aDeadLetterShowsItsStackTraceInLinesAndItsNumbers() throws Exception {
        String trace = "java.lang.IllegalStateException: <b>no stock</b>"
                + "\n\tat com.example.shop.orders.OrderListener.<init>(OrderListener.java:42)".repeat(40);
        ProducerRecord<Long, Double> letter = new ProducerRecord<>("orders-dlt", 7L, 1.5);
        letter.headers()
                .add("kafka_dlt-exception-stacktrace", trace.getBytes(UTF_8))
                .add(
                        "kafka_dlt-original-partition",
                        ByteBuffer.allocate(4).putInt(3).array())
                .add(
                        "kafka_dlt-original-offset",
                        ByteBuffer.allocate(8).putLong(4711).array());
        send(letter);

        browser.open(topics + "orders-dlt/records/0/0?values=double");

        // The text as it is rendered, in which line breaks are spaces unless the style keeps them.
        assertThat(browser.find(".headers").getDomProperty("innerText"))
                .contains(trace, "kafka_dlt-original-partition=3", "kafka_dlt-original-offset=4711");
        screenshots.take("dead-letter");
        assertThat(screenshots.problems()).isEmpty();
    }

    private static void send(ProducerRecord<Long, Double> record) throws Exception {
        cli.out("topic create " + record.topic() + " --partitions 1");
        try (KafkaProducer<Long, Double> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new LongSerializer(), new DoubleSerializer())) {
            producer.send(record).get();
        }
    }
}
