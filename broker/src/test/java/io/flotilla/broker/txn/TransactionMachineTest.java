package io.flotilla.broker.txn;

import static io.flotilla.wire.frame.ErrorCode.CONCURRENT_TRANSACTIONS;
import static io.flotilla.wire.frame.ErrorCode.INVALID_PRODUCER_ID_MAPPING;
import static io.flotilla.wire.frame.ErrorCode.INVALID_TRANSACTION_TIMEOUT;
import static io.flotilla.wire.frame.ErrorCode.INVALID_TXN_STATE;
import static io.flotilla.wire.frame.ErrorCode.NONE;
import static io.flotilla.wire.frame.ErrorCode.PRODUCER_FENCED;
import static io.flotilla.wire.frame.ErrorCode.TRANSACTION_ABORTABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.TransactionOutcomesResponse;
import io.flotilla.wire.record.TransactionMarker;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The coordinator's decisions, on a log in memory. */
class TransactionMachineTest extends CoordinatorFixture {
    @Test
    void markersLeaveOnlyOnceTheDecisionIsCommitted() {
        ProducerEpoch producer = begin(true);
        log.holdCommits = true;
        CompletableFuture<TxnResult> commit = submit(machine -> machine.end(ID, producer, true, true));
        assertThat(sent).isEmpty();
        assertThat(commit).isNotDone();

        holdMarkers = true;
        log.commit();
        assertThat(commit).isCompletedWithValue(TxnResult.ok(next(producer)));
        assertThat(sent).extracting(Sent::marker).containsExactly(new TransactionMarker(100, (short) 1, true, 1));
    }

    @Test
    void theNextCoordinatorSendsTheMarkersAgainWithItsTerm() {
        ProducerEpoch producer = begin(false);
        holdMarkers = true;
        end(producer, true, false);
        failOver();

        assertThat(sent.get(0).written()).isCancelled();
        assertThat(sent.get(1).marker()).isEqualTo(new TransactionMarker(100, (short) 0, true, 2));
        assertThat(sent.get(1).partitions()).containsExactly(A);
        writeMarkers();
        assertThat(state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theNextTransactionWaitsForTheMarkersAndSharesTheirBatch(boolean v2) {
        ProducerEpoch first = begin(v2);
        holdMarkers = true;
        ProducerEpoch second = end(first, true, v2).producer();
        CompletableFuture<TxnResult> add = submit(machine -> machine.addPartitions(ID, second, List.of(B), v2, -1));
        assertThat(add).isNotDone();

        int batches = log.batchCount();
        writeMarkers();
        assertThat(add).isCompletedWithValue(TxnResult.ok(second));
        assertThat(log.batchCount()).isEqualTo(batches + 1);
        assertThat(current().partitions()).containsExactly(B);
    }

    @Test
    void aRequestDoesNotWaitForEverForMarkers() {
        ProducerEpoch producer = begin(false);
        holdMarkers = true;
        end(producer, true, false);
        CompletableFuture<TxnResult> add =
                submit(machine -> machine.addPartitions(ID, producer, List.of(B), false, -1));
        loop.advance(4_000);
        assertThat(add).isCompletedWithValue(TxnResult.failed(CONCURRENT_TRANSACTIONS));

        writeMarkers();
        assertThat(state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    }

    /** KAFKA-17754. */
    @Test
    void aDelayedEndTxnCannotEndTheNextTransaction() {
        ProducerEpoch first = begin(true);
        ProducerEpoch second = end(first, true, true).producer();
        add(second, B, true);

        assertThat(end(first, true, true).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(end(first, false, true).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(state()).isEqualTo(TransactionState.ONGOING);
    }

    @ParameterizedTest
    @CsvSource({
        "empty,     -1, false, PRODUCER_FENCED,   0",
        "empty,     -1, true,  PRODUCER_FENCED,   0",
        "empty,      0, false, NONE,              1",
        "empty,      0, true,  INVALID_TXN_STATE, 0",
        "aborted,   -1, false, NONE,              0",
        "aborted,   -1, true,  PRODUCER_FENCED,   0",
        "aborted,    0, false, NONE,              1",
        "aborted,    0, true,  INVALID_TXN_STATE, 0",
        "committed, -1, false, INVALID_TXN_STATE, 0",
        "committed, -1, true,  NONE,              0",
        "committed,  0, false, NONE,              1",
        "committed,  0, true,  INVALID_TXN_STATE, 0",
        "committed,  1, true,  PRODUCER_FENCED,   0"
    })
    void endTxnWithoutATransactionInV2(String before, int epochOffset, boolean commit, ErrorCode error, int raised) {
        ProducerEpoch first = begin(true);
        ProducerEpoch now = end(first, before.equals("committed"), true).producer();
        if (before.equals("empty")) {
            now = init(now).producer();
        }
        TxnResult result = end(new ProducerEpoch(now.id(), (short) (now.epoch() + epochOffset)), commit, true);

        assertThat(result.error()).isEqualTo(error);
        assertThat((int) current().epoch()).isEqualTo(now.epoch() + raised);
        assertThat(result.producer()).isEqualTo(error == NONE ? current().producer() : ProducerEpoch.NONE);
    }

    /** Flink commits with the id and epoch of its checkpoint, without InitProducerId, perhaps twice (RP#7975). */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestoredProducerCommitsAndMayRepeatThat(boolean v2) {
        ProducerEpoch saved = begin(v2);
        failOver();
        holdMarkers = true;
        TxnResult first = end(saved, true, v2);
        assertThat(first.error()).isEqualTo(NONE);
        assertThat(end(saved, true, v2)).as("while prepared").isEqualTo(first);
        writeMarkers();
        failOver();

        int batches = log.batchCount();
        assertThat(end(saved, true, v2)).isEqualTo(first);
        assertThat(end(saved, false, v2).error()).isEqualTo(INVALID_TXN_STATE);
        assertThat(log.batchCount()).isEqualTo(batches);

        ProducerEpoch wroteNothing = init(ProducerEpoch.NONE).producer();
        assertThat(end(wroteNothing, true, v2).error()).isEqualTo(INVALID_TXN_STATE);
    }

    /** KAFKA-18660. */
    @Test
    void theLastEpochRollsOverToANewProducerIdThatRetriesAlsoGet() {
        rules = TransactionRules.startingAtEpoch(32_760);
        failOver();
        ProducerEpoch producer = begin(true);
        while (producer.epoch() < LAST_EPOCH) {
            producer = end(producer, true, true).producer();
            add(producer, A, true);
        }
        holdMarkers = true;
        TxnResult rolled = end(producer, true, true);
        assertThat(rolled).isEqualTo(TxnResult.ok(new ProducerEpoch(101, (short) 0)));
        assertThat(lastSent().marker().producerId()).isEqualTo(100);
        assertThat(lastSent().marker().producerEpoch()).isEqualTo(Short.MAX_VALUE);

        failOver();
        assertThat(end(producer, true, true)).isEqualTo(rolled);
        writeMarkers();
        failOver();
        assertThat(end(producer, true, true)).isEqualTo(rolled);
        assertThat(outcome(producer, A)).isEqualTo(TransactionOutcome.COMMIT);
        assertThat(add(producer, A, true)).isEqualTo(PRODUCER_FENCED);
        assertThat(add(rolled.producer(), A, true)).isEqualTo(NONE);
    }

    /** KAFKA-19367, KAFKA-20090. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFenceAtTheLastEpochRollsOverToo(boolean byTimeout) {
        rules = TransactionRules.startingAtEpoch(LAST_EPOCH);
        failOver();
        ProducerEpoch old = begin(true);
        if (byTimeout) {
            loop.advance(2 * TIMEOUT_MS);
            assertThat(sent).hasSize(1);
        }
        ProducerEpoch next = byTimeout
                ? end(old, false, true).producer()
                : init(ProducerEpoch.NONE).producer();

        assertThat(sent)
                .extracting(Sent::marker)
                .containsExactly(new TransactionMarker(100, Short.MAX_VALUE, false, 2));
        assertThat(next).isEqualTo(new ProducerEpoch(101, (short) (byTimeout ? 0 : 1)));
        assertThat(add(next, A, true)).isEqualTo(NONE);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, LAST_EPOCH})
    void aRecoveringProducerMayRepeatItsRequestAtTheNextCoordinator(int epoch) {
        rules = TransactionRules.startingAtEpoch(epoch);
        failOver();
        ProducerEpoch old = init(ProducerEpoch.NONE).producer();
        TxnResult bumped = init(old);
        assertThat(bumped.producer()).isEqualTo(epoch == 0 ? next(old) : new ProducerEpoch(101, (short) 0));
        failOver();
        assertThat(init(old)).isEqualTo(bumped);

        init(ProducerEpoch.NONE);
        assertThat(init(bumped.producer()).error()).isEqualTo(PRODUCER_FENCED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewProducerNeverContinuesAProducerIdOfAnEarlierCoordinator(boolean v2) {
        ProducerEpoch old = begin(v2);
        failOver();
        ProducerEpoch fresh = init(ProducerEpoch.NONE).producer();

        assertThat(lastSent().marker()).isEqualTo(new TransactionMarker(100, (short) 1, false, 2));
        assertThat(fresh).isEqualTo(new ProducerEpoch(101, (short) 2));
        assertThat(add(fresh, A, v2)).isEqualTo(NONE);
        assertThat(add(old, A, v2)).isEqualTo(PRODUCER_FENCED);
        assertThat(end(old, true, v2).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(init(old).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(init(ProducerEpoch.NONE).producer().id()).isEqualTo(fresh.id());
    }

    @Test
    void aRunningProducerKeepsItsIdAtTheNextCoordinatorButDoesNotPassItOn() {
        ProducerEpoch running = begin(true);
        failOver();
        running = init(end(running, true, true).producer()).producer();

        assertThat(running.id()).isEqualTo(100);
        assertThat(init(ProducerEpoch.NONE).producer().id()).isEqualTo(101);
    }

    @Test
    void markersPassALaterTermOnlyOnceTheCoordinatorHasProvedThatItLeads() {
        holdMarkers = true;
        end(begin(false), true, false);
        log.holdCommits = true;
        lastSent().written().complete(ErrorCode.TRANSACTION_COORDINATOR_FENCED);
        loop.advance(1_000);
        assertThat(sent).hasSize(1);

        log.holdCommits = false;
        log.commit();
        assertThat(lastSent().marker()).isEqualTo(new TransactionMarker(100, (short) 0, true, Integer.MAX_VALUE));
        assertThat(state()).isEqualTo(TransactionState.PREPARE_COMMIT);
        writeMarkers();
        assertThat(state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    }

    @Test
    void aNewProducerAbortsTheOpenTransactionAndFencesTheOldOne() {
        ProducerEpoch old = begin(false);
        holdMarkers = true;
        CompletableFuture<TxnResult> init = submit(machine -> machine.initProducer(ID, TIMEOUT_MS, ProducerEpoch.NONE));
        assertThat(lastSent().marker()).isEqualTo(new TransactionMarker(100, (short) 1, false, 1));
        assertThat(init).isNotDone();
        assertThat(end(old, true, false).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(end(old, false, true).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(init(old).error()).isEqualTo(PRODUCER_FENCED);

        writeMarkers();
        assertThat(init).isCompletedWithValue(TxnResult.ok(new ProducerEpoch(100, (short) 2)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTransactionTimesOutAndItsIdleIdExpires(boolean v2) {
        ProducerEpoch producer = begin(v2);
        loop.advance(TIMEOUT_MS);
        assertThat(state()).isEqualTo(TransactionState.ONGOING);
        loop.advance(1_000);
        assertThat(state()).isEqualTo(TransactionState.COMPLETE_ABORT);
        assertThat(end(producer, true, v2).error()).isEqualTo(PRODUCER_FENCED);

        loop.advance(EXPIRATION_MS - 1);
        assertThat(current()).isNotNull();
        loop.advance(10_000);
        failOver();
        assertThat(current()).isNull();
    }

    @Test
    void anIdWhoseMarkersAreMissingNeverExpires() {
        holdMarkers = true;
        end(begin(true), true, true);
        loop.advance(3 * EXPIRATION_MS);
        assertThat(state()).isEqualTo(TransactionState.PREPARE_COMMIT);
    }

    @Test
    void anOpenTransactionKeepsItsIdAndTimesOutFromItsStart() {
        expirationMs = 1;
        loop.advance(9_000); // Ids expire every 10 s.
        ProducerEpoch producer = begin(true);
        loop.advance(TIMEOUT_MS - 1_000);
        assertThat(add(producer, B, true)).isEqualTo(NONE);
        loop.advance(2_000);
        assertThat(state()).isEqualTo(TransactionState.COMPLETE_ABORT);
    }

    @Test
    void eachPartitionOfATopicGetsItsMarker() {
        TxnPartition second = new TxnPartition(A.topic(), 1);
        ProducerEpoch producer = begin(true);
        add(producer, second, true);
        end(producer, true, true);
        assertThat(lastSent().partitions()).containsExactly(A, second);
    }

    @Test
    void theNextCoordinatorLetsAnOpenTransactionGoOn() {
        ProducerEpoch producer = begin(false);
        failOver();
        assertThat(sent).isEmpty();
        List<ErrorCode> verified = ask(machine -> machine.verifyPartitions(ID, producer, List.of(A), 1));
        assertThat(verified).containsExactly(NONE);
        assertThat(add(producer, A, false)).isEqualTo(NONE);
    }

    /** The next coordinator would find no decision, and the partitions without a marker would abort. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void neitherANewProducerNorAnEmptyAbortReplacesACommitThatLacksMarkers(boolean newProducer) {
        holdMarkers = true;
        ProducerEpoch producer = end(begin(true), true, true).producer();
        CompletableFuture<TxnResult> next = submit(machine -> newProducer
                ? machine.initProducer(ID, TIMEOUT_MS, ProducerEpoch.NONE)
                : machine.end(ID, producer, false, true));
        assertThat(next).isNotDone();
        sent.clear();
        failOver();
        assertThat(sent).extracting(Sent::marker).containsExactly(new TransactionMarker(100, (short) 1, true, 2));
    }

    @Test
    void aReplacedProducerCannotPassItsEpochOffAsARetry() {
        ProducerEpoch old = init(ProducerEpoch.NONE).producer();
        ProducerEpoch producer = begin(false);
        List<ErrorCode> verified = ask(machine -> machine.verifyPartitions(ID, old, List.of(A), -1));
        assertThat(verified).containsExactly(PRODUCER_FENCED);
        end(producer, true, false);
        init(ProducerEpoch.NONE);
        assertThat(init(producer).error()).isEqualTo(PRODUCER_FENCED);
    }

    @Test
    void onlyTheProducerThatCommittedLearnsTheNextEpoch() {
        ProducerEpoch producer = begin(true);
        end(producer, true, true);
        ProducerEpoch stranger = new ProducerEpoch(7, producer.epoch());
        assertThat(end(stranger, true, true).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(init(stranger).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(init(producer)).isEqualTo(TxnResult.ok(next(producer)));
        assertThat(outcome(producer, A)).as("for a lost marker").isEqualTo(TransactionOutcome.COMMIT);
    }

    @Test
    void badRequestsChangeNothing() {
        ProducerEpoch stale = init(ProducerEpoch.NONE).producer();
        ProducerEpoch producer = begin(false);
        ProducerEpoch stranger = new ProducerEpoch(7, (short) 1);
        int batches = log.batchCount();

        for (int timeoutMs : new int[] {0, 60_001}) {
            assertThat(ask(machine -> machine.initProducer(ID, timeoutMs, ProducerEpoch.NONE))
                            .error())
                    .isEqualTo(INVALID_TRANSACTION_TIMEOUT);
        }
        assertThat(init(stale).error()).isEqualTo(PRODUCER_FENCED);
        assertThat(add(stale, B, false)).isEqualTo(PRODUCER_FENCED);
        assertThat(add(stranger, B, false)).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
        assertThat(ask(machine -> machine.end("other", producer, true, false)).error())
                .isEqualTo(INVALID_PRODUCER_ID_MAPPING);
        List<ErrorCode> verified = ask(machine -> machine.verifyPartitions(ID, producer, List.of(A, B), -1));
        assertThat(verified).containsExactly(NONE, TRANSACTION_ABORTABLE);
        assertThat(log.batchCount()).isEqualTo(batches);
    }

    @Test
    void aDeposedCoordinatorNeitherVerifiesNorFences() {
        ProducerEpoch producer = begin(false);
        log.depose();
        assertThat(submit(machine -> machine.verifyPartitions(ID, producer, List.of(A), -1)))
                .isCompletedExceptionally();
        assertThat(submit(machine -> machine.addPartitions(ID, next(producer), List.of(A), true, -1)))
                .isCompletedExceptionally();
    }

    @Test
    void aHangingTransactionCommitsOnlyIfItWasPartOfTheLastCommit() {
        ProducerEpoch producer = begin(false);
        assertThat(outcome(producer, A)).isEqualTo(TransactionOutcome.IN_PROGRESS);
        assertThat(outcome(producer, B)).isEqualTo(TransactionOutcome.ABORT);
        assertThat(outcome(new ProducerEpoch(7, (short) 0), A)).isEqualTo(TransactionOutcome.UNKNOWN);

        end(producer, true, false);
        failOver();
        assertThat(outcome(producer, A)).isEqualTo(TransactionOutcome.COMMIT);
        assertThat(outcome(producer, B)).isEqualTo(TransactionOutcome.ABORT);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aHangingTransactionWaitsForMarkersUnderWayAndThenFollowsTheDecision(boolean v2, boolean commit) {
        ProducerEpoch producer = begin(v2);
        holdMarkers = true;
        end(producer, commit, v2);
        assertThat(outcome(producer, A)).isEqualTo(TransactionOutcome.IN_PROGRESS);
        writeMarkers();
        assertThat(outcome(producer, A)).isEqualTo(commit ? TransactionOutcome.COMMIT : TransactionOutcome.ABORT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHangingTransactionOfAnEarlierEpochDoesNotJoinALaterCommit(boolean v2) {
        ProducerEpoch fenced = begin(v2);
        end(begin(v2), true, v2);
        assertThat(outcome(fenced, A)).isEqualTo(TransactionOutcome.ABORT);
    }

    @Test
    void aCoordinatorThatDoesNotKnowAProducerDoesNotOverruleTheOneThatDoes() {
        List<Byte> running = List.of(TransactionOutcome.IN_PROGRESS.code());
        List<Byte> unknown = List.of(TransactionOutcome.UNKNOWN.code());
        List<TransactionOutcomesResponse> answers = List.of(
                new TransactionOutcomesResponse(NONE.code(), List.of(0), running),
                new TransactionOutcomesResponse(NONE.code(), List.of(1), unknown));
        assertThat(TransactionCoordinators.merge(answers, 1).outcomes()).isEqualTo(running);
    }

    @Test
    void aFullBrokerRefusesNewIdsAndAnExhaustedOneStillEndsTransactions() {
        ProducerEpoch producer = begin(true);
        TestMemory.fill(heap);
        assertThat(submit(machine -> machine.initProducer("new", TIMEOUT_MS, ProducerEpoch.NONE))
                        .handle((result, failure) -> CoordinatorException.errorOf(failure)))
                .isCompletedWithValue(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(add(producer, B, true)).isEqualTo(NONE);

        TestMemory.exhaust(heap);
        assertThat(submit(machine -> machine.addPartitions(ID, producer, List.of(new TxnPartition("c", 0)), true, -1)))
                .isCompletedExceptionally();
        assertThat(end(producer, true, true).error()).isEqualTo(NONE);
    }

    @Test
    void anIdCountsOnItsCoordinatorUntilItExpires() {
        end(begin(true), true, true);
        loop.advance(1_000);
        long used = heap.usedBytes();
        assertThat(used).isPositive();
        failOver();
        assertThat(heap.usedBytes()).isEqualTo(used);
        loop.advance(2L * EXPIRATION_MS);
        assertThat(heap.usedBytes()).isZero();
    }

    @Test
    void manyIdsExpireOverSeveralTurnsAndOneThatReturnsMeanwhileStays() {
        for (int i = 0; i < 1_500; i++) {
            String id = "idle-" + i;
            ask(machine -> machine.initProducer(id, TIMEOUT_MS, ProducerEpoch.NONE));
        }
        init(ProducerEpoch.NONE);

        loop.advance(EXPIRATION_MS - 1);
        for (int ms = 0; ms < EXPIRATION_MS && isKnown("idle-0"); ms++) {
            loop.advance(1);
        }
        assertThat(isKnown("idle-1499")).isTrue();
        init(ProducerEpoch.NONE);
        loop.advance(1);

        assertThat(isKnown("idle-1499")).isFalse();
        assertThat(isKnown(ID)).isTrue();
    }

    private boolean isKnown(String id) {
        return ask(machine -> Outcome.read(machine.find(id) != null));
    }
}
