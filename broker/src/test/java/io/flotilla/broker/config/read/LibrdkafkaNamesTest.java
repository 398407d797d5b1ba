package io.flotilla.broker.config.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibrdkafkaNamesTest {
    private static final String SASL = "security.protocol=sasl_ssl\n";
    private static final String JAVA_LOGIN = SASL + """
            sasl.mechanism=PLAIN
            sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="one";
            """;

    private final List<String> problems = new ArrayList<>();

    @TempDir
    Path dir;

    private Map<String, String> translate(String text) throws IOException {
        Map<String, String> values = new HashMap<>();
        LibrdkafkaNames.translate(
                        PropertyFile.readClient(Files.writeString(dir.resolve("kcat.conf"), text)), problems::add)
                .forEach((name, entry) -> values.put(name, entry.value()));
        return values;
    }

    private Map<String, String> login(String text) throws IOException {
        return JaasEntry.parse(translate(SASL + text).getOrDefault("sasl.jaas.config", ""))
                .revealOptions();
    }

    @Test
    void aPasswordMeansWhatItMeansToKcat() throws IOException {
        assertThat(login("sasl.mechanisms=SCRAM-SHA-256\r\n  sasl.username=CORP\\tom\r\nsasl.password=ü\"€;#\\=x \r\n"))
                .isEqualTo(Map.of("username", "CORP\\tom", "password", "ü\"€;#=x"));
        assertThat(problems).isEmpty();
    }

    @Test
    void aPasswordInLatin1IsRefused() throws IOException {
        Path file = Files.writeString(
                dir.resolve("kcat.conf"),
                SASL + "sasl.mechanisms=PLAIN\nsasl.username=ann\nsasl.password=süß",
                StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> LibrdkafkaNames.translate(PropertyFile.readClient(file), problems::add))
                .hasMessage(file + ":4: the line is not UTF-8; save the file as UTF-8");
    }

    @Test
    void kerberosAndOAuthLoginsAreTranslated() throws IOException {
        assertThat(login("sasl.kerberos.keytab=/k\nsasl.kerberos.principal=ann@X"))
                .isEqualTo(Map.of("useKeyTab", "true", "keyTab", "/k", "principal", "ann@X"));
        String oauth = """
                sasl.mechanisms=OAUTHBEARER
                sasl.oauthbearer.method=oidc
                sasl.oauthbearer.client.id=app
                sasl.oauthbearer.client.secret=s
                https.ca.location=issuer.pem
                """;
        assertThat(translate(SASL + oauth))
                .containsEntry("sasl.oauthbearer.client.credentials.client.id", "app")
                .containsEntry("sasl.oauthbearer.client.credentials.client.secret", "s")
                .hasSize(5);
        assertThat(login(oauth)).isEqualTo(Map.of("ssl.truststore.location", "issuer.pem"));
    }

    @Test
    void addressesAndTlsAreRenamed() throws IOException {
        assertThat(translate("""
                metadata.broker.list=a:1
                ssl.ca.pem=one\\ntwo
                ssl.certificate.location=C:\\tls\\me.pem
                ssl.key.location=C:\\tls\\me.key
                ssl.key.password=a\\b
                ssl.endpoint.identification.algorithm=none
                """))
                .isEqualTo(Map.of(
                        "bootstrap.servers", "a:1",
                        "ssl.truststore.certificates", "one\ntwo",
                        "ssl.keystore.location", "C:\\tls\\me.pem",
                        "ssl.key.location", "C:\\tls\\me.key",
                        "ssl.key.password", "a\\b",
                        "ssl.endpoint.identification.algorithm", ""));
        assertThat(translate("ssl.ca.location=probe")).isEmpty();
    }

    @Test
    void aJavaStoreWinsAndKeepsItsEscapes() throws IOException {
        assertThat(translate("ssl.truststore.location=t.jks\nssl.ca.location=ca.pem\nssl.key.password=a\\\\b"))
                .isEqualTo(Map.of(
                        "ssl.truststore.location", "t.jks", "ssl.ca.location", "ca.pem", "ssl.key.password", "a\\b"));
        assertThat(problems).isEmpty();
    }

    @Test
    void spellingsThatDifferAreReported() throws IOException {
        assertThat(translate(JAVA_LOGIN + "sasl.mechanisms=PLAIN\nsasl.username=ann\nsasl.password=one"))
                .isEqualTo(translate(JAVA_LOGIN));
        assertThat(problems).isEmpty();

        translate(JAVA_LOGIN + "sasl.mechanisms=SCRAM-SHA-256\nsasl.password=two");
        translate(SASL + "sasl.mechanisms=PLAIN\nsasl.username=ann");
        assertThat(problems)
                .containsExactly(
                        "sasl.mechanisms is ignored, because sasl.mechanism has another value",
                        "sasl.password is ignored, because sasl.jaas.config has another password",
                        "a login needs both sasl.username and sasl.password");
    }
}
