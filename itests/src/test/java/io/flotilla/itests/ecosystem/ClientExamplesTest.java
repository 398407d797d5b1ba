package io.flotilla.itests.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.KafkaTools;
import io.flotilla.itests.harness.ManualPage;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.SharedCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the examples of {@code docs/start/clients.md} as the page has them, but for the broker's port. */
@Tag("full")
@ExtendWith(SharedCluster.class)
final class ClientExamplesTest {
    private final Path directory = TestDirectory.empty("client-examples");
    private final int port;

    ClientExamplesTest(ProcessCluster cluster) {
        port = cluster.port(1);
    }

    @Test
    void java() throws IOException {
        Path source = Files.writeString(directory.resolve("Example.java"), """
                import java.time.*;
                import java.util.*;
                import org.apache.kafka.clients.consumer.*;
                import org.apache.kafka.clients.producer.*;
                import org.apache.kafka.common.serialization.*;

                class Example { public static void main(String[] arguments) throws Exception { %s } }
                """.formatted(example("Java")));
        assertPrints("from Java", KafkaTools.tool(source.toString()));
    }

    @Test
    void python() throws IOException {
        Command python = Command.of("/usr/bin/python3", "-u", "-c");
        assumeTrue(
                python.and("import kafka").works(),
                "kafka-python is not installed; on Debian: apt-get install python3-kafka");
        assertPrints("from Python", python.and(example("Python")));
    }

    @Test
    void javaScript() throws IOException {
        Command node = Command.of("node", "-e").in(Path.of("target", "clients").toAbsolutePath());
        assumeTrue(node.and("require('kafkajs')").works(), "kafkajs is not in target/clients; .ci/run installs it");
        assertPrints("from JavaScript", node.and(example("JavaScript")));
    }

    private String example(String language) throws IOException {
        return new ManualPage("start/clients.md")
                .examples(language)
                .get(0)
                .replace("127.0.0.1:9092", "127.0.0.1:" + port);
    }

    private void assertPrints(String line, Command command) throws IOException {
        Path output = directory.resolve("output");
        try (Background example = new Background(command, output)) {
            Await.untilAsserted(() -> {
                example.assertNotFailed();
                assertThat(Files.readAllLines(output)).contains(line);
            });
        }
    }
}
