package io.flotilla.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Event.Assigned;
import io.flotilla.check.Event.CommitAcknowledged;
import io.flotilla.check.Event.CommitFetched;
import io.flotilla.check.Event.CommitInvoked;
import io.flotilla.check.Event.DeletionAllowed;
import io.flotilla.check.Event.JoinInvoked;
import io.flotilla.check.Violation.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the checker makes of consumer groups. */
class GroupCheckTest extends HistoryFixture {
    private static final long NEVER_SINCE = 0;
    private static final long NOW = Long.MAX_VALUE;

    @Test
    void findsAGroupOffsetThatGoesBack() {
        for (long offset : List.of(2, -1, 0)) {
            History each = new History(() -> 0);
            each.add(new CommitInvoked("g", P, 0));
            each.add(new CommitAcknowledged("g", P, 0, NEVER_SINCE));
            each.add(new CommitInvoked("g", P, 2));
            each.add(new CommitAcknowledged("g", P, 2, NEVER_SINCE));
            each.add(new CommitInvoked("g", P, 3));
            each.add(new CommitAcknowledged("g", P, 3, NEVER_SINCE));
            each.add(new CommitFetched("g", P, offset, NOW));
            assertThat(Checker.check(each)).extracting(Violation::kind).containsExactly(Kind.GROUP_OFFSET_WENT_BACK);
        }
    }

    @Test
    void aCommitWithoutAnAnswerMayArriveLate() {
        add(new CommitInvoked("g", P, 2));
        add(new CommitInvoked("g", P, 3), new CommitAcknowledged("g", P, 3, history.mark()));
        add(new CommitFetched("g", P, 2, history.mark()));
        assertThat(Checker.check(history)).isEmpty();
    }

    @Test
    void findsACommitOfAMemberThatWasReplaced() {
        add(new CommitInvoked("g", P, 3), new CommitAcknowledged("g", P, 3, history.mark()));
        add(new CommitInvoked("g", P, 2), new CommitAcknowledged("g", P, 2, history.mark()));
        only(Kind.GROUP_OFFSET_WENT_BACK);
    }

    @Test
    void findsAPartitionWithTwoOwners() {
        add(new Assigned("g", P, 1, "m"), new Assigned("g", P, 1, "m"), new Assigned("g", P, 2, "n"));
        add(new Assigned("h", P, 1, "n"));
        assertThat(Checker.check(history)).isEmpty();
        add(new Assigned("g", P, 2, "m"));
        only(Kind.TWO_OWNERS);
    }

    @Test
    void findsAGroupOffsetThatNobodyCommitted() {
        add(new CommitInvoked("g", P, 3), new CommitFetched("g", P, 4, history.mark()));
        only(Kind.GROUP_OFFSET_INVENTED);
    }

    @Test
    void findsAStartOfAGroupThatNobodyHasJoined() {
        add(new JoinInvoked("other"), new CommitFetched("g", P, 0, history.mark()), new JoinInvoked("g"));
        only(Kind.GROUP_OFFSET_INVENTED);
    }

    @Test
    void findsAStartBeforeARecordThatIsOlderThanTheGroup() {
        sent("a", "a0", 0);
        add(new JoinInvoked("g"), new CommitFetched("g", P, 0, history.mark()));
        ends(0, "a0");
        only(Kind.GROUP_OFFSET_INVENTED);
    }

    @Test
    void anEmptyPartitionStartsAtItsFirstRecordAndNowhereElse() {
        add(new JoinInvoked("g"));
        sent("a", "a0", 0);
        add(new JoinInvoked("g"), new CommitFetched("g", P, 0, history.mark()));
        ends(0, "a0");
        assertThat(Checker.check(history)).isEmpty();
        add(new CommitFetched("g", P, 1, history.mark()));
        only(Kind.GROUP_OFFSET_INVENTED);
    }

    @Test
    void aPartitionWhoseRecordsWereDeletedStartsAfterThem() {
        sent("a", "a0", 0);
        add(new DeletionAllowed(P, 1), new JoinInvoked("g"));
        sent("a", "a1", 1);
        add(new CommitFetched("g", P, 1, history.mark()));
        ends(1, "a1");
        assertThat(Checker.check(history)).isEmpty();
        add(new CommitFetched("g", P, 2, history.mark()));
        only(Kind.GROUP_OFFSET_INVENTED);
    }

    @Test
    void findsAStartThatReplacesACommit() {
        add(new JoinInvoked("g"), new CommitInvoked("g", P, 3), new CommitAcknowledged("g", P, 3, history.mark()));
        add(new CommitFetched("g", P, 0, history.mark()));
        only(Kind.GROUP_OFFSET_WENT_BACK);
    }

    @Test
    void aGroupMayHaveNoOffsetOrCommitZero() {
        add(new CommitFetched("g", P, -1, history.mark()));
        add(new CommitInvoked("g", P, 0), new CommitFetched("g", P, 0, history.mark()));
        assertThat(Checker.check(history)).isEmpty();
    }
}
