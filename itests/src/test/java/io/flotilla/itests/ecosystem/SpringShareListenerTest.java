package io.flotilla.itests.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Program;
import io.flotilla.itests.harness.ShareConsumers;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Spring's share listener rejects a job at any exception, although the application never says so. */
@Tag("full")
final class SpringShareListenerTest {
    private static final int JOBS = 20;

    @Test
    void aRedriveReturnsTheJobsOfAnOutage() throws Exception {
        Map<String, String> properties =
                Map.of("offsets.topic.num.partitions", "1", "share.coordinator.state.topic.num.partitions", "1");
        try (ProcessCluster cluster = ProcessCluster.start(1, TestDirectory.empty("spring-share"), properties)) {
            Clients clients = new Clients(cluster.bootstrap());
            Cli cli = new Cli(clients);
            String[] jobs = Clients.numbered("job", JOBS);
            cli.out("topic create jobs -p 1");
            new ShareConsumers(clients, "workers", "jobs").configure(Map.of());
            clients.produce(new TopicPartition("jobs", 0), jobs);

            assertThat(listen(clients, true)).containsExactlyInAnyOrder(jobs);
            Await.until(
                    "the jobs are dead letters",
                    () -> cli.json("group describe workers").findValue("dead").asInt() == JOBS);
            assertThat(cli.run("cluster health").output()).contains("workers");
            cli.out("group redrive workers --yes");

            assertThat(listen(clients, false)).containsExactlyInAnyOrder(jobs);
            cluster.assertNoLeaksAndNoErrors();
        }
    }

    private static List<String> listen(Clients clients, boolean throwing) throws IOException {
        return Program.of("spring", "io.flotilla.programs.SpringWorker")
                .and(clients.bootstrap(), "jobs", "workers", String.valueOf(JOBS), String.valueOf(throwing))
                .run()
                .orFail()
                .lines()
                .stream()
                .filter(line -> line.startsWith("got "))
                .map(line -> line.substring("got ".length()))
                .toList();
    }
}
