package io.flotilla.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.BrokerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

class BrokerLogTest {
    private final LoggerContext context = new LoggerContext();

    @TempDir
    Path dir;

    @AfterEach
    void closeFiles() {
        context.stop();
    }

    @Test
    void anEventWithItsExceptionIsOneLineOfJson() throws IOException {
        Path file = dir.resolve("logs/broker.log");
        logger(Map.of("logging.file", file.toString(), "logging.format", "json"))
                .warn("two\n\"lines\"", new IOException("no space"));

        assertThat(Files.readAllLines(file)).hasSize(1);
        JsonNode line = new ObjectMapper().readTree(file.toFile());
        assertThat(line.get("message").asText()).isEqualTo("two\n\"lines\"");
        assertThat(line.get("broker").asInt()).isEqualTo(7);
        assertThat(line.get("exception").asText()).contains("no space");
        assertThat(OffsetDateTime.parse(line.get("time").asText()).getYear()).isGreaterThan(2000);
    }

    @Test
    void aClientsTextForgesNoLineAndTheStackTraceStaysReadable() throws IOException {
        String id = "a\n2030-01-01 ERROR forged\r\033[2J\u009b\u2028";
        String escaped = "a\\n2030-01-01 ERROR forged\\x0d\\x1b[2J\\u009b\\u2028";
        IOException failure = new IOException(id, new IllegalStateException(id));
        failure.addSuppressed(new IllegalArgumentException(id));
        Path file = dir.resolve("broker.log");
        logger(Map.of("logging.file", file.toString())).warn("member {} left", id, failure);

        List<String> lines = Files.readAllLines(file);
        assertThat(lines.get(0)).endsWith(" WARN  test: member " + escaped + " left");
        assertThat(lines.get(2)).startsWith("\tat io.flotilla.cli.server.BrokerLogTest.");
        assertThat(lines.stream().skip(1).filter(line -> !line.matches("\t+(at |\\.\\.\\. ).*")))
                .containsExactly(
                        "java.io.IOException: " + escaped,
                        "\tSuppressed: java.lang.IllegalArgumentException: " + escaped,
                        "Caused by: java.lang.IllegalStateException: " + escaped);
    }

    @Test
    void theDefaultLogOnStandardErrorEscapesToo() throws JoranException {
        readDefaults();
        ch.qos.logback.classic.Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        var console = (OutputStreamAppender<ILoggingEvent>) root.getAppender("console");

        assertThat(console.getEncoder().encode(new LoggingEvent("", root, Level.INFO, "a\nb", null, null)))
                .asString()
                .endsWith("INFO  ROOT: a\\nb\n");
    }

    @Test
    void theFileRotatesAndKeepsItsBackups() throws IOException {
        Path file = dir.resolve("broker.log");
        Logger log = logger(
                Map.of("logging.file", file.toString(), "logging.file.max.bytes", "1024", "logging.file.backups", "2"));
        for (int i = 0; i < 200; i++) {
            log.info("line {}", i);
        }

        assertThat(dir.toFile().list()).containsExactlyInAnyOrder("broker.log", "broker.log.1", "broker.log.2");
        assertThat(Files.readAllLines(file))
                .last()
                .asString()
                .matches("\\S+ [\\d:.]+(Z|[+-]\\d\\d:\\d\\d) INFO +test: line 199");
    }

    @Test
    void aFileThatCannotBeWrittenIsRefused() {
        assertThatThrownBy(() -> logger(Map.of("logging.file", dir.toString())))
                .hasMessageContaining("cannot write logging.file " + dir);
        assertThatThrownBy(() -> logger(Map.of("logging.file", dir + "/%d.log")))
                .hasMessageContaining("without percent");
    }

    @Test
    void theLoggedPropertiesHoldNoSecret() {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "node.id", "7",
                "inter.broker.secret", "hunter2-hunter2-hunter2-hunter2-hunter2",
                "listener.name.plaintext.ssl.key.password", "hunter2"));

        assertThat(BrokerSettings.printable(config).toString())
                .contains("node.id=7", "inter.broker.secret=[hidden]")
                .doesNotContain("hunter2");
        assertThat(BrokerSettings.printable(
                        "sasl.oauthbearer.jwks.endpoint.url", "https://ann:hunter2@example.com/keys?token=hunter2"))
                .isEqualTo("https://[hidden]@example.com/keys?[hidden]");
    }

    @Test
    void noLevelShowsWhatMayQuoteCredentials() throws JoranException {
        readDefaults();
        Path file = dir.resolve("broker.log");
        logger(Map.of("logging.file", file.toString())).warn("visible");
        for (String name : List.of(
                "software.amazon.awssdk.http.auth.aws.internal.signer.V4RequestSigner",
                "software.amazon.awssdk.request",
                "com.azure.core.http.policy.HttpLoggingPolicy",
                "com.microsoft.aad.msal4j.ConfidentialClientApplication",
                "org.apache.hc.client5.http.wire",
                "org.apache.hc.client5.http.headers",
                "org.apache.iceberg.rest.ErrorHandlers",
                "org.apache.iceberg.rest.auth.OAuth2Util",
                "org.apache.iceberg.util.Tasks")) {
            context.getLogger(name).setLevel(Level.TRACE);
            context.getLogger(name).warn("hunter2");
        }

        assertThat(file).content().contains("visible").doesNotContain("hunter2");
    }

    private void readDefaults() throws JoranException {
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(BrokerLog.class.getResource("/logback.xml"));
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void otherAccountsCanReadNeitherOldNorNewFiles() throws IOException {
        Path file = Files.createFile(dir.resolve("broker.log"));
        for (Path old : List.of(file, Files.createFile(dir.resolve("broker.log.1")))) {
            Files.setPosixFilePermissions(old, PosixFilePermissions.fromString("rw-r--r--"));
        }
        Logger log = logger(Map.of("logging.file", file.toString(), "logging.file.max.bytes", "1024"));
        for (int i = 0; i < 3; i++) {
            log.warn("x".repeat(2000));
        }

        assertThat(dir.toFile().listFiles())
                .hasSizeGreaterThan(2)
                .allSatisfy(
                        each -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(each.toPath())))
                                .endsWith("---"));
    }

    private Logger logger(Map<String, String> settings) {
        Map<String, String> properties = new HashMap<>(settings);
        properties.put("node.id", "7");
        context.setMDCAdapter(new LogbackMDCAdapter());
        new BrokerLog(context, BrokerConfig.of(properties)).install();
        return context.getLogger("test");
    }
}
