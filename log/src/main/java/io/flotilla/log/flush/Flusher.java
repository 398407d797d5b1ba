package io.flotilla.log.flush;

import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.redo.RedoJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Group commit for one log directory. Whatever becomes dirty while a round runs waits for the next; a round begins as soon
 * as there is work that somebody waits for and no round, and under load each sync covers many appends. Within a round several
 * targets are written and synced at a time, because a disk commits them together; those with only a little to write share one
 * sync, of the redo journal ({@link SharedFlush}). No commit waits for a timer.
 *
 * <p>A round is bounded in time: the {@link DiskMeter} says how much the disk writes in that time, and the {@link FairQueue} whose
 * bytes those are.
 *
 * <p>The first failed write or sync fences the directory for good: what a later success would mean is unknown (Rebello et
 * al., ATC 2020). A shortage is no such failure, of space on the disk or of files that can be opened: the operation that meets
 * with it has not been begun, so it leaves nothing in doubt. What could not be done waits for {@link #resume}. Thread-safe.
 */
public final class Flusher {
    private static final Logger LOG = LoggerFactory.getLogger(Flusher.class);

    /** Then others who wait for the executor have their turn, were it of a single thread. */
    private static final int MOST_ROUNDS_IN_A_ROW = 64;

    /** For a disk that hangs, or is full, each of thousands of logs would keep megabytes in memory. */
    private static final long MOST_QUEUED_BYTES = 128L << 20;

    private final Path directory;
    private final Executor executor;
    private volatile int concurrency;
    private final Consumer<LogFailure> onFence;

    private final ConcurrentLinkedQueue<FlushTarget> dirty = new ConcurrentLinkedQueue<>();
    private final Map<Executor, TurnFlush> turns = new ConcurrentHashMap<>();
    /** Bytes that logs have yet to write. */
    private final AtomicLong queuedBytes = new AtomicLong();

    private final AtomicLong writtenBytes = new AtomicLong();
    private final AtomicLong rounds = new AtomicLong();
    private final AtomicBoolean running = new AtomicBoolean();
    /** Somebody has waited for a round since the last one began. */
    private volatile boolean awaited;
    /** What could not be done until now, and of what there was too little, in an order that does not change from run to run. */
    private final Map<FlushTarget, ShortageException> stalled = Collections.synchronizedMap(new LinkedHashMap<>());

    private final FairQueue queue = new FairQueue();
    private final DiskMeter meter;
    private final HangWatch hangs;

    private final AtomicReference<LogFailure> failure = new AtomicReference<>();
    private volatile RedoJournal redo;
    /** What the round that is under way does with one sync. */
    private final SharedFlush shared;

    /**
     * @param directory for messages
     * @param executor where rounds run; its tasks block on the disk
     * @param concurrency most targets written at a time, at least 1
     * @param nanoTime a monotonic clock, which times the rounds
     * @param onFence told once, on any thread, when the directory fails
     */
    public Flusher(
            Path directory,
            Executor executor,
            int concurrency,
            LongSupplier nanoTime,
            FlushRules rules,
            Consumer<LogFailure> onFence) {
        this.meter = new DiskMeter(nanoTime, rules);
        this.shared = new SharedFlush(meter);
        this.hangs = new HangWatch(directory, LOG);
        this.directory = directory;
        this.executor = executor;
        this.concurrency = concurrency;
        this.onFence = onFence;
    }

    /** Sets the most targets written at a time, from the next round on; at least 1. */
    public void setConcurrency(int targets) {
        concurrency = targets;
    }

    /** Has small writes made durable by way of the directory's redo journal from now on. */
    public void use(RedoJournal journal) {
        redo = journal;
    }

    /** The directory's redo journal, or null before {@link #use}. */
    public RedoJournal redo() {
        return redo;
    }

    /** Has the target flushed, in the next round that has time for it. Does not block. */
    public void markDirty(FlushTarget target) {
        if (enqueue(target)) {
            startRound();
        }
    }

    /** The way for an event loop to make targets dirty when its turn ends. */
    public TurnFlush turnsOf(Executor loop) {
        return turns.computeIfAbsent(loop, any -> new TurnFlush(this, loop));
    }

    /** Has the target flushed in the next round, which does not begin for it alone. Does not block. */
    public void markPatient(FlushTarget target) {
        enqueue(target);
    }

    /** Returns false if the directory has failed: then the target is abandoned. */
    private boolean enqueue(FlushTarget target) {
        LogFailure failed = failure.get();
        if (failed != null) {
            target.abandon(failed);
            return false;
        }
        if (target.dirty.compareAndSet(false, true)) {
            dirty.add(target);
        }
        return true;
    }

    /** A log has so many bytes more to write; fewer if negative. */
    public void queued(long change) {
        if (change < 0) {
            writtenBytes.addAndGet(-change);
        }
        queuedBytes.addAndGet(change);
    }

    /** Whether so much waits to be written that leaders should slow their producers down. */
    public boolean isBehind() {
        return queuedBytes.get() > MOST_QUEUED_BYTES;
    }

    /** A target has completed a sync of so many bytes. */
    public void synced(long bytes) {
        meter.synced(bytes);
        hangs.progressed();
    }

    /** How many bytes the disk writes in the time of one more sync. */
    public int syncCostBytes() {
        return meter.syncCostBytes();
    }

    /**
     * Whether the round that is being planned should journal a log's new bytes. Only for the thread that plans it.
     *
     * @param journaledBytes the log's earlier bytes that are durable only in the journal
     * @param gapBytes what other logs have written since its last write
     */
    public boolean shouldJournal(long newBytes, long journaledBytes, long gapBytes) {
        return shared.accepts(newBytes, journaledBytes, gapBytes);
    }

    /** Bytes that the logs have yet to write. */
    public long queuedBytes() {
        return queuedBytes.get();
    }

    /** Bytes that have left the logs' queues since the directory opened. */
    public long writtenBytes() {
        return writtenBytes.get();
    }

    /** How many rounds have begun. */
    public long rounds() {
        return rounds.get();
    }

    /** What the rounds have measured. Does not block. */
    public DiskLoad load() {
        return meter.load();
    }

    /** Why the directory is fenced, or null. */
    public LogFailure failure() {
        return failure.get();
    }

    /** Fences the directory, if it is not yet. */
    public void fence(LogFailure cause) {
        if (failure.compareAndSet(null, cause)) {
            if (cause.kind() != LogFailure.Kind.ABANDONED) {
                LOG.error(
                        "Log directory {} has failed, and its replicas stop: {}. Repair or replace the disk, and"
                                + " restart the broker",
                        directory,
                        cause.message(),
                        cause.cause());
            }
            onFence.accept(cause);
            for (FlushTarget target : List.copyOf(stalled.keySet())) {
                if (cause.kind() != LogFailure.Kind.ABANDONED && target.dirty.compareAndSet(false, true)) {
                    dirty.add(target);
                    startRound();
                }
            }
        }
    }

    void startRound() {
        awaited = true;
        if (running.compareAndSet(false, true)) {
            executor.execute(() -> work(null));
        }
    }

    /**
     * Works on a round, and on those after it for as long as this worker is the one who ends them: what has become dirty
     * meanwhile need not wait for another thread to wake up.
     *
     * @param joined the round to help with; null to begin one
     */
    private void work(Round joined) {
        try {
            workOnRounds(joined);
        } catch (RejectedExecutionException e) {
            LOG.debug("A flush round of log directory {} outlived the broker's threads", directory);
        }
    }

    private void workOnRounds(Round joined) {
        int begun = 0;
        Round round = joined == null ? nextRound() : joined;
        while (round != null && round.work()) {
            meter.endRound();
            if (++begun == MOST_ROUNDS_IN_A_ROW) {
                executor.execute(() -> work(null));
                return;
            }
            round = nextRound();
        }
    }

    /** Begins the next round, or ends it all when there is nothing to do: then null. Only for whoever ended the round before. */
    private Round nextRound() {
        while (isRoundDue()) {
            awaited = false;
            shared.prepare(failure.get() == null ? redo : null, rounds.get());
            List<FlushTarget> targets = takeDirty();
            // Not before all are out of the queue, or one might be in the round twice. What is queued from here on
            // either is seen by the round or marks its target dirty for the next.
            targets.forEach(target -> target.dirty.set(false));
            boolean sharing = shared.take(targets, queue);
            if (sharing || !targets.isEmpty()) {
                rounds.incrementAndGet();
                meter.beginRound(queue.plannedBytes(), queue.leftWork());
                Round round = new Round(sharing, targets);
                int helpers = Math.min(concurrency, round.parts()) - 1;
                for (int i = 0; i < helpers; i++) {
                    executor.execute(() -> work(round));
                }
                return round;
            }
        }
        return null;
    }

    /** Whether this worker goes on. Patient targets alone get no round, unless they must hear of a failure. */
    private boolean isRoundDue() {
        if (awaited || !queue.isEmpty() || failure.get() != null && !dirty.isEmpty()) {
            return true;
        }
        running.set(false);
        // Who marked something before that left it to this worker.
        return awaited && running.compareAndSet(false, true);
    }

    private List<FlushTarget> takeDirty() {
        for (FlushTarget target = dirty.poll(); target != null; target = dirty.poll()) {
            queue.add(target);
        }
        return queue.take(meter.budget());
    }

    private void flushShared() {
        for (RedoTarget target : shared.targets()) {
            attempt(target, true);
        }
        try {
            if (failure.get() == null && !shared.uncommitted().isEmpty()) {
                shared.commit();
            }
        } catch (ShortageException e) {
            LOG.debug("The redo journal of log directory {} cannot be written: {}", directory, e.getMessage());
        } catch (IOException | RuntimeException | Error e) {
            fence(failureOf(e));
        }
        for (RedoTarget target : shared.uncommitted()) {
            attempt(target, false);
        }
    }

    /**
     * Does what a target has to do, unless the directory has failed: then, or if it fails now, the target is abandoned.
     *
     * @param sharing whether a sync for it and others follows
     */
    private void attempt(FlushTarget target, boolean sharing) {
        if (failure.get() == null) {
            try {
                if (sharing) {
                    shared.write((RedoTarget) target);
                } else {
                    target.flush();
                }
                if (stalled.remove(target) != null && stalled.isEmpty()) {
                    LOG.info("Pending writes to log directory {} have completed", directory);
                }
            } catch (ShortageException e) {
                stall(target, e);
            } catch (IOException | RuntimeException | Error e) {
                fence(failureOf(e));
            }
        }
        LogFailure failed = failure.get();
        if (failed != null) {
            target.drop();
            target.abandon(failed);
        }
    }

    private void stall(FlushTarget target, ShortageException e) {
        meter.stalled();
        boolean isFirst = stalled.isEmpty();
        stalled.put(target, e);
        if (isFirst) {
            LOG.error(
                    "Writes to log directory {} are stalled, and resume once the cause is gone. {}",
                    directory,
                    e.getMessage());
        }
    }

    /** Whether something waits for space, or for a file that can be opened. */
    public boolean isStalled() {
        return !stalled.isEmpty();
    }

    /** Whether something waits for space on the disk. */
    public boolean isFull() {
        return isStalled() && List.copyOf(stalled.values()).stream().anyMatch(NoSpaceException.class::isInstance);
    }

    /** There may be enough again: tries what could not be done. */
    public void resume() {
        List.copyOf(stalled.keySet()).forEach(this::markDirty);
    }

    /** Notices whether the disk gets anything done. To be called every second, by one thread at a time. Does not block. */
    public void watch() {
        meter.sample();
        hangs.tick(running.get());
    }

    /** Whether something is to be written, and nothing has been for a long time. */
    public boolean isHanging() {
        return hangs.isHanging();
    }

    /** Executors reject tasks only once the broker has stopped, which is no failure of the disk. */
    private LogFailure failureOf(Throwable e) {
        LogFailure.Kind kind = e instanceof RejectedExecutionException ? LogFailure.Kind.ABANDONED : LogFailure.Kind.IO;
        return new LogFailure(kind, directory + ": " + e, e);
    }

    /** What is to be done in one round, shared by the workers that do it. */
    private final class Round {
        /** Whether what shares a sync is the first part. */
        private final boolean sharing;
        /** The others, a part each. */
        private final List<FlushTarget> targets;

        private final AtomicInteger next = new AtomicInteger();
        private final AtomicInteger left;

        Round(boolean sharing, List<FlushTarget> targets) {
            this.sharing = sharing;
            this.targets = targets;
            this.left = new AtomicInteger(parts());
        }

        int parts() {
            return targets.size() + (sharing ? 1 : 0);
        }

        /**
         * Does the parts that no other worker has taken. Not the last worker but the last part ends the round: a worker that
         * starts late has nothing to do.
         *
         * @return whether this worker ended the round
         */
        boolean work() {
            boolean ended = false;
            for (int part = next.getAndIncrement(); part < parts(); part = next.getAndIncrement()) {
                if (sharing && part == 0) {
                    flushShared();
                } else {
                    attempt(targets.get(sharing ? part - 1 : part), false);
                }
                hangs.progressed();
                ended = left.decrementAndGet() == 0;
            }
            return ended;
        }
    }
}
