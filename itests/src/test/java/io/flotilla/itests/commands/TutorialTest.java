package io.flotilla.itests.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.cli.local.LocalCluster;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Browser;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Distribution;
import io.flotilla.itests.harness.ManualPage;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows {@code docs/start/tutorial.md} in an unpacked distribution, with the page's own commands on other ports. */
@Tag("full")
final class TutorialTest {
    private static final ManualPage PAGE = new ManualPage("start/tutorial.md");
    private static final Pattern LEADER_AND_URL = Pattern.compile("Broker (\\d) leads\\. Watch at (\\S+)");
    private static final String HEALTHY = "Every broker is up and every partition is in sync.";

    private final Path home = TestDirectory.empty("tutorial");
    private final int port = FreePorts.findRun(3, LocalCluster.CONSOLE_OFFSET);
    private final int consolePort = port + LocalCluster.CONSOLE_OFFSET;
    private final String bootstrap = "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(port, port + 1, port + 2);

    /** A section of the page, with its blocks of commands and of their output. */
    private record Step(String heading) {
        String commands(int index) throws IOException {
            return PAGE.examples(heading, "sh").get(index);
        }

        String output() throws IOException {
            return PAGE.examples(heading, "text").get(0);
        }
    }

    @BeforeEach
    void unpack() throws IOException {
        Command.of("tar", "xzf", Distribution.archive().toString(), "--strip-components=1")
                .in(home)
                .run()
                .orFail();
    }

    @AfterEach
    void stopCluster() {
        shell("bin/flotilla cluster stop").run();
    }

    @Test
    void aLeaderDiesUnderLoadAndNothingIsLost() throws IOException {
        try (Browser browser = new Browser()) {
            assertThat(run(new Step("1. Start a cluster").commands(0))).contains("Flotilla is ready");
            browser.open("http://127.0.0.1:" + consolePort);
            browser.awaitText(HEALTHY);

            writeAndRead();
            readInGroup();
            killLeaderUnderLoad(browser);
            assertNothingLost();

            run(new Step("8. Bring the broker back").commands(0));
            browser.awaitText(HEALTHY);
        }
        loseMajority();
        assertNothingLost();
        skipStuckRecord();
        readFromOwnRack();
        assertThat(run(new Step("12. Stop the cluster").commands(0))).contains("Stopped 3 of 3 brokers");
    }

    private void writeAndRead() throws IOException {
        Step step = new Step("2. Write and read records");
        run(step.commands(0));
        assertThat(run(step.commands(1))).isEqualTo(step.output());
    }

    private void readInGroup() throws IOException {
        Step step = new Step("3. Read in a group");
        assertThat(run(step.commands(0))).contains(step.output());
        assertThat(run(step.commands(1))).isEqualTo("lamp\n");
    }

    private void killLeaderUnderLoad(Browser browser) throws IOException {
        Step step = new Step("4. Start a steady load");
        run(step.commands(0));
        Path terminal = home.resolve("second-terminal.log");
        try (Background load = new Background(shell(step.commands(1)), terminal)) {
            ProcessHandle shell = ProcessHandle.of(load.pid()).orElseThrow();
            try {
                awaitMoreRecords();
                killLeader(browser);
                awaitMoreRecords();
                run(new Step("7. Check that nothing was lost").commands(0));
                Await.until("the load ends; see " + terminal, () -> !shell.isAlive());
            } finally {
                // Killing the shell alone would leave its pipeline running.
                shell.descendants().forEach(ProcessHandle::destroyForcibly);
            }
        }
        int sent = Files.readAllLines(home.resolve("data/sent.txt")).size();
        // The first line appears only because this test sets the variable.
        assertThat(Files.readAllLines(terminal))
                .containsExactly(
                        "Using the cluster at " + bootstrap + ", from FLOTILLA_BOOTSTRAP",
                        "Wrote " + sent + " records to numbers");
    }

    private void killLeader(Browser browser) throws IOException {
        String printed = run(new Step("5. Find the leader").commands(0));
        MatchResult found =
                LEADER_AND_URL.matcher(printed).results().findFirst().orElseThrow(() -> new AssertionError(printed));
        int leader = Integer.parseInt(found.group(1));
        URI page = URI.create(found.group(2));
        int term = partition().get("epoch").asInt();
        browser.open(page.toString());
        browser.awaitText(ledBy(leader));

        Step step = new Step("6. Kill the leader");
        run("leader=" + leader + "\n" + step.commands(0));

        Await.untilAsserted(() -> {
            JsonNode partition = partition();
            int successor = partition.get("leader").asInt();
            assertThat(successor).isPositive().isNotEqualTo(leader);
            assertThat(partition.get("epoch").asInt()).isGreaterThan(term);
            assertThat(browser.text()).contains(ledBy(successor), "no answer");
            assertThat(run(step.commands(1))).contains(ledBy(successor), "What helps: start broker " + leader);
        });
        browser.open(page.resolve("/").toString());
        browser.awaitText("1 of 3 brokers is down. Clients are served, but something needs attention.");
    }

    private void assertNothingLost() throws IOException {
        Step step = new Step("7. Check that nothing was lost");
        assertThat(run(step.commands(1))).isEqualTo(step.output());

        List<String> received = Files.readAllLines(home.resolve("data/received.txt"));
        List<String> numbers = IntStream.rangeClosed(1, received.size())
                .mapToObj(Integer::toString)
                .toList();
        assertThat(received).isNotEmpty().isEqualTo(numbers);
    }

    private void loseMajority() throws IOException {
        Step step = new Step("9. Lose the majority");
        assertThat(run(step.commands(0))).startsWith(step.output());
        run(step.commands(1));
    }

    private void skipStuckRecord() throws IOException {
        Step step = new Step("10. Find a stuck consumer");
        run(step.commands(0));
        try (Background consumer = new Background(shell(step.commands(1)), home.resolve("stuck-consumer.log"))) {
            ProcessHandle shell = ProcessHandle.of(consumer.pid()).orElseThrow();
            try {
                Await.until(
                        Duration.ofMinutes(3),
                        () -> "the group counts as stuck",
                        () -> run(step.commands(2))
                                .contains("\n" + step.output().strip()));
            } finally {
                shell.descendants().forEach(ProcessHandle::destroy);
            }
        }
        assertThat(home.resolve("stuck-consumer.log")).content().contains("handling orders-1 at offset 2");
        Await.until(
                "the consumer has left",
                () -> run("bin/flotilla group describe shipping").contains("members 0"));
        assertThat(run(step.commands(3))).endsWith("\nflag\n");
    }

    private void readFromOwnRack() throws IOException {
        Step step = new Step("11. Read from your own rack");
        assertThat(run(step.commands(0))).containsPattern("rack-b +0 B\n").contains(step.output());
    }

    private void awaitMoreRecords() {
        long end = partition().get("end").asLong();
        Await.until("records after offset " + end, () -> partition().get("end").asLong() > end);
    }

    private JsonNode partition() {
        return new Cli(bootstrap, "").json("topic describe numbers").at("/partitions/0");
    }

    private static String ledBy(int broker) {
        return "numbers-0 is led by broker " + broker;
    }

    private String run(String commands) {
        return shell(commands).run().orFail().output();
    }

    private Command shell(String commands) {
        String onOwnPorts = commands.replace("9744", Integer.toString(consolePort))
                .replace("cluster start", "cluster start --base-port " + port);
        return Command.of("env", "FLOTILLA_BOOTSTRAP=" + bootstrap, "bash", "-e", "-o", "pipefail", "-c", onOwnPorts)
                .in(home);
    }
}
