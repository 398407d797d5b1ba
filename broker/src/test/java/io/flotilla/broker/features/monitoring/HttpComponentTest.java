package io.flotilla.broker.features.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpComponentTest {
    private static final String TOKEN = "made-up-token-0123456789";
    private static final Map<String, String> WORDS = Map.of(
            "acls",
                    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer super.users=User:ANONYMOUS",
            "sasl", "listeners=SASL_PLAINTEXT://127.0.0.1:9092",
            "tls", "listeners=SSL://127.0.0.1:9092 ssl.keystore.location=key.pem ssl.truststore.location=ca.pem",
            "token", "metrics.token=" + TOKEN);

    private static BrokerConfig config(String words) {
        Map<String, String> properties = new HashMap<>(Map.of("node.id", "1"));
        for (String word : words.split(" ", -1)) {
            for (String property : WORDS.getOrDefault(word, word).split(" ", -1)) {
                String[] parts = property.split("=", 2);
                properties.put(parts[0], parts[1]);
            }
        }
        return BrokerConfig.of(properties);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0.0.0.0   | metrics.token=               | true  | true
            0.0.0.0   | tls                          | true  | true
            0.0.0.0   | acls                         | false | false
            0.0.0.0   | acls metrics.token=          | false | false
            ::        | sasl                         | false | false
            192.0.2.1 | tls ssl.client.auth=required | false | false
            127.0.0.1 | acls sasl                    | true  | true
            ::1       | acls                         | true  | true
            0.0.0.0   | acls metrics.public=true     | true  | true
            0.0.0.0   | acls token                   | false | true
            127.0.0.1 | token                        | false | true
            """)
    void metricsAreAsPrivateAsTheTopics(String host, String words, boolean admitsAnyone, boolean admitsToken) {
        var access = HttpComponent.access(config(words), new InetSocketAddress(host, 9644));

        assertThat(access.refusal("") == null).isEqualTo(admitsAnyone);
        assertThat(access.refusal("Bearer " + TOKEN) == null).isEqualTo(admitsToken);
    }

    @Test
    void aShortTokenIsRefusedWithoutBeingShown() {
        assertThatThrownBy(() -> config("metrics.token=hunter2"))
                .hasMessageContaining("16 or more")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void aPublicPortWithATokenIsRefused() {
        assertThatThrownBy(() -> config("token metrics.public=true")).hasMessageContaining("contradicts metrics.token");
    }

    @Test
    void aTokenFromAFileMayEndWithANewline() {
        var access = HttpComponent.access(config("metrics.token=" + TOKEN + "\n"), new InetSocketAddress(9644));

        assertThat(access.refusal("Bearer " + TOKEN)).isNull();
    }
}
