package io.flotilla.broker.replica.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.LoggedLines;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.env.LogBursts;
import io.flotilla.raft.host.ElectionCause;
import io.flotilla.raft.host.ElectionCause.Kind;
import org.junit.jupiter.api.Test;

class ElectionLogTest {

    private static final ElectionCause SILENT = new ElectionCause(Kind.LEADER_SILENT, 2, "");
    private static final ElectionCause STOPPING = new ElectionCause(Kind.HAND_OVER, 3, "it is stopping");

    private final TestLoop clock = new TestLoop();
    private final LogBursts bursts = new LogBursts(clock);
    private final ElectionLog elections = new ElectionLog(bursts);

    @Test
    void tenThousandElectionsAreASummaryAndALaterOneGetsItsLine() {
        try (LoggedLines log = new LoggedLines(ElectionLog.class)) {
            for (int partition = 0; partition < 10_000; partition++) {
                elections.won("orders-" + partition, 1, 0, SILENT);
            }
            elections.won("__cluster_metadata-0", 4, 9, SILENT);
            elections.won("other-0", 2, 7, STOPPING);
            clock.advance(30_000);
            bursts.summarize();
            elections.won("orders-1", 2, 0, SILENT);

            assertThat(log.lines())
                    .containsExactly(
                            "orders-0: leader in term 1 from offset 0, because broker 2 went silent",
                            "orders-1: leader in term 1 from offset 0, because broker 2 went silent",
                            "orders-2: leader in term 1 from offset 0, because broker 2 went silent",
                            "__cluster_metadata-0: leader in term 4 from offset 9, because broker 2 went silent",
                            "other-0: leader in term 2 from offset 7, because broker 3 handed over: it is stopping",
                            "This broker became the leader of 9997 more partitions, because broker 2 went silent; DEBUG lists them",
                            "orders-1: leader in term 2 from offset 0, because broker 2 went silent");
        }
    }

    @Test
    void aSteadyTrickleIsOneBurstAndAStopLosesNoCount() {
        try (LoggedLines log = new LoggedLines(ElectionLog.class)) {
            for (int partition = 0; partition < 25; partition++) {
                elections.lost("orders-" + partition, 2, STOPPING);
                clock.advance(1_000);
                bursts.summarize();
            }
            bursts.flush();

            assertThat(log.lines())
                    .hasSize(6)
                    .endsWith(
                            "This broker stopped leading 10 more partitions, because broker 3 handed over; DEBUG lists them",
                            "This broker stopped leading 10 more partitions, because broker 3 handed over; DEBUG lists them",
                            "This broker stopped leading 2 more partitions, because broker 3 handed over; DEBUG lists them");
        }
    }
}
