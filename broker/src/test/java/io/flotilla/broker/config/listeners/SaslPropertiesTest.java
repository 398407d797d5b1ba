package io.flotilla.broker.config.listeners;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.config.read.UserPasswords;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SaslPropertiesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sasl.enabled.mechanisms | OAUTHBEARER | sasl.oauthbearer.jwks.endpoint.url must be set
            sasl.enabled.mechanisms | OAUTHBEARER | sasl.oauthbearer.expected.issuer must be set
            sasl.enabled.mechanisms | OAUTHBEARER | sasl.oauthbearer.expected.audience must be set
            sasl.oauthbearer.allowed.algorithms | none | is not allowed
            sasl.oauthbearer.jwks.endpoint.url | https://me:s3cret@issuer.invalid/ | without a user name
            sasl.server.callback.handler.class | com.example.Handler | loads no plugin classes
            sasl.scram.initial.users | admin=a,s3cret | entry 2 must be name=password
            sasl.jaas.config | com.sun.security.auth.module.JndiLoginModule required a="s3cret"; | loads no classes
            sasl.jaas.config | PLAIN required user_a="s3cret" | must end in a semicolon
            sasl.jaas.config | PLAIN required user_a=my s3cret; | option 2 must be
            listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config | PLAIN required; | not that of SCRAM-SHA-512
            """)
    void aBadSettingIsRefusedWithoutItsSecret(String name, String value, String problem) {
        String text = value.replace("PLAIN ", "org.apache.kafka.common.security.plain.PlainLoginModule ");
        assertThatThrownBy(() -> BrokerConfig.of(
                        Map.of("node.id", "1", "listeners", "SASL_PLAINTEXT://127.0.0.1:1", name, text)))
                .hasMessageContaining(problem)
                .hasMessageNotContaining("s3cret");
    }

    @Test
    void aFileOfUsersMayHaveCommentsAndAnyPassword() {
        Map<String, Secret> users = UserPasswords.ofFile("# first\r\nadmin = a,b=c#\r\n\r\nbob=x".getBytes(UTF_8), "f");
        assertThat(users).containsOnlyKeys("admin", "bob");
        assertThat(users.get("admin").reveal()).isEqualTo("a,b=c#");
    }
}
