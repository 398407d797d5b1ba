package io.flotilla.itests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.InstalledClients;
import io.flotilla.itests.harness.SaslBroker;
import io.flotilla.itests.harness.TestCertificates;
import io.flotilla.testing.FreePorts;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import no.nav.security.mock.oauth2.MockOAuth2Server;
import no.nav.security.mock.oauth2.OAuth2Config;
import no.nav.security.mock.oauth2.token.DefaultOAuth2TokenCallback;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real clients log in with the tokens of an OAuth issuer over SASL_SSL. */
@Tag("full")
final class OAuthTest {
    /** Java's client reads tokens only from the URLs in this system property. */
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    private static final int PORT = FreePorts.one();
    private static MockOAuth2Server issuer;
    private static SaslBroker broker;

    @BeforeAll
    static void start() throws Exception {
        startIssuer(new OAuth2Config());
        broker = new SaslBroker(
                "oauth",
                Map.of(
                        "sasl.enabled.mechanisms", "SCRAM-SHA-512,OAUTHBEARER",
                        "sasl.oauthbearer.jwks.endpoint.url",
                                issuer.jwksUrl("ours").toString(),
                        "sasl.oauthbearer.expected.issuer",
                                issuer.issuerUrl("ours").toString(),
                        "sasl.oauthbearer.expected.audience", "flotilla",
                        // The tokens' admin is the super user, who also has a password.
                        "sasl.oauthbearer.sub.claim.prefix", "",
                        "group.initial.rebalance.delay.ms", "0",
                        "offsets.topic.num.partitions", "1"));
    }

    private static void startIssuer(OAuth2Config config) throws Exception {
        issuer = new MockOAuth2Server(config);
        issuer.start(InetAddress.getLoopbackAddress(), PORT);
    }

    @AfterAll
    static void stop() {
        System.clearProperty(ALLOWED_URLS);
        broker.close();
        issuer.shutdown();
    }

    @Test
    void javaProducesAndConsumesAcrossAKeyRotation() throws Exception {
        TopicPartition partition = new TopicPartition(broker.createTopic("rotation"), 0);
        String old = token("ours", "flotilla", 3600);
        clients(old).produce(partition, "old key");

        issuer.shutdown();
        startIssuer(
                OAuth2Config.Companion.fromJson("{\"tokenProvider\": {\"keyProvider\": {\"algorithm\": \"ES256\"}}}"));
        Clients rotated = clients(token("ours", "flotilla", 3600));
        rotated.produce(partition, "new key");

        assertThat(Clients.values(rotated.consume("rotation", 2))).containsExactly("old key", "new key");
        assertRefused(old, "no key of the issuer");
    }

    @Test
    void kafkaPythonAndKafkaJsProduceAndConsume() throws Exception {
        InstalledClients.assumeKafkaPython();
        InstalledClients.assumeKafkaJs();
        String token = token("ours", "flotilla", 3600);
        Command python = broker.python(broker.createTopic("python"), "OAUTHBEARER", token);
        Command node = broker.node(broker.createTopic("node"), "OAUTHBEARER", token);

        assertThat(python.run().orFail().lines()).containsExactly("from python");
        assertThat(node.run().orFail().lines()).containsExactly("from kafkajs");
    }

    @Test
    void expiredAndForeignTokensAreRefused() {
        assertRefused(token("ours", "flotilla", -3600), "expired");
        assertRefused(token("ours", "another-service", 3600), "audience");
        assertRefused(token("theirs", "flotilla", 3600), "no key of the issuer");
    }

    /** Debian's kcat can only make its own unsigned tokens. */
    @Test
    void anUnsignedTokenIsRefused() {
        InstalledClients.assumeKcat();
        Command.Result result = broker.kcat("OAUTHBEARER")
                .and("-X", "enable.sasl.oauthbearer.unsecure.jwt=true", "-X", "sasl.oauthbearer.config=principal=admin")
                .and("-P", "-t", "unsigned")
                .reading(List.of("value"))
                .run();

        assertThat(result.exit()).isNotZero();
        assertThat(result.errors()).contains("the token is not a signed JWT");
    }

    private static String token(String issuerId, String audience, long seconds) {
        return issuer.issueToken(
                        issuerId,
                        "client",
                        new DefaultOAuth2TokenCallback(issuerId, "admin", "JWT", List.of(audience), Map.of(), seconds))
                .serialize();
    }

    private static Clients clients(String token) throws Exception {
        Path file = Files.writeString(Files.createTempFile(broker.data.getParent(), "token", ".jwt"), token);
        String url = "file:" + file.toAbsolutePath();
        System.setProperty(ALLOWED_URLS, url);
        Map<String, Object> settings = TestCertificates.anonymous();
        settings.putAll(Map.of(
                "security.protocol", "SASL_SSL",
                "sasl.mechanism", "OAUTHBEARER",
                "sasl.oauthbearer.token.endpoint.url", url,
                "sasl.jaas.config", "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;",
                "sasl.login.callback.handler.class",
                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler"));
        return new Clients(broker.bootstrap, settings);
    }

    private static void assertRefused(String token, String reason) {
        assertThatThrownBy(() -> clients(token).consume("any", 1))
                .isInstanceOf(SaslAuthenticationException.class)
                .hasMessageContaining(reason);
    }
}
