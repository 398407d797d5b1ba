package io.flotilla.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker with SCRAM users, tokens and ACLs. */
@Tag("ci")
class SecuredTest {
    private static Cluster.Reply as(Cluster cluster, String login, String request, String body) {
        return cluster.send(0, request, body, "Authorization", basic(login));
    }

    private static String basic(String login) {
        return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
    }

    private static String token(RSAKey key, String user, String... groups) throws Exception {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(),
                JWTClaimsSet.parse(Map.of(
                        "sub",
                        user,
                        "groups",
                        List.of(groups),
                        "iss",
                        "issuer",
                        "aud",
                        "brokers",
                        "exp",
                        Instant.now().getEpochSecond() + 600)));
        token.sign(new RSASSASigner(key));
        return "Bearer " + token.serialize();
    }

    private static String auditLog(Cluster cluster) {
        try (FileHandle file = cluster.disks[0].open(Path.of("/data/audit.jsonl"), FileSystem.Access.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            file.read(bytes, 0);
            return new String(bytes.array(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void rightsFollowTheTopicsAclsAndALoginEndsWithItsPassword(@TempDir Path directory) throws Exception {
        RSAKey key = new RSAKeyGenerator(2048).keyID("k").generate();
        Path keys = Files.writeString(directory.resolve("keys.json"), new JWKSet(key.toPublicJWK()).toString());
        try (Cluster cluster = new Cluster(1)) {
            cluster.start(
                    0,
                    true,
                    Map.ofEntries(
                            Map.entry(
                                    "listeners", "PLAINTEXT://" + cluster.address(0) + ",SASL_PLAINTEXT://127.0.0.1:0"),
                            Map.entry(
                                    "advertised.listeners",
                                    "PLAINTEXT://" + cluster.address(0) + ",SASL_PLAINTEXT://127.0.0.1:1"),
                            Map.entry("sasl.enabled.mechanisms", "SCRAM-SHA-512,OAUTHBEARER"),
                            Map.entry("sasl.scram.initial.users", "root=root-secret,ann=ann-secret"),
                            Map.entry(
                                    "sasl.oauthbearer.jwks.endpoint.url",
                                    keys.toUri().toString()),
                            Map.entry("sasl.oauthbearer.expected.issuer", "issuer"),
                            Map.entry("sasl.oauthbearer.expected.audience", "brokers"),
                            Map.entry("sasl.oauthbearer.sub.claim.prefix", ""),
                            Map.entry("sasl.oauthbearer.groups.claim.name", "groups"),
                            Map.entry(
                                    "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"),
                            Map.entry("super.users", "User:root;User:ANONYMOUS")));
            cluster.awaitReady();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.address(0)))) {
                admin.createAcls(List.of(
                                acl("blind", "*", AclOperation.DESCRIBE, AclPermissionType.DENY),
                                acl("hidden", "*", AclOperation.DESCRIBE, AclPermissionType.DENY),
                                write("blind", "*"),
                                ofGroup("staff", "*", AclPermissionType.ALLOW),
                                ofGroup("interns", "secret", AclPermissionType.DENY),
                                write("orders", "127.0.0.1"),
                                write("secret", "127.0.0.9")))
                        .all()
                        .get();
                checkRights(cluster);
                checkNothingLeaks(cluster);
                assertThat(cluster.send(0, "GET /subjects", "", "Authorization", token(key, "ann"))
                                .text())
                        .isEqualTo(Cluster.json("['orders-key','orders-value']"));
                assertThat(cluster.send(0, "GET /subjects", "", "Authorization", token(key, "bob", "staff", "interns"))
                                .text())
                        .contains("hidden")
                        .doesNotContain("secret");
                checkReferences(cluster);
                checkAuditLog(cluster);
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

    private static AclBinding ofGroup(String group, String topic, AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("Group:" + group, "*", AclOperation.DESCRIBE, permission));
    }

    private static AclBinding write(String topic, String host) {
        return acl(topic, host, AclOperation.WRITE, AclPermissionType.ALLOW);
    }

    private static AclBinding acl(String topic, String host, AclOperation operation, AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:ann", host, operation, permission));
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

    /** Ann may read {@code orders-key}, but an ACL denies her the schema that it refers to. */
    private static void checkNothingLeaks(Cluster cluster) {
        String root = "root:root-secret";
        String hidden = Cluster.schema(Cluster.record("H", "{'name':'classified','type':'int'}"));
        int id = as(cluster, root, "POST /subjects/hidden/versions", hidden).id();
        as(cluster, root, "POST /subjects/blind/versions", hidden).id();
        String guid = cluster.send(
                        0,
                        "GET /schemas/ids/" + id,
                        "",
                        "Authorization",
                        basic(root),
                        "Confluent-Accept-Unknown-Properties",
                        "true")
                .json()
                .path("guid")
                .asText();
        String references = "'references':[{'name':'H','subject':'hidden','version':1}]";
        as(
                        cluster,
                        root,
                        "POST /subjects/orders-key/versions",
                        Cluster.schema(Cluster.record("K", "{'name':'h','type':'H'}"), references))
                .id();
        as(cluster, root, "PUT /config/orders-key", Cluster.json("{'compatibility':'FULL'}"));
        as(cluster, root, "PUT /config/orders", Cluster.json("{'alias':'hidden'}"));

        String probe = Cluster.schema(Cluster.record("K", "{'name':'h','type':" + Cluster.record("H") + "}"));
        assertThat(as(cluster, "ann:ann-secret", "GET /subjects/orders-key/versions/1", "")
                        .code())
                .isEqualTo(200);
        for (String request : List.of(
                "GET /schemas/ids/" + id + "/schema?subject=orders-key",
                "GET /schemas/ids/" + id + "/versions",
                "GET /schemas/guids/" + guid,
                "GET /schemas/guids/" + guid + "/ids",
                "GET /subjects/orders/versions/1",
                "GET /subjects/orders-key/versions/1?format=resolved",
                "POST /subjects/hidden",
                "POST /subjects/blind/versions",
                "POST /subjects/orders-key/versions",
                "POST /compatibility/subjects/orders-key/versions/1?verbose=true")) {
            Cluster.Reply reply = as(cluster, "ann:ann-secret", request, request.startsWith("GET") ? "" : probe);
            assertThat(reply.code()).as(request + ": " + reply.text()).isEqualTo(40301);
        }
    }

    /** Ann may read version 1 of {@code money} once her topic's schema refers to it, but learns nothing of version 2. */
    private static void checkReferences(Cluster cluster) {
        String root = "root:root-secret";
        String ann = "ann:ann-secret";
        String first = Cluster.schema(Cluster.record("M"));
        String second = Cluster.schema(Cluster.record("M", "{'name':'classified','type':'int','default':0}"));
        int firstId = as(cluster, root, "POST /subjects/money/versions", first).id();
        int secondId =
                as(cluster, root, "POST /subjects/money/versions", second).id();
        IntFunction<String> order = version -> Cluster.schema(
                Cluster.record("Order", "{'name':'m','type':'M'}"),
                "'references':[{'name':'M','subject':'money','version':" + version + "}]");
        String register = "POST /subjects/orders-Order/versions";
        assertThat(as(cluster, ann, register, order.apply(1)).code()).isEqualTo(40301);
        int orderId = as(cluster, root, register, order.apply(1)).id();

        assertThat(as(cluster, ann, register, order.apply(1)).id()).isEqualTo(orderId);
        assertThat(as(cluster, ann, "GET /subjects/money/versions/1", "").id()).isEqualTo(firstId);
        assertThat(as(cluster, ann, "GET /schemas/ids/" + orderId + "?format=resolved", "")
                        .code())
                .isEqualTo(200);
        for (String request : List.of("POST /subjects/money", "POST /subjects/money/versions")) {
            assertThat(as(cluster, ann, request, first).id()).isEqualTo(firstId);
            assertThat(List.of(
                            second,
                            Cluster.schema("'int'"),
                            Cluster.schema("", "'metadata':{'properties':{'a':'b'}}"),
                            "{"))
                    .allSatisfy(body ->
                            assertThat(as(cluster, ann, request, body).code()).isEqualTo(40301));
        }
        for (String path : List.of(
                "/subjects/money/versions",
                "/subjects/money/versions/2",
                "/subjects/money/versions/3",
                "/subjects/money/versions/latest",
                "/config/money",
                "/schemas/ids/" + secondId)) {
            assertThat(as(cluster, ann, "GET " + path, "").code()).as(path).isEqualTo(40301);
        }
        for (String request : List.of(
                register,
                "POST /subjects/orders-Order",
                "POST /compatibility/subjects/orders-Order/versions?verbose=true")) {
            for (int version : List.of(2, 3, -1)) {
                assertThat(as(cluster, ann, request, order.apply(version)).code())
                        .as(request + " " + version)
                        .isEqualTo(40301);
            }
        }
        assertThat(as(cluster, ann, "POST /compatibility/subjects/money/versions/1", first)
                        .code())
                .isEqualTo(40301);
    }

    private static void checkAuditLog(Cluster cluster) {
        Await.until(
                "the last denial",
                () -> auditLog(cluster).contains("\"DESCRIBE\",\"resourceType\":\"TOPIC\",\"resource\":\"blind\""));
        assertThat(auditLog(cluster).lines())
                .anySatisfy(
                        line -> assertThat(line).contains("change", "User:ann", "orders-value", "register version 1"))
                .anySatisfy(line -> assertThat(line).contains("change", "User:root", "set compatibility=FULL"))
                .anySatisfy(line -> assertThat(line).contains("denied", "User:ann", "SchemaRegistry", "DELETE"))
                .anySatisfy(line -> assertThat(line).contains("login_failed", "HTTP-BASIC", "root"))
                .noneMatch(line -> line.contains("-secret"));
    }
}
