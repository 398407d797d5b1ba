package io.flotilla.itests.containers;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Distribution;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The distribution's {@code deploy/compose.yaml} with its Prometheus profile, on free ports and under a name of its own. An override
 * file changes only where the images come from, so that none needs a registry. Closing removes containers, volumes and images.
 */
final class ComposeProject implements AutoCloseable {
    private static final int BROKERS = 3;

    /** The second build stands in for the official image of Prometheus: the same paths, with this machine's binary. */
    private static final String OVERRIDE = """
            services:
              broker-1:
                build:
                  args: {BASE_IMAGE: "${BASE}", BUILD_IMAGE: "${BASE}"}
                  network: none
              prometheus:
                image: ${FLOTILLA_IMAGE}-prometheus
                pull_policy: never
                build:
                  context: ${PROMETHEUS_CONTEXT}
                  args: {BASE_IMAGE: "${BASE}"}
            """;

    private static final String PROMETHEUS_DOCKERFILE = """
            ARG BASE_IMAGE
            FROM ${BASE_IMAGE}
            COPY prometheus /bin/prometheus
            USER 65534
            ENTRYPOINT ["/bin/prometheus", "--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/tmp/data"]
            """;

    /** Those of the brokers, then those of their consoles, then that of Prometheus. */
    private final int[] ports = FreePorts.find(2 * BROKERS + 1);

    private final String name = "flotilla-test-" + ports[0];
    private final Command compose;

    /** Starts nothing yet. Skips the calling test if a tool is missing. */
    ComposeProject() throws IOException {
        Path directory = TestDirectory.empty("compose");
        List<String> words = new ArrayList<>(List.of("env", "BASE=" + DockerImages.base(), "FLOTILLA_IMAGE=" + name));
        for (int id = 1; id <= BROKERS; id++) {
            words.add("FLOTILLA_PORT_" + id + "=" + port(id));
            words.add("FLOTILLA_CONSOLE_PORT_" + id + "=" + consolePort(id));
        }
        words.add("FLOTILLA_PROMETHEUS_PORT=" + prometheusPort());
        words.add("PROMETHEUS_CONTEXT=" + prometheusContext(directory));
        words.addAll(program());
        Path file = Distribution.directory().resolve("deploy/compose.yaml");
        Path override = Files.writeString(directory.resolve("override.yaml"), OVERRIDE);
        compose = Command.of(words.toArray(String[]::new))
                .and("-p", name, "-f", file.toString(), "-f", override.toString(), "--profile", "prometheus")
                .within(DockerImages.BUILD_LIMIT);
    }

    private static List<String> program() {
        String given = System.getenv("FLOTILLA_COMPOSE");
        if (given == null && Command.of("docker", "compose", "version").works()) {
            return List.of("docker", "compose");
        }
        String program = given == null ? "docker-compose" : given;
        // Compose v1 has no `ls`.
        assumeTrue(Command.of(program, "ls").works(), "Docker Compose v2 or newer is not installed");
        return List.of(program);
    }

    private static Path prometheusContext(Path directory) throws IOException {
        Command.Result found = Command.of("sh", "-c", "command -v prometheus").run();
        assumeTrue(found.exit() == 0, "Prometheus is not installed; on Debian: apt-get install prometheus");
        Path context = Files.createDirectory(directory.resolve("prometheus"));
        Files.copy(Path.of(found.output().strip()), context.resolve("prometheus"));
        Files.writeString(context.resolve("Dockerfile"), PROMETHEUS_DOCKERFILE);
        return context;
    }

    /** Runs a Compose command that must succeed. Spaces separate the arguments. */
    Command.Result run(String arguments) {
        return compose.and(arguments.split(" ")).run().orFail();
    }

    /** A {@code flotilla} command in a new container on the project's network. Spaces separate the arguments. */
    Command client(String arguments) {
        return Command.of("docker", "run", "--rm", "--interactive", "--network", name + "_default")
                .and("--entrypoint", "flotilla", name)
                .and(arguments.split(" "))
                .and("--bootstrap", "broker-1:9092,broker-2:9092,broker-3:9092");
    }

    int port(int broker) {
        return ports[broker - 1];
    }

    int consolePort(int broker) {
        return ports[BROKERS + broker - 1];
    }

    int prometheusPort() {
        return ports[2 * BROKERS];
    }

    @Override
    public void close() {
        run("down --volumes --rmi all");
    }
}
