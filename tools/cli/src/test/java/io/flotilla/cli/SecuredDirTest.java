package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.read.JaasEntry;
import io.flotilla.cli.local.ClusterPlan;
import io.flotilla.cli.options.CommandConfig;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code --dir} logs in to a secured local cluster. */
@Tag("full")
class SecuredDirTest extends CommandFixture {
    @Test
    void commandsActAsTheSuperUser(@TempDir Path dir) throws Exception {
        Map<String, String> settings =
                Map.of("metrics.listener", "127.0.0.1:" + FreePorts.one(), "console.listener", "");
        new ClusterPlan(dir, 1, FreePorts.one(), true, settings).create();
        Broker broker = Broker.start(BrokerConfig.load(dir.resolve("broker-1/server.properties"), Map.of()));
        try {
            broker.ready().get(60, TimeUnit.SECONDS);
            // The first user appears moments after the broker is ready.
            Await.until("a login", () -> flotilla("user", "list", "--dir", dir.toString()) == 0);
            assertThat(out()).contains("admin");
            assertThat(flotilla("mirror", "list", "--dir", dir.toString()))
                    .as(this::err)
                    .isZero();
            assertThat(flotilla("cluster", "--dir", dir.toString(), "config", "get"))
                    .as(this::err)
                    .isZero();
            assertThat(flotilla("schema", "list", "--dir", dir.toString())).isEqualTo(1);
            assertThat(err()).contains("this cluster has no schema registry");
        } finally {
            broker.shutdown();
        }
    }

    @Test
    void aLibrdkafkaFileLogsInAndSkipsVerificationOnlyWithAWarning(@TempDir Path dir) throws Exception {
        new ClusterPlan(
                        dir,
                        1,
                        FreePorts.one(),
                        true,
                        Map.of("metrics.listener", "127.0.0.1:" + FreePorts.one(), "console.listener", ""))
                .create();
        Broker broker = Broker.start(BrokerConfig.load(dir.resolve("broker-1/server.properties"), Map.of()));
        try {
            broker.ready().get(60, TimeUnit.SECONDS);
            Await.until("a login", () -> flotilla("user", "list", "--dir", dir.toString()) == 0);
            Map<String, String> admin = new CommandConfig(dir.resolve("admin.properties")).properties();
            String login = """
                    metadata.broker.list=%s
                    security.protocol=sasl_ssl
                    sasl.mechanisms=SCRAM-SHA-512
                    sasl.username=admin
                    sasl.password=%s
                    """.formatted(
                            admin.get("bootstrap.servers"),
                            JaasEntry.parse(admin.get("sasl.jaas.config"))
                                    .revealOptions()
                                    .get("password"));
            Path folder = Files.createDirectory(dir.resolve("authorities"));
            Path authority = Files.copy(dir.resolve("ca.pem"), folder.resolve("ca.pem"));

            for (Path trusted : List.of(authority, folder)) {
                assertThat(listTopics(dir, login + "ssl.ca.location=" + trusted))
                        .as(this::err)
                        .isZero();
                assertThat(err()).isEmpty();
            }
            assertThat(listTopics(dir, login + "ssl.endpoint.identification.algorithm=none"))
                    .isEqualTo(1);
            assertThat(listTopics(dir, login + "enable.ssl.certificate.verification=false"))
                    .isZero();
            assertThat(err()).contains("warning: ", "can pose as a broker");
            assertThat(listTopics(dir, login + "ssl.ca.location=missing.pem")).isEqualTo(2);
            assertThat(err()).contains("missing.pem (ssl.ca.location) does not exist");
        } finally {
            broker.shutdown();
        }
    }

    private int listTopics(Path dir, String clientFile) throws IOException {
        err.reset();
        return flotilla(
                "topic",
                "list",
                "--command-config",
                Files.writeString(dir.resolve("kcat.conf"), clientFile).toString());
    }
}
