package io.flotilla.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.listeners.ListenerProperties;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.Listeners;
import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.read.PrincipalMappingRules;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.config.read.ValueType;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecuritySettingsTest {
    private static final String TLS = "listeners=SSL://a:1 ssl.keystore.location=key.pem ";
    private static final String VOTERS = "controller.quorum.voters=1@a:1,2@b:1 ";
    private static final String SECRET = "inter.broker.secret=0123456789abcdef ";
    private static final String EDGE =
            "listeners=PLAINTEXT://a:1,EDGE://a:2 listener.security.protocol.map=EDGE:PLAINTEXT"
                    + " listener.name.edge.proxy.protocol.trusted.proxies=";

    private static BrokerConfig config(String settings) {
        Map<String, String> properties = new TreeMap<>(Map.of("node.id", "1"));
        for (String setting : settings.strip().split(" +", -1)) {
            String[] sides = setting.split("=", 2);
            properties.put(sides[0], sides[1]);
        }
        return BrokerConfig.of(properties);
    }

    @Test
    void aListenersOwnValueWins() {
        Listeners listeners = config("listeners=A://a:1,B://a:2 listener.security.protocol.map=A:SSL,B:SSL"
                        + " ssl.keystore.location=all.pem listener.name.b.ssl.keystore.location=b.pem")
                .listeners();

        assertThat(listeners.all())
                .extracting(listener -> listener.settings().get(TlsProperties.KEYSTORE_LOCATION))
                .containsExactly("all.pem", "b.pem");
    }

    @Test
    void aListenerForClientsMayTrustProxies() throws Exception {
        ListenerSettings edge =
                config(EDGE + "10.0.0.7,2001:db8::/64").listeners().all().get(1).settings();

        assertThat(edge.get(ListenerProperties.TRUSTED_PROXIES))
                .accepts(InetAddress.getByName("10.0.0.7"), InetAddress.getByName("2001:db8::7"))
                .rejects(InetAddress.getByName("10.0.0.8"), InetAddress.getByName("2001:db8:0:1::7"));
    }

    @Test
    void aPasswordMayLookLikeATypingMistakeAndIsNeverPrinted() {
        Secret password = config("ssl.key.password=\"$Ecret#").get(TlsProperties.KEY_PASSWORD);

        assertThat(password.reveal()).isEqualTo("\"$Ecret#");
        assertThat(password.toString()).doesNotContain("Ecret");
        assertThatThrownBy(() -> config("inter.broker.secret=hunter2"))
                .hasMessageContaining("16 characters")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void noSettingThatAClientCanChangeNamesAFileUrlClassOrSecret() {
        assertThat(BrokerProperties.all().values())
                .filteredOn(BrokerSettings::isAlterable)
                // The broker only compares these paths with log.dirs, and never opens them.
                .filteredOn(property -> property != BrokerProperties.CORDONED_LOG_DIRS)
                .isNotEmpty()
                .noneMatch(property -> property.type() == ValueType.PASSWORD
                        || property.type() == ValueType.CLASS
                        || property.name().matches("(ssl|sasl|inter)\\..*|.*\\.(location|file|dirs|url|class.*)"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                TLS + VOTERS + "| posing as a broker",
                "listeners=PLAINTEXT://a:1,SSL://a:2 ssl.keystore.location=k " + VOTERS + "| posing as a broker",
                "listeners=PLAINTEXT://a:1 authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer "
                        + VOTERS + "| posing as a broker",
                TLS + VOTERS + SECRET + "inter.broker.authentication=optional | pose as a broker",
                TLS + VOTERS + "inter.broker.subjects=CN=b | set listener.name.ssl.ssl.client.auth=required",
                TLS + VOTERS + "inter.broker.subjects=CN=b ssl.client.auth=required | any public authority",
                "inter.broker.subjects=CN=b | use SSL for it",
                "inter.broker.subjects=broker | is not a distinguished name",
                "listeners=SSL://a:1 | needs a certificate",
                TLS + "ssl.keystore.certificate.chain=x | ssl.keystore.location is set too",
                "ssl.enabled.protocols=TLSv1.1 | must be TLSv1.2, TLSv1.3 or both",
                "ssl.principal.mapping.rules=RULE:x | is not a rule",
                "ssl.principal.mapping.rules=RULE:(/x/ | is not a regular expression",
                "listener.name.plaintxt.ssl.client.auth=required | names no listener",
                "proxy.protocol.trusted.proxies=10.0.0.0/8 | brokers use listener PLAINTEXT",
                EDGE + "10.0.0.1 inter.broker.additional.listener.names=EDGE | brokers use listener EDGE",
                EDGE + "10.0.0.1 controller.listener.names=EDGE | brokers use listener EDGE",
                EDGE + "proxy.example.com | must be an IP address",
                EDGE + "* | must be an IP address",
                EDGE + "10.0.0.0/33 | must be an IP address",
                EDGE + "::ffff:10.0.0.0/8 | must be an IP address",
                "security.inter.broker.protocol=SSL | no listener uses SSL"
            })
    void unsafeOrIncompleteSettingsAreRefused(String settings, String message) {
        assertThatThrownBy(() -> config(settings)).hasMessageContaining(message);
    }

    @Test
    void aSecuredBrokerAloneStartsAndDemandsAProofThatNobodyHas() {
        assertThat(config(TLS).listeners().brokersAuthenticate()).isTrue();
        assertThat(config("listeners=PLAINTEXT://a:1").listeners().brokersAuthenticate())
                .isFalse();
    }

    @Test
    void votersAreDialedWithTheProtocolOfTheirListener() {
        String both = "listeners=PLAINTEXT://a:9,SSL://a:1 ssl.keystore.location=k " + VOTERS + SECRET;

        assertThat(config(both).listeners().toVoters().name()).isEqualTo("SSL");
        assertThat(config(both + "node.id=3").listeners().toVoters().name()).isEqualTo("PLAINTEXT");
        assertThat(config(both + "node.id=3 controller.listener.names=C listener.security.protocol.map=C:SSL")
                        .listeners()
                        .withTls())
                .extracting(ListenerSettings::name)
                .containsExactly("SSL", "C");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DEFAULT",
                "RULE:^CN=(.*?),OU=Apps,.*$/$1/L, DEFAULT",
                "RULE:^CN=(.*?),OU=(.*?),O=(.*?)$/$1@$2@$4/U,RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/",
                "RULE:^CN=([^,]*)\\/(.*)$/$2\\/$1/,DEFAULT",
                "RULE:.*/everyone/",
                "RULE:^OU=(.*)$/$1/"
            })
    void mappingRulesGiveKafkasNames(String rules) {
        for (String subject : new String[] {"CN=Billing,OU=Apps,O=Example", "CN=a/b", "OU=x,CN=Duke", "O=None"}) {
            String kafkas;
            try {
                kafkas = SslPrincipalMapper.fromRules(rules).getName(subject);
            } catch (IOException noRule) {
                kafkas = null;
            }
            assertThat(PrincipalMappingRules.parse(rules).apply(subject).orElse(null))
                    .as(subject)
                    .isEqualTo(kafkas);
        }
    }
}
