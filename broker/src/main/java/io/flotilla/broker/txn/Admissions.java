package io.flotilla.broker.txn;

import io.flotilla.broker.coordinator.FollowUp;
import io.flotilla.broker.coordinator.HeapAccount;
import io.flotilla.broker.coordinator.Held;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.memory.HeapSize;
import io.flotilla.wire.frame.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits partitions to a machine's transactions. A partition may take a batch once the previous transaction has all its markers, and a
 * committed record lists the partition, so that every later coordinator sends it a marker.
 *
 * <p>To save round trips, records list partitions early, as {@link Transaction#reserved}: while the previous markers are under way, and
 * in the expectation that a producer writes where it wrote before. Runs on the partition's loop.
 */
final class Admissions {
    private final int term;
    private final TransactionServices services;
    private final HeapAccount heap;
    private final IntSupplier maxBatchBytes;

    /** Has an entry for each ongoing or reserved transaction whose partitions this machine listed. */
    private final Map<String, Commits> commits = new HashMap<>();

    /** The partitions of recent v2 commits, which their complete records omit. Counted in {@link #heap}. */
    private final Map<String, List<TxnPartition>> lastCommitted = new LinkedHashMap<>();

    /** The commits that an admission waits for. */
    private static final class Commits {
        /** The commit of a record that lists all added and reserved partitions, as every later record does until the decision. */
        CompletableFuture<Void> listed = new CompletableFuture<>();

        /** The commit that completes a previous v1 transaction. Until then a successor repeats its markers, which would end this one. */
        CompletableFuture<Void> begun = CompletableFuture.completedFuture(null);

        CompletableFuture<Void> writable() {
            return CompletableFuture.allOf(listed, begun);
        }
    }

    Admissions(int term, TransactionServices services, HeapAccount heap, IntSupplier maxBatchBytes) {
        this.term = term;
        this.services = services;
        this.heap = heap;
        this.maxBatchBytes = maxBatchBytes;
    }

    /**
     * Returns whether a partition needs no proof that this coordinator still leads. A successor that ends the transaction sends the
     * partition a marker. If that is not there yet, it either overtakes the batch, which is then refused, or ends it.
     * A v1 client always needs the proof: its next transaction has the same epoch, and could join one that awaits its marker.
     *
     * @param markerTerm the coordinator epoch of the producer's last marker in the partition, or -1 if unknown
     */
    boolean isTrustedBy(int markerTerm) {
        return markerTerm >= 0 && markerTerm <= term;
    }

    /**
     * Adds partitions to a transaction that is not prepared.
     *
     * @param v2 whether the response lets a batch in; in the first protocol, {@link #verify} follows
     * @param trusted whether the response needs no proof that this coordinator still leads
     */
    Outcome<TxnResult> add(String id, Transaction current, List<TxnPartition> partitions, boolean v2, boolean trusted) {
        boolean ongoing = current.state() == TransactionState.ONGOING;
        List<MachineRecord> records = List.of();
        if (!ongoing || !partitions.stream().allMatch(current::contains)) {
            Transaction next = current.adding(partitions, v2, services.clock().millis());
            heap.require(id, next.heapBytes() - current.heapBytes(), false);
            Transaction reserving = next.reserving(expected(id, current));
            records = List.of(TransactionRecords.of(id, mayStore(id, reserving) ? reserving : next));
        }
        TxnResult ok = TxnResult.ok(current.producer());
        Commits known = commits.get(id);
        if (known == null || !current.lists(partitions)) {
            return listing(id, new Outcome<>(records, ok));
        }
        return trusted ? Outcome.early(records, ok, v2 ? known.writable() : known.listed) : new Outcome<>(records, ok);
    }

    /** Returns for each partition whether the client has added it to the ongoing transaction. */
    Outcome<List<ErrorCode>> verify(String id, Transaction current, List<TxnPartition> partitions, boolean trusted) {
        boolean ongoing = current.state() == TransactionState.ONGOING;
        List<ErrorCode> errors = partitions.stream()
                .map(each -> ongoing && current.contains(each) ? ErrorCode.NONE : ErrorCode.TRANSACTION_ABORTABLE)
                .toList();
        Commits known = commits.get(id);
        return trusted && known != null && !errors.contains(ErrorCode.TRANSACTION_ABORTABLE)
                ? Outcome.early(List.of(), errors, known.writable())
                : Outcome.read(errors);
    }

    /** Returns a prepared transaction with partitions reserved for the next one, or null if that is impossible. */
    @Nullable
    Transaction reserve(String id, Transaction prepared, List<TxnPartition> partitions) {
        // Until it is complete, the check for hanging transactions does not know the next producer id.
        if (prepared.nextProducerId() != Transaction.NO_ID || isInherited(id, prepared)) {
            return null;
        }
        Transaction next = prepared.reserving(partitions).reserving(expected(id, prepared));
        return !next.reserved().isEmpty() && mayStore(id, next) ? next : null;
    }

    /** Writes the result of {@link #reserve} for a caller that waits for the markers. */
    Outcome<TxnResult> write(String id, Transaction reserving, Held<TxnResult> caller) {
        return listing(id, new Outcome<>(List.of(TransactionRecords.of(id, reserving)), null, caller, List.of()));
    }

    /** Returns whether an earlier coordinator reserved partitions, and so may have begun the next transaction. */
    boolean isInherited(String id, Transaction prepared) {
        return !prepared.reserved().isEmpty() && !commits.containsKey(id);
    }

    /** Records that all markers are written, and begins the reserved transaction unless all its requests have given up. */
    Outcome<Void> complete(String id, Transaction prepared, boolean awaited) {
        long now = services.clock().millis();
        Transaction completed = prepared.completed(now);
        if (isInherited(id, prepared)) {
            return record(id, completed.adding(prepared.reserved(), prepared.v2(), now));
        }
        Commits known = commits.get(id);
        if (known == null || !awaited) {
            return record(id, completed);
        }
        Outcome<Void> begin =
                record(id, completed.adding(List.of(), prepared.v2(), now).reserving(prepared.reserved()));
        return prepared.v2() ? begin : begin.then(List.of(new FollowUp.WatchCommit(commit -> known.begun = commit)));
    }

    /** Follows each record that this machine writes. */
    void changed(String id, @Nullable Transaction before, @Nullable Transaction next) {
        if (next == null
                || (next.state() != TransactionState.ONGOING && next.reserved().isEmpty())) {
            commits.remove(id);
        }
        forget(id);
        if (before != null && next != null && next.state() == TransactionState.COMPLETE_COMMIT && next.v2()) {
            lastCommitted.put(id, before.partitions());
            heap.add(id, Transaction.heapBytes(before.partitions()));
        }
    }

    /** Frees what is kept for producers that are between two transactions. */
    void forgetIdle() {
        new ArrayList<>(lastCommitted.keySet()).forEach(this::forget);
    }

    private void forget(String id) {
        List<TxnPartition> partitions = lastCommitted.remove(id);
        if (partitions != null) {
            heap.add(id, -Transaction.heapBytes(partitions));
        }
    }

    /** Expects nothing after an abort: in the first protocol, a successor would admit its late batches to the reserved partitions. */
    private List<TxnPartition> expected(String id, Transaction previous) {
        return switch (previous.state()) {
            case PREPARE_COMMIT, COMPLETE_COMMIT -> lastCommitted.getOrDefault(id, previous.partitions());
            default -> List.of();
        };
    }

    /** A reservation only saves time, so it keeps clear of the limits. A record is smaller than its state on the heap. */
    private boolean mayStore(String id, Transaction reserving) {
        long bytes = HeapSize.of(id) + reserving.heapBytes();
        return bytes <= maxBatchBytes.getAsInt() / 2 && services.heap().isWithinLimit(bytes);
    }

    private <R> Outcome<R> listing(String id, Outcome<R> outcome) {
        return outcome.then(List.of(
                new FollowUp.WatchCommit(commit -> commits.computeIfAbsent(id, key -> new Commits()).listed = commit)));
    }

    private static Outcome<Void> record(String id, Transaction next) {
        return new Outcome<>(List.of(TransactionRecords.of(id, next)), null);
    }
}
