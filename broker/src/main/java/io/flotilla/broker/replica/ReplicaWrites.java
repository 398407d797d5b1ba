package io.flotilla.broker.replica;

import io.flotilla.broker.coordinator.NotLeaderException;
import io.flotilla.broker.coordinator.PartitionTransactions;
import io.flotilla.broker.coordinator.VerificationGuard;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.replica.produce.Acks;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.log.remote.ManifestChange;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Admits the writes of one replica in order: producers' batches, transaction markers and state machines' batches. Each goes to the
 * {@link Appender} at once, or through the {@link Backlog} if it must wait. Runs on the replica's loop and owns the batches it gets.
 */
@NullMarked
public final class ReplicaWrites {
    private final Replica replica;
    private final Clock clock;
    private final Backlog backlog;
    private final TransactionChecks transactions;
    private final Appender appender;
    private final MinInSync minInSync;

    ReplicaWrites(
            Replica replica,
            Clock clock,
            Backlog backlog,
            TransactionChecks transactions,
            Appender appender,
            MinInSync minInSync) {
        this.replica = replica;
        this.clock = clock;
        this.backlog = backlog;
        this.transactions = transactions;
        this.appender = appender;
        this.minInSync = minInSync;
    }

    /**
     * Appends one validated batch, and reports when the replicas that {@code acks} names hold it, or the error that prevented that.
     *
     * @param deadlineNanos when to answer REQUEST_TIMED_OUT; the batch may still commit. Time in the {@link Backlog} does not count, and
     *     for {@link Acks#MAJORITY} the deadline applies only while the partition is stalled
     */
    public void produce(ByteBuf batch, Acks acks, long deadlineNanos, Consumer<ProduceResult> done) {
        produce(batch, VerificationGuard.NONE, acks, deadlineNanos, done);
    }

    /**
     * Appends a batch that may be transactional. A batch that opens a transaction needs a guard from {@link Replica#transactions}, taken
     * before the coordinator verified the partition. A batch whose transaction has ended gets INVALID_TXN_STATE.
     */
    public void produce(
            ByteBuf batch, VerificationGuard guard, Acks acks, long deadlineNanos, Consumer<ProduceResult> done) {
        boolean recompress = replica.isElected() && Recompressor.isNeeded(batch, replica.config());
        if (recompress || mustWait(batch)) {
            enqueue(new WaitingBatch(
                    batch,
                    hasProducerId(batch),
                    recompress,
                    clock.nanoTime(),
                    (stored, waitedNanos) -> produceNow(stored, guard, acks, deadlineNanos + waitedNanos, done),
                    done));
        } else {
            produceNow(batch, guard, acks, deadlineNanos, done);
        }
    }

    /**
     * Notes an idempotent producer's batch that got a retriable error before it reached this replica. Otherwise a new producer's next
     * batch could be stored first, and the retry would be answered as a duplicate and lost.
     */
    public void expectRetry(long producerId, short epoch, int firstSequence, int lastSequence) {
        if (replica.isElected()) {
            appender.expectRetry(producerId, epoch, firstSequence, lastSequence);
        }
    }

    /**
     * Appends a transaction marker unless {@link PartitionTransactions#checkMarker} refuses it, and reports its commit. Works even when
     * the disk is short of free space.
     */
    public void appendMarker(
            TransactionMarker marker, int transactionVersion, long deadlineNanos, Consumer<ProduceResult> done) {
        ByteBuf batch = marker.toBatch(ReplicaStorage.HEAP, clock.millis());
        LongConsumer append = waitedNanos -> {
            ErrorCode error = replica.isElected() ? checkNextMarker(marker, transactionVersion) : replica.unavailable();
            if (error == ErrorCode.NONE) {
                appender.produce(batch, replica.config(), null, Acks.MAJORITY, deadlineNanos + waitedNanos, done);
            } else {
                batch.release();
                done.accept(ProduceResult.failed(error, null));
            }
        };
        if (mustWait(batch)) {
            enqueueOwn(batch, append, done);
        } else {
            append.accept(0);
        }
    }

    private ErrorCode checkNextMarker(TransactionMarker marker, int transactionVersion) {
        return replica.mirror().refusesMarker(marker.producerId())
                ? ReplicaMirror.READ_ONLY
                : transactions.checkNextMarker(marker, transactionVersion);
    }

    /** Appends a state machine's batch; see {@link Replica#append}. */
    CompletableFuture<Long> append(ByteBuf batch) {
        CompletableFuture<Long> appended = new CompletableFuture<>();
        Consumer<ProduceResult> done = result -> {
            if (result.error() == ErrorCode.NONE) {
                appended.complete(result.baseOffset());
            } else {
                // A state machine's later batches build on this one.
                backlog.failAll(result.error());
                appended.completeExceptionally(new NotLeaderException(replica.name() + ": " + result.error()));
            }
        };
        if (mustWait(batch)) {
            enqueueOwn(
                    batch, waitedNanos -> appendOrRefuse(batch, null, Acks.MAJORITY, Replica.NO_DEADLINE, done), done);
        } else {
            appendOrRefuse(batch, null, Acks.MAJORITY, Replica.NO_DEADLINE, done);
        }
        return appended;
    }

    /** A deferred proposal would be neither in the log nor in the backlog, so the checks of transactions would miss it. */
    private boolean mustWait(ByteBuf batch) {
        return replica.isElected()
                && (backlog.mustWait()
                        || (replica.group().defersProposals()
                                && new RecordBatch()
                                        .wrap(batch, batch.readerIndex())
                                        .isTransactional()));
    }

    private static boolean hasProducerId(ByteBuf batch) {
        return new RecordBatch().wrap(batch, batch.readerIndex()).hasProducerId();
    }

    /** Queues one of the broker's own batches, which are stored as they are. */
    private void enqueueOwn(ByteBuf batch, LongConsumer append, Consumer<ProduceResult> done) {
        enqueue(new WaitingBatch(
                batch, false, false, clock.nanoTime(), (same, waitedNanos) -> append.accept(waitedNanos), done));
    }

    private void enqueue(WaitingBatch batch) {
        backlog.add(batch);
        backlog.resume();
    }

    private void produceNow(
            ByteBuf batch, VerificationGuard guard, Acks acks, long deadlineNanos, Consumer<ProduceResult> done) {
        appendOrRefuse(
                batch,
                guard,
                acks,
                deadlineNanos,
                acks == Acks.ALL ? minInSync.afterCopies(batch, deadlineNanos, done) : done);
    }

    /** Appends if this replica still leads and is no mirror; {@code guard} is null for the broker's own batches. */
    private void appendOrRefuse(
            ByteBuf batch,
            @Nullable VerificationGuard guard,
            Acks acks,
            long deadlineNanos,
            Consumer<ProduceResult> done) {
        ProduceResult refusal =
                replica.isElected() ? replica.mirror().refusal() : ProduceResult.failed(replica.unavailable(), null);
        if (refusal == null) {
            appender.produce(batch, replica.config(), guard, acks, deadlineNanos, done);
        } else {
            batch.release();
            done.accept(refusal);
        }
    }

    /** Commits a change of the manifest. Fails with {@link NotLeaderException} if the term ends first; it may commit all the same. */
    public CompletableFuture<Void> changeManifest(ManifestChange change) {
        CompletableFuture<Void> committed = new CompletableFuture<>();
        appender.changeManifest(
                change,
                result -> replica.loop().execute(() -> {
                    if (result.error() == ErrorCode.NONE) {
                        committed.complete(null);
                    } else {
                        committed.completeExceptionally(new NotLeaderException(replica.name() + ": " + result.error()));
                    }
                }));
        return committed;
    }

    /** Says which full disks keep this leader from taking clients' records; null if none do. */
    public @Nullable String spaceShortage() {
        if (replica.directory().isShortOfSpace()) {
            return "the disk of broker " + replica.leaderId() + " is short of space";
        }
        return replica.group().needsFullFollowers()
                ? "the disks of brokers " + replica.group().fullFollowers() + " are short of space"
                : null;
    }

    /** A producer, with the first offset of its open transaction or -1. */
    public record ActiveProducer(ProducerState.Description last, int coordinatorEpoch, long transactionStart) {}

    /** The idempotent producers that the log remembers. */
    public List<ActiveProducer> producers() {
        ProducerState state = replica.log().producers();
        return state.describe().stream()
                .map(last -> new ActiveProducer(
                        last,
                        state.coordinatorEpoch(last.producerId()),
                        state.transactions().firstOffsetOf(last.producerId())))
                .toList();
    }
}
