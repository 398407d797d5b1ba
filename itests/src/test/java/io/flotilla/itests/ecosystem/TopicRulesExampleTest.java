package io.flotilla.itests.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.ExactCounter;
import io.flotilla.itests.harness.FreePorts;
import io.flotilla.itests.harness.SecuredCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kafka Streams and Connect create their own topics under the manual's example of topic rules. */
@Tag("full")
final class TopicRulesExampleTest {
    private static final Path PAGE = Path.of("..", "docs", "operate", "apply.md");
    private static final String INPUT = "sales.orders";
    private static final String OUTPUT = "sales.counts";
    private static final int LINES = 20;

    private final Path directory = TestDirectory.empty("topic-rules-clients");

    @Test
    void streamsCountsWhatConnectCopies() throws Exception {
        String page = Files.readString(PAGE);
        int start = page.indexOf("topic-rules:\n");
        Path rules =
                Files.writeString(directory.resolve("rules.yaml"), page.substring(start, page.indexOf("```", start)));
        Path lines = Files.write(directory.resolve("input.txt"), List.of(Clients.numbered("", LINES)));
        try (SecuredCluster cluster = new SecuredCluster("topic-rules", 3, Map.of())) {
            Account admin = cluster.admin();
            admin.cli().out("apply --yes " + rules);
            assertThat(admin.cli().failure("topic create orders")).contains("Names start with the team");
            admin.clients().createTopic(INPUT, 1);
            admin.clients().createTopic(OUTPUT, 2);
            Map<String, String> login = new HashMap<>();
            admin.settings().forEach((name, value) -> login.put(name, value.toString()));
            try (ConnectWorker worker = new ConnectWorker(admin, FreePorts.find(1)[0], directory);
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
}
