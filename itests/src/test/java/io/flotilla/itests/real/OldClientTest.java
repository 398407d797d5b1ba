package io.flotilla.itests.real;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** kafka-clients 3.9, the last Java client that knows only the first transaction protocol. */
@Tag("full")
@ExtendWith(SharedCluster.class)
final class OldClientTest {
    @Test
    void commitsAbortsAndIsFenced(Clients clients) throws Exception {
        clients.createTopic("old-client", 1);
        assertThat(Program.of("kafka-3.9", "io.flotilla.programs.OldTransactions")
                        .and(clients.bootstrap(), "old-client")
                        .run()
                        .orFail()
                        .lines())
                .containsExactly(
                        "version 3.9.1",
                        "read committed",
                        "the first producer is fenced",
                        "read with offsets",
                        "read last",
                        "offset 1");
    }
}
