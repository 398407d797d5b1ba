package io.flotilla.itests.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.client.tls.CertificateAuthority;
import io.flotilla.client.tls.CertificateAuthority.Identity;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Distribution;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real brokers from the rendered chart: plain inside, and TLS with a login outside, through one port of HAProxy. */
@Tag("full")
class GatewayTest {
    static final String VALUES = """
            heap: 256m
            interBroker: {secretName: brokers}
            tls: {secretName: tls}
            auth: {secretName: users, anonymous: acls}
            internal: {protocol: PLAINTEXT}
            console: {enabled: true}
            schemaRegistry: {enabled: true}
            external:
              enabled: true
              type: TLSRoute
              tlsSecretName: public
              host: broker-{id}.kafka.test
              bootstrapHost: bootstrap.kafka.test
              advertisedPort: 443
              parentRefs: [{name: edge, namespace: gateways, sectionName: kafka}]
            """;
    private static final String BOOTSTRAP = "bootstrap.kafka.test:443";
    private static final String[] RECORDS = {"java-0", "java-1", "java-2", "kcat-0", "kcat-1", "kcat-2"};

    private final Path directory = TestDirectory.empty("helm-gateway");
    private final Path publicAuthority = directory.resolve("ca.crt");

    @Test
    void clientsReachAllBrokersThroughOnePort() throws Exception {
        assumeTrue(Command.of(Gateway.HAPROXY, "-v").works(), "HAProxy is not installed");
        Manifest manifest = Chart.load().render(VALUES);
        try (Pods pods = new Pods("helm-gateway-pods", secrets())) {
            pods.scale(manifest);
            pods.updateDns();
            pods.await("startupProbe");
            pods.await("readinessProbe");
            // With one replica, each partition stays on its own broker.
            inPod(pods, "flotilla topic create orders --partitions 3 --replication-factor 1");
            inPod(pods, "flotilla acl create --user alice --producer --consumer --topic orders --group billing");
            inPod(pods, "flotilla schema list");
            assertConsoleLogsIn(pods);

            try (Gateway gateway = new Gateway(pods, manifest, directory)) {
                gateway.awaitListening();
                assertServesOutsideClients(gateway);
            }

            String consume = "kcat -b flotilla.streams.svc.cluster.local:9092 -C -t orders -e -q";
            assertThat(pods.exec(0, consume).errors()).contains("Topic authorization failed");
            inPod(pods, "flotilla acl create --user ANONYMOUS --consumer --topic orders --group billing");
            Await.untilAsserted(() -> assertThat(inPod(pods, consume).lines()).containsExactlyInAnyOrder(RECORDS));
        }
    }

    private static void assertConsoleLogsIn(Pods pods) {
        assertThat(inPod(pods, """
                console=https://flotilla-0.$POD_DOMAIN:9744
                browse() { curl -fsSL --cacert /mnt/flotilla/tls/ca.crt -b /tmp/cookies -c /tmp/cookies -H "Origin: $console" "$@"; }
                token=$(browse $console/login | sed -n 's/.*name="csrf" value="\\([^"]*\\)".*/\\1/p')
                browse -d "csrf=$token&user=alice&password=wonderland" $console/login >/dev/null && browse $console/topics
                """)).contains("orders", "alice");
    }

    private void assertServesOutsideClients(Gateway gateway) throws IOException {
        String kcat = "kcat -b " + BOOTSTRAP + " -t orders -X security.protocol=SASL_SSL -X ssl.ca.location="
                + publicAuthority
                + " -X ssl.endpoint.identification.algorithm=https"
                + " -X sasl.mechanism=SCRAM-SHA-512 -X sasl.username=alice -X sasl.password=";
        String metadata = outside(gateway, kcat + "wonderland -L -m 30");
        for (int id = 0; id < 3; id++) {
            assertThat(metadata).contains("broker %d at broker-%1$d.kafka.test:443".formatted(id), "leader " + id);
            outside(gateway, "echo kcat-%d | %swonderland -P -p %1$d".formatted(id, kcat));
        }
        assertThat(gateway.client("sh", "-c", kcat + "wrong -L").errors()).contains("SASL authentication error");

        Path config =
                Files.writeString(directory.resolve("alice.properties"), """
                bootstrap.servers=%s
                security.protocol=SASL_SSL
                ssl.truststore.type=PEM
                ssl.truststore.location=%s
                sasl.mechanism=SCRAM-SHA-512
                sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="alice" password="wonderland";
                """.formatted(BOOTSTRAP, publicAuthority));
        String java = System.getProperty("java.home") + "/bin/java";
        gateway.client(
                        java,
                        "-cp",
                        System.getProperty("java.class.path"),
                        JavaProducer.class.getName(),
                        config.toString())
                .orFail();

        assertThat(outside(gateway, kcat + "wonderland -C -e -q").lines()).containsExactlyInAnyOrder(RECORDS);
        String flotilla = "FLOTILLA_BOOTSTRAP=%s FLOTILLA_COMMAND_CONFIG=%s %s/bin/flotilla"
                .formatted(BOOTSTRAP, config, Distribution.directory());
        assertThat(outside(gateway, flotilla + " consume orders --from-beginning --max-messages 6")
                        .lines())
                .containsExactlyInAnyOrder(RECORDS);
    }

    /** Different authorities sign the two certificates, so a listener that presents the wrong one fails. */
    private Map<String, Map<String, String>> secrets() throws IOException {
        CertificateAuthority inner = CertificateAuthority.create("CN=Cluster CA");
        CertificateAuthority outer = CertificateAuthority.create("CN=Public CA");
        Identity inside = inner.issue("CN=flotilla", List.of("*.flotilla-brokers.streams.svc.cluster.local"), 30);
        Identity outside = outer.issue("CN=kafka", List.of("*.kafka.test"), 30);
        Files.writeString(publicAuthority, outer.pem());
        return Map.of(
                "brokers", Map.of("secret", "the-secret-of-the-brokers"),
                "tls", Map.of("tls.crt", inside.chainPem(), "tls.key", inside.keyPem(), "ca.crt", inner.pem()),
                "public", Map.of("tls.crt", outside.chainPem(), "tls.key", outside.keyPem()),
                "users", Map.of("admin", "looking-glass", "alice", "wonderland"));
    }

    private static String inPod(Pods pods, String script) {
        return pods.exec(0, script).orFail().output();
    }

    private static String outside(Gateway gateway, String script) {
        return gateway.client("sh", "-c", script).orFail().output();
    }

    /** Writes a record to each partition with Kafka's client. It needs its own process to join the gateway's network. */
    static final class JavaProducer {
        private JavaProducer() {}

        public static void main(String[] arguments) throws Exception {
            Properties config = new Properties();
            config.load(new StringReader(Files.readString(Path.of(arguments[0]))));
            try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                for (int partition = 0; partition < 3; partition++) {
                    producer.send(new ProducerRecord<>("orders", partition, null, "java-" + partition))
                            .get();
                }
            }
        }
    }
}
