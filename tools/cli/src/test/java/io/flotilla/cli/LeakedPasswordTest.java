package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's steps for a password that has leaked or is lost, on a broker whose only administrator is its first user. */
@Tag("ci")
class LeakedPasswordTest extends CommandFixture {
    private final String address = FreePorts.address();

    @TempDir
    Path dir;

    private Broker broker;

    @AfterEach
    void stop() {
        broker.shutdown();
    }

    @Test
    void theOnlyAdministratorStaysButGetsANewPassword() throws Exception {
        start("");
        Await.until("the first user exists", () -> run("user list", "SCRAM-SHA-512", "first") == 0);

        assertThat(run("user delete admin", "SCRAM-SHA-512", "first")).isOne();
        assertThat(err()).contains("no administrator", "--connections close");
        assertThat(run(replace("second"), "SCRAM-SHA-256", "first")).isOne();
        assertThat(err()).contains("has open connections");

        Await.until(
                "the format is raised",
                () -> run(replace("second") + " --connections close", "SCRAM-SHA-256", "first") == 0);
        Await.until("the password applies", () -> run("user list", "SCRAM-SHA-512", "second") == 0);
        assertThat(broker.image().scramUsers().loginEpoch("admin")).isOne();
        assertThat(run("user list", "SCRAM-SHA-256", "first")).isOne();
    }

    @Test
    void theManualsPropertiesLetAnAdministratorBackIn() throws Exception {
        start("");
        Await.until("the first user exists", () -> run("user list", "SCRAM-SHA-512", "first") == 0);
        broker.shutdown();

        start(Files.readString(Path.of("../../docs/operate/authentication.md"))
                .split("### If no administrator can log in", -1)[1]
                .split("```(properties)?", -1)[1]
                .replace("sasl_ssl", "sasl_plaintext"));
        Await.until("the table's password works", () -> run("user list", "PLAIN", "TEMPORARY") == 0);
        assertThat(run(replace("second") + " --connections close", "PLAIN", "TEMPORARY"))
                .as(err())
                .isZero();
        broker.shutdown();

        start("");
        Await.until("the new password works", () -> run("user list", "SCRAM-SHA-512", "second") == 0);
    }

    private String replace(String password) {
        return "user create admin --replace --password-file " + write("password", password);
    }

    private void start(String extra) throws Exception {
        Map<String, String> properties = new HashMap<>(Map.of(
                "node.id", "1",
                "log.dirs", dir.resolve("data").toString(),
                "metrics.listener", FreePorts.address(),
                "listeners", "SASL_PLAINTEXT://" + address,
                "sasl.scram.initial.users", "admin=first",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:admin"));
        Properties added = new Properties();
        added.load(new StringReader(extra));
        added.stringPropertyNames().forEach(name -> properties.put(name, added.getProperty(name)));
        broker = Broker.start(BrokerConfig.of(properties));
        broker.ready().get(60, TimeUnit.SECONDS);
    }

    private int run(String command, String mechanism, String password) {
        out.reset();
        err.reset();
        Path file = write("client.properties", """
                bootstrap.servers=%s
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=%s
                sasl.username=admin
                sasl.password=%s
                """.formatted(address, mechanism, password));
        return flotilla((command + " --command-config " + file).split(" ", -1));
    }

    private Path write(String name, String text) {
        try {
            return Files.writeString(dir.resolve(name), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
