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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The file on the manual's page about teams lets a team work within its bounds. */
@Tag("full")
final class TeamsPageTest {
    private static final String INPUT = "sales.orders";
    private static final String OUTPUT = "sales.counts";
    private static final int RECORDS = 20;

    private final Path directory = TestDirectory.empty("teams-page-clients");

    @Test
    void theFileSetsUpATeam() throws Exception {
        Path file = ManualExample.withTopicRules("teams.md", directory);
        try (SecuredCluster cluster = new SecuredCluster("teams-page", 3, Map.of())) {
            Cli admin = cluster.admin().cli();
            Account sales = cluster.createUser("sales");
            admin.out("apply --yes " + file);
            Await.untilAsserted(() -> admin.out("apply --check " + file));
            assertThat(admin.out("export")).contains("total-partitions: 200", "total-size: 500GiB");

            Cli team = sales.cli();
            Await.untilAsserted(() -> team.out("topic create " + INPUT + " -p 1 -c retention.bytes=1GiB"));
            team.out("topic create " + OUTPUT + " -p 2 -c retention.bytes=1GiB");
            assertThat(team.failure("topic create payroll.x -c retention.bytes=1"))
                    .contains("CREATE");
            assertThat(team.failure("topic create sales.x")).contains("Set retention.bytes");
            assertThat(team.failure("topic create sales.x -p 198 -c retention.bytes=1"))
                    .contains("total-partitions is 200, the rule's topics have 3");
            assertThat(team.failure("topic alter " + INPUT + " -c retention.bytes=200GiB"))
                    .contains("total-size is 500.0 GiB", "allow 9.0 GiB", "adds 597.0 GiB");

            countWithStreams(sales);
            assertConcurrentRequestsShareTheTotal(team);
            assertHealthAdvisesOnRealUse(admin, file);
        }
    }

    /** Streams needs rights on topics, a group and transactional ids. */
    private void countWithStreams(Account sales) throws Exception {
        sales.clients().produce(new TopicPartition(INPUT, 0), Clients.numbered("", RECORDS));
        Map<String, String> settings = new HashMap<>(Map.of("topic.retention.bytes", "1073741824"));
        sales.settings().forEach((name, value) -> settings.put(name, value.toString()));
        try (ExactCounter counter =
                        new ExactCounter(sales.bootstrap(), INPUT, OUTPUT, directory.resolve("state"), settings);
                CommittedReader reader = new CommittedReader(sales.clients(), OUTPUT)) {
            Await.until(ConnectWorker.PATIENCE, () -> "all records are counted", () -> {
                counter.assertNotFailed();
                reader.poll();
                return reader.records(OUTPUT).size() >= RECORDS;
            });
        }
    }

    private static void assertConcurrentRequestsShareTheTotal(Cli team) {
        List<Integer> exitCodes = IntStream.range(0, 4)
                .parallel()
                .mapToObj(i -> team.run("topic create sales.large" + i + " -p 1 -c retention.bytes=100GiB")
                        .exit())
                .toList();
        assertThat(exitCodes).containsExactlyInAnyOrder(0, 1, 1, 1);
    }

    private static void assertHealthAdvisesOnRealUse(Cli admin, Path file) throws IOException {
        assertThat(admin.run("cluster health").output()).doesNotContain("total-size");
        Files.writeString(file, Files.readString(file).replace("500GiB", "1KiB"));
        admin.out("apply --yes " + file);
        Await.untilAsserted(() -> assertThat(admin.out("cluster health"))
                .contains("is healthy", "the rule for 'sales\\..*'", "more than its total-size of 1.0 KiB"));
    }
}
