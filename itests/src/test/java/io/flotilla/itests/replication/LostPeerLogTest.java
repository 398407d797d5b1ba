package io.flotilla.itests.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the logs say when broker 3 is frozen (SIGSTOP) and resumes. */
@Tag("full")
final class LostPeerLogTest {
    @Test
    void theFrozenBrokerLogsItsPauseAndItsPeerOneWarningAndOneEnd() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(3, TestDirectory.empty("lost-peer-log"), Map.of())) {
            Cli cli = new Cli(new Clients(cluster.bootstrap()));
            cli.out("topic create orders -p 6");
            Await.until(
                    "broker 3 leads",
                    () -> cli.json("topic describe orders")
                            .findValuesAsText("leader")
                            .contains("3"));
            int before = cluster.log(1).length();

            cluster.pause(3);
            Await.until(
                    "a handshake has failed",
                    () -> cluster.log(1).substring(before).contains("no answer to the handshake"));
            cluster.resume(3);

            Await.untilAsserted(
                    () -> assertThat(cluster.log(1).substring(before))
                            .containsPattern(
                                    "Broker 3 is alive again after [\\d.]+ s, as the same process\\. .*no heartbeat.*; [1-9] of its leaderships moved"));
            assertThat(cluster.log(1).substring(before).lines())
                    .filteredOn(line -> line.contains(" WARN ") && line.contains("roker 3"))
                    .singleElement()
                    .asString()
                    .contains("Lost broker 3, because it answered no heartbeat");
            assertThat(cluster.log(3))
                    .containsPattern(
                            "WARN .*whole process paused for \\d{4,} ms. The garbage collector did not cause it");
        }
    }
}
