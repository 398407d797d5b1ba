package io.flotilla.itests.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsServer;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Azurite;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Distribution;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker gets tokens for Azurite. Every test names one server on loopback as both Entra ID and the instance metadata service. */
@Tag("full")
final class AzureIdentityTest {
    private static final String ASSERTION = jwt("{\"sub\": \"system:serviceaccount:default:flotilla\"}");

    private final Path directory = TestDirectory.empty("azure-identity");
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile int status = 200;
    private HttpsServer tokens;
    private Azurite store;
    private ProcessCluster cluster;

    @BeforeEach
    void startServers() throws Exception {
        store = Azurite.start(directory.resolve("store"));
        store.stop();
        store.restartWithTokens();
        tokens = TestCertificates.server(TestCertificates.BROKER);
        tokens.createContext("/", this::answer);
        tokens.start();
    }

    @AfterEach
    void stopServers() {
        if (cluster != null) {
            cluster.close();
        }
        if (tokens != null) {
            tokens.stop(0);
        }
        if (store != null) {
            store.close();
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            requests.add(URLDecoder.decode(exchange.getRequestURI() + " " + form, UTF_8));
            long now = Instant.now().getEpochSecond();
            String token = jwt("""
                    {"aud": "https://storage.azure.com", "iss": "https://sts.windows.net/tenant/", "iat": %d, "nbf": %<d, "exp": %d}\
                    """.formatted(now - 60, now + 3600));
            String text = status == 200 ? """
                    {"access_token": "%s", "token_type": "Bearer", "expires_in": 3600, "expires_on": "%d"}\
                    """.formatted(token, now + 3600) : """
                    {"error": "invalid_client", "error_description": "No federated credential matches %s"}\
                    """.formatted(ASSERTION);
            byte[] body = text.getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private static String jwt(String claims) {
        Base64.Encoder encoder = Base64.getUrlEncoder().withoutPadding();
        return encoder.encodeToString("{\"alg\": \"RS256\"}".getBytes(UTF_8)) + "."
                + encoder.encodeToString(claims.getBytes(UTF_8)) + ".c2lnbmF0dXJl";
    }

    private void startBroker(boolean hasWorkloadIdentity, String... more) throws Exception {
        String address = "https://127.0.0.1:" + tokens.getAddress().getPort();
        List<String> variables = new ArrayList<>(List.of(
                "AZURE_AUTHORITY_HOST=" + address,
                "AZURE_POD_IDENTITY_AUTHORITY_HOST=" + address,
                "AZURE_CLIENT_ID=brokers"));
        variables.addAll(List.of(more));
        if (hasWorkloadIdentity) {
            Path file = Files.writeString(directory.resolve("token"), ASSERTION);
            variables.addAll(List.of("AZURE_TENANT_ID=tenant", "AZURE_FEDERATED_TOKEN_FILE=" + file.toAbsolutePath()));
        }
        cluster = ProcessCluster.stopped(
                Azurite.sites(1, variables.toArray(String[]::new)), 1, directory.resolve("brokers"));
        cluster.setJvmOptions(TestCertificates.trustOptions(directory));
        // The tests' class path has the native libraries that the distribution leaves out.
        Release shipped = new Release(Distribution.directory().toAbsolutePath() + "/lib/*");
        cluster.startBroker(1, shipped, TieredTopic.brokerProperties(store.brokerProperties("identity")));
    }

    private void assertUploads() throws Exception {
        TieredTopic.cli(cluster).out("topic create orders -p 1 -c remote.storage.enable=true");
        new Clients(cluster.bootstrap()).produce(new TopicPartition("orders", 0), "one");
        Await.until("an upload", () -> cluster.metric(1, "flotilla_remote_uploaded_bytes_total") > 0);
        assertThat(cluster.log(1)).doesNotContain("eyJ", " ERROR ");
    }

    @Test
    void aBrokerStartsWhileItsWorkloadIdentityIsAwayAndTakesNoOther() throws Exception {
        status = 503;
        startBroker(true);
        cluster.awaitReady();
        assertThat(cluster.log(1)).contains("starting anyway", "no token for the workload identity");

        status = 200;
        assertUploads();
        assertThat(requests)
                .allSatisfy(request -> assertThat(request)
                        .contains("/tenant/oauth2/v2.0/token", "client_id=brokers", "client_assertion=" + ASSERTION));
    }

    @Test
    void aRefusedWorkloadIdentityStopsTheStartWithTheReason() throws Exception {
        status = 401;
        startBroker(true);

        assertThat(cluster.awaitExit(1)).isPositive();
        assertThat(cluster.log(1)).contains("No federated credential matches").doesNotContain("eyJ");
    }

    @Test
    void aServicePrincipalLogsInWithItsSecretAndRestartsAfterThatHasExpired() throws Exception {
        startBroker(false, "AZURE_TENANT_ID=tenant", "AZURE_CLIENT_SECRET=hunter2");
        cluster.awaitReady();
        assertUploads();
        assertThat(requests)
                .allSatisfy(request -> assertThat(request)
                        .contains("/tenant/oauth2/v2.0/token", "client_id=brokers", "client_secret=hunter2"));

        cluster.close();
        status = 401;
        startBroker(false, "AZURE_TENANT_ID=tenant", "AZURE_CLIENT_SECRET=hunter2");
        cluster.awaitReady();
        assertThat(cluster.log(1))
                .contains("has used it before", "no token for the service principal")
                .doesNotContain("hunter2");
    }

    @Test
    void aServicePrincipalLogsInWithItsCertificate() throws Exception {
        String pfx = directory.resolve("principal.pfx").toAbsolutePath().toString();
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        Command.of(
                        keytool,
                        "-genkeypair",
                        "-keyalg",
                        "RSA",
                        "-dname",
                        "CN=brokers",
                        "-keystore",
                        pfx,
                        "-storepass",
                        "hunter2")
                .run()
                .orFail();
        startBroker(
                false,
                "AZURE_TENANT_ID=tenant",
                "AZURE_CLIENT_CERTIFICATE_PATH=" + pfx,
                "AZURE_CLIENT_CERTIFICATE_PASSWORD=hunter2");
        cluster.awaitReady();

        assertUploads();
        assertThat(requests)
                .allSatisfy(request -> assertThat(request).contains("client_id=brokers", "client_assertion="));
    }

    @Test
    void withoutOtherCredentialsABrokerUsesTheManagedIdentity() throws Exception {
        startBroker(false);
        cluster.awaitReady();

        assertUploads();
        assertThat(requests)
                .singleElement()
                .asString()
                .contains("/metadata/identity/oauth2/token", "client_id=brokers", "resource=https://storage.azure.com");
    }
}
