package io.flotilla.broker.coordinator;

import io.flotilla.log.producer.OpenTransaction;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.TransactionMarker;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The transactions of a partition, as its leader sees them. All calls run on the partition's loop and change nothing.
 *
 * <p>{@link LedPartition#append} does not check transactional batches and markers, because a state machine has applied them by then. The
 * machine checks each one here first, and appends it before it checks the next one of that producer. Both checks return
 * NOT_ENOUGH_REPLICAS while an earlier write of the producer still waits to be appended.
 */
@NullMarked
public interface PartitionTransactions {
    /** Returns the guard for a producer's next batch. Take it before asking the coordinator. */
    VerificationGuard guard(long producerId, short epoch, boolean v2);

    /**
     * Checks a transactional batch whose guard needed no verification, or which the coordinator has verified since.
     *
     * @return NONE, INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE if the transaction has ended, or NOT_LEADER_OR_FOLLOWER if the term changed
     */
    ErrorCode checkBatch(long producerId, short epoch, VerificationGuard guard);

    /**
     * Checks a marker.
     *
     * @param transactionVersion from 2 on, a marker that ends a transaction must raise the producer's epoch
     * @return NONE, INVALID_PRODUCER_EPOCH or TRANSACTION_COORDINATOR_FENCED
     */
    ErrorCode checkMarker(TransactionMarker marker, int transactionVersion);

    /** Returns the transactions without a marker, oldest first. */
    List<OpenTransaction> open();
}
