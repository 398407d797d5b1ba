package io.flotilla.itests.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.ExactCounter;
import io.flotilla.itests.harness.SecuredCluster;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual's example of topic rules keeps its 30 days, and Kafka Streams and Connect still create their own topics. */
@Tag("full")
final class TopicRulesExampleTest {
    private static final String INPUT = "sales.orders";
    private static final String OUTPUT = "sales.counts";
    private static final int LINES = 20;

    /** Ways to keep records longer. The refusal must name the first setting of each. */
    private static final List<String> EVASIONS = List.of(
            "retention.ms=-1",
            "retention.ms=31d",
            "cleanup.policy=",
            "cleanup.policy=compact",
            "retention.hold.ms=3650d -c retention.hold.groups=nobody",
            "iceberg.hold.ms=3650d",
            "segment.ms=3650d",
            "file.delete.delay.ms=3650d",
            "message.timestamp.after.max.ms=3650d",
            "retention.ms=-1 -c remote.storage.enable=true -c local.retention.ms=1d");

    private final Path directory = TestDirectory.empty("topic-rules-clients");

    @Test
    void refusesEvasionsWhileStreamsCountsWhatConnectCopies() throws Exception {
        Path rules = ManualExample.withTopicRules("apply.md", directory);
        Map<String, String> tiering = Map.of(
                "remote.log.storage.system.enable",
                "true",
                "remote.storage.url",
                "file://" + Files.createDirectory(directory.resolve("store")).toAbsolutePath());
        Path lines = Files.write(directory.resolve("input.txt"), List.of(Clients.numbered("", LINES)));
        try (SecuredCluster cluster = new SecuredCluster("topic-rules", 3, tiering)) {
            Account admin = cluster.admin();
            admin.cli().out("apply --yes " + rules);
            assertThat(admin.cli().failure("topic create orders")).contains("Names start with the team");
            admin.clients().createTopic(INPUT, 1);
            admin.clients().createTopic(OUTPUT, 2);
            assertEvasionsFail(admin.cli());
            Map<String, String> login = new HashMap<>();
            admin.settings().forEach((name, value) -> login.put(name, value.toString()));
            try (ConnectWorker worker = new ConnectWorker(admin, FreePorts.one(), directory);
                    ExactCounter counter =
                            new ExactCounter(admin.bootstrap(), INPUT, OUTPUT, directory.resolve("state"), login);
                    CommittedReader reader = new CommittedReader(admin.clients(), OUTPUT)) {
                worker.createConnector(
                        "source",
                        Map.of("connector.class", "FileStreamSource", "file", lines.toString(), "topic", INPUT));
                Await.until(ConnectWorker.PATIENCE, () -> "all lines are counted", () -> {
                    counter.assertNotFailed();
                    reader.poll();
                    return reader.records(OUTPUT).size() >= LINES;
                });
                ExactCounter.assertExact(reader.records(OUTPUT), LINES);
            }
            assertThat(admin.cli().out("topic list")).contains("-changelog", "-repartition", "connect-offsets");
        }
    }

    private static void assertEvasionsFail(Cli cli) {
        for (String evasion : EVASIONS) {
            String breach = evasion.substring(0, evasion.indexOf('=')) + " must be";
            for (String command : List.of(
                    "alter " + INPUT,
                    "create sales.kept",
                    "create sales.kept-store-changelog",
                    "create sales.kept-store-repartition")) {
                assertThat(cli.failure("topic " + command + " -c " + evasion)).contains(breach);
            }
        }
        assertThat(cli.failure("topic create kept-store-changelog")).contains("Names start with the team");
        for (String evasion : List.of("retention.ms=-1", "cleanup.policy=", "retention.hold.ms=3650d")) {
            assertThat(cli.failure("topic create " + OUTPUT + "-kept-changelog -c " + evasion))
                    .contains("must be");
        }
        cli.out(
                "topic create sales.held -c retention.ms=30d -c retention.hold.groups=billing -c remote.storage.enable=true");
    }
}
