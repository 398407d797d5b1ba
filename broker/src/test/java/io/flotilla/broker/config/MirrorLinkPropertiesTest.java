package io.flotilla.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.listeners.ClientProperties;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.broker.config.properties.MirrorLinkProperties;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MirrorLinkPropertiesTest {
    private static final String LINK = "mirror.link.old.";

    @Test
    void aLinkHidesItsSecretsCannotBeAlteredAndUsesNoKeyOfTheBroker() {
        BrokerConfig config = with(Map.of(
                LINK + "ssl.key.password",
                "s3cret",
                LINK + "session.timeout.ms",
                "5",
                "ssl.keystore.location",
                "/own.pem"));

        assertThat(BrokerSettings.printable(config).toString())
                .contains("source:9092")
                .doesNotContain("s3cret");
        assertThat(BrokerSettings.isAlterable(BrokerSettings.find(LINK + "bootstrap.servers")))
                .isFalse();
        assertThat(config.mirrorLink("old").get(TlsProperties.KEYSTORE_LOCATION))
                .isNull();
        assertThat(config.warning().orElseThrow()).contains(LINK + "session.timeout.ms");
    }

    @Test
    void aMistakeNamesItsProperty() {
        assertThatThrownBy(() -> with(Map.of(LINK + "security.protocol", "SASL_SSL")))
                .hasMessageContaining(LINK + "sasl.mechanism");
        assertThatThrownBy(() -> with(Map.of("mirror.link.odl.security.protocol", "SSL")))
                .hasMessageContaining("mirror.link.odl.bootstrap.servers must be set");
        assertThatThrownBy(() -> with(Map.of(LINK + "sasl.jaas.config", "password=s3cret")))
                .hasMessageContaining(LINK + "sasl.jaas.config")
                .hasMessageNotContaining("s3cret");
    }

    @Test
    void aKerberosLoginNeedsCredentialsThatOnlyTheBrokersFileCanName() {
        assertThatThrownBy(() -> with(Map.of(
                        LINK + "security.protocol", "SASL_PLAINTEXT",
                        LINK + "sasl.mechanism", "GSSAPI",
                        LINK + "sasl.jaas.config",
                                "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true;")))
                .hasMessageContainingAll(LINK + "sasl.jaas.config", "keyTab=");
        for (String name : List.of("sasl.jaas.config", "sasl.kerberos.service.name")) {
            assertThat(BrokerSettings.isAlterable(BrokerSettings.find(LINK + name)))
                    .isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1, false, é", "UTF-8, true, \\u00e9"})
    void aClientFileSuppliesWhatTheLinkUsesAndNothingElse(
            Charset encoding, boolean marked, String accent, @TempDir Path dir) throws IOException {
        String text = """
        security.protocol = SASL_SSL
        bootstrap.servers=elsewhere:9092
        sasl.mechanism=GSSAPI
          sasl.mechanism: PLAIN
        sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \\
            username="mirror" \\
        password="s3cr%st";
        ssl.truststore.location=old-ca.pem
        ssl.keystore.location=
        basic.auth.user.info=registry:s3cr3t
        log.dirs=/s3cr3t
        s3cr3t on a line
        """.formatted(accent);
        Path authority = Files.createFile(dir.resolve("old-ca.pem"));
        Path file = Files.writeString(
                dir.resolve("old.properties"), (marked ? "\ufeff" : "") + text.replace("\n", "\r\n"), encoding);

        BrokerConfig config = with(Map.of(LINK + "client.config", file.toString()));

        ListenerSettings link = config.mirrorLink("old");
        assertThat(link.get(MirrorLinkProperties.SASL_MECHANISM)).isEqualTo("PLAIN");
        assertThat(link.get(MirrorLinkProperties.JAAS_CONFIG).revealOptions()).containsEntry("password", "s3cr\u00e9t");
        assertThat(link.get(TlsProperties.TRUSTSTORE_LOCATION)).isEqualTo(authority.toString());
        assertThat(BrokerSettings.printable(config) + config.warning().orElseThrow())
                .contains("source:9092", "basic.auth.user.info")
                .doesNotContain("s3cr", "elsewhere");
    }

    @ParameterizedTest
    @CsvSource({"30s", "-1", "9999999999"})
    void anInvalidTuningValueKeepsTheDefaultWithAWarning(String value) {
        BrokerConfig config = with(Map.of(LINK + "request.timeout.ms", value));

        assertThat(config.mirrorLink("old").get(ClientProperties.REQUEST_TIMEOUT_MS))
                .isEqualTo(15_000);
        assertThat(config.explicit()).doesNotContainKey(LINK + "request.timeout.ms");
        assertThat(config.warning().orElseThrow()).contains(LINK + "request.timeout.ms", value);
    }

    @Test
    void aLibrdkafkaFileSuppliesWhatTheLinkLacks(@TempDir Path dir) throws IOException {
        Path authority = Files.createFile(dir.resolve("ca.pem"));
        Path file = Files.writeString(dir.resolve("kcat.conf"), """
                sasl.mechanisms=PLAIN
                sasl.username=ann
                sasl.password=s3cret
                ssl.ca.location=ca.pem
                enable.ssl.certificate.verification=false
                """);
        Map<String, String> own =
                new TreeMap<>(Map.of(LINK + "client.config", file.toString(), LINK + "security.protocol", "sasl_ssl"));

        ListenerSettings link = with(own).mirrorLink("old");
        assertThat(link.get(MirrorLinkProperties.JAAS_CONFIG).revealOptions()).containsEntry("password", "s3cret");
        assertThat(link.get(TlsProperties.TRUSTSTORE_LOCATION)).isEqualTo(authority.toString());
        assertThat(link.get(TlsProperties.VERIFY_HOST_NAMES)).isTrue();
        assertThat(with(own).warning().orElseThrow())
                .contains("enable.ssl.certificate.verification")
                .doesNotContain("s3cret");

        own.put(LINK + "ssl.truststore.certificates", "PEM text");
        assertThat(with(own).mirrorLink("old").get(TlsProperties.TRUSTSTORE_LOCATION))
                .isNull();
        assertThat(with(own).warning().orElseThrow()).contains("ssl.ca.location");
    }

    @Test
    void noRequestCanNameAClientFileAndItsMistakesNameTheirLine(@TempDir Path dir) throws IOException {
        Path file = dir.resolve("old.properties");
        Map<String, String> link = Map.of(LINK + "client.config", file.toString());
        assertThat(BrokerSettings.isAlterable(BrokerSettings.find(LINK + "client.config")))
                .isFalse();
        assertThatThrownBy(() -> with(link)).hasMessageContainingAll("client.config", "does not exist");

        Files.writeString(file, "security.protocol=SASL_SSL\nsasl.jaas.config=password=s3cret");
        assertThatThrownBy(() -> with(link)).hasMessageContaining(file + ":2").hasMessageNotContaining("s3cret");
    }

    private static BrokerConfig with(Map<String, String> more) {
        Map<String, String> properties = new TreeMap<>(more);
        properties.put("node.id", "1");
        properties.put(LINK + "bootstrap.servers", "source:9092");
        return BrokerConfig.of(properties);
    }
}
