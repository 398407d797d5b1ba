package io.flotilla.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Event.DeletionAllowed;
import io.flotilla.check.Event.Positioned;
import io.flotilla.check.Event.SendAcknowledged;
import io.flotilla.check.Event.SendIndeterminate;
import io.flotilla.check.Event.SendInvoked;
import io.flotilla.check.Event.SendKept;
import io.flotilla.check.Event.TopicDeleted;
import io.flotilla.check.Violation.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the checker makes of records that were sent, and of where they are in the end. */
class WriteCheckTest extends HistoryFixture {
    @Test
    void anUnansweredSendMayBeKeptOrNot() {
        fine();
        add(new SendInvoked("c", P, "kept"), new SendInvoked("d", P, "not"));
        replica("1", 0, "a0", "a1", "a2", "a3", "kept");
        assertThat(Checker.check(history)).isEmpty();
    }

    @Test
    void findsALostWrite() {
        fine();
        sent("b", "b1", 4);
        end();
        Violation found = only(Kind.LOST_WRITE);
        assertThat(found.text()).contains("b1 at 4");
        assertThat(found.toString()).contains("LOST_WRITE in t-0", "SendAcknowledged", "7 ms");
    }

    @Test
    void findsALostWriteWhereNoReplicaIsLeft() {
        sent("a", "a0", 0);
        only(Kind.LOST_WRITE);
    }

    @Test
    void findsALostWriteThatWasSaidToBeKeptSomewhere() {
        fine();
        add(new SendInvoked("b", P, "b1"), new SendKept("b", P, "b1"));
        replica("1", 0, "a0", "a1", "a2", "a3", "b1");
        assertThat(Checker.check(history)).isEmpty();
        end();
        assertThat(only(Kind.LOST_WRITE).text()).contains("b1: said to be kept");
    }

    @Test
    void findsALogStartThatNobodyMoved() {
        fine();
        ends(2, "a2", "a3");
        assertThat(kinds()).containsOnly(Kind.LOST_WRITE, Kind.UNCOMMITTED_READ);
    }

    @Test
    void deletedRecordsMayBeGoneButNotOthers() {
        fine();
        add(new DeletionAllowed(P, 2));
        ends(2, "a2", "a3");
        assertThat(Checker.check(history)).isEmpty();
        ends(3, "a3");
        assertThat(kinds()).containsOnly(Kind.UNCOMMITTED_READ);
    }

    @ParameterizedTest
    @CsvSource({"a1, DUPLICATE", "b0, FAILED_WRITE_STORED", "out of the blue, INVENTED_RECORD"})
    void findsWhatShouldNotBeInTheLog(String record, Kind kind) {
        fine();
        ends(0, "a0", "a1", "a2", "a3", record);
        only(kind);
    }

    @Test
    void findsAWriteAcknowledgedTwice() {
        fine();
        add(new SendAcknowledged("a", P, "a1", 2));
        end();
        assertThat(kinds()).contains(Kind.DUPLICATE);
    }

    @Test
    void findsADuplicateThatOnlyReadersSaw() {
        fine();
        sent("a", "a4", 4);
        sent("a", "a5", 6);
        add(polled("r", 4, "a4", "a4", "a5"), new DeletionAllowed(P, 7));
        ends(7);
        only(Kind.DUPLICATE);
    }

    @Test
    void findsAnInventedRecordThatWasRead() {
        fine();
        add(polled("r", 4, "out of the blue"));
        end();
        only(Kind.INVENTED_RECORD);
    }

    @Test
    void findsReorderedSends() {
        add(new SendInvoked("a", P, "a0"), new SendInvoked("a", P, "a1"), new SendInvoked("b", P, "b0"));
        ends(0, "b0", "a1", "a0");
        only(Kind.REORDERED_SENDS);
    }

    @Test
    void findsReorderedSendsThatAreGone() {
        add(new SendInvoked("a", P, "a0"), new SendInvoked("a", P, "a1"), new DeletionAllowed(P, 2));
        add(new SendAcknowledged("a", P, "a0", 1), new SendAcknowledged("a", P, "a1", 0));
        ends(2);
        only(Kind.REORDERED_SENDS);
    }

    @Test
    void findsAnUncommittedRead() {
        fine();
        add(new SendInvoked("b", P, "b1"), new SendIndeterminate("b", P, "b1", "timeout"), polled("r", 4, "b1"));
        end();
        only(Kind.UNCOMMITTED_READ);
    }

    @Test
    void findsAnOffsetThatDoesNotHoldWhatWasAcknowledgedThere() {
        add(new SendInvoked("a", P, "a0"), new SendInvoked("b", P, "b0"));
        add(new SendAcknowledged("a", P, "a0", 0), new SendAcknowledged("b", P, "b0", 0));
        ends(0, "a0", "b0");
        only(Kind.INCONSISTENT_OFFSET);
    }

    @Test
    void findsTwoReadersThatSawDifferentRecords() {
        add(new SendInvoked("a", P, "a0"), new SendInvoked("b", P, "b0"), new TopicDeleted("t"));
        add(new Positioned("r", P, 0), polled("r", 0, "a0"));
        add(new Positioned("s", P, 0), polled("s", 0, "b0"));
        only(Kind.INCONSISTENT_OFFSET);
    }
}
