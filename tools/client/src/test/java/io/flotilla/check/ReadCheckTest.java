package io.flotilla.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Event.Polled;
import io.flotilla.check.Event.Positioned;
import io.flotilla.check.Event.Read;
import io.flotilla.check.Event.Unassigned;
import io.flotilla.check.Violation.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the checker makes of consumers and what they read. */
class ReadCheckTest extends HistoryFixture {
    @Test
    void findsASkippedRead() {
        fine();
        add(new Positioned("s", P, 0), polled("s", 0, "a0"));
        add(new Polled("s", P, List.of(new Read(2, "a2"), new Read(3, "a3")), 4, -1));
        end();
        assertThat(only(Kind.SKIPPED_READ).text()).contains("a1 at 1");
    }

    @Test
    void findsAPositionThatStepsOverRecords() {
        fine();
        add(new Positioned("s", P, 0), new Polled("s", P, List.of(), 3, -1));
        end();
        only(Kind.SKIPPED_READ);
    }

    @Test
    void findsARecordReadAgain() {
        fine();
        add(new Positioned("s", P, 0), polled("s", 0, "a0", "a1"), polled("s", 1, "a1"));
        end();
        only(Kind.NON_MONOTONIC_READ);
    }

    @Test
    void findsAPositionThatGoesBack() {
        fine();
        add(new Positioned("s", P, 0), polled("s", 0, "a0", "a1"), new Polled("s", P, List.of(), 1, -1));
        end();
        only(Kind.NON_MONOTONIC_READ);
    }

    @Test
    void aConsumerMayReadAgainWhatItSeeksOrIsGivenAgain() {
        fine();
        add(new Positioned("r", P, 1), polled("r", 1, "a1"), new Unassigned("r", P), new Positioned("r", P, 0));
        add(polled("r", 0, "a0"));
        end();
        assertThat(Checker.check(history)).isEmpty();
    }

    @Test
    void findsAFetchBeyondTheHighWatermark() {
        fine();
        add(new Positioned("s", P, 0), new Polled("s", P, List.of(new Read(0, "a0"), new Read(1, "a1")), 2, 1));
        end();
        only(Kind.BEYOND_HIGH_WATERMARK);
    }
}
