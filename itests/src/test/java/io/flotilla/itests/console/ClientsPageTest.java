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
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console's pages of clients, in Chromium. Screenshots go to {@code target/client-screenshots}. */
@Tag("full")
final class ClientsPageTest {
    private static final String MARKUP = "<b>orders</b>&id=" + "x".repeat(80);

    @Test
    void showsClientsAndTheirMetrics() throws Exception {
        String console = FreePorts.address();
        try (ProcessCluster cluster = ProcessCluster.stopped(1, TestDirectory.empty("clients-page"));
                Browser browser = new Browser()) {
            cluster.startBroker(1, Release.PRESENT, Map.of("console.listener", console));
            cluster.awaitReady();
            Clients clients = new Clients(cluster.bootstrap());
            new Cli(clients)
                    .out("client subscription create billing --metrics * --interval-ms 1000 --match client_id=billing");
            new Cli(clients).out("topic create orders --partitions 3");
            Screenshots screenshots = new Screenshots(browser, Path.of("target", "client-screenshots"));

            try (KafkaProducer<String, String> billing = producer(clients, "billing")) {
                KafkaProducer<String, String> odd = producer(clients, MARKUP);
                browser.open("http://" + console + "/clients");
                browser.awaitText("metrics");
                browser.awaitText("B/s");
                assertThat(browser.text()).contains(MARKUP, "apache-kafka-java", "ANONYMOUS", "127.0.0.1");
                screenshots.take("clients");

                browser.click(MARKUP);
                browser.awaitText("No metrics");
                assertThat(browser.text()).contains("Broker 1", "apache-kafka-java");
                screenshots.take("client-without-metrics");

                browser.open("http://" + console + "/clients?q=BILL");
                assertThat(browser.text()).doesNotContain(MARKUP);
                browser.click("billing");
                browser.awaitText("kafka_client_producer_batch_size_avg");
                assertThat(browser.text())
                        .contains(
                                billing.clientInstanceId(Duration.ofSeconds(30)).toString());
                screenshots.take("client");

                odd.close();
                browser.open("http://" + console + "/clients?q=orders");
                browser.awaitText("No client matches");
            }
            screenshots.writeContactSheets();
            assertThat(screenshots.problems()).isEmpty();
        }
    }

    /** Returns a producer that has written to every partition. */
    private static KafkaProducer<String, String> producer(Clients clients, String id) throws Exception {
        KafkaProducer<String, String> producer = clients.producer(Map.of("client.id", id));
        for (int partition = 0; partition < 3; partition++) {
            producer.send(new ProducerRecord<>("orders", partition, "key", "value"))
                    .get();
        }
        return producer;
    }
}
