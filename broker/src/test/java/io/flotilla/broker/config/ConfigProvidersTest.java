package io.flotilla.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.properties.BrokerProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigProvidersTest {
    private static final String SECRET = "hunter2-0123456789abcdef";
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "MY_SECRET",
            SECRET,
            "MY_LIST",
            "a," + SECRET,
            "MY_NUMBER",
            "7",
            "MY_HOST",
            "broker-1",
            "MY_REFERENCE",
            "$1\\${env:MY_SECRET}",
            "OTHER",
            SECRET);
    private static final String PROVIDERS = """
            config.providers=env,file,dir,strimzisecrets
            config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
            config.providers.env.param.allowlist.pattern=MY_.*
            config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
            config.providers.file.param.allowed.paths=DIR/open
            config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
            config.providers.dir.param.allowed.paths=/nowhere, DIR/open
            config.providers.strimzisecrets.class=io.strimzi.kafka.KubernetesSecretConfigProvider
            """;

    @TempDir
    Path dir;

    @BeforeEach
    void writeSecrets() throws IOException {
        for (String name : new String[] {"open", "open-not"}) {
            Path folder = Files.createDirectory(dir.resolve(name));
            Files.writeString(folder.resolve("all.properties"), "key=" + SECRET + "\n");
            Files.writeString(folder.resolve("one"), SECRET + "\n");
        }
        Files.write(dir.resolve("open/binary"), new byte[] {-1, -2});
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(dir.resolve(name), text.replace("DIR", dir.toString()));
    }

    private BrokerConfig load(String text) throws IOException {
        return BrokerConfig.loadInContainer(write("server.properties", text), ENVIRONMENT, Map.of(), "data");
    }

    @ParameterizedTest
    @CsvSource({"${env:MY_SECRET}", "${file:DIR/open/all.properties:key}", "${dir:DIR/open:one}"})
    void resolvesAReferenceInsideAValue(String reference) throws IOException {
        BrokerConfig config = load(PROVIDERS + "inter.broker.secret=a" + reference + "b${env:MY_NUMBER}");

        assertThat(config.explicit()).containsEntry("inter.broker.secret", "a" + SECRET + "b7");
    }

    @Test
    void doesNotResolveAResolvedValue() throws IOException {
        assertThat(load(PROVIDERS + "ssl.key.password=${env:MY_REFERENCE}").explicit())
                .containsEntry("ssl.key.password", ENVIRONMENT.get("MY_REFERENCE"));
    }

    @Test
    void aContainerDerivesItsListenersFromResolvedOnes() throws IOException {
        BrokerConfig config = load(PROVIDERS + """
                advertised.listeners=PLAINTEXT://${env:MY_HOST}:9092,CONTROLLER://${env:MY_HOST}:9093
                controller.listener.names=CONTROLLER
                num.partitions=${env:MY_NUMBER}
                """);

        assertThat(config.get(BrokerProperties.NUM_PARTITIONS)).isEqualTo(7);
        assertThat(config.shown())
                .containsEntry("num.partitions", "7")
                .containsEntry("listeners", "PLAINTEXT://0.0.0.0:9092,CONTROLLER://0.0.0.0:9093")
                .containsEntry("advertised.listeners", "PLAINTEXT://broker-1:9092,CONTROLLER://broker-1:9093");
    }

    @Test
    void showsTheReferenceOfAnyText() throws IOException {
        BrokerConfig config = load(PROVIDERS + "super.users=User:${env:MY_SECRET}");

        assertThat(BrokerSettings.printable(config)).containsEntry("super.users", "User:${env:MY_SECRET}");
    }

    @Test
    void aLinksClientFileHasItsOwnProviders() throws IOException {
        write("client.properties", PROVIDERS + """
                bootstrap.servers=127.0.0.1:1
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=PLAIN
                sasl.username=link
                sasl.password=${dir:DIR/open:one}
                group.id=${GROUP:for-another-program}
                """);

        BrokerConfig config = load("mirror.link.old.client.config=DIR/client.properties");

        assertThat(config.explicit().get("mirror.link.old.sasl.jaas.config")).contains('"' + SECRET + '"');
        assertThat(BrokerSettings.printable(config).toString()).doesNotContain(SECRET);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ssl.key.password=${env:MY_MISSING}                             | is not set
            ssl.key.password=${env:OTHER}                                  | allowlist.pattern
            ssl.key.password=${env:MY_SECRET:default}                      | no path and no default
            ssl.key.password=${file:DIR/open/all.properties:other}         | no such key
            ssl.key.password=${file:DIR/open/missing:key}                  | does not exist
            ssl.key.password=${file:key}                                   | needs a path
            ssl.key.password=${file:DIR/open-not/all.properties:key}       | allowed.paths
            ssl.key.password=${dir:DIR/open/../open-not:one}               | allowed.paths
            ssl.key.password=${dir:DIR/open:../open-not/one}               | not a path
            ssl.key.password=${dir:DIR/open:binary}                        | UTF-8
            ssl.key.password=${vault:a:b}                                  | add it to config.providers
            ssl.key.password=${strimzisecrets:space/name:key}              | loads no classes
            config.providers.file.param.allowed.path=/                     | takes only
            num.partitions=${env:MY_SECRET}                                | ${env:MY_SECRET} is not allowed
            process.roles=${env:MY_LIST}                                   | ${env:MY_LIST} is not allowed
            inter.broker.listener.name=${env:MY_SECRET}                    | ${env:MY_SECRET}
            sasl.scram.initial.users=admin=${env:MY_LIST}                  | separates users
            broker.rack=${env:MY_SECRET} # the rack                        | a comment after a value
            """)
    void refusesWithoutQuotingASecret(String line, String problem) {
        assertThatThrownBy(() -> load(PROVIDERS + line))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("server.properties:", problem)
                .message()
                .doesNotContainIgnoringCase(SECRET);
    }

    @Test
    void refusesAnotherClass() {
        assertThatThrownBy(() -> load("config.providers=vault\nconfig.providers.vault.class=com.example.Vault"))
                .hasMessageContainingAll("config.providers.vault.class", "loads no classes");
    }

    @Test
    void anUndeclaredReferenceDoesNotBecomeTheSecret() throws IOException {
        assertThatThrownBy(() -> load("inter.broker.secret=${env:MY_SECRET_OF_THE_BROKERS}"))
                .hasMessageContaining("add it to config.providers");

        assertThat(load("ssl.key.password=a${b:c}d").explicit()).containsEntry("ssl.key.password", "a${b:c}d");
    }
}
