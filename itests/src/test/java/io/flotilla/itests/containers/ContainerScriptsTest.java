package io.flotilla.itests.containers;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** What the scripts of the container image make of a user's properties, with their absolute paths moved under a directory. */
@Tag("ci")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the scripts use the image's bash 4 and GNU tools")
class ContainerScriptsTest {
    private final Path root = TestDirectory.empty("container-scripts");
    private final Path properties = root.resolve("etc/flotilla/server.properties");

    @BeforeEach
    void install() throws IOException {
        Files.createDirectories(properties.getParent());
        install("entrypoint", Files.readString(Path.of("../docker/entrypoint")));
        install("health", Files.readString(Path.of("../docker/health")));
        install(
                "flotilla",
                "#!/bin/sh\nfor argument; do echo \"$argument\"; done\necho \"heap=$FLOTILLA_HEAP $FLOTILLA_OPTS\"\n");
    }

    private void install(String name, String script) throws IOException {
        Path file = root.resolve("opt/flotilla/bin").resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, script.replaceAll("(?<![\\w.])/(etc|opt|mnt|proc)/", "'" + root + "'/$1/"));
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void theMountedFileAndFurtherArgumentsArePassedOn() throws IOException {
        assertThat(started()).startsWith("start", "/dev/null", "--container", "/var/lib/flotilla");

        Path kafkas = write("mnt/shared/config/server.properties", "node.id=2\n");
        assertThat(started()).startsWith("start", kafkas.toString());

        Files.writeString(properties, "node.id=2\n");
        assertThat(script("entrypoint")
                        .and("-D", "num.partitions=3")
                        .run()
                        .orFail()
                        .lines())
                .startsWith(
                        "start", properties.toString(), "--container", "/var/lib/flotilla", "-D", "num.partitions=3");
    }

    @Test
    void dataGoesToAVolumeThatIsMountedForKafka() throws IOException {
        write(
                "proc/self/mountinfo",
                "51 42 8:1 /volumes/kafka/_data /var/lib/kafka/data rw,relatime - ext4 /dev/sda1 rw\n");
        assertThat(started()).containsSequence("--container", "/var/lib/kafka/data");
    }

    @Test
    void theDataVolumeCanHoldNativeLibraries() throws IOException {
        install("flotilla", "#!/bin/sh\necho \"$XDG_CACHE_HOME\"\n");
        assertThat(started()).containsExactly("/var/lib/flotilla/.cache");
    }

    @Test
    void kafkasHeapAndLogLevelApply() {
        assertThat(started("KAFKA_HEAP_OPTS=-Xms128M -Xmx256M", "KAFKA_LOG4J_ROOT_LOGLEVEL=warn"))
                .last()
                .asString()
                .isEqualToIgnoringWhitespace("heap=256M -Dflotilla.log.level=WARN");
        assertThat(started("KAFKA_HEAP_OPTS=-Xmx256M", "FLOTILLA_HEAP=1g"))
                .last()
                .asString()
                .startsWith("heap=1g");
    }

    @Test
    void healthAsksWhereTheFileHasMetricsServed() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/health/ready", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        try {
            Files.writeString(
                    properties,
                    "metrics.listener = 0.0.0.0:" + server.getAddress().getPort() + "\n");
            assertThat(script("health").run().exit()).isZero();
            Files.writeString(
                    properties, "\ufeff" + Files.readString(properties).replace("\n", "\r\n"));
            assertThat(script("health").run().exit()).isZero();
        } finally {
            server.stop(0);
        }
        assertThat(script("health").run().exit()).isNotZero();
    }

    private Path write(String path, String text) throws IOException {
        Path file = root.resolve(path);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    /** The arguments that the broker is started with, then a line with its heap and options. */
    private List<String> started(String... environment) {
        return script("entrypoint", environment).run().orFail().lines();
    }

    /** Runs a script without this process's environment, where there may be more that begins with FLOTILLA. */
    private Command script(String name, String... environment) {
        String file = root.resolve("opt/flotilla/bin").resolve(name).toString();
        return Command.of(Stream.of(
                        Stream.of("env", "-i", "PATH=" + System.getenv("PATH")),
                        Stream.of(environment),
                        Stream.of(file))
                .flatMap(words -> words)
                .toArray(String[]::new));
    }
}
