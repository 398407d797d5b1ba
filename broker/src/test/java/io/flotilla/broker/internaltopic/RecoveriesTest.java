package io.flotilla.broker.internaltopic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A position in a partition with three replicas carries term 1, and its coordinator has restarted since. */
class RecoveriesTest {
    private static final long STORED_MS = 1_000;

    /** The lowest term that a restarted group can choose after term 1. */
    private static final int AFTER_RESTART = 19;

    private final RecoveredLog log = new RecoveredLog(List.of(1, 2, 3));

    @Test
    void aHandoverThatTheCoordinatorHadNotHeardOfEndsNoHistory() {
        log.elect(2, 9);
        log.elect(AFTER_RESTART + 1, 22);
        assertThat(endOfHistory()).isEqualTo(22);
    }

    @Test
    void aRestartEndsTheHistory() {
        log.elect(AFTER_RESTART, 9);
        log.elect(AFTER_RESTART + 1, 22);
        assertThat(endOfHistory()).isEqualTo(9);
    }

    private long endOfHistory() {
        Recoveries recoveries = log.recoveries(STORED_MS);
        Recoveries.Check check =
                recoveries.check(log.id, new PositionTerm.Led(1), STORED_MS, new PositionTerm.Led(log.term()));
        return recoveries.ends(List.of(check)).join().get(check);
    }
}
