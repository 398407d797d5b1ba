package io.flotilla.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.iceberg.IcebergProperties;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.MirrorLinkProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ContainerEnvironmentTest {
    private static final Map<String, String> DEFAULTS = Map.of(
            "node.id", "1",
            "listeners", "PLAINTEXT://:9092",
            "advertised.listeners", "PLAINTEXT://localhost:9092",
            "metrics.listener", "0.0.0.0:9644",
            "log.dir", "/data");

    @TempDir
    Path dir;

    @Test
    void defaultsApplyWhereNothingElseIsSet() throws IOException {
        assertThat(load("").explicit()).isEqualTo(DEFAULTS);
        assertThat(load("\ufeffbroker.id: 2\n log.dir = /other\nlisteners PLAINTEXT://:9000\n")
                        .explicit())
                .doesNotContainKey("node.id")
                .containsEntry("log.dir", "/other")
                .containsEntry("listeners", "PLAINTEXT://:9000")
                .containsEntry("advertised.listeners", "PLAINTEXT://localhost:9092");
    }

    @Test
    void variablesReachIcebergsClient() throws IOException {
        BrokerConfig config = load("", "FLOTILLA_ICEBERG_CATALOG_S3_SECRET___ACCESS___KEY=s3cret");

        assertThat(IcebergProperties.catalog(config.explicit())).isEqualTo(Map.of("s3.secret-access-key", "s3cret"));
        assertThat(config.warning().orElseThrow())
                .contains("iceberg.catalog.uri is not set")
                .doesNotContain("s3cret");
    }

    @Test
    void flotillasVariablesWinOverKafkasAndThoseOverTheFile() throws IOException {
        BrokerConfig config = load(
                "node.id=2\nnum.partitions=2\n",
                "KAFKA_BROKER_ID=3",
                "KAFKA_NUM_PARTITIONS=3",
                "FLOTILLA_NUM_PARTITIONS=4",
                "CLUSTER_ID=abc");

        assertThat(config.nodeId()).isEqualTo(3);
        assertThat(config.get(BrokerProperties.NUM_PARTITIONS)).isEqualTo(4);
        assertThat(config.get(BrokerProperties.CLUSTER_ID)).isEqualTo("abc");
    }

    @Test
    void aMirrorLinkTakesItsAddressFromTheFileAndItsLoginFromAVariable() throws IOException {
        BrokerConfig config = load(
                "mirror.link.old.bootstrap.servers=127.0.0.1:9093\nmirror.link.old.sasl.mechanism=PLAIN\n",
                "FLOTILLA_MIRROR_LINK_OLD_SECURITY_PROTOCOL=SASL_PLAINTEXT",
                "FLOTILLA_MIRROR_LINK_OLD_SASL_JAAS_CONFIG=org.apache.kafka.common.security.plain.PlainLoginModule"
                        + " required username=\"mirror\" password=\"secret\";");

        assertThat(config.mirrorLink("old")
                        .get(MirrorLinkProperties.JAAS_CONFIG)
                        .options())
                .containsOnlyKeys("username", "password");
    }

    @Test
    void listenersFollowTheAdvertisedOnesAsInKafkasImages() throws IOException {
        BrokerConfig config = load(
                "",
                "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://broker:29092,HOST://[::1]:9092",
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT");

        assertThat(config.explicit()).containsEntry("listeners", "PLAINTEXT://0.0.0.0:29092,HOST://0.0.0.0:9092");
        assertThat(load("", "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9093")
                        .listener()
                        .port())
                .isEqualTo(9093);
        assertThat(load("", "KAFKA_LISTENERS=PLAINTEXT://broker:9093").advertised())
                .hasToString("broker:9093");
    }

    @Test
    void oneAdvertisedListenerOfFlotillaKeepsPort9092InTheContainer() throws IOException {
        assertThat(load("", "FLOTILLA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9093")
                        .listener()
                        .port())
                .isEqualTo(9092);
    }

    @Test
    void variablesOfScriptsAndServiceLinksAreNoProperties() throws IOException {
        BrokerConfig config = load(
                "",
                "FLOTILLA_BOOTSTRAP=broker1:9092",
                "FLOTILLA_COMMAND_CONFIG=/etc/flotilla/admin.properties",
                "FLOTILLA_HEAP=1g",
                "FLOTILLA_SERVICE_HOST=10.0.0.1",
                "FLOTILLA_SERVICE_PORT_METRICS=9644",
                "FLOTILLA_PORT=tcp://10.0.0.1:9092",
                "FLOTILLA_PORT_9092_TCP_ADDR=10.0.0.1",
                "FLOTILLA_HEADLESS_SERVICE_HOST=10.0.0.2",
                "KAFKA_PORT=tcp://10.0.0.1:9092",
                "KAFKA_UI_SERVICE_PORT=8080",
                "KAFKA_HEAP_OPTS=-Xmx1G",
                "PATH=/bin");

        assertThat(config.explicit()).isEqualTo(DEFAULTS);
        assertThat(config.warning()).isEmpty();
    }

    @Test
    void oneWarningNamesTheVariablesWithoutEffect() throws IOException {
        BrokerConfig config = load(
                "",
                "KAFKA_JMX_PORT=9101",
                "KAFKA_CREATE_TOPICS=a:1:1",
                "KAFKA_CONFLUENT_LICENSE_TOPIC_REPLICATION_FACTOR=1");

        assertThat(config.warning().orElseThrow())
                .contains("KAFKA_JMX_PORT", "KAFKA_CREATE_TOPICS", "confluent.license.topic.replication.factor");
    }

    @Test
    void kafkasVariablesHaveEscapesAndFlotillasDoNot() throws IOException {
        BrokerConfig config = load(
                "",
                "KAFKA_SUPER_USERS=User:CN=a\\\\,b;\\\n   User:\\u00e4",
                "KAFKA_SSL_KEY_PASSWORD=hush\\hush",
                "FLOTILLA_SSL_KEYSTORE_PASSWORD=hush\\hush",
                "KAFKA_NUM_PARTITIONS= 3\n");

        assertThat(config.explicit())
                .containsEntry("super.users", "User:CN=a\\,b;User:\u00e4")
                .containsEntry("ssl.key.password", "hushhush")
                .containsEntry("ssl.keystore.password", "hush\\hush");
        assertThat(config.warning().orElseThrow())
                .contains("KAFKA_SUPER_USERS", "KAFKA_SSL_KEY_PASSWORD")
                .doesNotContain("hush", "FLOTILLA_SSL", "KAFKA_NUM_PARTITIONS");
    }

    @Test
    void furtherLinesAreSettingsOfTheirOwnOrAreIgnoredUnseen() throws IOException {
        BrokerConfig config =
                load("", "KAFKA_SSL_KEY_PASSWORD=first\nhush\nnum.partitions=7\nnode.id=8", "KAFKA_NODE_ID=2");

        assertThat(config.explicit())
                .containsEntry("ssl.key.password", "first")
                .containsEntry("num.partitions", "7")
                .containsEntry("node.id", "2");
        assertThat(config.warning().orElseThrow())
                .contains("KAFKA_SSL_KEY_PASSWORD")
                .doesNotContain("hush");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_SSL_KEY_PASSWORD=hush\\up",
                "KAFKA_SSL_KEY_PASSWORD=\nhush",
                "KAFKA_SSL_KEYSTORE_KEY=-----BEGIN PRIVATE KEY-----\nhush\n-----END PRIVATE KEY-----\n",
                "KAFKA_SASL_JAAS_CONFIG=org.apache.kafka.common.security.plain.PlainLoginModule required\n user_a=\"hush\";",
                "KAFKA_SASL_JAAS_CONFIG=org.apache.kafka.common.security.plain.PlainLoginModule required user_a=\"hush\\\"x\";"
            })
    void aValueThatWorksOnlyAsPlainTextStaysPlainText(String variable) throws IOException {
        String[] sides = variable.split("=", 2);
        BrokerConfig config = load("", variable);

        assertThat(config.explicit()).containsEntry(ContainerEnvironment.propertyName(sides[0]), sides[1].trim());
        assertThat(config.warning().orElseThrow())
                .contains(sides[0], "as plain text")
                .doesNotContain("hush");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            KAFKA_NUM_PARTITION=3                          | did you mean num.partitions?
            FLOTILLA_SOMETHING=3                           | unknown property something
            KAFKA_SSL_KEYSTORE_FILENAME=broker.jks         | only the settings in the TLS section
            KAFKA_CFG_AUTHORIZER_CLASS_NAME=Authorizer     | StandardAuthorizer
            KAFKA_LISTENER_NAME_A__B_PLAIN_SASL_JAAS_CONFIG=x | listener.name.a_b.plain.sasl.jaas.config
            KAFKA_LOG_DIRS="/data"                         | quotation marks
            KAFKA_LOG_DIRS=/data\\one                     | a single backslash is dropped
            """)
    void aProblemNamesItsVariable(String variable, String message) {
        assertThatThrownBy(() -> load("", variable))
                .hasMessageStartingWith(variable.split("=", 2)[0] + ": ")
                .hasMessageContaining(message);
    }

    private BrokerConfig load(String file, String... variables) throws IOException {
        Map<String, String> environment = new TreeMap<>();
        for (String variable : variables) {
            String[] sides = variable.split("=", 2);
            environment.put(sides[0], sides[1]);
        }
        return BrokerConfig.loadInContainer(
                Files.writeString(dir.resolve("server.properties"), file), environment, Map.of(), "/data");
    }
}
