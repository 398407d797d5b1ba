package io.flotilla.broker.txn;

import io.flotilla.broker.coordinator.Delivery;
import io.flotilla.broker.coordinator.FollowUp;
import io.flotilla.broker.coordinator.Held;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.TransactionMarker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The second phase of a machine's transactions: sends the markers of prepared transactions, records their completion, and holds the
 * requests that must wait for it. Kafka refuses those with CONCURRENT_TRANSACTIONS, which costs a producer a back-off per transaction.
 */
final class Completions {
    /** A request waits between one and two of these intervals, well below any client's request timeout. */
    private static final long WAIT_CHECK_MS = 2_000;

    private static final String WAIT_CHECK = "waits";

    private final int term;
    private final Timers timers;
    private final TransactionServices services;
    private final Recorder recorder;

    /** Writes a transactional id's record again. */
    private final Function<String, Outcome<?>> rewrite;

    private final Map<String, CompletableFuture<ErrorCode>> sending = new LinkedHashMap<>();

    /** By transactional id, in order of arrival. No list is empty. */
    private final Map<String, List<Waiter>> waiters = new LinkedHashMap<>();

    private boolean checkScheduled;
    private long checks;

    private record Waiter(FollowUp.Resume<TxnResult> request, long sinceCheck) {}

    /** Writes the record that follows a transaction's markers. */
    @FunctionalInterface
    interface Recorder {
        Outcome<Void> complete(String transactionalId, boolean awaited);
    }

    Completions(
            int term,
            Timers timers,
            TransactionServices services,
            Recorder recorder,
            Function<String, Outcome<?>> rewrite) {
        this.term = term;
        this.timers = timers;
        this.services = services;
        this.recorder = recorder;
        this.rewrite = rewrite;
    }

    /** Returns the follow-up for the command that writes a prepare record. */
    FollowUp afterPrepare(String transactionalId, Transaction prepared) {
        boolean waits = services.rules().markersWaitForCommit();
        if (!waits) {
            sendMarkers(transactionalId, prepared);
        }
        return new FollowUp.AfterCommit(() -> {
            boolean commit = prepared.state() == TransactionState.PREPARE_COMMIT;
            (commit ? services.commits() : services.aborts()).increment();
            if (waits) {
                sendMarkers(transactionalId, prepared);
            }
        });
    }

    /** Starts the second phase of a transaction whose prepare record is committed. */
    void sendMarkers(String transactionalId, Transaction prepared) {
        sendMarkers(transactionalId, prepared, term);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Fails only when cancelled.
    private void sendMarkers(String transactionalId, Transaction prepared, int coordinatorEpoch) {
        TransactionMarker marker = new TransactionMarker(
                prepared.producerId(),
                prepared.epoch(),
                prepared.state() == TransactionState.PREPARE_COMMIT,
                coordinatorEpoch);
        CompletableFuture<ErrorCode> written =
                services.markers().send(marker, prepared.version(), prepared.partitions());
        sending.put(transactionalId, written);
        written.thenAccept(error -> timers.execute(
                () -> error == ErrorCode.NONE ? complete(transactionalId) : overrule(transactionalId, prepared)));
    }

    /**
     * Handles a partition that knows a later coordinator. If this one can still commit a record, it has no successor: a restore lost
     * that term, and the markers must pass it.
     */
    private Outcome<?> overrule(String transactionalId, Transaction prepared) {
        FollowUp resend = new FollowUp.AfterCommit(() -> sendMarkers(transactionalId, prepared, Integer.MAX_VALUE));
        return rewrite.apply(transactionalId).then(List.of(resend));
    }

    /** Defers a request until the transaction is complete, and then runs {@code retry} in the same batch. */
    Held<TxnResult> await(String transactionalId, Supplier<Outcome<TxnResult>> retry) {
        Held<TxnResult> caller = new Held<>();
        waiters.computeIfAbsent(transactionalId, id -> new ArrayList<>(1))
                .add(new Waiter(new FollowUp.Resume<>(caller, retry), checks));
        scheduleCheck();
        return caller;
    }

    void cancelAll() {
        sending.values().forEach(written -> written.cancel(false));
        sending.clear();
    }

    private Outcome<Void> complete(String transactionalId) {
        sending.remove(transactionalId);
        List<Waiter> waiting = Objects.requireNonNullElse(waiters.remove(transactionalId), List.of());
        return recorder.complete(transactionalId, !waiting.isEmpty())
                .then(waiting.stream().map(Waiter::request).toList());
    }

    private void scheduleCheck() {
        if (!checkScheduled && !waiters.isEmpty()) {
            checkScheduled = true;
            timers.schedule(WAIT_CHECK, WAIT_CHECK_MS, this::releaseOverdue);
        }
    }

    private Outcome<Void> releaseOverdue() {
        List<Delivery<?>> refusals = new ArrayList<>();
        for (List<Waiter> waiting : waiters.values()) {
            while (!waiting.isEmpty() && waiting.get(0).sinceCheck() < checks) {
                refusals.add(new Delivery<>(
                        waiting.remove(0).request().caller(), TxnResult.failed(ErrorCode.CONCURRENT_TRANSACTIONS)));
            }
        }
        waiters.values().removeIf(List::isEmpty);
        checks++;
        checkScheduled = false;
        scheduleCheck();
        return new Outcome<>(List.of(), null, null, refusals);
    }
}
