package io.flotilla.broker.config.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.ConfigException;
import io.flotilla.broker.config.ConfigReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StraySecretsTest {
    private static final String LINE = "MIIEvQs3cretBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQC7VJTUt9Us8cKj";
    private static final String PEM =
            "-----BEGIN PRIVATE KEY-----\n" + LINE + "\n//s3cret" + LINE + "\ns3cret==\n-----END PRIVATE KEY-----\n";

    private static BrokerConfig read(String text) {
        return new ConfigReader("f")
                .file(PropertyFile.parse(("node.id=1\n" + text).lines().toList(), "f"))
                .finish();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl.keystore.key=" + PEM,
                "ssl.keystore.key=\n" + PEM,
                "ssl.keystore.kye=" + PEM,
                "ssl.keystore.location=" + PEM,
                "ssl.keystore.location=" + LINE,
                "ssl.keystore.type=\"-----BEGIN PRIVATE KEY----- " + LINE + "\"",
                "ssl.keystore.key=-----BEGIN PRIVATE KEY-----\\\n" + LINE + "\\ \ns3cret=\ns3cret==",
                "ssl.key.password=\nmy.s3cret",
                "ssl.key.password=wrapped\ns3cret",
                "sasl.oauthbearer.jwks.endpoint.url=\"https://me:s3cret@issuer.invalid/\"",
                PEM
            })
    void anErrorNamesTheLineAndQuotesNoSecret(String text) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("f:")
                .hasMessageNotContaining("s3cret");
    }

    @Test
    void aKeyWithoutBackslashesIsOneProblemAndATypoAfterItAnother() {
        assertThatThrownBy(() -> read("ssl.keystore.key=" + PEM + "num.partition=3"))
                .hasMessageContainingAll("f:3", "part of ssl.keystore.key", "backslash", "did you mean num.partitions")
                .message()
                .hasLineCount(2);
    }

    @Test
    void aSettingWithoutEffectMayHoldAKey() {
        assertThat(read("sasl.oauthbearer.assertion.file=" + LINE).warning().orElseThrow())
                .doesNotContain("s3cret");
    }
}
