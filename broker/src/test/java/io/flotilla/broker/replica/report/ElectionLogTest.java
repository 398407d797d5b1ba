package io.flotilla.broker.replica.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.LoggedLines;
import org.junit.jupiter.api.Test;

class ElectionLogTest {
    @Test
    void tenThousandElectionsAreASummaryAndALaterOneGetsItsLine() {
        ElectionLog elections = new ElectionLog();
        try (LoggedLines log = new LoggedLines("io.flotilla.broker.replica.ElectionLog")) {
            for (int partition = 0; partition < 10_000; partition++) {
                elections.won("orders-" + partition, 1, 0);
            }
            elections.summarize();
            elections.lost("orders-0", 2);
            elections.summarize();
            elections.summarize();
            elections.lost("orders-1", 2);

            assertThat(log.lines())
                    .hasSize(ElectionLog.MAX_LINES + 3)
                    .startsWith("orders-0: leader in term 1 from offset 0")
                    .endsWith(
                            "This broker became the leader of 9980 more partitions and stopped leading 0; DEBUG lists them",
                            "This broker became the leader of 0 more partitions and stopped leading 1; DEBUG lists them",
                            "orders-1: no longer the leader, term 2");
        }
    }
}
