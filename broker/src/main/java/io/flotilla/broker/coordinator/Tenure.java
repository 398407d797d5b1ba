package io.flotilla.broker.coordinator;

import io.flotilla.broker.env.ClientLoop;
import io.flotilla.broker.env.Clock;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One machine during one leadership, from loading to its end. All on the partition's loop except {@link #submit}.
 *
 * <p>Commands that run in the same turn of the loop share a batch (their records stay together, so each is still atomic),
 * which is appended at the end of the turn. Answers wait in the round of the last record applied before them. A transactional write
 * and a marker each get a batch of their own, which is appended at once.
 */
final class Tenure<S extends StateMachine> {
    private static final Logger LOG = LoggerFactory.getLogger(Tenure.class);

    private final String name;
    private final LedPartition partition;
    private final Clock clock;
    private final Consumer<Tenure<S>> onRefusedAppend;
    private final Consumer<Tenure<S>> onUnreadable;
    private final BiConsumer<Tenure<S>, Boolean> onLoadEnded;
    private final ClientLoop loop;
    private final CommandQueue commands;
    private final LoopTimers timers;
    private final S machine;
    private final Loader loader;

    /** Appended rounds in log order, whose commit is awaited; they are committed in this order too. */
    private final ArrayDeque<Round> inFlight = new ArrayDeque<>();
    /** Callers left waiting by the machine. */
    private final Set<Held<?>> held = new LinkedHashSet<>();
    /** This turn's records, not appended yet; null when there are none. */
    private Round open;
    /** Why commands are refused; null while active. */
    private volatile RuntimeException refusal;

    /**
     * @param onRefusedAppend told after this tenure ended because the log refused a batch while it still led
     * @param onUnreadable told after this tenure ended because the machine could not be made from the log
     * @param onLoadEnded told whether a readable log fitted the heap; if not, it must {@link #end} this tenure
     */
    Tenure(
            String name,
            LedPartition partition,
            MachineFactory<S> factory,
            Clock clock,
            Consumer<Tenure<S>> onRefusedAppend,
            Consumer<Tenure<S>> onUnreadable,
            BiConsumer<Tenure<S>, Boolean> onLoadEnded) {
        this.name = name;
        this.partition = partition;
        this.clock = clock;
        this.onRefusedAppend = onRefusedAppend;
        this.onUnreadable = onUnreadable;
        this.onLoadEnded = onLoadEnded;
        // One kind for each topic, so that busy groups take no time from transactions or the controller.
        this.loop = partition.loop().forClients(partition.id().topicId());
        this.commands = new CommandQueue(loop, clock);
        this.timers = new LoopTimers(loop, commands, this::runTimer);
        this.machine = factory.create(partition.term(), timers, partition::maxBatchBytes);
        this.loader = new Loader(name, partition, machine, this::loaded);
        this.refusal = new LoadingException(name + " is loading");
    }

    LedPartition partition() {
        return partition;
    }

    boolean isActive() {
        return refusal == null;
    }

    ClientLoop loop() {
        return loop;
    }

    /** Null if no account counts the machine's state. */
    HeapAccount heapAccount() {
        return machine.heapAccount();
    }

    void load() {
        partition.setLoading(true);
        loader.resume();
    }

    void committed() {
        loader.resume();
    }

    <R> CompletableFuture<R> submit(Object key, Function<? super S, Outcome<R>> command) {
        return submit(key, machine.confirmsResponses(), command);
    }

    /** @param confirms whether a response without records waits until a quorum confirms the leadership */
    <R> CompletableFuture<R> submit(Object key, boolean confirms, Function<? super S, Outcome<R>> command) {
        if (!loop.inEventLoop() || !commands.isIdle()) {
            return enqueue(loop::dispatch, key, caller -> run(command, null, confirms, caller));
        }
        CompletableFuture<R> caller = new CompletableFuture<>();
        run(command, null, confirms, caller);
        return caller;
    }

    void execute(Function<? super S, ? extends Outcome<?>> command) {
        commands.addOwn(() -> {
            if (refusal == null) {
                runTimer(() -> command.apply(machine));
            }
        });
    }

    /** A command that still waits when this tenure ends gets the refusal in its turn. */
    private <R> CompletableFuture<R> enqueue(Executor ontoLoop, Object key, Consumer<CompletableFuture<R>> command) {
        CompletableFuture<R> caller = new CompletableFuture<>();
        ontoLoop.execute(() -> {
            if (!commands.offer(key, () -> command.accept(caller))) {
                caller.completeExceptionally(new LoadingException(name + " has too many waiting requests; try again"));
            }
        });
        return caller;
    }

    /** Never runs at once, nor do markers: inside a callback of the Raft group, the log does not show the latest proposals yet. */
    <R> CompletableFuture<R> submit(Object key, TransactionalWrite write, Function<? super S, Outcome<R>> command) {
        return enqueue(loop, key, caller -> {
            if (admits(log -> log.checkBatch(write.producerId(), write.producerEpoch(), write.guard()), caller)) {
                run(command, write, caller);
            }
        });
    }

    CompletableFuture<Void> submit(TransactionMarker marker, int transactionVersion) {
        return enqueue(loop, TransactionMarker.class, caller -> {
            if (admits(log -> log.checkMarker(marker, transactionVersion), caller)) {
                open = new Round(clock.millis(), null, marker);
                open.add(new Round.Answer<>(caller, null));
                machine.replayMarker(marker);
                flush();
            }
        });
    }

    CompletableFuture<VerificationGuard> guard(long producerId, short epoch, boolean v2) {
        return CompletableFuture.supplyAsync(
                () -> {
                    if (refusal != null) {
                        throw refusal;
                    }
                    return partition.transactions().guard(producerId, epoch, v2);
                },
                loop::dispatch);
    }

    /** Asks the log before the machine applies anything, so that a fenced producer never causes a reload. Closes the open round. */
    private boolean admits(Function<PartitionTransactions, ErrorCode> check, CompletableFuture<?> caller) {
        if (open != null) {
            flush();
        }
        if (refusal != null) {
            caller.completeExceptionally(refusal);
            return false;
        }
        ErrorCode error = check.apply(partition.transactions());
        if (error != ErrorCode.NONE) {
            caller.completeExceptionally(new CoordinatorException(error, error.message()));
        }
        return error == ErrorCode.NONE;
    }

    <R> CompletableFuture<R> read(Object key, Function<? super S, Outcome<R>> command) {
        return CompletableFuture.supplyAsync(partition::confirm, loop::dispatch)
                .thenCompose(Function.identity())
                .thenCompose(confirmed -> confirmed
                        ? submit(key, command)
                        : CompletableFuture.failedFuture(
                                new NotLeaderException("perhaps no longer the leader of " + name)));
    }

    /** The machine is over: everybody who waits is told why. */
    void end(RuntimeException why) {
        refusal = why;
        loader.cancel();
        partition.setLoading(false);
        timers.cancelAll();
        machine.unloaded();
        if (open != null) {
            inFlight.add(open);
            open = null;
        }
        List<Round> rounds = List.copyOf(inFlight);
        List<Held<?>> waiting = List.copyOf(held);
        inFlight.clear();
        held.clear();
        rounds.forEach(round -> round.failed(why));
        waiting.forEach(one -> one.future.completeExceptionally(why));
    }

    private void loaded(RuntimeException failure) {
        if (failure instanceof NotLeaderException lost) {
            end(lost);
        } else if (failure instanceof HeapFullException) {
            onLoadEnded.accept(this, false);
        } else if (failure != null) {
            LOG.error(
                    "{}: failed to load the coordinator's state; handing leadership to another broker", name, failure);
            end(new LoadingException(name + " could not be loaded here, so its leadership moves to another broker"));
            onUnreadable.accept(this);
        } else {
            refusal = null;
            partition.setLoading(false);
            machine.loaded();
            LOG.debug("{}: loaded up to offset {} in term {}", name, partition.logEndOffset(), partition.term());
            onLoadEnded.accept(this, true);
        }
    }

    /** @param write null outside a transaction */
    private <R> void run(
            Function<? super S, Outcome<R>> command, TransactionalWrite write, CompletableFuture<R> caller) {
        run(command, write, machine.confirmsResponses(), caller);
    }

    private <R> void run(
            Function<? super S, Outcome<R>> command,
            TransactionalWrite write,
            boolean confirms,
            CompletableFuture<R> caller) {
        if (refusal != null) {
            caller.completeExceptionally(refusal);
            return;
        }
        Outcome<R> outcome;
        List<List<MachineRecord>> units;
        try {
            outcome = command.apply(machine);
            units = units(outcome);
            units.forEach(this::checkSize);
        } catch (RuntimeException e) {
            caller.completeExceptionally(e);
            return;
        }
        for (List<MachineRecord> unit : units) {
            makeRoom(unit);
            if (refusal != null) { // the append that made room was refused
                caller.completeExceptionally(refusal);
                return;
            }
            apply(unit, write);
        }
        if (outcome.held() != null) {
            hold(outcome.held(), caller);
        } else if (confirms && units.isEmpty()) {
            answerOnceConfirmed(new Round.Answer<>(caller, outcome.response()));
        } else {
            answer(new Round.Answer<>(caller, outcome.response()));
        }
        outcome.deliveries().forEach(delivery -> answer(take(delivery)));
        if (write != null && open != null && !units.isEmpty()) {
            flush();
        }
        outcome.followUps().forEach(this::follow);
    }

    private void follow(FollowUp followUp) {
        if (followUp instanceof FollowUp.Resume<?> resume) {
            resume(resume);
        } else if (followUp instanceof FollowUp.AfterCommit after && refusal == null) {
            commit().thenRun(after.action());
        } else if (followUp instanceof FollowUp.WatchCommit watch && refusal == null) {
            watch.watcher().accept(commit());
        } else if (followUp instanceof FollowUp.EarlyResponse<?> early) {
            early.commit().thenRun(() -> take(early.delivery()).release());
        }
    }

    private CompletableFuture<Void> commit() {
        CompletableFuture<Void> committed = new CompletableFuture<>();
        answer(new Round.Answer<>(committed, null));
        return committed;
    }

    private <R> void resume(FollowUp.Resume<R> resume) {
        if (held.remove(resume.caller())) {
            run(machine -> resume.command().get(), null, resume.caller().future);
        }
    }

    private void answerOnceConfirmed(Round.Answer<?> answer) {
        partition.confirm().thenAccept(confirmed -> {
            if (refusal != null) {
                answer.fail(refusal);
            } else if (confirmed) {
                answer(answer);
            } else {
                answer.fail(new NotLeaderException("perhaps no longer the leader of " + name));
            }
        });
    }

    private void runTimer(Supplier<? extends Outcome<?>> command) {
        CompletableFuture<Object> nobody = new CompletableFuture<>();
        run(machine -> ignoringResponse(command.get()), null, false, nobody);
        nobody.exceptionally(failure -> {
            // Whoever loads the state next sets the timer again.
            if (!(failure instanceof NotLeaderException || failure instanceof LoadingException)) {
                LOG.error("{}: a timer failed", name, failure);
            }
            return null;
        });
    }

    private static Outcome<Object> ignoringResponse(Outcome<?> outcome) {
        return new Outcome<>(
                outcome.records(), outcome.atomic(), null, null, outcome.deliveries(), outcome.followUps());
    }

    /** What has to be together in a batch. */
    private static List<List<MachineRecord>> units(Outcome<?> outcome) {
        if (outcome.records().isEmpty()) {
            return List.of();
        }
        return outcome.atomic()
                ? List.of(outcome.records())
                : outcome.records().stream().map(List::of).toList();
    }

    private void checkSize(List<MachineRecord> unit) {
        long bytes = sizeOfBatch(unit);
        int maxBatchBytes = partition.maxBatchBytes();
        if (bytes > maxBatchBytes) {
            throw new BatchTooLargeException("records of " + bytes + " bytes, a batch of " + name + " holds "
                    + maxBatchBytes + "; raise the topic's max.message.bytes");
        }
    }

    private static long sizeOfBatch(List<MachineRecord> unit) {
        return MachineHost.BATCH_HEADER_BYTES + MachineRecord.maxSizeInBatch(unit);
    }

    private void makeRoom(List<MachineRecord> unit) {
        int limit = Math.min(partition.maxBatchBytes(), MachineHost.SHARED_BATCH_BYTES);
        if (open != null && open.maxSize() + sizeOfBatch(unit) > limit) {
            flush();
        }
    }

    private void apply(List<MachineRecord> records, TransactionalWrite write) {
        if (open == null) {
            open = new Round(clock.millis(), write, null);
            Round round = open;
            partition.loop().execute(() -> {
                if (open == round) {
                    flush();
                }
            });
        }
        for (MachineRecord record : records) {
            long offset = partition.logEndOffset() + open.recordCount();
            open.add(record);
            Record applied = new Record(
                    offset,
                    open.timestamp(),
                    Unpooled.wrappedBuffer(record.key()),
                    record.value() == null ? null : Unpooled.wrappedBuffer(record.value()),
                    List.of());
            if (write == null) {
                machine.replay(applied);
            } else {
                machine.replayPending(write.producerId(), applied);
            }
        }
    }

    private <R> void hold(Held<R> promise, CompletableFuture<R> caller) {
        held.add(promise);
        promise.future.whenComplete((response, failure) -> {
            if (failure != null) {
                caller.completeExceptionally(failure);
            } else {
                caller.complete(response);
            }
        });
    }

    private <R> Round.Answer<R> take(Delivery<R> delivery) {
        held.remove(delivery.to());
        return new Round.Answer<>(delivery.to().future, delivery.response());
    }

    /** Releases the answer when everything the machine has applied by now is committed. */
    private void answer(Round.Answer<?> answer) {
        if (open != null) {
            open.add(answer);
        } else if (!inFlight.isEmpty()) {
            inFlight.getLast().add(answer);
        } else {
            answer.release();
        }
    }

    private void flush() {
        Round round = open;
        open = null;
        inFlight.add(round);
        append(round).whenComplete((offset, failure) -> settled(round, failure));
    }

    private CompletableFuture<Long> append(Round round) {
        ByteBuf batch;
        try {
            batch = round.batch(partition.allocator());
        } catch (OutOfMemoryError e) {
            // Memory outside the heap is bounded. The machine has applied what will not be in the log.
            return CompletableFuture.failedFuture(e);
        }
        return partition.append(batch);
    }

    private void settled(Round round, Throwable failure) {
        if (!inFlight.contains(round)) {
            return; // ended before, and everybody was told then
        }
        if (failure == null) {
            inFlight.remove(round);
            round.committed();
            return;
        }
        // Lost leadership was announced before, so it still leads. It is handing over, or has no room, disk or memory
        // for the batch.
        Level level = failure instanceof NotLeaderException ? Level.INFO : Level.WARN;
        LOG.atLevel(level)
                .log(
                        "{}: the log refused a batch, so the coordinator reloads its state from the log: {}",
                        name,
                        failure.toString());
        end(new LoadingException(name + " is loading again"));
        onRefusedAppend.accept(this);
    }
}
