package io.flotilla.itests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.SaslBroker;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three brokers with ACLs, a SASL_SSL listener and an SSL listener that names clients by their certificates. */
@Tag("full")
final class AuthenticatedClusterTest {
    private final Path directory = TestDirectory.empty("authenticated-cluster");
    private final int[] ports = FreePorts.find(6);
    private final Map<Integer, Broker> brokers = new HashMap<>();

    @AfterEach
    void stop() {
        brokers.values().stream().map(Broker::stop).toList().forEach(CompletableFuture::join);
        brokers.values().forEach(Broker::shutdown);
    }

    @Test
    void usersSurviveFailoverAndRestartAndCertificatesNameTheirClients() throws Exception {
        Files.writeString(Files.createDirectories(directory).resolve("users"), "admin=first,password\n");
        start(0, 1, 2);
        int leader;
        try (Admin admin = sasl(0, "admin", "first,password").admin()) {
            ScramCredentialInfo info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
            Clients.get(admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("bob", info, "b0b")))
                    .all());
            leader = Clients.get(admin.describeMetadataQuorum().quorumInfo()).leaderId();
        }

        brokers.remove(leader).shutdown();
        try (Admin alice = ssl((leader + 1) % 3, TestCertificates.as(TestCertificates.CLIENT))) {
            Clients.get(alice.alterUserScramCredentials(
                            List.of(new UserScramCredentialDeletion("admin", ScramMechanism.SCRAM_SHA_512)))
                    .all());
        }
        start(leader);

        try (Admin bob = sasl(leader, "bob", "b0b").admin();
                Admin deleted = sasl(leader, "admin", "first,password").admin();
                Admin anonymous = ssl(leader, TestCertificates.anonymous())) {
            assertThat(Clients.get(bob.describeCluster().clusterId())).isNotEmpty();
            assertThatThrownBy(() -> Clients.get(deleted.describeCluster().clusterId()))
                    .hasStackTraceContaining("Invalid username or password");
            assertThatThrownBy(() ->
                            Clients.get(anonymous.describeUserScramCredentials().all()))
                    .hasStackTraceContaining("ClusterAuthorizationException");
        }
    }

    private Clients sasl(int id, String user, String password) {
        return new Clients("127.0.0.1:" + ports[id], SaslBroker.login("SCRAM-SHA-512", user, password));
    }

    private Admin ssl(int id, Map<String, Object> settings) {
        return new Clients("127.0.0.1:" + ports[3 + id], settings).admin();
    }

    private void start(int... ids) throws Exception {
        for (int id : ids) {
            brokers.put(id, Broker.start(config(id)));
        }
        for (Broker broker : brokers.values()) {
            broker.ready().get(60, TimeUnit.SECONDS);
        }
    }

    private BrokerConfig config(int id) {
        Map<String, String> all = new HashMap<>();
        all.put("node.id", String.valueOf(id));
        all.put("listeners", "SASL_SSL://127.0.0.1:%d,SSL://127.0.0.1:%d".formatted(ports[id], ports[3 + id]));
        all.put(
                "controller.quorum.voters",
                "0@127.0.0.1:%d,1@127.0.0.1:%d,2@127.0.0.1:%d".formatted(ports[0], ports[1], ports[2]));
        all.put("metrics.listener", "127.0.0.1:0");
        all.put("num.network.threads", "1");
        all.put("log.dirs", directory.resolve("broker-" + id).toString());
        all.put("inter.broker.secret", "the secret of the test cluster");
        all.put("ssl.keystore.type", "PEM");
        all.put("ssl.keystore.location", TestCertificates.BROKER_FILE.toString());
        all.put("ssl.truststore.type", "PEM");
        all.put("ssl.truststore.location", TestCertificates.CA_FILE.toString());
        all.put("ssl.client.auth", "requested");
        all.put("ssl.principal.mapping.rules", "RULE:^CN=(.*?),.*$/$1/L");
        all.put("sasl.scram.initial.users.file", directory.resolve("users").toString());
        all.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        all.put("super.users", "User:admin;User:alice");
        return BrokerConfig.of(all);
    }
}
