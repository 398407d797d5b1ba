package io.flotilla.broker.replica;

import io.flotilla.broker.coordinator.PartitionTransactions;
import io.flotilla.broker.coordinator.VerificationGuard;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.producer.OpenTransaction;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.TransactionMarker;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Decides which transactional batches and markers a leader may append. Used on the replica's loop only. */
@NullMarked
final class TransactionChecks implements PartitionTransactions {
    private static final int FIRST_VERSION_WITH_EPOCH_BUMP = 2;

    private final ReplicaView replica;
    private final PartitionLog log;
    private final Backlog backlog;
    private final ServingRules rules;

    TransactionChecks(ReplicaView replica, PartitionLog log, Backlog backlog, ServingRules rules) {
        this.replica = replica;
        this.log = log;
        this.backlog = backlog;
        this.rules = rules;
    }

    @Override
    public VerificationGuard guard(long producerId, short epoch, boolean v2) {
        return new VerificationGuard(
                !isOpen(producerId, epoch),
                v2,
                replica.term(),
                log.logEndOffset(),
                log.producers().coordinatorEpoch(producerId));
    }

    @Override
    public ErrorCode checkBatch(long producerId, short epoch, VerificationGuard guard) {
        return backlog.holds(producerId) ? ErrorCode.NOT_ENOUGH_REPLICAS : checkNextBatch(producerId, epoch, guard);
    }

    @Override
    public ErrorCode checkMarker(TransactionMarker marker, int transactionVersion) {
        return backlog.holds(marker.producerId())
                ? ErrorCode.NOT_ENOUGH_REPLICAS
                : checkNextMarker(marker, transactionVersion);
    }

    @Override
    public List<OpenTransaction> open() {
        return log.producers().openTransactions();
    }

    /** Checks a transactional batch that would be the log's next entry. */
    ErrorCode checkNextBatch(long producerId, short epoch, VerificationGuard guard) {
        ProducerState producers = log.producers();
        if (epoch < producers.epoch(producerId)) {
            return ErrorCode.INVALID_PRODUCER_EPOCH;
        }
        if (isOpen(producerId, epoch) || !rules.checksLateBatches()) {
            return ErrorCode.NONE;
        }
        if (!guard.needsVerification()) {
            return ErrorCode.INVALID_TXN_STATE;
        }
        if (guard.term() != replica.term()) {
            // A truncation may have put a marker below the guard's offset.
            return ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        // In v2 a marker with the batch's epoch ended the previous transaction; the one for this transaction has a
        // higher epoch.
        boolean fencedByEpoch = guard.v2() && producers.epoch(producerId) >= 0;
        boolean late = !fencedByEpoch && producers.mayHaveMarkerFrom(producerId, guard.logEndOffset());
        return late ? ErrorCode.INVALID_TXN_STATE : ErrorCode.NONE;
    }

    /** Checks a marker that would be the log's next entry. */
    ErrorCode checkNextMarker(TransactionMarker marker, int transactionVersion) {
        ProducerState producers = log.producers();
        short current = producers.epoch(marker.producerId());
        // A v2 marker with the current epoch is a retry (KAFKA-19999). It must not end the producer's next transaction.
        boolean endsNextTransaction = transactionVersion >= FIRST_VERSION_WITH_EPOCH_BUMP
                && current != Short.MAX_VALUE
                && isOpen(marker.producerId(), marker.producerEpoch());
        if (marker.producerEpoch() < current || endsNextTransaction) {
            return ErrorCode.INVALID_PRODUCER_EPOCH;
        }
        return marker.coordinatorEpoch() < producers.coordinatorEpoch(marker.producerId())
                ? ErrorCode.TRANSACTION_COORDINATOR_FENCED
                : ErrorCode.NONE;
    }

    private boolean isOpen(long producerId, short epoch) {
        ProducerState producers = log.producers();
        return producers.transactions().isOpen(producerId) && producers.epoch(producerId) == epoch;
    }
}
