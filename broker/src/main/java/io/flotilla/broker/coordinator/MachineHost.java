package io.flotilla.broker.coordinator;

import io.flotilla.broker.env.Backoff;
import io.flotilla.broker.env.Clock;
import io.flotilla.wire.record.TransactionMarker;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Runs a state machine on one replica: makes and loads it when the replica begins to lead, drops it when it stops, and in
 * between turns commands into records and responses. Replica events come on the partition's loop; {@link #submit} may be
 * called from any thread.
 *
 * <p>A command's records are applied to the machine before they are committed, so that the next command sees them, but no
 * response leaves before everything the machine had applied by then is committed (but see {@link Outcome#early}). Hence nobody sees state that could vanish
 * with this leader. A leader that was deposed and does not know it yet answers no command with records; a read with nothing
 * pending it still answers, from what was committed when it led, until it misses its majority and steps down.
 */
public final class MachineHost<S extends StateMachine> implements ReplicaListener {
    /** A batch has a header of 61 bytes; what is left of the limit is for records. */
    static final int BATCH_HEADER_BYTES = 61;

    /** Records that need not be together share a batch up to this size. Only atomic records make a larger one. */
    public static final int SHARED_BATCH_BYTES = 1 << 20;

    private static final long MIN_PASS_ON_MS = 1_000;
    private static final long MAX_PASS_ON_MS = 32_000;

    private final String name;
    private final MachineFactory<S> factory;
    private final Clock clock;
    private final HeapGuard heapGuard;

    /** Written on the partition's loop; null when this replica does not lead, or waits for heap. */
    private volatile Tenure<S> tenure;

    /** How long this replica leads next time before it passes on what it cannot read. */
    private final Backoff passOnDelay = new Backoff(MIN_PASS_ON_MS, MAX_PASS_ON_MS);

    /**
     * @param name of the partition, for log lines and failures
     * @param clock for the records' timestamps
     */
    public MachineHost(String name, MachineFactory<S> factory, Clock clock) {
        this.name = name;
        this.factory = factory;
        this.clock = clock;
        this.heapGuard = new HeapGuard(name);
    }

    /**
     * Runs a command on the machine and completes with its response, on the partition's loop, once that is safe to show.
     * A command that throws changes nothing: it must throw before it touches the machine.
     *
     * <p>Fails with {@link NotLeaderException} when this broker does not lead, or stopped before the commit (then the
     * command may or may not have taken effect), with {@link LoadingException} while the machine is rebuilt, overloaded or waits for heap, with
     * {@link BatchTooLargeException} when the records do not fit a batch, and with whatever the command threw.
     *
     * @param key such as a group's id. The commands of one key keep their order, and keys take turns
     */
    public <R> CompletableFuture<R> submit(String key, Function<? super S, Outcome<R>> command) {
        return call(current -> current.submit(key, command));
    }

    /**
     * Like {@link #submit(String, Function)}, but if the command writes nothing, a quorum confirms the leadership before it answers.
     * Otherwise a deposed leader would acknowledge a change that only its old state makes needless.
     */
    public <R> CompletableFuture<R> submitConfirmed(String key, Function<? super S, Outcome<R>> command) {
        return call(current -> current.submit(key, /* confirms= */ true, command));
    }

    /** Like {@link #submit(String, Function)}, for a machine whose commands all keep their order. */
    public <R> CompletableFuture<R> submit(Function<? super S, Outcome<R>> command) {
        return submit("", command);
    }

    /**
     * Like {@link #submit(String, Function)}, with the records as part of a producer's transaction. Fails with {@link CoordinatorException},
     * before the command runs, if the partition refuses the producer.
     */
    public <R> CompletableFuture<R> submit(
            String key, TransactionalWrite write, Function<? super S, Outcome<R>> command) {
        return call(current -> current.submit(key, write, command));
    }

    /** Appends a marker and completes once it is committed. Fails as a transactional write does. */
    public CompletableFuture<Void> submit(TransactionMarker marker, int transactionVersion) {
        return call(current -> current.submit(marker, transactionVersion));
    }

    /** Returns the guard for a {@link TransactionalWrite}. */
    public CompletableFuture<VerificationGuard> guard(long producerId, short epoch, boolean v2) {
        return call(current -> current.guard(producerId, epoch, v2));
    }

    /** Runs a command that has no caller, after all that wait now, if the machine is active here. */
    public void execute(Function<? super S, ? extends Outcome<?>> command) {
        Tenure<S> current = tenure;
        if (current != null) {
            current.execute(command);
        }
    }

    /**
     * Like {@link #submit}, for a command that only reads: it runs once a quorum has confirmed that this broker leads, so that
     * its response is not older than the question even where another broker has taken over. Fails with
     * {@link NotLeaderException} when that cannot be confirmed.
     */
    public <R> CompletableFuture<R> read(String key, Function<? super S, Outcome<R>> command) {
        return call(current -> current.read(key, command));
    }

    /** Returns the heap that the machine's account counts, or 0. */
    public long heapBytes() {
        Tenure<S> current = tenure;
        HeapAccount account = current == null ? null : current.heapAccount();
        return account == null ? 0 : account.bytes();
    }

    /** Returns null unless this replica leads and its state does not fit the heap. */
    public HeapWait heapWait() {
        return heapGuard.waiting();
    }

    /** Returns nothing unless this replica leads. */
    public Optional<HeapUse> heapUse() {
        HeapWait wait = heapWait();
        if (wait != null) {
            return Optional.of(new HeapUse(wait.neededBytes(), /* loaded= */ false, /* waiting= */ true));
        }
        return Optional.ofNullable(tenure)
                .map(current -> new HeapUse(heapBytes(), current.isActive(), /* waiting= */ false));
    }

    /** Makes an active machine watch the heap while its state is {@linkplain StateMemory#isOverdrawn overdrawn}. */
    public void watchHeap() {
        Tenure<S> current = tenure;
        if (heapBytes() > 0 && current != null) {
            current.loop().execute(() -> {
                if (tenure == current && current.isActive()) {
                    heapGuard.watch(current.loop(), current.heapAccount().memory(), this::awaitHeap);
                }
            });
        }
    }

    private <R> CompletableFuture<R> call(Function<Tenure<S>, CompletableFuture<R>> call) {
        Tenure<S> current = tenure;
        if (current == null) {
            return CompletableFuture.failedFuture(
                    heapWait() == null ? new NotLeaderException("not the leader of " + name) : waitsForHeap());
        }
        return call.apply(current);
    }

    @Override
    public void leading(LedPartition partition) {
        begin(partition);
    }

    @Override
    public void notLeading() {
        heapGuard.reset();
        if (tenure != null) {
            tenure.end(new NotLeaderException("no longer the leader of " + name));
            tenure = null;
        }
    }

    @Override
    public void committed(LedPartition partition, long highWatermark) {
        if (tenure != null) {
            tenure.committed();
        }
    }

    private void begin(LedPartition partition) {
        heapGuard.cancel();
        Tenure<S> next = new Tenure<>(name, partition, factory, clock, this::reload, this::passOn, this::loadEnded);
        tenure = next;
        next.load();
    }

    private void loadEnded(Tenure<S> current, boolean fits) {
        if (!fits) {
            awaitHeap();
        } else if (tenure == current) {
            heapGuard.loaded();
            if (current.heapAccount() != null && current.heapAccount().memory().isOverdrawn()) {
                watchHeap();
            }
        }
    }

    /** Drops the machine, so that nothing refers to its state while this replica waits. */
    private void awaitHeap() {
        Tenure<S> dropped = tenure;
        LedPartition partition = dropped.partition();
        heapGuard.await(dropped.loop(), dropped.heapAccount(), () -> begin(partition));
        tenure = null;
        dropped.end(waitsForHeap());
    }

    private LoadingException waitsForHeap() {
        return new LoadingException(name + " waits for heap on its broker; see `flotilla cluster health`");
    }

    /** A machine ran ahead of a log that refused its records: only what is in the log counts. */
    private void reload(Tenure<S> failed) {
        if (tenure == failed) {
            begin(failed.partition());
        }
    }

    /**
     * Has another broker lead, which may know what this one does not: while brokers are replaced by newer ones, the log has records that
     * older ones cannot read. Where nobody can, leadership goes round ever more slowly.
     */
    private void passOn(Tenure<S> unreadable) {
        LedPartition partition = unreadable.partition();
        Runnable handOver = () -> {
            if (tenure == unreadable) {
                partition.giveUpLeading();
                passOn(unreadable);
            }
        };
        partition.loop().schedule(handOver, passOnDelay.nextMs());
    }
}
