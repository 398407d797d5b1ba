package io.flotilla.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.read.Property;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kafka's {@code ssl.*} and {@code sasl.*} settings stop a broker only if ignoring them would weaken it. */
final class HarmlessSettingsTest {
    /** They name code that may hold checks. */
    private static final Set<String> PLUGINS = Set.of(
            "ssl.provider",
            "ssl.engine.factory.class",
            "ssl.keymanager.algorithm",
            "ssl.trustmanager.algorithm",
            "sasl.server.callback.handler.class",
            "sasl.oauthbearer.jwt.validator.class");

    private static BrokerConfig config(String name, String value) {
        return BrokerConfig.of(Map.of("node.id", "1", "listeners", "SASL_PLAINTEXT://127.0.0.1:1", name, value));
    }

    @Test
    void everySettingOfKafkaTakesEffectOrGetsAWarning() {
        ConfigDef ofClients = new ConfigDef().withClientSslSupport().withClientSaslSupport();
        assertThat(Stream.of(BrokerSecurityConfigs.CONFIG_DEF, ofClients)
                        .flatMap(definitions -> definitions.configKeys().values().stream())
                        .filter(key -> key.name.matches("(ssl|sasl)\\..*") && !PLUGINS.contains(key.name)))
                .hasSizeGreaterThan(100)
                .allSatisfy(key -> {
                    Property<?> own = BrokerProperties.all().get(key.name);
                    if (own == null || own.doc().startsWith(Property.NO_EFFECT)) {
                        String value = key.type == ConfigDef.Type.BOOLEAN ? "true" : "7";
                        for (String prefix : new String[] {"", "listener.name.sasl_plaintext."}) {
                            assertThat(config(prefix + key.name, value)
                                            .warning()
                                            .orElseThrow())
                                    .contains(key.name);
                        }
                    }
                });
    }

    @Test
    void aPluginIsRefusedWithoutItsName() {
        assertThat(PLUGINS)
                .allSatisfy(name -> assertThatThrownBy(() -> config(name, "com.example.Custom"))
                        .hasMessageContainingAll(name, "unsafe")
                        .hasMessageNotContaining("Custom"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ssl.provider                         | SunJSSE
            ssl.keymanager.algorithm             | PKIX
            ssl.trustmanager.algorithm           | SunX509
            ssl.keystore.type                    | jceks
            ssl.truststore.type                  | ''
            ssl.engine.factory.class             | org.apache.kafka.common.security.ssl.DefaultSslEngineFactory
            sasl.oauthbearer.jwt.validator.class | org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator
            sasl.server.callback.handler.class   | org.apache.kafka.common.security.scram.internals.ScramServerCallbackHandler
            listener.name.sasl_plaintext.gssapi.sasl.jaas.config | com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true;
            security.protocol                    | SASL_SSL
            """)
    void whatKafkaAndTheJdkBringIsAccepted(String name, String value) {
        assertThat(config(name, value).explicit()).containsEntry(name, value);
    }
}
