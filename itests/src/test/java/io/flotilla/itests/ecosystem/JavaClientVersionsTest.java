package io.flotilla.itests.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.Program;
import io.flotilla.itests.harness.SecuredCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** One program with other versions of kafka-clients than the tests' own: admin, an idempotent producer, groups and transactions. */
@Tag("full")
@ExtendWith(SecuredCluster.Shared.class)
final class JavaClientVersionsTest {
    @Test
    void theLastOfVersion2(SecuredCluster cluster) throws Exception {
        tour(
                cluster,
                "kafka-2.8",
                "2.8.2",
                "classic",
                "sasl.client.callback.handler.class=io.flotilla.programs.PasswordHandler");
    }

    @Test
    void theLastWithOnlyTheFirstTransactionProtocol(SecuredCluster cluster) throws Exception {
        tour(cluster, "kafka-3.9", "3.9.1", "classic");
    }

    @Test
    void theLastWithoutTopicIdsInTransactions(SecuredCluster cluster) throws Exception {
        tour(cluster, "kafka-4.3", "4.3.1", "consumer");
    }

    private static void tour(
            SecuredCluster cluster, String module, String version, String groupProtocol, String... settings)
            throws Exception {
        Account user = cluster.createUser(module);
        Path file = Files.writeString(
                user.file().resolveSibling(module + "-tour.properties"),
                user.properties("") + String.join("\n", settings));
        Command tour =
                Program.of(module, "io.flotilla.programs.ClientTour").and(file.toString(), user.name(), groupProtocol);
        assertThat(tour.run().orFail().lines())
                .containsExactly(
                        "version " + version,
                        "brokers 3",
                        "read [a, b, c]",
                        "read [d, e]",
                        "offset 5",
                        "read [committed]",
                        "the first producer is fenced",
                        "read [with offsets, last]",
                        "offset 1");
        assertThat(user.cli().out("topic describe " + user.name() + "-events"))
                .containsPattern("retention.ms.*86400000");
    }
}
