package io.flotilla.broker.config.listeners;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class NameCollisionsTest {
    private static final String PASSWORDS = "sasl.enabled.mechanisms=OAUTHBEARER,SCRAM-SHA-512";
    private static final String ANONYMOUS = "listener.security.protocol.map=A:SASL_PLAINTEXT,B:PLAINTEXT";
    private static final String PREFIX = "sasl.oauthbearer.sub.claim.prefix=";

    @Test
    void anIssuerBesideALoginWithoutPasswordsNeedsAPrefix() {
        assertThat(warning()).isEmpty();
        assertThat(warning(PASSWORDS)).as("such tokens are refused").isEmpty();
        assertThat(warning("listener.name.b.sasl.enabled.mechanisms=PLAIN")).isEmpty();
        assertThat(warning(ANONYMOUS)).contains("PLAINTEXT on listener B", "sub.claim.prefix");
        assertThat(warning(ANONYMOUS, PREFIX + "sso:")).isEmpty();
        assertThat(warning(ANONYMOUS, PREFIX)).as("shared on purpose").isEmpty();
    }

    @Test
    void withoutAclsAUserCanTakeAnyName() {
        assertThat(warning("sasl.enabled.mechanisms=SCRAM-SHA-512", "authorizer.class.name="))
                .contains("change other users' SCRAM passwords", "authorizer.class.name");
    }

    @Test
    void twoIssuersNeedTwoPrefixes() {
        String second = "listener.name.b.sasl.oauthbearer.expected.issuer=partner";
        assertThat(warning(second, "listener.name.b." + PREFIX + "sso:")).contains("OAUTHBEARER on listener B");
        assertThat(warning(second, PREFIX + "sso:", "listener.name.b." + PREFIX + "sso:b:"))
                .contains("OAUTHBEARER on listener B");
        assertThat(warning(second, PREFIX + "sso:")).contains("OAUTHBEARER on listener B");
        assertThat(warning(second, PREFIX + "sso:", "listener.name.b.oauthbearer." + PREFIX + "partner:"))
                .isEmpty();
    }

    private static String warning(String... lines) {
        Map<String, String> properties = new HashMap<>(Map.of(
                "node.id", "1",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "listeners", "A://127.0.0.1:1,B://127.0.0.1:2",
                "listener.security.protocol.map", "A:SASL_PLAINTEXT,B:SASL_PLAINTEXT",
                "inter.broker.listener.name", "A",
                "sasl.enabled.mechanisms", "OAUTHBEARER",
                "sasl.oauthbearer.jwks.endpoint.url", "file:/keys",
                "sasl.oauthbearer.expected.issuer", "issuer",
                "sasl.oauthbearer.expected.audience", "flotilla"));
        Stream.of(lines).map(line -> line.split("=", 2)).forEach(parts -> properties.put(parts[0], parts[1]));
        return BrokerConfig.of(properties).warning().orElse("");
    }
}
