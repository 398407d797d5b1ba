package io.flotilla.itests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.KafkaTools;
import io.flotilla.itests.harness.SharedCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the queue example of {@code docs/develop/queues.md} as the page has it: the setup, the worker, and the commands after it. */
@Tag("full")
@ExtendWith(SharedCluster.class)
final class QueueExampleTest {
    private static final String OUTAGE = "banana, delivery 1: reject\n"
            + IntStream.rangeClosed(1, 5)
                    .mapToObj(delivery -> "2, delivery %d: release\n3, delivery %d: release\n"
                            .replace("%d", Integer.toString(delivery)))
                    .collect(Collectors.joining());
    private static final Pattern BLOCK = Pattern.compile("(?s)```\\w+\\n(.*?)```");
    private static final Pattern STEP =
            Pattern.compile("(?m)^\\$ (?:printf '(.*)' \\| )?bin/flotilla (.*)\\n((?:[^$].*\\n)*)");

    @Test
    void jobsThatFailedInAnOutageFinishAfterARedrive(Clients clients) throws Exception {
        List<String> blocks = blocks();
        Path directory = TestDirectory.empty("queue-example");
        Path output = directory.resolve("output");

        play(blocks.get(0), clients, false);
        Process worker = start(blocks.get(1).replace("127.0.0.1:9092", clients.bootstrap()), directory, output);
        try {
            Await.untilAsserted(() -> assertDeliveries(output, OUTAGE));
            Await.untilAsserted(() -> play(blocks.get(2), clients, true));
            Files.createDirectory(directory.resolve("squares"));
            play(blocks.get(3), clients, true);
            Await.untilAsserted(() -> assertDeliveries(output, OUTAGE + blocks.get(4)));
        } finally {
            worker.destroyForcibly().waitFor();
        }
    }

    @Test
    void aJobThatOutlastsItsLockRunsOnceAndSoDoesTheRestOfItsBatch(Clients clients) throws Exception {
        Path directory = TestDirectory.empty("queue-example-slow");
        Path output = directory.resolve("output");
        Files.createDirectory(directory.resolve("squares"));
        new Cli(clients).out("topic create slow-jobs --partitions 1");
        new Cli(clients)
                .out(
                        "group alter slow-workers -c share.auto.offset.reset=earliest -c share.record.lock.duration.ms=15000");
        new Cli(clients).reading("17\n1\n0\n").out("produce slow-jobs");
        String source = blocks().get(1)
                .replace("127.0.0.1:9092", clients.bootstrap())
                .replaceAll("\"(jobs|workers)\"", "\"slow-$1\"")
                .replace(
                        "Files.writeString",
                        "System.out.println(\"runs \" + job); Thread.sleep(number * 1000); Files.writeString")
                .replace("IOException e", "IOException | InterruptedException e");

        Process worker = start(source, directory, output);
        try {
            Await.untilAsserted(() -> assertThat(output).content().contains("runs 17"));
            Await.untilAsserted(() ->
                    assertDeliveries(output, "17, delivery 1: accept\n1, delivery 1: accept\n0, delivery 1: accept"));
            assertThat(output).content().containsOnlyOnce("runs 17").doesNotContain("may run again");
        } finally {
            worker.destroyForcibly().waitFor();
        }
    }

    private static List<String> blocks() throws IOException {
        String page = Files.readString(Path.of("..", "docs", "develop", "queues.md"));
        return BLOCK.matcher(page.substring(page.indexOf("## Build a queue")))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Ignores the client's log, and the order, which a share group does not keep. */
    private static void assertDeliveries(Path output, String expected) throws IOException {
        assertThat(Files.readAllLines(output))
                .filteredOn(line -> line.contains(", delivery "))
                .containsExactlyInAnyOrderElementsOf(expected.lines().toList());
    }

    private static void play(String transcript, Clients clients, boolean checksOutput) {
        Matcher step = STEP.matcher(transcript);
        int steps = 0;
        for (; step.find(); steps++) {
            String input = step.group(1) == null ? "" : step.group(1).replace("\\n", "\n");
            String printed = new Cli(clients).reading(input).out(step.group(2).replace("'", ""));
            if (checksOutput) {
                assertThat(printed).isEqualTo(step.group(3));
            }
        }
        assertThat(transcript.lines().filter(line -> line.startsWith("$ ")))
                .isNotEmpty()
                .hasSize(steps);
    }

    private static Process start(String source, Path directory, Path output) throws IOException {
        Path file = Files.writeString(directory.resolve("Worker.java"), source);
        return new ProcessBuilder(
                        KafkaTools.tool(file.toAbsolutePath().toString()).words())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }
}
