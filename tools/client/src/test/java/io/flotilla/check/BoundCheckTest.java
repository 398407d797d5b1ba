package io.flotilla.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Event.Bound;
import io.flotilla.check.Event.BoundTold;
import io.flotilla.check.Event.DeletionAllowed;
import io.flotilla.check.Event.Denied;
import io.flotilla.check.Event.Source;
import io.flotilla.check.Violation.Kind;
import org.junit.jupiter.api.Test;

/** What the checker makes of where a partition is said to begin and end, and of data that is said not to be there. */
class BoundCheckTest extends HistoryFixture {
    @Test
    void findsAHighWatermarkThatNeverWas() {
        fine();
        told(Source.replica("2"), Bound.HIGH_WATERMARK, 5);
        end();
        only(Kind.BEYOND_HIGH_WATERMARK);
    }

    @Test
    void findsBoundsThatGoBack() {
        add(new DeletionAllowed(P, 2));
        for (Bound bound : Bound.values()) {
            told(Source.replica("1"), bound, 2);
            told(Source.replica("2"), bound, 1);
            told(Source.replica("1"), bound, 1);
        }
        ends(2);
        assertThat(kinds()).containsExactly(Kind.BOUND_WENT_BACK, Kind.BOUND_WENT_BACK, Kind.BOUND_WENT_BACK);
    }

    @Test
    void answersToRequestsAtTheSameTimeMayCrossEachOther() {
        fine();
        long since = history.mark();
        add(new BoundTold(Source.CURRENT, P, Bound.LAST_STABLE_OFFSET, 4, since));
        add(new BoundTold(Source.CURRENT, P, Bound.LAST_STABLE_OFFSET, 3, since));
        end();
        assertThat(Checker.check(history)).isEmpty();
    }

    @Test
    void findsAnEndBelowAcknowledgedData() {
        sent("a", "a0", 0);
        add(new BoundTold(Source.CURRENT, P, Bound.HIGH_WATERMARK, 0, history.mark()));
        ends(0, "a0");
        only(Kind.DATA_DENIED);
    }

    @Test
    void aReplicaMayNotKnowYetWhatWasAcknowledged() {
        sent("a", "a0", 0);
        add(new BoundTold(Source.replica("2"), P, Bound.HIGH_WATERMARK, 0, history.mark()));
        ends(0, "a0");
        assertThat(Checker.check(history)).isEmpty();
    }

    @Test
    void findsALogStartBehindData() {
        fine();
        told(Source.replica("2"), Bound.LOG_START, 2);
        end();
        only(Kind.DATA_DENIED);
    }

    @Test
    void findsDataDeniedBeforeItWasDeleted() {
        fine();
        add(new Denied("r", P, 1, "OFFSET_OUT_OF_RANGE", history.mark()));
        told(Source.CURRENT, Bound.LOG_START, 2);
        add(new DeletionAllowed(P, 2));
        ends(2, "a2", "a3");
        assertThat(kinds()).containsExactly(Kind.DATA_DENIED, Kind.DATA_DENIED);
    }

    @Test
    void findsAnOffsetCalledOutOfRangeThatExists() {
        fine();
        add(new Denied("r", P, 4, "OFFSET_OUT_OF_RANGE", history.mark()));
        end();
        only(Kind.DATA_DENIED);
    }

    @Test
    void findsAPartitionCalledUnknownThatExists() {
        fine();
        add(new Denied("r", P, -1, "UNKNOWN_TOPIC_OR_PARTITION", history.mark()));
        end();
        only(Kind.DATA_DENIED);
    }

    @Test
    void dataMayBeDeniedThatIsNotThere() {
        add(new Denied("r", P, -1, "UNKNOWN_TOPIC_OR_PARTITION", history.mark()));
        fine();
        add(new Denied("r", P, 5, "OFFSET_OUT_OF_RANGE", history.mark()));
        add(new DeletionAllowed(P, 2), new Denied("r", P, 1, "OFFSET_OUT_OF_RANGE", history.mark()));
        ends(2, "a2", "a3");
        assertThat(Checker.check(history)).isEmpty();
    }
}
