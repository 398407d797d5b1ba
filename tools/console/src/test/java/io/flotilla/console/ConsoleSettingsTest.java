package io.flotilla.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.ConfigException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsoleSettingsTest {
    private static final String CERTIFICATE = "ssl.keystore.location=broker.pem";
    private static final String SECRET = "inter.broker.secret=0123456789abcdef0123456789abcdef";

    private static Optional<ConsoleSettings> settings(String... lines) {
        Map<String, String> properties =
                new HashMap<>(Map.of("node.id", "1", "listeners", "PLAINTEXT://127.0.0.1:9092"));
        Stream.of(lines).map(line -> line.split("=", 2)).forEach(parts -> properties.put(parts[0], parts[1]));
        return ConsoleSettings.of(BrokerConfig.of(properties));
    }

    private static void refused(String why, String... lines) {
        assertThatThrownBy(() -> settings(lines))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(why);
    }

    @Test
    void theConsoleIsOffByDefaultAndNeverOnTheMetricsPort() {
        assertThat(settings()).isEmpty();
        refused("metrics.listener", "console.listener=127.0.0.1:9644");
    }

    @Test
    void withoutALoginItStaysOnLoopbackUnlessToldOtherwise() {
        String permission = "console.allow.unauthenticated.remote.access=true";

        assertThat(settings("console.listener=127.0.0.1:9744").orElseThrow().url())
                .isEqualTo("http://127.0.0.1:9744");
        refused(permission, "console.listener=0.0.0.0:9744");
        refused(permission, "console.listener=:9744");
        refused(permission, "console.listener=192.0.2.1:9744");
        assertThat(settings("console.listener=0.0.0.0:9744", permission)).isPresent();
    }

    @Test
    void itPrefersTheListenerWithALogin() {
        ConsoleSettings settings = settings(
                        "console.listener=0.0.0.0:9744",
                        "listeners=PLAINTEXT://127.0.0.1:9092,SASL_SSL://127.0.0.1:9093",
                        CERTIFICATE,
                        SECRET)
                .orElseThrow();

        assertThat(settings.listener().name()).isEqualTo("SASL_SSL");
        assertThat(settings.policy().mechanisms()).containsExactly("SCRAM-SHA-512", "SCRAM-SHA-256");
        assertThat(settings.url()).isEqualTo("https://127.0.0.1:9744");
    }

    @Test
    void passwordsNeverCrossTheNetworkInTheClear() {
        refused("unencrypted", "console.listener=0.0.0.0:9744", "listeners=SASL_PLAINTEXT://127.0.0.1:9092", SECRET);
    }

    @Test
    void singleSignOnNeedsAListenerForTokensAndASafeIssuer() {
        String[] oauth = {
            "console.listener=127.0.0.1:9744",
            "console.oidc.client.id=console",
            "console.external.url=https://Console.example:443/",
            "listeners=SASL_PLAINTEXT://127.0.0.1:9092",
            "sasl.enabled.mechanisms=OAUTHBEARER",
            "sasl.oauthbearer.jwks.endpoint.url=https://issuer.example/keys",
            "sasl.oauthbearer.expected.audience=flotilla",
            SECRET,
            "sasl.oauthbearer.expected.issuer=https://issuer.example"
        };
        ConsoleSettings settings = settings(oauth).orElseThrow();
        assertThat(settings.policy().needsLogin()).isTrue();
        assertThat(settings.policy().hostNames()).contains("console.example");
        assertThat(settings.url()).isEqualTo("https://console.example");

        oauth[oauth.length - 1] = "sasl.oauthbearer.expected.issuer=http://issuer.example";
        refused("must be an https URL", oauth);
        refused("offers OAUTHBEARER", oauth[0], oauth[1]);
        refused("ssl.client.auth", oauth[0], "console.certificate.login=true");
        refused("must be at /", oauth[0], "console.external.url=https://console.example/kafka");
    }

    @Test
    void itDoesNotBorrowTheBrokersCertificateToGetIn() {
        refused(
                "no client certificate",
                "console.listener=127.0.0.1:9744",
                "listeners=SSL://127.0.0.1:9092",
                "ssl.client.auth=required",
                CERTIFICATE,
                SECRET);
    }
}
