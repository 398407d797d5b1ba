package io.flotilla.broker.txn;

import static io.flotilla.wire.frame.ErrorCode.CONCURRENT_TRANSACTIONS;
import static io.flotilla.wire.frame.ErrorCode.NONE;
import static io.flotilla.wire.frame.ErrorCode.TRANSACTION_ABORTABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a partition may take a transaction's first batch, and what the next coordinator makes of that. */
class AdmissionsTest extends CoordinatorFixture {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFirstPartitionNeedsBothTheMarkersAndItsReservation(boolean markersFirst) {
        ProducerEpoch producer = prepareCommit(true);
        log.holdCommits = true;
        CompletableFuture<TxnResult> add = admit(producer, B, true);
        List<Runnable> steps = List.of(log::commit, this::writeMarkers);

        steps.get(markersFirst ? 1 : 0).run();
        assertThat(add).isNotDone();
        steps.get(markersFirst ? 0 : 1).run();
        assertThat(add).isCompletedWithValue(TxnResult.ok(producer));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aSuccessorEndsATransactionOfWhichItHasOnlyTheReservation(boolean v2, boolean commit) {
        ProducerEpoch producer = beginUncommitted(v2);
        failOver();

        CompletableFuture<TxnResult> end = submit(machine -> machine.end(ID, producer, commit, v2));
        assertThat(end).isNotDone();
        writeMarkers();

        assertThat(end).isCompletedWithValueMatching(result -> result.error() == NONE);
        assertThat(lastSent().marker().commit()).isEqualTo(commit);
        assertThat(lastSent().partitions()).containsExactly(A, B);
    }

    @Test
    void aSuccessorKeepsAnInheritedReservationUntilTheTransactionTimesOut() {
        ProducerEpoch producer = beginUncommitted(true);
        failOver();
        CompletableFuture<TxnResult> add = admit(producer, new TxnPartition("c", 0), true);
        loop.advance(4_000);
        assertThat(add).isCompletedWithValue(TxnResult.failed(CONCURRENT_TRANSACTIONS));
        writeMarkers();
        assertThat(outcome(producer, B)).isEqualTo(TransactionOutcome.IN_PROGRESS);

        loop.advance(2 * TIMEOUT_MS);
        assertThat(lastSent().marker().commit()).isFalse();
        assertThat(lastSent().partitions()).contains(B);
    }

    @Test
    void noBatchEntersWhileASuccessorCouldRepeatMarkersWithItsEpoch() {
        ProducerEpoch producer = beginUncommitted(false);
        CompletableFuture<List<ErrorCode>> verified = verify(producer, B, log.term());
        CompletableFuture<TxnResult> upgraded = admit(producer, A, true);
        assertThat(verified).isNotDone();
        assertThat(upgraded).isNotDone();

        log.commit();
        assertThat(verified).isCompletedWithValue(List.of(NONE));
        assertThat(upgraded).isCompletedWithValue(TxnResult.ok(producer));
    }

    @Test
    void aPartitionOfTheLastCommitIsAdmittedAtOnceAndASuccessorSendsItAMarker() {
        ProducerEpoch producer = end(begin(true), true, true).producer();
        add(producer, B, true);
        log.holdCommits = true;
        assertThat(admit(producer, A, true)).isCompletedWithValue(TxnResult.ok(producer));
        TxnPartition other = new TxnPartition("c", 0);
        assertThat(admit(producer, other, true)).isNotDone();
        assertThat(admit(producer, other, true)).as("repeated").isNotDone();

        failOver();
        end(producer, true, true);
        assertThat(lastSent().partitions()).containsExactly(A, B);
    }

    @Test
    void anUnusedReservationAdmitsNoBatchAndGetsNoMarker() {
        ProducerEpoch producer = end(begin(false), true, false).producer();
        add(producer, B, false);

        assertThat(verify(producer, A, log.term())).isCompletedWithValue(List.of(TRANSACTION_ABORTABLE));
        end(producer, true, false);
        assertThat(lastSent().partitions()).containsExactly(B);
    }

    /** The record of a v1 commit still lists its partitions. */
    @Test
    void aCommittedTransactionAdmitsNoLateBatchAndItsPartitionCanBeginTheNext() {
        ProducerEpoch producer = end(begin(false), true, false).producer();
        assertThat(verify(producer, A, log.term())).isCompletedWithValue(List.of(TRANSACTION_ABORTABLE));
        add(producer, A, false);
        assertThat(end(producer, false, false).error()).isEqualTo(NONE);
        assertThat(lastSent().marker().commit()).isFalse();
        assertThat(lastSent().partitions()).containsExactly(A);
    }

    @Test
    void aSuccessorAdmitsNoLateBatchOfAnAbortedTransaction() {
        holdMarkers = true;
        ProducerEpoch producer = end(begin(false), false, false).producer();
        assertThat(admit(producer, B, false)).isNotDone();
        writeMarkers();
        failOver();

        assertThat(verify(producer, A, 1)).isCompletedWithValue(List.of(TRANSACTION_ABORTABLE));
    }

    @ParameterizedTest
    @CsvSource({"-1, false", "1, true", "2, false"})
    void aDeposedCoordinatorAdmitsOnlyWhereItsSuccessorsMarkerIsStillToCome(int markerTerm, boolean admits) {
        ProducerEpoch producer = begin(false);
        log.depose();

        assertThat(verify(producer, A, markerTerm).handle((result, failure) -> failure == null))
                .isCompletedWithValue(admits);
        assertThat(submit(machine -> machine.addPartitions(ID, producer, List.of(A), true, markerTerm))
                        .handle((result, failure) -> failure == null))
                .isCompletedWithValue(admits);
        assertThat(verify(producer, B, markerTerm)).as("a refusal").isCompletedExceptionally();
    }

    /**
     * The client may have ended the transaction at a successor, and now begins the next. Until the successor's marker arrives, the
     * partition would take the new batch into the old transaction, without asking any coordinator.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeposedCoordinatorAddsNoPartitionForAV1Client(boolean onlyReserved) {
        ProducerEpoch producer = end(begin(false), true, false).producer();
        add(producer, B, false);
        log.holdCommits = true;
        log.depose();

        CompletableFuture<TxnResult> add = admit(producer, onlyReserved ? A : B, false);
        failOver();
        assertThat(add).isCompletedExceptionally();
    }

    @ParameterizedTest
    @ValueSource(strings = {"new producer id", "small batches", "full heap"})
    void withoutAReservationThePartitionWaitsForItsOwnRecord(String reason) {
        rules = TransactionRules.startingAtEpoch(reason.equals("new producer id") ? LAST_EPOCH : 0);
        log.maxBatchBytes = reason.equals("small batches") ? 300 : 1 << 20;
        failOver();
        ProducerEpoch producer = prepareCommit(true);
        if (reason.equals("full heap")) {
            TestMemory.fill(heap);
        }
        CompletableFuture<TxnResult> add = admit(producer, B, true);
        assertThat(current().reserved()).isEmpty();
        log.holdCommits = true;
        writeMarkers();
        assertThat(add).isNotDone();

        log.commit();
        assertThat(add).isCompletedWithValue(TxnResult.ok(producer));
    }

    private ProducerEpoch prepareCommit(boolean v2) {
        holdMarkers = true;
        return end(begin(v2), true, v2).producer();
    }

    /** Commits in A, and adds B to the next transaction, whose first ongoing record stays uncommitted. */
    private ProducerEpoch beginUncommitted(boolean v2) {
        ProducerEpoch producer = prepareCommit(v2);
        CompletableFuture<TxnResult> add = admit(producer, B, v2);
        log.holdCommits = true;
        writeMarkers();
        assertThat(add).isCompletedWithValue(TxnResult.ok(producer));
        return producer;
    }

    private CompletableFuture<TxnResult> admit(ProducerEpoch producer, TxnPartition partition, boolean v2) {
        return submit(machine -> machine.addPartitions(ID, producer, List.of(partition), v2, v2 ? log.term() : -1));
    }

    private CompletableFuture<List<ErrorCode>> verify(ProducerEpoch producer, TxnPartition partition, int markerTerm) {
        return submit(machine -> machine.verifyPartitions(ID, producer, List.of(partition), markerTerm));
    }
}
