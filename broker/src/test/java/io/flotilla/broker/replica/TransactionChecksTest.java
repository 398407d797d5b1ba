package io.flotilla.broker.replica;

import static io.flotilla.broker.replica.TestTransactions.batch;
import static io.flotilla.wire.frame.ErrorCode.INVALID_PRODUCER_EPOCH;
import static io.flotilla.wire.frame.ErrorCode.INVALID_TXN_STATE;
import static io.flotilla.wire.frame.ErrorCode.NONE;
import static io.flotilla.wire.frame.ErrorCode.NOT_ENOUGH_REPLICAS;
import static io.flotilla.wire.frame.ErrorCode.NOT_LEADER_OR_FOLLOWER;
import static io.flotilla.wire.frame.ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
import static io.flotilla.wire.frame.ErrorCode.TRANSACTION_COORDINATOR_FENCED;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.VerificationGuard;
import io.flotilla.broker.replica.produce.Acks;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.TransactionMarker;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Which transactional batches and markers a leader appends. */
class TransactionChecksTest {
    private static final long PRODUCER = 7;
    private static final boolean V1 = false;
    private static final boolean V2 = true;

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final TestTransactions transactions = new TestTransactions(cluster);

    private Replica leader() {
        return cluster.replica(cluster.awaitLeader());
    }

    private ErrorCode abort(int epoch, int coordinatorEpoch, int transactionVersion) {
        TransactionMarker marker = new TransactionMarker(PRODUCER, (short) epoch, false, coordinatorEpoch);
        return transactions.end(marker, transactionVersion).error();
    }

    private ErrorCode write(int epoch, int sequence, VerificationGuard guard) {
        return transactions.write(batch(PRODUCER, epoch, sequence, "v"), guard).error();
    }

    @Test
    void aMarkerBetweenVerificationAndAppendStopsTheLateBatch() {
        VerificationGuard guard = transactions.guard(PRODUCER, 0, V1);
        assertThat(guard.needsVerification()).isTrue();
        assertThat(abort(0, 0, 1)).isEqualTo(NONE);
        assertThat(leader().transactions().checkBatch(PRODUCER, (short) 0, guard))
                .isEqualTo(INVALID_TXN_STATE);
        assertThat(write(0, 0, guard)).isEqualTo(INVALID_TXN_STATE);
        assertThat(leader().transactions().open()).isEmpty();

        assertThat(write(0, 0, transactions.guard(PRODUCER, 0, V1))).isEqualTo(NONE);
        VerificationGuard open = transactions.guard(PRODUCER, 0, V1);
        assertThat(open.needsVerification()).isFalse();
        assertThat(write(0, 1, open)).isEqualTo(NONE);
        assertThat(abort(0, 0, 1)).isEqualTo(NONE);
        assertThat(write(0, 2, open)).isEqualTo(INVALID_TXN_STATE);
        assertThat(leader().lastStableOffset()).isEqualTo(4);
    }

    @Test
    void aGuardHoldsOnlyInItsTerm() {
        int first = cluster.awaitLeader();
        VerificationGuard guard = transactions.guard(PRODUCER, 0, V1);
        cluster.transfer(first, first % 3 + 1);
        cluster.transfer(first % 3 + 1, first);
        assertThat(write(0, 0, guard)).isEqualTo(NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void inV2TheMarkerOfThePreviousTransactionLetsTheBatchPassAndItsOwnDoesNot() {
        assertThat(write(0, 0, transactions.guard(PRODUCER, 0, V2))).isEqualTo(NONE);
        VerificationGuard next = transactions.guard(PRODUCER, 1, V2);
        assertThat(next.needsVerification()).isTrue();
        assertThat(abort(1, 0, 2)).isEqualTo(NONE);
        assertThat(write(1, 0, next)).isEqualTo(NONE);
        assertThat(abort(2, 0, 2)).isEqualTo(NONE);
        assertThat(write(1, 1, next)).isEqualTo(INVALID_PRODUCER_EPOCH);
    }

    @Test
    void inV2AnUnknownProducerStartsWithSequenceZero() {
        assertThat(write(0, 1, transactions.guard(PRODUCER, 0, V2))).isEqualTo(OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void aRepeatedV2MarkerSucceedsButNeverEndsTheNextTransaction() {
        transactions.write(PRODUCER, 0, 0, "first");
        assertThat(abort(0, 0, 2)).as("does not raise the epoch").isEqualTo(INVALID_PRODUCER_EPOCH);
        assertThat(abort(1, 0, 2)).isEqualTo(NONE);
        assertThat(abort(1, 0, 2)).as("repeated").isEqualTo(NONE);
        transactions.write(PRODUCER, 1, 0, "second");
        assertThat(abort(1, 0, 2)).isEqualTo(INVALID_PRODUCER_EPOCH);
        assertThat(leader().transactions().open()).hasSize(1);
    }

    @Test
    void markersOfOlderProducersAndCoordinatorsChangeNothing() {
        assertThat(abort(3, 5, 1)).isEqualTo(NONE);
        assertThat(abort(2, 5, 1)).isEqualTo(INVALID_PRODUCER_EPOCH);
        assertThat(abort(3, 4, 1)).isEqualTo(TRANSACTION_COORDINATOR_FENCED);
        assertThat(leader().logEndOffset()).isOne();
    }

    @Test
    void batchesMustMatchWhetherATransactionIsOpen() {
        assertThat(write(0, 0, VerificationGuard.NONE)).isEqualTo(INVALID_TXN_STATE);
        transactions.write(PRODUCER, 0, 0, "a");
        assertThat(cluster.produce(cluster.awaitLeader(), Batches.of(PRODUCER, 0, 1, "b"))
                        .error())
                .isEqualTo(INVALID_TXN_STATE);
        assertThat(transactions.write(PRODUCER, 0, 0, "a").baseOffset())
                .as("repeated")
                .isZero();
    }

    @Test
    void aMarkerAppendedFromACommitCallbackCountsForTheNextCheck() {
        Replica leader = leader();
        VerificationGuard guard = transactions.guard(PRODUCER, 0, V1);
        CompletableFuture<ErrorCode> checked = new CompletableFuture<>();
        CompletableFuture<ProduceResult> marked = new CompletableFuture<>();
        CompletableFuture<ProduceResult> late = new CompletableFuture<>();
        cluster.loop.execute(() -> leader.writes()
                .produce(Batches.of("plain"), Acks.MAJORITY, Replica.NO_DEADLINE, result -> {
                    leader.writes()
                            .appendMarker(
                                    new TransactionMarker(PRODUCER, (short) 0, false, 0),
                                    1,
                                    Replica.NO_DEADLINE,
                                    marked::complete);
                    checked.complete(leader.transactions().checkBatch(PRODUCER, (short) 0, guard));
                    leader.writes()
                            .produce(
                                    batch(PRODUCER, 0, 0, "late"),
                                    guard,
                                    Acks.ALL,
                                    Replica.NO_DEADLINE,
                                    late::complete);
                }));
        cluster.await(() -> marked.isDone() && late.isDone());
        assertThat(marked.join().error()).isEqualTo(NONE);
        assertThat(checked.join()).isEqualTo(NOT_ENOUGH_REPLICAS);
        assertThat(late.join().error()).isEqualTo(INVALID_TXN_STATE);
    }

    @Test
    void theCheckOfABatchFromAFencedEpochFails() {
        VerificationGuard guard = transactions.guard(PRODUCER, 0, V2);
        assertThat(abort(1, 0, 2)).isEqualTo(NONE);

        assertThat(leader().transactions().checkBatch(PRODUCER, (short) 0, guard))
                .isEqualTo(INVALID_PRODUCER_EPOCH);
    }

    /** Its epoch no longer fences it, and the batch would open a transaction that nobody ends. */
    @Test
    void inV2ALateBatchIsRefusedThoughItsProducerWasForgotten() {
        VerificationGuard guard = transactions.guard(PRODUCER, 0, V2);
        assertThat(abort(1, 0, 2)).isEqualTo(NONE);
        cluster.loop.advance(2_000);
        leader().log().retention().forgetProducers(cluster.loop.millis(), 1_000);
        assertThat(leader().log().producers().size()).isZero();

        assertThat(write(0, 0, guard)).isEqualTo(INVALID_TXN_STATE);
    }

    @Test
    void aMarkerCannotBeCheckedWhileABatchOfItsProducerWaits() {
        int first = cluster.awaitLeader();
        TransactionMarker marker = new TransactionMarker(PRODUCER, (short) 0, false, 0);
        cluster.loseMessages(first % 3 + 1, true);
        leader().group().transferLeadership(first % 3 + 1);
        CompletableFuture<ProduceResult> waiting = cluster.send(first, Batches.of(PRODUCER, 1, 0, "a"));
        assertThat(leader().transactions().checkMarker(marker, 1)).isEqualTo(NOT_ENOUGH_REPLICAS);

        cluster.await(waiting::isDone);
        assertThat(leader().transactions().checkMarker(marker, 1)).isEqualTo(INVALID_PRODUCER_EPOCH);
    }
}
