package io.flotilla.itests.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@code deploy/compose.yaml} under Docker, as docs/start/docker.md describes it. */
@Tag("full")
final class ComposeTest {
    private static final String TOPIC = "hello";

    /** The first two need native code, which the brokers must be able to load from a read-only container. */
    private static final List<String> CODECS = List.of("zstd", "snappy", "none");

    @Test
    void promtoolAcceptsTheScrapeConfiguration() {
        assumeTrue(Command.of("promtool", "--version").works(), "promtool is not installed");
        Command check =
                Command.of("promtool", "check", "config", "--syntax-only", "../deploy/prometheus/prometheus.yml");
        assertThat(check.run().orFail().output()).contains("SUCCESS");
    }

    @Test
    void hostAndContainerExchangeRecordsWhileABrokerIsStopped() throws Exception {
        try (ComposeProject project = new ComposeProject()) {
            project.run("up --wait");
            assertConfined(project);
            project.run("exec -T broker-1 flotilla topic create " + TOPIC + " --partitions " + CODECS.size());
            for (int id = 1; id <= 3; id++) {
                assertThat(get(project.consolePort(id), "/topics")).contains(TOPIC);
            }
            awaitTargets(project, "up", "up", "up");
            assertThat(get(project.prometheusPort(), "/api/v1/rules")).contains("FlotillaBrokerDown");

            project.run("stop broker-1");
            Clients host = new Clients("127.0.0.1:" + project.port(2) + ",127.0.0.1:" + project.port(3));
            List<String> values = exchangeRecords(project, host);
            Await.untilAsserted(
                    () -> assertThat(get(project.consolePort(2), "/")).containsPattern("Broker 1 .* is down"));
            awaitTargets(project, "down", "up", "up");

            project.run("down");
            project.run("up --wait");
            Clients throughFirst = new Clients("127.0.0.1:" + project.port(1));
            assertThat(Clients.values(throughFirst.consume(TOPIC, values.size())))
                    .as("records on the volumes, read through new containers")
                    .containsExactlyInAnyOrderElementsOf(values);
        }
    }

    /** Every port is published on loopback only, and the brokers run without root on a read-only file system. */
    private static void assertConfined(ComposeProject project) throws IOException {
        JsonNode containers = new ObjectMapper()
                .readTree(Command.of("docker", "inspect")
                        .and(project.run("ps --quiet").lines().toArray(String[]::new))
                        .run()
                        .orFail()
                        .output());
        assertThat(containers)
                .flatMap(container -> container.at("/HostConfig/PortBindings").findValuesAsText("HostIp"))
                .containsOnly("127.0.0.1");
        assertThat(containers)
                .filteredOn(container -> container.get("Name").asText().contains("broker"))
                .hasSize(3)
                .allSatisfy(broker -> {
                    assertThat(broker.at("/Config/User").asText()).isEqualTo("10001");
                    assertThat(broker.at("/HostConfig/ReadonlyRootfs").asBoolean())
                            .isTrue();
                });
    }

    /** Both sides write, and each reads all records. Returns their values. */
    private static List<String> exchangeRecords(ComposeProject project, Clients host) throws Exception {
        List<String> values = new ArrayList<>();
        for (int partition = 0; partition < CODECS.size(); partition++) {
            String codec = CODECS.get(partition);
            String value = "from the host with " + codec;
            try (KafkaProducer<String, String> producer = host.producer(Map.of("compression.type", codec))) {
                producer.send(new ProducerRecord<>(TOPIC, partition, null, value))
                        .get(Await.SOON.toSeconds(), TimeUnit.SECONDS);
            }
            values.add(value);
        }
        List<String> fromContainer = List.of(Clients.numbered("from a container ", 10));
        project.client("produce " + TOPIC).reading(fromContainer).run().orFail();
        values.addAll(fromContainer);

        assertThat(Clients.values(host.consume(TOPIC, values.size()))).containsExactlyInAnyOrderElementsOf(values);
        Command consume = project.client("consume " + TOPIC + " --from-beginning --max-messages " + values.size());
        assertThat(consume.run().orFail().lines()).containsExactlyInAnyOrderElementsOf(values);
        return values;
    }

    private static void awaitTargets(ComposeProject project, String... health) {
        Await.untilAsserted(() -> assertThat(new ObjectMapper()
                        .readTree(get(project.prometheusPort(), "/api/v1/targets"))
                        .findValuesAsText("health"))
                .containsExactlyInAnyOrder(health));
    }

    private static String get(int port, String path) throws IOException {
        try (InputStream body =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
