package io.flotilla.broker.txn;

import io.flotilla.broker.memory.HeapSize;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.RecordBatch;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The state of one transactional id, as its latest record holds it. Immutable.
 *
 * @param epoch at most {@link #MAX_CLIENT_EPOCH}, except while the state is prepared: then it is the epoch of the markers
 * @param previousProducerId the producer id of the preceding epoch, while the client that held that epoch may still retry the request
 *     that raised it; otherwise -1
 * @param nextProducerId the id that replaces an exhausted one once the markers are written; otherwise -1
 * @param partitions sorted. A complete transaction has none, except a v1 commit: its epoch does not tell it from earlier transactions,
 *     so only the partitions say where a lost marker was a commit
 * @param reserved sorted. Partitions that the coordinator may admit without another commit: further ones of an ongoing transaction, or
 *     those of the transaction after a prepared one. Other states have none
 * @param startedMs when the latest transaction began, in milliseconds since the epoch; -1 in state Empty
 * @param updatedMs when the state last changed
 * @param v2 whether the end of the latest transaction raised the epoch (KIP-890)
 */
public record Transaction(
        long producerId,
        short epoch,
        long previousProducerId,
        long nextProducerId,
        int timeoutMs,
        TransactionState state,
        List<TxnPartition> partitions,
        List<TxnPartition> reserved,
        long startedMs,
        long updatedMs,
        boolean v2) {
    /** The last epoch that a client gets. The one above is for the markers that fence it. */
    static final short MAX_CLIENT_EPOCH = Short.MAX_VALUE - 1;

    static final long NO_ID = RecordBatch.NO_PRODUCER_ID;

    /** The record and its entry in the machine. */
    private static final int OWN_BYTES = 120;

    private static final long LIST_BYTES = 40;
    private static final int PARTITION_BYTES = 28;

    static Transaction empty(long producerId, int epoch, long previousProducerId, int timeoutMs, long nowMs) {
        return new Transaction(
                producerId,
                (short) epoch,
                previousProducerId,
                NO_ID,
                timeoutMs,
                TransactionState.EMPTY,
                List.of(),
                List.of(),
                -1,
                nowMs,
                false);
    }

    ProducerEpoch producer() {
        return new ProducerEpoch(producerId, epoch);
    }

    /** Estimates the heap that it takes. Partitions of one topic share its name. */
    long heapBytes() {
        return OWN_BYTES + heapBytes(partitions) + heapBytes(reserved);
    }

    static long heapBytes(List<TxnPartition> partitions) {
        long bytes = partitions.isEmpty() ? 0 : LIST_BYTES;
        String topic = null;
        for (TxnPartition partition : partitions) {
            bytes += PARTITION_BYTES + (partition.topic().equals(topic) ? 0 : HeapSize.of(partition.topic()));
            topic = partition.topic();
        }
        return bytes;
    }

    /** Returns the transaction version that records and markers name. */
    byte version() {
        return (byte) (v2 ? 2 : 0);
    }

    /** Returns whether raising the epoch needs a new producer id. */
    boolean isExhausted() {
        return epoch >= MAX_CLIENT_EPOCH;
    }

    boolean contains(TxnPartition partition) {
        return Collections.binarySearch(partitions, partition) >= 0;
    }

    /** Returns whether each partition is added or reserved. Not for prepared states. */
    boolean lists(List<TxnPartition> wanted) {
        return wanted.stream().allMatch(each -> contains(each) || Collections.binarySearch(reserved, each) >= 0);
    }

    /** Returns whether a client with this id and epoch repeats the request that raised the epoch. Not for prepared states. */
    boolean follows(ProducerEpoch client) {
        int previousEpoch = previousProducerId == producerId ? epoch - 1 : MAX_CLIENT_EPOCH;
        return previousProducerId != NO_ID && client.id() == previousProducerId && client.epoch() == previousEpoch;
    }

    /** Returns NONE if the client holds the current id and epoch, otherwise why it may not act. Not for prepared states. */
    ErrorCode check(ProducerEpoch client) {
        if (client.equals(producer())) {
            return ErrorCode.NONE;
        }
        // A successor with another producer id continues the epochs.
        return client.id() == producerId || client.epoch() < epoch || follows(client)
                ? ErrorCode.PRODUCER_FENCED
                : ErrorCode.INVALID_PRODUCER_ID_MAPPING;
    }

    /** Returns the ongoing transaction with more partitions, or a new one with just these. */
    Transaction adding(Collection<TxnPartition> added, boolean byV2, long nowMs) {
        boolean ongoing = state == TransactionState.ONGOING;
        NavigableSet<TxnPartition> all = new TreeSet<>(added);
        if (ongoing) {
            all.addAll(partitions);
        }
        return new Transaction(
                producerId,
                epoch,
                NO_ID,
                NO_ID,
                timeoutMs,
                TransactionState.ONGOING,
                List.copyOf(all),
                reserved.stream().filter(each -> !all.contains(each)).toList(),
                ongoing ? startedMs : nowMs,
                nowMs,
                byV2);
    }

    /** Returns the ongoing or prepared transaction with more reserved partitions. */
    Transaction reserving(List<TxnPartition> more) {
        NavigableSet<TxnPartition> all = new TreeSet<>(reserved);
        more.stream().filter(each -> state.isPrepared() || !contains(each)).forEach(all::add);
        return new Transaction(
                producerId,
                epoch,
                previousProducerId,
                nextProducerId,
                timeoutMs,
                state,
                partitions,
                List.copyOf(all),
                startedMs,
                updatedMs,
                v2);
    }

    /** Returns the state for a coordinator that loads it, and so cannot know which reserved partitions were admitted. */
    Transaction inherited() {
        return state == TransactionState.ONGOING && !reserved.isEmpty() ? adding(reserved, v2, updatedMs) : this;
    }

    /** Returns the decided transaction in the first protocol, which keeps the epoch. */
    Transaction prepared(boolean commit, long nowMs) {
        return new Transaction(
                producerId,
                epoch,
                NO_ID,
                NO_ID,
                timeoutMs,
                prepareState(commit),
                partitions,
                List.of(),
                startedMs,
                nowMs,
                false);
    }

    /**
     * Returns the decided transaction with the next epoch. Without an ongoing transaction, it has no partitions.
     *
     * @param mayContinue whether the client of the present epoch may learn the next one; false if another client replaces it
     * @param freshId an unused producer id if {@link #isExhausted}, otherwise ignored
     */
    Transaction preparedWithNextEpoch(boolean commit, boolean mayContinue, long freshId, long nowMs) {
        boolean ongoing = state == TransactionState.ONGOING;
        return new Transaction(
                producerId,
                (short) (epoch + 1),
                mayContinue ? producerId : NO_ID,
                isExhausted() ? freshId : NO_ID,
                timeoutMs,
                prepareState(commit),
                ongoing ? partitions : List.of(),
                List.of(),
                ongoing ? startedMs : nowMs,
                nowMs,
                true);
    }

    /** Returns the state after all markers are written; this state itself unless it is prepared. */
    Transaction completed(long nowMs) {
        if (!state.isPrepared()) {
            return this;
        }
        boolean commit = state == TransactionState.PREPARE_COMMIT;
        boolean rollsOver = nextProducerId != NO_ID;
        return new Transaction(
                rollsOver ? nextProducerId : producerId,
                rollsOver ? 0 : epoch,
                previousProducerId,
                NO_ID,
                timeoutMs,
                commit ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT,
                commit && !v2 ? partitions : List.of(),
                List.of(),
                startedMs,
                nowMs,
                v2);
    }

    /** Decides a transaction that a partition has open. One that is older than this state has no known outcome, and aborts. */
    TransactionOutcome outcome(ProducerEpoch writer, TxnPartition partition) {
        boolean isMember = writer.equals(producer()) && contains(partition);
        if (state.isPrepared() || (state == TransactionState.ONGOING && isMember)) {
            return TransactionOutcome.IN_PROGRESS;
        }
        boolean committed = state == TransactionState.COMPLETE_COMMIT && (v2 ? follows(writer) : isMember);
        return committed ? TransactionOutcome.COMMIT : TransactionOutcome.ABORT;
    }

    private static TransactionState prepareState(boolean commit) {
        return commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT;
    }
}
