package io.flotilla.check;

import static io.flotilla.check.Event.Visibility.ABORTED;
import static io.flotilla.check.Event.Visibility.UNSTABLE;
import static io.flotilla.check.Event.Visibility.VISIBLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Event.Bound;
import io.flotilla.check.Event.Healed;
import io.flotilla.check.Event.Keyed;
import io.flotilla.check.Event.Polled;
import io.flotilla.check.Event.Positioned;
import io.flotilla.check.Event.ProducerInitialized;
import io.flotilla.check.Event.ReplicaLog;
import io.flotilla.check.Event.Source;
import io.flotilla.check.Event.Stored;
import io.flotilla.check.Event.TransactionBegun;
import io.flotilla.check.Event.TransactionCommitAnswered;
import io.flotilla.check.Event.TransactionCommitInvoked;
import io.flotilla.check.Event.Visibility;
import io.flotilla.check.Violation.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TransactionCheckTest extends TransactionFixture {
    private void writeBoth() {
        begin("x");
        write("x", P, "p", 0);
        write("x", Q, "q", 0);
    }

    private void ends(Visibility inP, Visibility inQ) {
        holds("1", P, stored(0, "p", inP));
        holds("1", Q, stored(0, "q", inQ));
    }

    private void consumerSkipsP() {
        add(new Positioned("r", P, 0), new Polled("r", P, List.of(), 2, -1));
    }

    @Test
    void aCommittedTransactionIsRead() {
        writeBoth();
        commit("x");
        add(new Positioned("r", P, 0), polled("r", 0, "p"), new Healed());
        ends(VISIBLE, VISIBLE);
        assertThat(kinds()).isEmpty();
    }

    @Test
    void anAbortedTransactionIsSkipped() {
        writeBoth();
        consumerSkipsP();
        ends(ABORTED, ABORTED);
        assertThat(kinds()).isEmpty();
    }

    @Test
    void aConsumerReadsAnAbortedRecord() {
        writeBoth();
        add(new Positioned("r", P, 0), polled("r", 0, "p"));
        ends(ABORTED, ABORTED);
        assertThat(only(Kind.ABORTED_READ).text()).contains("p of transaction x");
    }

    @Test
    void aReplicaWouldDeliverARecordWhoseCommitWasRefused() {
        writeBoth();
        add(new TransactionCommitInvoked("x"), new TransactionCommitAnswered("x", false));
        ends(ABORTED, VISIBLE);
        assertThat(only(Kind.ABORTED_READ).partition()).isEqualTo(Q);
    }

    @ParameterizedTest
    @EnumSource(names = {"VISIBLE", "ABORTED"})
    void anUnansweredCommitMayEndEitherWay(Visibility both) {
        writeBoth();
        add(new TransactionCommitInvoked("x"));
        ends(both, both);
        assertThat(kinds()).isEmpty();
    }

    @Test
    void anUnansweredCommitMustNotEndBothWays() {
        writeBoth();
        add(new TransactionCommitInvoked("x"));
        ends(VISIBLE, ABORTED);
        assertThat(only(Kind.TORN_TRANSACTION).partition()).isEqualTo(Q);
    }

    @Test
    void anAcknowledgedCommitIsAborted() {
        writeBoth();
        commit("x");
        ends(ABORTED, ABORTED);
        assertThat(kinds()).containsExactly(Kind.LOST_COMMIT, Kind.LOST_COMMIT);
    }

    @Test
    void aConsumerSkipsACommittedRecord() {
        writeBoth();
        commit("x");
        consumerSkipsP();
        ends(VISIBLE, VISIBLE);
        only(Kind.SKIPPED_READ);
    }

    @Test
    void aDelayedEndTxnMayTearAnExposedTransaction() {
        add(new TransactionBegun("x", "a", true));
        write("x", P, "p", 0);
        write("x", Q, "q", 0);
        commit("x");
        ends(ABORTED, VISIBLE);
        assertThat(kinds()).isEmpty();
    }

    @Test
    void aRecordOfAnExposedTransactionStillHasOneOutcome() {
        add(new TransactionBegun("x", "a", true));
        write("x", P, "p", 0);
        add(new Positioned("r", P, 0), polled("r", 0, "p"));
        holds("1", P, stored(0, "p", ABORTED));
        only(Kind.TORN_TRANSACTION);
    }

    @Test
    void aFencedProducerCommits() {
        add(new ProducerInitialized("id", "a", history.mark()));
        writeBoth();
        add(new ProducerInitialized("id", "b", history.mark()));
        commit("x");
        ends(VISIBLE, VISIBLE);
        assertThat(kinds()).containsOnly(Kind.ZOMBIE_COMMIT);
    }

    @Test
    void ofTwoOverlappingInitializationsEitherMayWin() {
        long since = history.mark();
        add(new ProducerInitialized("id", "a", since), new ProducerInitialized("id", "b", since));
        add(new ProducerInitialized("other", "c", history.mark()));
        writeBoth();
        commit("x");
        ends(VISIBLE, VISIBLE);
        assertThat(kinds()).isEmpty();
    }

    @Test
    void theStableOffsetStandsStill() {
        writeBoth();
        add(new Healed());
        ends(ABORTED, UNSTABLE);
        assertThat(only(Kind.STABLE_OFFSET_STUCK).partition()).isEqualTo(Q);
    }

    @Test
    void theStableOffsetGoesBack() {
        writeBoth();
        told(Source.CURRENT, Bound.LAST_STABLE_OFFSET, 2);
        told(Source.CURRENT, Bound.LAST_STABLE_OFFSET, 0);
        ends(ABORTED, ABORTED);
        only(Kind.BOUND_WENT_BACK);
    }

    /** A committed value at offset 0, and an aborted one for the same key at offset 2. */
    private void abortAnUpdate() {
        begin("x");
        add(new Keyed(P, "old", "k", false));
        write("x", P, "old", 0);
        commit("x");
        begin("y");
        add(new Keyed(P, "new", "k", false));
        write("y", P, "new", 2);
    }

    private void compacted(String replica, Stored... records) {
        add(new ReplicaLog(replica, P, 0, 4, List.of(records)));
    }

    @Test
    void compactionRemovesAnAbortedRecordFromOneReplicaFirst() {
        abortAnUpdate();
        Stored old = new Stored(0, 1, "old", 0, "k", false);
        compacted("1", old, new Stored(2, 1, "new", 2, "k", false, ABORTED));
        compacted("2", old);
        assertThat(kinds()).isEmpty();
    }

    @Test
    void anAbortedRecordMustNotReplaceACommittedOne() {
        abortAnUpdate();
        compacted("1");
        assertThat(kinds()).contains(Kind.LOST_WRITE);
    }
}
