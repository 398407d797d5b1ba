package io.flotilla.sim.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.world.Excuse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AuditTest {
    private static final Partition INPUT = Ledger.ENTRIES.get(0);

    private final History history = new History(() -> 0);
    private final Map<String, Partition> read = new TreeMap<>(
            Map.of("debit", INPUT, "credit", INPUT, "p<debit", Ledger.RESULTS, "p<credit", Ledger.RESULTS));
    private final Consumed consumed = new Consumed();

    @BeforeEach
    void commitATransfer() {
        consumed.worked.addAll(List.of("p<debit", "p<credit"));
        consumed.reported.addAll(List.of("debit", "credit"));
        history.add(new Event.Enlisted("t", INPUT, "debit"));
        history.add(new Event.Enlisted("t", INPUT, "credit"));
        history.add(new Event.TransactionCommitAnswered("t", true));
    }

    @Test
    void repeatedWorkPasses() {
        read.put("q<debit", Ledger.RESULTS);
        consumed.worked.add("q<debit");
        assertThat(violations(Loss.NONE)).isEmpty();
    }

    @Test
    void noLossExcusesASkippedInputOrADroppedJob() {
        read.remove("p<debit");
        consumed.worked.remove("p<credit");
        assertThat(violations(new Loss(0, 3, true, false)))
                .containsExactly("input debit lacks its result", "the queue has dropped job p<credit");
    }

    @Test
    void aLossOfOutputExcusesOnlyInputThatWasProcessed() {
        read.remove("p<debit");
        read.remove("p<credit");
        history.add(new Event.Enlisted("p", Ledger.RESULTS, "p<debit"));
        assertThat(violations(new Loss(0, 9, true, true))).containsExactly("input credit lacks its result");
    }

    @Test
    void noLossExcusesASkippedBacklog() {
        consumed.reported.remove("debit");
        assertThat(violations(new Loss(0, 3, true, false))).containsExactly("the lagging group has skipped debit");
    }

    @Test
    void onlyALossExcusesARepeatOfAFinishedJob() {
        consumed.repeated.add("p<debit");
        assertThat(violations(new Loss(0, 3))).isEmpty();
        assertThat(violations(Loss.NONE)).containsExactly("the queue has repeated the finished job p<debit");
    }

    @Test
    void halfATransactionNeedsALossThatSplitsIt() {
        read.remove("credit");
        assertThat(violations(new Loss(0, 3, true, false))).isEmpty();
        assertThat(violations(new Loss(0, 3))).containsExactly("entries-0 shows half of t");
        assertThat(violations(new Loss(3, 4, true, false))).containsExactly("entries-0 shows half of t");
    }

    @Test
    void aCutAllowsNoRepeatedResult() {
        history.add(new Event.Enlisted("p", Ledger.RESULTS, "p<debit"));
        history.add(new Event.Enlisted("q", Ledger.RESULTS, "q<debit"));
        assertThat(violations(Loss.atCut(0, 9))).isEmpty();
        read.put("q<debit", Ledger.RESULTS);
        consumed.worked.add("q<debit");
        assertThat(violations(Loss.atCut(0, 9))).containsExactly("input debit was processed twice");
    }

    @Test
    void onlyACutKeepsATransactionWholeBetweenPartitions() {
        history.add(new Event.Enlisted("t", Ledger.ENTRIES.get(1), "other half"));
        assertThat(violations(new Loss(0, 9))).isEmpty();
        assertThat(violations(Loss.atCut(0, 9))).containsExactly("t is split");
    }

    @Test
    void aLossExcusesNoLaterRecord() {
        history.add(new Event.SendInvoked("clerk", Ledger.NOTES, "note"));
        history.add(new Event.SendKept("clerk", Ledger.NOTES, "note"));
        read.clear();
        assertThat(violations(new Loss(0, 3))).containsExactly("notes-0 lacks note, which was acknowledged");
    }

    @Test
    void aLossExcusesOnlyWhatTheSurvivorLacked() {
        history.add(new Event.SendInvoked("clerk", Ledger.NOTES, "note"));
        history.add(new Event.SendAcknowledged("clerk", Ledger.NOTES, "note", 7));
        assertThat(violations(Loss.ofFailover(Map.of(Ledger.NOTES, 7L), 9))).isEmpty();
        assertThat(violations(Loss.ofFailover(Map.of(Ledger.NOTES, 8L), 9)))
                .containsExactly("notes-0 lacks note, which was acknowledged");
    }

    @Test
    void anIntactPartitionSplitsNoTransactionAndLosesNoResult() {
        read.remove("credit");
        read.remove("p<debit");
        history.add(new Event.Enlisted("p", Ledger.RESULTS, "p<debit"));
        assertThat(violations(Loss.ofForcedRecovery(Map.of(), 9))).isEmpty();
        Map<Partition, Long> intact = Map.of(INPUT, Loss.EVERYTHING, Ledger.RESULTS, Loss.EVERYTHING);
        assertThat(violations(Loss.ofForcedRecovery(intact, 9)))
                .containsExactly("entries-0 shows half of t", "input debit lacks its result");
    }

    @Test
    void groupsMaySkipAnUnacknowledgedTransactionOnlyIfItsMarkerMayBeLost() {
        history.add(new Event.Enlisted("u", INPUT, "undecided"));
        history.add(new Event.SendAcknowledged("teller", INPUT, "undecided", 5));
        read.put("undecided", INPUT);
        Audit audit = new Audit(history);
        assertThat(audit.violations(read, consumed, Loss.ofForcedRecovery(Map.of(INPUT, 5L), 9)))
                .isEmpty();
        assertThat(audit.excuses()).containsExactly(Excuse.LOST_ABORT);
        assertThat(violations(Loss.ofForcedRecovery(Map.of(INPUT, 6L), 9)))
                .containsExactly("input undecided lacks its result", "the lagging group has skipped undecided");
    }

    private List<String> violations(Loss loss) {
        return new Audit(history).violations(read, consumed, loss);
    }
}
