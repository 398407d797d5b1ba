package io.flotilla.itests.security;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Site;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker with 256 MB of heap serves a producer on its one connection while thousands of others never authenticate. */
@Tag("full")
final class UnauthenticatedConnectionsTest {
    private static final int HEAP_MB = 256;
    private static final int SILENT = 5_000;
    private static final int STALLED = 800;
    private static final String HELD = "flotilla_unauthenticated_bytes";

    private final List<Socket> sockets = new ArrayList<>();
    private int sent;

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void aProducerIsNotDisturbed() throws Exception {
        int[] ports = FreePorts.find(3);
        Site site = new Site("127.0.0.1", ports[0], ports[1], List.of("env", "_JAVA_OPTIONS=-Xmx" + HEAP_MB + "m"));
        Map<String, String> properties = Map.of(
                "listeners",
                "SSL://" + site.address() + ",SASL_PLAINTEXT://127.0.0.1:" + ports[2],
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-512",
                "ssl.keystore.location",
                TestCertificates.BROKER_FILE.toString(),
                "ssl.truststore.location",
                TestCertificates.CA_FILE.toString(),
                "ssl.client.auth",
                "required",
                // The connections must stay for the whole test, however slow the machine is.
                "connection.authentication.timeout.ms",
                "600000");
        Clients clients = new Clients(site.address(), TestCertificates.as(TestCertificates.CLIENT));
        try (ProcessCluster broker =
                        ProcessCluster.start(List.of(site), TestDirectory.empty("unauthenticated"), properties);
                KafkaProducer<String, String> producer = clients.producer(Map.of("linger.ms", 0))) {
            produce(producer);
            double closedBefore = producerMetric(producer, "connection-close-total");

            open(SILENT / 2, ports[0], new byte[0], producer);
            open(SILENT / 2, ports[2], new byte[0], producer);
            Await.until(
                    "all are accepted",
                    () -> broker.metric("flotilla_connections").get(0) > SILENT);
            assertThat(broker.metric(HELD)).containsExactly(0.0);

            // Together these would hold more than the broker has: half a TLS record, and all of a request but its end.
            open(STALLED, ports[0], Arrays.copyOf(new byte[] {0x16, 0x03, 0x01, 0x40, 0x00, 0x01}, 8_000), producer);
            open(STALLED, ports[2], ByteBuffer.allocate(500_000).putInt(500_000).array(), producer);
            Await.until(
                    "some are dropped",
                    () -> broker.metric("flotilla_unauthenticated_dropped_total")
                                    .get(0)
                            > STALLED / 2.0);
            Await.until("the limit holds", () -> broker.metric(HELD).get(0) <= (HEAP_MB << 20) / 8.0);

            produce(producer);
            assertThat(producerMetric(producer, "connection-close-total")).isEqualTo(closedBefore);
            assertThat(Clients.values(clients.consumeAll("orders"))).hasSize(sent);
            broker.assertNoLeaksAndNoErrors();
        }
    }

    private void open(int count, int port, byte[] bytes, KafkaProducer<String, String> producer) throws Exception {
        for (int i = 0; i < count; i++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            sockets.add(socket);
            try {
                socket.getOutputStream().write(bytes);
            } catch (IOException droppedAlready) {
                socket.close();
            }
            if (i % 100 == 0) {
                produce(producer);
            }
        }
    }

    private void produce(KafkaProducer<String, String> producer) throws Exception {
        producer.send(new ProducerRecord<>("orders", "record " + sent++)).get(60, SECONDS);
    }

    private static double producerMetric(KafkaProducer<String, String> producer, String name) {
        return producer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals(name))
                .mapToDouble(metric -> (Double) metric.getValue().metricValue())
                .findFirst()
                .orElseThrow();
    }
}
