package io.flotilla.itests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.client.tls.CertificateAuthority;
import io.flotilla.client.tls.CertificateAuthority.Identity;
import io.flotilla.itests.harness.Await;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows {@code docs/operate/kubernetes.md} with real brokers that start from the rendered chart, and kcat as the client. */
@Tag("full")
class ChartClusterTest {
    private static final String BOOTSTRAP = "flotilla.streams.svc.cluster.local:9092";
    private static final String PLAIN = """
            heap: 256m
            external: {enabled: true, type: NodePort, allowInsecure: true}
            console: {enabled: true}
            """;
    private static final String SECURED = """
            heap: 256m
            interBroker: {secretName: brokers}
            tls: {secretName: tls}
            auth: {secretName: users}
            console: {enabled: true}
            tieredStorage: {url: "file:///mnt/history", claimName: history}
            external:
              enabled: true
              host: broker-{id}.kafka.test
              annotations:
                external-dns.alpha.kubernetes.io/hostname: broker-{id}.kafka.test
              bootstrapAnnotations:
                external-dns.alpha.kubernetes.io/hostname: bootstrap.kafka.test
            properties:
              remote.storage.upload.interval.ms: 200
            """;

    private final Chart chart = Chart.load();

    @Test
    void aPlainClusterStartsRestartsGrowsAndShrinks() throws Exception {
        Manifest three = chart.render(PLAIN);
        try (Pods pods = new Pods("helm-plain", Map.of())) {
            pods.scale(three);
            pods.await("startupProbe");
            assertThat(pods.probe(0, "livenessProbe")).isTrue();
            assertThat(pods.probe(0, "readinessProbe"))
                    .as("before names resolve")
                    .isFalse();
            pods.updateDns();
            pods.await("readinessProbe");
            assertThat(pods.exec(0, "touch /file").errors()).contains("Read-only file system");
            assertAdvertisesNodePorts(pods, three);
            assertThat(run(pods, "curl -fs http://127.0.0.1:9744")).contains("Overview");
            assertThat(pods.exec(0, "curl -s " + pods.pod(1).address() + ":9744")
                            .exit())
                    .as("curl's exit code for a refused connection")
                    .isEqualTo(7);

            flotilla(pods, "topic create orders --partitions 4");
            run(pods, "seq 100 | kcat -b " + BOOTSTRAP + " -P -t orders -X sticky.partitioning.linger.ms=0");

            assertThat(pods.delete(2)).as("exit code after SIGTERM").isZero();
            apply(pods, three);
            awaitHealth(pods);

            growAndShrink(pods, three);
            assertThat(run(pods, "kcat -b " + BOOTSTRAP + " -C -t orders -e -q").lines())
                    .hasSize(100)
                    .doesNotHaveDuplicates();
        }
    }

    private static void assertAdvertisesNodePorts(Pods pods, Manifest manifest) {
        String metadata = run(pods, "kcat -b 127.0.0.1:9094 -L");
        for (int id = 0; id < 3; id++) {
            JsonNode port = manifest.get("Service", "flotilla-external-" + id).at("/spec/ports/0/nodePort");
            assertThat(metadata).contains("broker " + id + " at " + pods.pod(id).nodeAddress() + ":" + port);
        }
    }

    private void growAndShrink(Pods pods, Manifest three) throws Exception {
        Manifest four = chart.upgrading(three).render(PLAIN + "replicas: 4");
        apply(pods, four);
        flotilla(pods, "cluster rebalance --wait");
        JsonNode brokers = json(pods, "broker list");
        assertThat(brokers.findValuesAsText("rack")).containsExactly("zone-0", "zone-1", "zone-2", "zone-0");
        assertThat(brokers.findValues("replicas").get(3).asInt()).isPositive();

        flotilla(pods, "broker decommission 3 --wait --yes");
        assertThat(pods.awaitExit(3)).isOne();
        pods.delete(3);
        pods.scale(four);
        pods.updateDns();
        assertThat(pods.awaitExit(3)).as("exit code on its old claim").isOne();
        assertThat(pods.log(3)).contains("has been decommissioned");

        apply(pods, chart.upgrading(four).render(PLAIN + "decommissioned: [3]"));
        awaitHealth(pods);
    }

    @Test
    void aSecuredClusterServesOutsideClientsAndUploads() throws Exception {
        try (Pods pods = new Pods("helm-secured", secrets())) {
            apply(pods, chart.render(SECURED));
            flotilla(pods, "topic create orders --partitions 3 --config remote.storage.enable=true");
            String alice = " -X security.protocol=SASL_SSL -X ssl.ca.location=/mnt/flotilla/tls/ca.crt -t orders"
                    + " -X sasl.mechanism=SCRAM-SHA-512 -X sasl.username=alice -X sasl.password=wonderland";
            String produce = "seq 100 | kcat -b bootstrap.kafka.test:9094 -P" + alice;
            assertThat(pods.exec(0, produce).errors()).contains("Topic authorization failed");

            flotilla(pods, "acl create --user alice --producer --consumer --topic orders --group billing");
            run(pods, produce);
            assertThat(run(pods, "kcat -b bootstrap.kafka.test:9094 -L" + alice))
                    .contains("broker 1 at broker-1.kafka.test:9094");
            assertThat(run(pods, "kcat -b " + BOOTSTRAP + " -C -e -q" + alice).lines())
                    .hasSize(100);

            Await.until(
                    "records are in the store",
                    () -> json(pods, "topic describe orders").findValues("remoteBytes").stream()
                            .anyMatch(bytes -> bytes.asLong() > 0));
            flotilla(pods, "topic verify-remote orders");
            String console = "https://flotilla-console.streams.svc.cluster.local:9744";
            assertThat(run(pods, "curl -fsSL --cacert /mnt/flotilla/tls/ca.crt " + console))
                    .contains("Password");
            assertThat(pods.log(0)).doesNotContain("wonderland", "of-the-brokers");
        }
    }

    @Test
    void aPodSaysWhatItsSecretLacks() throws Exception {
        Manifest manifest = chart.render("""
                {replicas: 1, metadataVoters: 1, interBroker: {secretName: brokers}, auth: {secretName: users}}""");
        Map<String, Map<String, String>> secrets =
                Map.of("brokers", Map.of("secret", "the-secret-of-the-brokers"), "users", Map.of("root", "password"));
        try (Pods pods = new Pods("helm-no-admin", secrets)) {
            pods.scale(manifest);
            assertThat(pods.awaitExit(0)).isEqualTo(2);
            assertThat(pods.log(0)).contains("the Secret in auth.secretName has no key admin");
        }
    }

    private static Map<String, Map<String, String>> secrets() throws IOException {
        CertificateAuthority authority = CertificateAuthority.create("CN=Test CA");
        List<String> hosts = List.of(
                "*.flotilla-brokers.streams.svc.cluster.local",
                "flotilla.streams.svc.cluster.local",
                "flotilla-console.streams.svc.cluster.local",
                "*.kafka.test");
        Identity brokers = authority.issue("CN=flotilla", hosts, 30);
        return Map.of(
                "brokers", Map.of("secret", "the-secret-of-the-brokers"),
                "tls", Map.of("tls.crt", brokers.chainPem(), "tls.key", brokers.keyPem(), "ca.crt", authority.pem()),
                "users", Map.of("admin", "a\"b\\c,$d=#'%s", "alice", "wonderland\n"));
    }

    private static void apply(Pods pods, Manifest manifest) throws Exception {
        pods.scale(manifest);
        pods.updateDns();
        pods.await("readinessProbe");
    }

    /** Leaderships move after a broker comes or goes, and a new leader's followers rejoin its in-sync set a moment later. */
    private static void awaitHealth(Pods pods) {
        Await.untilAsserted(
                () -> assertThat(flotilla(pods, "cluster health")).contains("healthy", "3 of 3 brokers up"));
    }

    private static String flotilla(Pods pods, String arguments) {
        return run(pods, "flotilla " + arguments);
    }

    private static JsonNode json(Pods pods, String arguments) throws IOException {
        return new ObjectMapper().readTree(flotilla(pods, arguments + " --json"));
    }

    private static String run(Pods pods, String script) {
        return pods.exec(0, script).orFail().output();
    }
}
