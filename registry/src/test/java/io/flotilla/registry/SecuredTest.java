package io.flotilla.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.tls.CertificateAuthority;
import io.flotilla.testing.Await;
import java.io.ByteArrayInputStream;
import java.net.http.HttpClient;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/** A broker with TLS, SCRAM users and ACLs. */
class SecuredTest {
    private static Cluster.Reply as(Cluster cluster, String login, String request, String body) {
        return cluster.send(
                0,
                request,
                body,
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
    }

    private static SSLContext trusting(String pem) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry(
                "ca",
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(pem.getBytes(UTF_8))));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    @Test
    void rightsFollowTheTopicsAclsAndALoginEndsWithItsPassword() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("CN=test");
        CertificateAuthority.Identity identity = authority.issue("CN=broker", List.of("127.0.0.1"), 1);
        try (Cluster cluster = new Cluster(1)) {
            cluster.scheme = "https";
            cluster.http = HttpClient.newBuilder()
                    .sslContext(trusting(authority.pem()))
                    .build();
            cluster.start(
                    0,
                    true,
                    Map.of(
                            "listeners",
                            "PLAINTEXT://" + cluster.address(0) + ",SASL_SSL://127.0.0.1:0",
                            "advertised.listeners",
                            "PLAINTEXT://" + cluster.address(0) + ",SASL_SSL://127.0.0.1:1",
                            "sasl.enabled.mechanisms",
                            "SCRAM-SHA-512",
                            "sasl.scram.initial.users",
                            "root=root-secret,ann=ann-secret",
                            "ssl.keystore.key",
                            identity.keyPem(),
                            "ssl.keystore.certificate.chain",
                            identity.chainPem(),
                            "authorizer.class.name",
                            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                            "super.users",
                            "User:root;User:ANONYMOUS"));
            cluster.awaitReady();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.address(0)))) {
                admin.createAcls(List.of(write("orders", "127.0.0.1"), write("secret", "127.0.0.9")))
                        .all()
                        .get();
                checkRights(cluster);
                admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                                "ann", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096), "other-secret")))
                        .all()
                        .get();
                Await.until(
                        "the old password fails",
                        () -> as(cluster, "ann:ann-secret", "GET /subjects", "").status() == 401);
            }
        }
    }

    private static AclBinding write(String topic, String host) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:ann", host, AclOperation.WRITE, AclPermissionType.ALLOW));
    }

    private static void checkRights(Cluster cluster) {
        String ann = "ann:ann-secret";
        assertThat(cluster.send(0, "GET /subjects", "").code()).isEqualTo(40101);
        assertThat(cluster.send(0, "GET /subjects", "", "Authorization", "Bearer x")
                        .code())
                .isEqualTo(40101);
        assertThat(as(cluster, "root:wrong", "GET /subjects", "").code()).isEqualTo(40101);
        int secret = as(
                        cluster,
                        "root:root-secret",
                        "POST /subjects/secret-value/versions",
                        Cluster.schema(Cluster.record("S")))
                .id();
        Await.until(
                "the ACL",
                () -> as(cluster, ann, "POST /subjects/orders-value/versions", Cluster.schema("'int'"))
                                .status()
                        == 200);
        assertThat(as(cluster, ann, "GET /subjects", "").text()).isEqualTo("[\"orders-value\"]");
        assertThat(as(cluster, ann, "GET /schemas", "").text())
                .contains("orders")
                .doesNotContain("secret");
        assertThat(as(cluster, ann, "DELETE /subjects/orders-value", "").text())
                .contains("User:ann", "DELETE", "topic 'orders'");
        String referring = Cluster.schema("'S'", "'references':[{'name':'S','subject':'secret-value','version':1}]");
        for (String request : List.of(
                "GET /schemas/ids/" + secret,
                "GET /subjects/secret-value/versions/1",
                "POST /subjects/orders-key/versions",
                "POST /compatibility/subjects/secret-value/versions",
                "PUT /config",
                "PUT /mode/orders-value")) {
            assertThat(as(cluster, ann, request, request.startsWith("GET") ? "" : referring)
                            .code())
                    .as(request)
                    .isEqualTo(40301);
        }
    }
}
