package io.flotilla.broker.txn;

import io.flotilla.broker.coordinator.FollowUp;
import io.flotilla.broker.coordinator.HeapAccount;
import io.flotilla.broker.coordinator.Held;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.internaltopic.CoordinatorMachine;
import io.flotilla.broker.memory.HeapSize;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.TransactionOutcomesRequest;
import io.flotilla.wire.message.TransactionOutcomesResponse;
import io.flotilla.wire.record.Record;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transactional ids of one partition of {@code __transaction_state}. Only replayed records change their state.
 *
 * <p>Commands judge a client by the state that a prepared transaction will have once it is complete. So a fenced client is refused at
 * once, and the rightful one waits for the markers.
 */
public final class TransactionMachine implements CoordinatorMachine {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionMachine.class);
    private static final int IDS_PER_TURN = 1_000;

    private final int partition;
    private final Timers timers;
    private final TransactionServices services;
    private final Completions completions;
    private final CommitHold hold;
    private final HeapAccount heap;
    private final Admissions admissions;
    private final LogThrottle logThrottle;
    private final Map<String, Transaction> transactions = new LinkedHashMap<>();

    /** The entries of {@link #transactions} in state Ongoing. */
    private final Map<String, Transaction> ongoing = new LinkedHashMap<>();

    /**
     * The keys of {@link #transactions} whose producer id an earlier coordinator issued. If the log was restored from a snapshot, which
     * no coordinator can rule out, clients and partitions know later epochs of that id. So a new producer gets another one.
     */
    private final Set<String> inheritedIds = new HashSet<>();

    /** The keys of {@link #transactions} in state PrepareCommit. */
    private final Set<String> committing = new HashSet<>();

    private boolean loaded;

    private record AbortKey(String transactionalId) {}

    /** Creates an empty machine for a partition; {@code term} becomes the coordinator epoch of its markers. */
    public TransactionMachine(
            int partition, int term, Timers timers, IntSupplier maxBatchBytes, TransactionServices services) {
        this.partition = partition;
        this.timers = timers;
        this.services = services;
        this.completions = new Completions(term, timers, services, this::complete, this::rewrite);
        this.hold =
                new CommitHold(partition, timers, () -> services.rules().cutsHoldCommits() && !committing.isEmpty());
        this.heap = new HeapAccount(services.heap());
        this.admissions = new Admissions(term, services, heap, maxBatchBytes);
        this.logThrottle = new LogThrottle(services.clock());
    }

    /** Names the sender of the next command, who holds the id's memory if nobody does yet. */
    public TransactionMachine calledBy(String id, @Nullable Principal principal) {
        heap.calledBy(id, principal);
        return this;
    }

    /**
     * Gives a producer its id and a new epoch, after aborting a transaction in progress.
     *
     * @param client {@link ProducerEpoch#NONE} for a new producer, which fences all earlier ones; otherwise one that recovers (KIP-360)
     */
    public Outcome<TxnResult> initProducer(String id, int timeoutMs, ProducerEpoch client) {
        if (timeoutMs <= 0 || timeoutMs > services.settings().maxTimeoutMs()) {
            return refuse(ErrorCode.INVALID_TRANSACTION_TIMEOUT);
        }
        return initProducer(id, timeoutMs, client, Transaction.NO_ID);
    }

    private Outcome<TxnResult> initProducer(String id, int timeoutMs, ProducerEpoch client, long freshId) {
        Principal caller = heap.caller(id);
        LongFunction<Outcome<TxnResult>> retry =
                fresh -> calledBy(id, caller).initProducer(id, timeoutMs, client, fresh);
        Transaction current = transactions.get(id);
        if (current == null) {
            Transaction first =
                    Transaction.empty(freshId, services.rules().firstEpoch(), Transaction.NO_ID, timeoutMs, now());
            heap.require(id, heapBytes(id, first), true);
            return freshId == Transaction.NO_ID ? withFreshId(retry) : write(id, first);
        }
        boolean recovers = !client.equals(ProducerEpoch.NONE);
        Transaction settled = current.completed(now());
        if (recovers && !settled.follows(client) && settled.check(client) != ErrorCode.NONE) {
            return refuse(ErrorCode.PRODUCER_FENCED);
        }
        if (current.state().isPrepared()) {
            return defer(completions.await(id, () -> retry.apply(freshId)));
        }
        if (current.follows(client)) {
            // A commit stays on record, because it decides transactions whose marker was lost.
            return current.state() == TransactionState.COMPLETE_COMMIT
                    ? Outcome.read(TxnResult.ok(current.producer()))
                    : write(
                            id,
                            Transaction.empty(current.producerId(), current.epoch(), client.id(), timeoutMs, now()));
        }
        if (current.isExhausted() && freshId == Transaction.NO_ID) {
            return withFreshId(retry);
        }
        if (current.state() == TransactionState.ONGOING) {
            Transaction aborted = current.preparedWithNextEpoch(false, recovers, freshId, now());
            return prepare(id, aborted, completions.await(id, () -> retry.apply(Transaction.NO_ID)));
        }
        if (!recovers && !current.isExhausted() && inheritedIds.contains(id)) {
            // The epoch still rises, because Flink takes epoch 0 for a transactional id that was never used.
            return freshId == Transaction.NO_ID
                    ? withFreshId(retry)
                    : write(id, Transaction.empty(freshId, current.epoch() + 1, Transaction.NO_ID, timeoutMs, now()));
        }
        long previousId = recovers ? current.producerId() : Transaction.NO_ID;
        return write(
                id,
                current.isExhausted()
                        ? Transaction.empty(freshId, 0, previousId, timeoutMs, now())
                        : Transaction.empty(current.producerId(), current.epoch() + 1, previousId, timeoutMs, now()));
    }

    /**
     * Adds partitions to the producer's transaction, and begins one if there is none.
     *
     * @param markerTerm see {@link Admissions#isTrustedBy}; -1 from a client
     */
    public Outcome<TxnResult> addPartitions(
            String id, ProducerEpoch client, List<TxnPartition> partitions, boolean v2, int markerTerm) {
        return add(id, client, partitions, v2, admissions.isTrustedBy(markerTerm));
    }

    private Outcome<TxnResult> add(
            String id, ProducerEpoch client, List<TxnPartition> partitions, boolean v2, boolean trusted) {
        Transaction current = transactions.get(id);
        ErrorCode error = check(current, client);
        if (current == null || error != ErrorCode.NONE) {
            return refuse(error);
        }
        if (!current.state().isPrepared()) {
            return admissions.add(id, current, partitions, v2, trusted);
        }
        Transaction reserving = admissions.reserve(id, current, partitions);
        if (reserving == null || (trusted && reserving.equals(current))) {
            return defer(completions.await(id, () -> add(id, client, partitions, v2, trusted)));
        }
        // The commit of this record proves the leadership.
        return admissions.write(id, reserving, completions.await(id, () -> add(id, client, partitions, v2, true)));
    }

    /** Returns for each partition whether the producer may write to it. Never waits for markers: the next transaction must not admit a late batch. */
    public Outcome<List<ErrorCode>> verifyPartitions(
            String id, ProducerEpoch client, List<TxnPartition> partitions, int markerTerm) {
        Transaction current = transactions.get(id);
        ErrorCode error = check(current, client);
        if (current == null || error != ErrorCode.NONE) {
            return Outcome.read(Collections.nCopies(partitions.size(), error));
        }
        return current.state().isPrepared()
                ? Outcome.read(Collections.nCopies(partitions.size(), ErrorCode.CONCURRENT_TRANSACTIONS))
                : admissions.verify(id, current, partitions, admissions.isTrustedBy(markerTerm));
    }

    private ErrorCode check(@Nullable Transaction current, ProducerEpoch client) {
        return current == null
                ? ErrorCode.INVALID_PRODUCER_ID_MAPPING
                : current.completed(now()).check(client);
    }

    private Outcome<Void> complete(String id, boolean awaited) {
        hold.markersWritten();
        return admissions.complete(id, Objects.requireNonNull(transactions.get(id)), awaited);
    }

    private Outcome<?> rewrite(String id) {
        return write(id, Objects.requireNonNull(transactions.get(id)));
    }

    /** Commits or aborts the producer's transaction. The response leaves once the decision is committed, before the markers. */
    public Outcome<TxnResult> end(String id, ProducerEpoch client, boolean commit, boolean v2) {
        return end(id, client, commit, v2, Transaction.NO_ID);
    }

    private Outcome<TxnResult> end(String id, ProducerEpoch client, boolean commit, boolean v2, long freshId) {
        Transaction current = transactions.get(id);
        if (current == null) {
            return refuse(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
        }
        Transaction settled = current.completed(now());
        ErrorCode error = settled.check(client);
        if (error == ErrorCode.NONE && admissions.isInherited(id, current)) {
            // The client may be ending the transaction after the prepared one.
            return defer(completions.await(id, () -> end(id, client, commit, v2, freshId)));
        }
        boolean isRetry = settled.state().isComplete() && (v2 ? settled.follows(client) : error == ErrorCode.NONE);
        if (isRetry) {
            if (commit == (settled.state() == TransactionState.COMPLETE_COMMIT)) {
                return Outcome.read(TxnResult.ok(settled.producer()));
            }
            // A timeout aborts with the next epoch, like a v2 EndTxn. Kafka Streams recovers from a fence, and dies of
            // an invalid state.
            return refuse(v2 && commit ? ErrorCode.PRODUCER_FENCED : ErrorCode.INVALID_TXN_STATE);
        }
        if (error != ErrorCode.NONE) {
            return refuse(error);
        }
        // A v2 producer cannot know whether its first write arrived, so it may abort a transaction that never began.
        if (current.state() != TransactionState.ONGOING && (commit || !v2)) {
            return refuse(ErrorCode.INVALID_TXN_STATE);
        }
        if (commit && hold.isActive() && services.rules().cutsHoldCommits()) {
            return defer(hold.await(() -> end(id, client, true, v2, freshId)));
        }
        if (!v2) {
            return prepare(id, current.prepared(commit, now()), null);
        }
        if (current.state().isPrepared()) {
            return defer(completions.await(id, () -> end(id, client, commit, true, freshId)));
        }
        if (current.isExhausted() && freshId == Transaction.NO_ID) {
            return withFreshId(fresh -> end(id, client, commit, true, fresh));
        }
        return prepare(id, current.preparedWithNextEpoch(commit, true, freshId, now()), null);
    }

    CommitHold hold() {
        return hold;
    }

    /** Returns the state of a transactional id, or null. */
    public @Nullable Transaction find(String id) {
        return transactions.get(id);
    }

    /** Returns the transactional ids that pass a filter, with their states. */
    public Outcome<Map<String, Transaction>> list(BiPredicate<String, Transaction> filter) {
        Map<String, Transaction> found = new LinkedHashMap<>();
        transactions.forEach((id, transaction) -> {
            if (filter.test(id, transaction)) {
                found.put(id, transaction);
            }
        });
        return Outcome.read(found);
    }

    /** Returns the outcomes of transactions that are open in partitions, as far as this machine knows their producers. */
    Outcome<TransactionOutcomesResponse> outcomes(List<TransactionOutcomesRequest.Transaction> questions) {
        List<Byte> outcomes = TransactionOutcome.codes(transactions.values(), questions);
        return Outcome.read(new TransactionOutcomesResponse(ErrorCode.NONE.code(), List.of(partition), outcomes));
    }

    @Override
    public void replay(Record record) {
        if (record.key() == null) {
            return;
        }
        try {
            String id = TransactionRecords.readKey(record.key());
            Transaction stored = record.value() == null ? null : TransactionRecords.readValue(record.value());
            Transaction next = loaded || stored == null ? stored : stored.inherited();
            Transaction previous = transactions.get(id);
            if (loaded) {
                admissions.changed(id, previous, next);
            }
            if (previous != null && (next == null || next.producerId() != previous.producerId())) {
                inheritedIds.remove(id);
            }
            heap.add(id, heapBytes(id, next) - heapBytes(id, previous));
            transactions.compute(id, (key, before) -> next);
            ongoing.compute(
                    id, (key, before) -> next != null && next.state() == TransactionState.ONGOING ? next : null);
            if (next != null && next.state() == TransactionState.PREPARE_COMMIT) {
                committing.add(id);
            } else {
                committing.remove(id);
            }
        } catch (MalformedMessageException | IndexOutOfBoundsException e) {
            logThrottle.log(
                    LOG.atWarn().setCause(e),
                    "Ignoring the malformed record at offset {} of __transaction_state-{}",
                    record.offset(),
                    partition);
        }
    }

    /** A deposed coordinator could confirm a write to an ended transaction, or tell a healthy producer that it is fenced. */
    @Override
    public boolean confirmsResponses() {
        return true;
    }

    @Override
    public void loaded() {
        loaded = true;
        inheritedIds.addAll(transactions.keySet());
        transactions.forEach((id, transaction) -> {
            if (transaction.state().isPrepared()) {
                completions.sendMarkers(id, transaction);
            }
        });
        heap.loaded();
        scheduleTimeoutCheck();
        scheduleExpiration(services.settings().expirationCheckIntervalMs());
    }

    @Override
    public HeapAccount heapAccount() {
        return heap;
    }

    @Override
    public void unloaded() {
        completions.cancelAll();
        heap.close();
    }

    @Override
    public void expireNow() {
        scheduleExpiration(0);
    }

    private void scheduleTimeoutCheck() {
        timers.schedule("timeouts", services.settings().timeoutCheckIntervalMs(), () -> {
            scheduleTimeoutCheck();
            admissions.forgetIdle();
            ongoing.forEach((id, transaction) -> {
                if (isTimedOut(transaction)) {
                    timers.schedule(new AbortKey(id), 0, () -> abortIfTimedOut(id, Transaction.NO_ID));
                }
            });
            return Outcome.read(null);
        });
    }

    private boolean isTimedOut(Transaction transaction) {
        return now() - transaction.startedMs() > transaction.timeoutMs();
    }

    private Outcome<?> abortIfTimedOut(String id, long freshId) {
        Transaction current = ongoing.get(id);
        if (current == null || !isTimedOut(current)) {
            return Outcome.read(null);
        }
        if (current.isExhausted() && freshId == Transaction.NO_ID) {
            // Without an id, the next check tries again.
            fetchId(fresh -> fresh.isEmpty() ? Outcome.read(null) : abortIfTimedOut(id, fresh.getAsLong()));
            return Outcome.read(null);
        }
        logThrottle.log(
                LOG.atInfo(),
                "Aborting the transaction of producer {} in __transaction_state-{}: it exceeded its timeout of {} ms",
                current.producerId(),
                partition,
                current.timeoutMs());
        return prepare(id, current.preparedWithNextEpoch(false, true, freshId, now()), null);
    }

    private void scheduleExpiration(long delayMs) {
        timers.schedule("expiration", delayMs, () -> expire(new ArrayDeque<>(transactions.keySet())));
    }

    /** Examines some of the ids, and leaves the rest to the next turn. */
    private Outcome<?> expire(Queue<String> ids) {
        long limit = now() - services.settings().idExpirationMs().getAsLong();
        List<MachineRecord> tombstones = new ArrayList<>();
        for (int i = 0; i < IDS_PER_TURN && !ids.isEmpty(); i++) {
            String id = ids.remove();
            Transaction transaction = transactions.get(id);
            if (transaction != null && !transaction.state().isInProgress() && transaction.updatedMs() <= limit) {
                tombstones.add(TransactionRecords.tombstone(id));
            }
        }
        if (ids.isEmpty()) {
            scheduleExpiration(services.settings().expirationCheckIntervalMs());
        } else {
            timers.schedule("expiration", 1, () -> expire(ids));
        }
        return Outcome.ofMany(tombstones, null);
    }

    /** Records a decision. The caller gets its next epoch, unless it is {@code waiting} for the completion. */
    private Outcome<TxnResult> prepare(String id, Transaction prepared, @Nullable Held<TxnResult> waiting) {
        TxnResult result = TxnResult.ok(prepared.completed(now()).producer());
        return new Outcome<>(List.of(TransactionRecords.of(id, prepared)), result, waiting, List.of())
                .then(List.of(completions.afterPrepare(id, prepared)));
    }

    /** Runs a command again with an unused producer id. */
    private Outcome<TxnResult> withFreshId(LongFunction<Outcome<TxnResult>> command) {
        Held<TxnResult> caller = new Held<>();
        fetchId(fresh -> Outcome.read(null)
                .then(List.of(new FollowUp.Resume<>(
                        caller,
                        () -> fresh.isEmpty()
                                ? refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE)
                                : command.apply(fresh.getAsLong())))));
        return defer(caller);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The supply never fails.
    private void fetchId(Function<OptionalLong, Outcome<?>> command) {
        services.producerIds().get().thenAccept(fresh -> timers.execute(() -> command.apply(fresh)));
    }

    private static Outcome<TxnResult> write(String id, Transaction next) {
        return new Outcome<>(List.of(TransactionRecords.of(id, next)), TxnResult.ok(next.producer()));
    }

    private static Outcome<TxnResult> defer(Held<TxnResult> caller) {
        return new Outcome<>(List.of(), null, caller, List.of());
    }

    private static Outcome<TxnResult> refuse(ErrorCode error) {
        return Outcome.read(TxnResult.failed(error));
    }

    private static long heapBytes(String id, @Nullable Transaction transaction) {
        return transaction == null ? 0 : HeapSize.of(id) + transaction.heapBytes();
    }

    private long now() {
        return services.clock().millis();
    }
}
