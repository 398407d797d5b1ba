package io.flotilla.itests.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Program;
import io.flotilla.itests.harness.TestDirectory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Producers, transactions and groups of four client libraries make progress while a fault lasts. Prints their longest pauses. */
@Tag("full")
final class ClientProgressTest {
    private static final String ROLLING_RESTARTS = System.getProperty("flotilla.chaos.restarts", "5");
    private static final String PYTHON = System.getenv().getOrDefault("FLOTILLA_CONFLUENT_PYTHON", "python3");
    private static final Command NODE = Command.of("env", "NODE_PATH=target/clients/node_modules", "node");
    private static final String SCRIPTS = "src/test/resources/clients/";
    private static final String JAVA_CLIENT = "io.flotilla.programs.SteadyClient";
    private static final long LIMIT_SECONDS = 1_500;

    @Test
    @Timeout(2 * LIMIT_SECONDS)
    void clientsGoOnThroughCutLinksAndRollingRestarts() throws Exception {
        Sandbox.assumeWorks();
        assumeTrue(
                Command.of(PYTHON, "-c", "import confluent_kafka").works()
                        && NODE.and("-e", "require('kafkajs')").works(),
                "confluent-kafka or kafkajs is not installed; `.ci/run --part chaos` installs them");
        List<String> arguments = List.of(
                TestDirectory.empty("client-progress").toString(),
                ROLLING_RESTARTS,
                program("java3", Program.of("kafka-3.9", JAVA_CLIENT).and("classic")),
                program("java4", Program.of("kafka-4.3", JAVA_CLIENT).and("consumer")),
                program("librdkafka", Command.of(PYTHON, SCRIPTS + "confluent_kafka_steady.py")),
                program("kafkajs", NODE.and(SCRIPTS + "kafkajs_steady.js")));

        Command.Result result = Sandbox.java(
                        ClientProgressRun.class, List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"), arguments)
                .within(Duration.ofSeconds(LIMIT_SECONDS))
                .run();

        System.out.println(result.output());
        assertThat(result.exit()).as(result.output() + result.errors()).isZero();
    }

    private static String program(String name, Command command) {
        return name + "\n" + String.join("\n", command.words());
    }
}
