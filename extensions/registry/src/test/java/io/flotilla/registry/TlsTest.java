package io.flotilla.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.tls.CertificateAuthority;
import io.flotilla.testing.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The registry on a listener with TLS. */
@Tag("full")
class TlsTest {
    private static HttpClient client(CertificateAuthority authority, CertificateAuthority.Identity own)
            throws Exception {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry(
                "ca",
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(
                                new ByteArrayInputStream(authority.pem().getBytes(UTF_8))));
        if (own != null) {
            store.setKeyEntry("own", own.key(), new char[0], own.chain().toArray(Certificate[]::new));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return HttpClient.newBuilder().sslContext(context).build();
    }

    private static void start(Cluster cluster, String protocol, Map<String, String> common, Map<String, String> more)
            throws Exception {
        Map<String, String> properties = new HashMap<>(common);
        properties.putAll(more);
        properties.put("listeners", "PLAINTEXT://" + cluster.address(0) + "," + protocol + "://127.0.0.1:0");
        properties.put("advertised.listeners", "PLAINTEXT://" + cluster.address(0) + "," + protocol + "://127.0.0.1:1");
        cluster.start(0, true, properties);
        cluster.awaitReady();
    }

    @Test
    void aPasswordOrACertificateNamesTheUser() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("CN=test");
        CertificateAuthority.Identity identity = authority.issue("CN=ann", List.of("127.0.0.1"), 1);
        Map<String, String> common = Map.of(
                "ssl.keystore.key", identity.keyPem(),
                "ssl.keystore.certificate.chain", identity.chainPem(),
                "ssl.truststore.certificates", authority.pem(),
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:ANONYMOUS");
        try (Cluster cluster = new Cluster(1)) {
            cluster.scheme = "https";
            cluster.http = client(authority, null);
            start(
                    cluster,
                    "SASL_SSL",
                    common,
                    Map.of("sasl.enabled.mechanisms", "SCRAM-SHA-512", "sasl.scram.initial.users", "bob=bob-secret"));
            String basic = "Basic " + Base64.getEncoder().encodeToString("bob:bob-secret".getBytes(UTF_8));
            Await.until(
                    "the user",
                    () -> cluster.send(0, "DELETE /subjects/s", "", "Authorization", basic)
                            .text()
                            .contains("User:bob lacks"));

            start(cluster, "SSL", common, Map.of("ssl.client.auth", "required"));
            assertThatThrownBy(() -> cluster.send(0, "GET /subjects", "")).hasCauseInstanceOf(IOException.class);
            cluster.http = client(authority, identity);
            assertThat(cluster.send(0, "DELETE /subjects/s", "").text()).contains("User:CN=ann lacks");
        }
    }
}
