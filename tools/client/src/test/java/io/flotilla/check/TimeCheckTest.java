package io.flotilla.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Event.DeletionAllowed;
import io.flotilla.check.Event.FoundByTime;
import io.flotilla.check.Event.ReplicaLog;
import io.flotilla.check.Event.SendAcknowledged;
import io.flotilla.check.Event.SendInvoked;
import io.flotilla.check.Event.Stored;
import io.flotilla.check.Event.Timed;
import io.flotilla.check.Event.YoungestTold;
import io.flotilla.check.Violation.Kind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the checker makes of answers to those who look for records by their time. */
class TimeCheckTest {
    private static final Partition P = new Partition("t", 0);
    private static final long[] TIMESTAMPS = {20, 10, 40, 30};

    private final History history = new History(() -> 7);

    private List<Kind> kindsWith(Event answer) {
        return kindsWith(answer, 0);
    }

    /** All records are acknowledged before the answer, and in the end the log has those from an offset on. */
    private List<Kind> kindsWith(Event answer, int logStart) {
        List<Stored> records = new ArrayList<>();
        for (int i = 0; i < TIMESTAMPS.length; i++) {
            history.add(new SendInvoked("producer", P, "r" + i));
            history.add(new Timed(P, "r" + i, TIMESTAMPS[i]));
            history.add(new SendAcknowledged("producer", P, "r" + i, i));
            records.add(new Stored(i, 1, "r" + i, i));
        }
        history.add(answer);
        history.add(new ReplicaLog("1", P, logStart, records.size(), records.subList(logStart, records.size())));
        return Checker.check(history).stream().map(Violation::kind).toList();
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 20", "20, 0, 20", "21, 2, 40", "40, 2, 40", "41, -1, -1"})
    void theFirstRecordThatIsNoOlderIsRight(long wanted, long offset, long timestamp) {
        assertThat(kindsWith(new FoundByTime(P, wanted, offset, timestamp, Long.MAX_VALUE)))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "10, 1, 10, one before it is no older either",
        "21, -1, -1, there is one",
        "21, 3, 30, one before it is no older either",
        "25, 0, 20, it is older",
        "21, 2, 41, it is not as old as was said"
    })
    void findsAnAnswerOfAnotherRecord(long wanted, long offset, long timestamp, String why) {
        assertThat(kindsWith(new FoundByTime(P, wanted, offset, timestamp, Long.MAX_VALUE)))
                .as(why)
                .containsOnly(Kind.WRONG_TIME);
    }

    @Test
    void findsAnAnswerThatDoesNotTellOfTheYoungest() {
        assertThat(kindsWith(new YoungestTold(P, 3, 30, Long.MAX_VALUE))).containsExactly(Kind.WRONG_TIME);
    }

    @Test
    void whatWasAcknowledgedAfterTheQuestionNeedNotBeFound() {
        assertThat(kindsWith(new FoundByTime(P, 10, -1, -1, 0))).isEmpty();
    }

    @Test
    void whatIsDeletedNeedNotBeFound() {
        history.add(new DeletionAllowed(P, 3));
        assertThat(kindsWith(new FoundByTime(P, 10, 3, 30, Long.MAX_VALUE), 3)).isEmpty();
    }
}
