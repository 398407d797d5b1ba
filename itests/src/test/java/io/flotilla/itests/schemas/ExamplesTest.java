package io.flotilla.itests.schemas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Copies each project of {@code examples} out of the checkout, and twice runs its README's command. The output must
 * have the lines that the README shows. {@code .ci/example} runs {@code examples/junit}.
 */
@Tag("full")
final class ExamplesTest {
    private static final int BROKERS = 3;
    private static final int RUNS = 2;

    private static ProcessCluster cluster;
    private static Clients clients;
    private static List<RegistryAt> registries;

    @TempDir
    Path copy;

    @BeforeAll
    static void start() throws IOException {
        cluster = ProcessCluster.stopped(BROKERS, TestDirectory.empty("examples"));
        clients = new Clients(cluster.bootstrap());
        registries =
                Arrays.stream(FreePorts.find(BROKERS)).mapToObj(RegistryAt::new).toList();
        for (int id = 1; id <= BROKERS; id++) {
            String listener = registries.get(id - 1).address();
            cluster.startBroker(id, Release.PRESENT, Map.of("schema.registry.listener", listener));
        }
        cluster.awaitReady();
    }

    @AfterAll
    static void stop() throws IOException {
        try (ProcessCluster brokers = cluster) {
            brokers.assertNoLeaksAndNoErrors();
        }
    }

    @Test
    void streamsCommitsEachTotalOnceDespiteItsFailure() throws Exception {
        copyOut("streams");
        for (int run = 0; run < RUNS; run++) {
            String totals = last("(example-streams-\\d+-totals)", runAsReadmeSays());

            Clients committed = clients.plus("isolation.level", "read_committed");
            assertThat(Clients.values(committed.consumeAll(totals)))
                    .containsExactly("10", "20", "30", "40", "50", "60", "70", "80", "90", "100");
            assertThat(Clients.values(clients.consumeAll(totals)))
                    .as("with the aborted totals")
                    .containsSubsequence("60", "60");
        }
    }

    @Test
    void queueRetriesWithBackoffAndKeepsTheDeadLetters() throws Exception {
        copyOut("queue");
        for (int run = 0; run < RUNS; run++) {
            String output = runAsReadmeSays();

            assertThat(poisonMillis(output, 2) - poisonMillis(output, 1)).isGreaterThanOrEqualTo(1_000);
            assertThat(poisonMillis(output, 3) - poisonMillis(output, 2)).isGreaterThanOrEqualTo(2_000);
            assertThat(output).doesNotContain("delivery 4", "slow, delivery 2", "may run again");
            assertThat(Clients.values(clients.consumeAll(last("(dlq\\.\\S+)", output))))
                    .containsExactlyInAnyOrder("malformed", "poison");
        }
    }

    private static long poisonMillis(String output, int delivery) {
        return Long.parseLong(last("(\\d+) ms +poison, delivery " + delivery, output));
    }

    @Test
    void pythonWritesOnlyWithCompatibleSchemas() throws Exception {
        Path python = Path.of(SchemaClientsTest.PYTHON);
        assumeTrue(Files.exists(python), python + " is missing; .ci/run --part schemas installs it");
        // This environment stands for the one that the README has the user install and activate.
        String path = "PATH=" + python.toAbsolutePath().getParent() + File.pathSeparator + System.getenv("PATH");
        copyOut("python");
        for (int run = 0; run < RUNS; run++) {
            String topic = last("(example-python-\\d+-orders)", runAsReadmeSays(path));

            RegistryAt.Reply versions = registries.get(0).get("/subjects/" + topic + "-value/versions");
            assertThat(versions.orFail().toString()).isEqualTo("[1,2]");
            assertThat(new Cli(clients).out("consume " + topic + " --from-beginning --until-end --decode"))
                    .containsSubsequence("\"anchor\"", "\"rope\"", "\"express\"")
                    .doesNotContain("sail");
        }
    }

    /** Leaves out what a run in the checkout has built or installed. */
    private void copyOut(String example) throws IOException {
        try (Stream<Path> entries = Files.list(Path.of("..", "examples", example))) {
            entries.filter(entry -> !entry.endsWith("target") && !entry.endsWith(".venv"))
                    .forEach(entry -> Command.of("cp", "-R", entry.toString(), copy.toString())
                            .run()
                            .orFail());
        }
    }

    /** Runs the README's last shell block with these further variables, and returns its output. */
    private String runAsReadmeSays(String... variables) throws IOException {
        String readme = Files.readString(copy.resolve("README.md"));
        String urls = registries.stream().map(at -> "http://" + at.address()).collect(Collectors.joining(","));
        String output = Command.of("env", "FLOTILLA_BOOTSTRAP=" + cluster.bootstrap(), "FLOTILLA_REGISTRY=" + urls)
                .and(variables)
                .and("sh", "-c", last("(?s)```sh\n(.*?)```", readme))
                .in(copy)
                .within(Duration.ofMinutes(10))
                .run()
                .orFail()
                .output();
        assertThat(output)
                .contains(last("(?s)```text\n(.*?)```", readme).lines().toList());
        return output;
    }

    /** Returns the first group of the last match. */
    private static String last(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .reduce((earlier, later) -> later)
                .orElseThrow(() -> new AssertionError("no match for " + regex + " in:\n" + text));
    }
}
