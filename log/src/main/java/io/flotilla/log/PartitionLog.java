package io.flotilla.log;

import io.flotilla.log.flush.Priority;
import io.flotilla.log.index.AbortedSource;
import io.flotilla.log.model.Deadlines;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogFailedException;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.LogListener;
import io.flotilla.log.model.LogSnapshot;
import io.flotilla.log.model.PurgeMarks;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.read.Tail;
import io.flotilla.log.segment.LogFlag;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.segment.Snapshots;
import io.flotilla.log.snapshot.InvalidSnapshotException;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.log.snapshot.SnapshotSchedule;
import io.flotilla.log.verdict.VoteFloor;
import io.flotilla.log.write.LogWriter;
import io.flotilla.log.write.WriteProgress;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One partition's log: the Raft log, and at the same time what consumers read. Its entries are record batches as they came,
 * and Raft's own entries between them; see {@link io.flotilla.log.index.RaftEntries} for indexes and offsets.
 *
 * <p>It belongs to one loop: {@link #start} hands it over, and everything afterwards is called there. Nothing blocks.
 * Appends and truncations take effect in memory at once and on disk in the background, in the same order;
 * {@link LogListener#durable} tells how far the disk has come. Futures complete on the loop, at once where nothing need be
 * read from a file.
 */
public final class PartitionLog extends LogView {
    private final LogStore store;
    private LogConfig config;
    private final Tail tail;
    private final LogAppends appends = new LogAppends(this);
    private final IndexSpills spills;
    private final DelayedRemovals removals;
    private final PendingSnapshots snapshots;
    private final ReplayBacklog backlog;
    private final LogPurges purges;
    private final AtomicLong commitMark = new AtomicLong();
    private volatile int commitMarkTerm;

    /** The directory waits to hear of the next change of the commit mark. */
    private volatile boolean commitMarkWatched;

    private LogListener listener;
    private volatile LogWriter writer;
    private LogRepairs repairs;
    private LogCompaction compaction;
    private LogRetention retention;
    private LogAborts aborts;
    private LogRemovals failovers;
    private final LogFlags flags;
    private boolean closedBeyondCommitMark;
    private boolean appendedSinceTick;

    private LogFailure failure;
    private CompletableFuture<Void> closed;

    /** @param purgeMarks null if their file is corrupt */
    public PartitionLog(
            LogId id,
            LogStore store,
            LogConfig config,
            LogState state,
            Set<LogFlag> flags,
            VoteFloor voteFloor,
            PurgeMarks purgeMarks) {
        super(id, state);
        this.purges = new LogPurges(this, store, purgeMarks);
        this.flags = new LogFlags(this, flags, voteFloor);
        this.store = store;
        this.config = config;
        this.tail = new Tail(store.cache());
        this.removals = new DelayedRemovals(store.blocking(), config.fileDeleteDelayMs());
        this.snapshots = new PendingSnapshots(removals, state.listedIndex(), store.rules());
        this.spills = new IndexSpills(this, snapshots);
        this.backlog = new ReplayBacklog(this, snapshots, store.rules());
        this.commitMark.set(state().committedIndex());
    }

    /** Hands the log to its loop. Called there, before anything else. */
    public void start(Executor loop, LogListener toListener) {
        listener = toListener;
        removals.onAsked(() -> loop.execute(this::needsTick));
        writer = store.writer(id().group(), loop, new Progress());
        writer.setCaching(flags.hadWriteCaching());
        readBy(new LogReads(this, store, loop, config.indexIntervalBytes()));
        repairs = new LogRepairs(this, store, loop, writer);
        compaction = new LogCompaction(this, store, writer, snapshots, removals);
        retention = new LogRetention(this, writer, snapshots, store.rules(), listener);
        aborts = new LogAborts(this, store, loop, snapshots);
        failovers = new LogRemovals(this, store, loop, snapshots);
        if (store.flusher().failure() != null) {
            writer.abandon(store.flusher().failure());
        } else {
            setCaching(config.writeCaching(), flags.hadWriteCaching());
            committed(state().committedIndex());
            // Those that the last stop kept from going.
            retention.removeOldSegments();
            backlog.start(loop);
        }
    }

    /** Has a busy disk serve this log before users' logs from now on, even while it catches up. */
    public void markInternal() {
        writer.setPriority(Priority.INTERNAL);
    }

    /** Whether the broker reads this log itself, also on a follower, so that its appends always stay in the page cache. */
    public void setReadByBroker(boolean read) {
        reads().readers().setAlways(read);
    }

    /** Whether no commit waits for this log's writes, so that a busy disk serves the other logs first. */
    public void setCatchingUp(boolean catchingUp) {
        writer.setPriority(catchingUp ? Priority.CATCH_UP : Priority.RECORDS);
    }

    /** Bytes appended and not yet written: grows when the disk does not keep up. */
    public long unflushedBytes() {
        return writer.queuedBytes();
    }

    /**
     * Reads like {@link #fetchToSend} for a {@code read_committed} consumer: the batches come with their aborted transactions. While a
     * corrupt file of those is rebuilt, the result is {@link ReadResult.Unavailable}.
     *
     * @param limitOffset at most the last stable offset
     */
    public CompletableFuture<ReadResult> fetchCommitted(
            long offset, long limitOffset, int maxBytes, boolean atLeastOne) {
        return aborts.withAborted(offset, () -> fetchToSend(offset, limitOffset, maxBytes, atLeastOne));
    }

    /** Takes the records below the log's start out of a read's result, whose bytes pass to the new one. Completes on the loop. */
    public CompletableFuture<ReadResult> withoutDeleted(ReadResult result) {
        return reads().withoutDeleted(result);
    }

    /** The aborted transactions that overlap these offsets now. Reading them may block, so do that on another thread. */
    public AbortedSource abortedTransactions(long fromOffset, long toOffset) {
        return aborts.source(fromOffset, toOffset);
    }

    // ---- Changes

    /**
     * Appends one batch, or one Raft entry, as leader: sets its base offset and its term.
     *
     * @param batch one whole batch, its CRC good; ownership passes
     * @param nowMs the present time
     * @return index of its last record
     */
    public long append(ByteBuf batch, int term, long nowMs) {
        // A forced recovery can make a partial copy the leader, which then writes entries of its own in place of the
        // rest.
        purges.continueFrom(lastIndex(), 0, 0);
        appends.append(batch, term, nowMs);
        appendedSinceTick = true;
        return state().lastIndex();
    }

    /**
     * Appends batches as a leader sent them.
     *
     * @param batches whole batches, their CRCs good, the first beginning at {@code lastIndex() + 1}; ownership passes
     * @param awaited whether to make them durable at once; else with what is written next, or on {@link #flush}
     * @throws IllegalStateException if one is not the log's next; those before it were appended
     */
    public void appendReplicated(ByteBuf batches, long nowMs, boolean awaited) {
        appends.appendReplicated(batches, nowMs, awaited);
        appendedSinceTick = true;
    }

    /** Makes durable what was appended and not awaited. */
    public void flush() {
        if (writer().queuedBytes() > 0) {
            writer().kick();
        }
    }

    /** With write caching: no entry counts as durable while this many, itself included, are not synced. */
    public void setSyncInterval(long entries) {
        writer.setSyncInterval(entries);
    }

    /** Whether the loop wakes up to hear that appends are durable, as it does at first. If not, it hears when it next runs. */
    public void setDurabilityAwaited(boolean awaited) {
        writer.setAwaited(awaited);
    }

    /** Syncs, in the background, whatever write caching has left unsynced. */
    public void sync() {
        if (isUsable() && disk().syncedIndex() < lastIndex()) {
            writer.requestSync();
        }
    }

    /**
     * Removes the entry at an index and all after it. Nothing happens if the log ends before the index.
     *
     * @throws IllegalArgumentException if the index is committed or does not begin a batch
     */
    public void truncateFrom(long index) {
        if (index > lastIndex()) {
            return;
        }
        requireUsable();
        List<Segment> removed = state().truncateFrom(index, store.rules().forgetSequencesFrom(index));
        tail.truncateFrom(index);
        disk().truncated(index - 1);
        writer.steps().truncate(removed, state().active());
        writer.steps().reportDone(disk().generation(), lastIndex());
        snapshots.truncatedFrom(index, state());
        writer.kick();
    }

    /** The owner knows everything up to an index to be committed. An index beyond the log's end counts as its end. */
    public void committed(long index) {
        state().committed(index);
        long start = state().takeLogStart();
        if (start > state().logStartOffset()) {
            retention.applyLogStart(start);
        } else if (state().manifest().isUsed()) {
            retention.releaseSegments();
        }
        snapshots.writeCommitted(state().committedIndex(), writer);
        aborts.poll();
        settle();
    }

    /** What a follower needs that lacks entries before {@link #firstIndex}. */
    public LogSnapshot snapshotForInstall() {
        Snapshot snapshot = Snapshots.base(state());
        return new LogSnapshot(snapshot.index(), snapshot.term(), snapshot.encode());
    }

    /**
     * Replaces the whole log by a leader's snapshot, after which {@code lastIndex()} is the snapshot's.
     * {@link LogListener#durable} reports when that is on disk; until then a crash brings back the old log.
     *
     * @throws InvalidSnapshotException if the bytes are not a snapshot; nothing has changed then
     */
    public void installSnapshot(byte[] bytes) {
        requireUsable();
        Snapshot snapshot = Snapshot.decode(bytes);
        LogState installed = new LogState(snapshot);
        String disorder = installed.disorder();
        if (disorder != null) {
            throw new InvalidSnapshotException(disorder);
        }
        replaceState(installed);
        tail.clear();
        purges.reset();
        snapshots.replacedAt(snapshot.index());
        disk().truncated(0);
        writer.steps().install(snapshot.index(), bytes, state().active().baseOffset(), store.removals()::add);
        writer.steps().reportDone(disk().generation(), snapshot.index());
        writer.kick();
    }

    /**
     * To be called every few seconds: closes a segment that is old enough, forgets producers that were silent too
     * long, frees the memory of a log that is not written to.
     */
    public void tick(long nowMs) {
        if (!isUsable()) {
            return;
        }
        removals.tick(nowMs);
        aborts.tick();
        spills.tick();
        purges.save();
        reads().tick(nowMs);
        state().active().begunBy(nowMs);
        retention.rollIfOlderThan(config.segmentMs(), nowMs);
        retention.forgetProducers(nowMs, config.producerIdExpirationMs());
        if (appendedSinceTick) {
            tail.ageDemand();
        } else {
            tail.trim(disk().durableIndex(), state().committedIndex(), 0);
        }
        appendedSinceTick = false;
        // Not on commit: a busy log would shrink and grow with every round of replication.
        tail.shrink();
        state().shrink();
        state().configurations().dropSuperseded(commitMark(), state().segments());
    }

    /**
     * When {@link #tick} has something to do next, unless the log or its settings change, the clock is set back, or the listener gets
     * {@link LogListener#needsTick}. To be called after a tick.
     */
    public long nextTickMs(long nowMs) {
        if (!isUsable()) {
            return Deadlines.NEVER;
        }
        if (!tail.isEmpty() || writer.queuedBytes() > 0 || aborts.isPaused()) {
            return nowMs;
        }
        long next = state().producers().nextExpiryMs(nowMs, config.producerIdExpirationMs(), config.maxProducerIds());
        next = Math.min(next, retention.nextRollMs(config.segmentMs()));
        next = Math.min(next, removals.nextTickMs(nowMs));
        next = Math.min(next, purges.nextTickMs(nowMs));
        return Math.min(next, reads().nextTickMs());
    }

    void needsTick() {
        listener.needsTick();
    }

    /** Other settings from now on. */
    public void reconfigure(LogConfig newConfig) {
        setCaching(newConfig.writeCaching(), config.writeCaching());
        config = newConfig;
        removals.setDelay(newConfig.fileDeleteDelayMs());
    }

    private void setCaching(boolean caching, boolean before) {
        if (caching != before) {
            writer.steps().setCaching(caching);
            writer.kick();
        }
    }

    /**
     * Writes out everything, and a snapshot if that spares the next open from reading records. The log must not be used
     * afterwards, except to call this again.
     *
     * @return completes on the loop when the files are closed, also after a failure of the directory
     */
    public CompletableFuture<Void> close() {
        if (closed != null) {
            return closed;
        }
        closed = new CompletableFuture<>();
        if (failure != null) {
            finishClose();
            return closed;
        }
        closedBeyondCommitMark = lastIndex() > commitMark();
        if (state().isIdleSinceSnapshot() && snapshots.isEmpty() && commitMark() == state().committedIndex()) {
            writer.steps().close();
        } else {
            closeWithSnapshot();
        }
        writer.steps().finish(this::finishClose);
        writer.kick();
        return closed;
    }

    private void closeWithSnapshot() {
        // A snapshot stands for committed entries only; the files keep the others, and the next open reads those.
        if (state().committedIndex() < lastIndex()) {
            state().truncateFrom(state().committedIndex() + 1, state().committedIndex() + 1);
        }
        writer.steps().close(state().active());
        snapshots.writeLast(state(), writer);
    }

    /**
     * Closes the log without writing anything more, to have it deleted: that is what makes room on a full disk.
     *
     * @return as for {@link #close}
     */
    public CompletableFuture<Void> discard() {
        if (closed == null) {
            closed = new CompletableFuture<>();
            if (failure == null) {
                writer.discard(new LogFailure(LogFailure.Kind.ABANDONED, id().directoryName() + " is deleted", null));
            } else {
                finishClose();
            }
        }
        return closed;
    }

    private void finishClose() {
        tail.clear();
        store.closed(this);
        closed.complete(null);
    }

    // ---- Care of what is written

    /** What this replica may have lost, so that its group cannot count on it. */
    public LogFlags flags() {
        return flags;
    }

    /** What finds and repairs damage in the files. */
    public LogRepairs repairs() {
        return repairs;
    }

    /** What there is to compact here, and the way back in for what was compacted. */
    public LogCompaction compaction() {
        return compaction;
    }

    /** What removes the records that a failover has given up. */
    public LogRemovals removals() {
        return failovers;
    }

    /** Which tombstones and markers this log lacks, and which it still needs. */
    public LogPurges purges() {
        return purges;
    }

    /** What lets go of old segments, and of producers that are silent. */
    public LogRetention retention() {
        return retention;
    }

    /** What recovery would replay; any thread. */
    public SnapshotSchedule.Target backlog() {
        return backlog;
    }

    @Override
    public LogTiering tiering() {
        return new LogTiering(this, store);
    }

    @Override
    public LogBackup backup() {
        return new LogBackup(this, store);
    }

    // ---- For the rest of the package

    Tail tail() {
        return tail;
    }

    LogWriter writer() {
        return writer;
    }

    /** @throws RuntimeException when nothing may be changed any more */
    void requireUsable() {
        if (failure != null) {
            throw new LogFailedException(failure);
        }
        if (closed != null) {
            throw new IllegalStateException("Log " + id().directoryName() + " is closed");
        }
    }

    /** Begins a new segment. */
    void roll() {
        closeSegment();
        takeSnapshot();
    }

    /** Starts the next segment. Until a snapshot follows, recovery replays the closed one. */
    void closeSegment() {
        Segment old = state().active();
        writer.steps().roll(old, state().roll().baseOffset());
    }

    void takeSnapshot() {
        snapshots.take(state(), List.of());
    }

    int generation() {
        return disk().generation();
    }

    boolean isClosed() {
        return closed != null;
    }

    LogConfig config() {
        return config;
    }

    /** Neither closed nor failed. */
    boolean isUsable() {
        return failure == null && closed == null;
    }

    /** Everything up to here is known to be committed, and durable; any thread. */
    public long commitMark() {
        return commitMark.get();
    }

    /** The entry at a {@link #commitMark} that is read after this call has at least this term; any thread. */
    public int commitMarkTerm() {
        return commitMarkTerm;
    }

    /** Has the directory told of the next change of the {@link #commitMark}, which the caller reads afterwards; any thread. */
    public void watchCommitMark() {
        commitMarkWatched = true;
    }

    /** Whether {@link #close} left entries in the files that the {@link #commitMark} does not cover. */
    public boolean closedBeyondCommitMark() {
        return closedBeyondCommitMark;
    }

    /** Whether the log has stopped, or was discarded, without writing everything out. */
    public boolean hasFailed() {
        return failure != null;
    }

    /** The directory failed; any thread. */
    public void fence(LogFailure cause) {
        LogWriter started = writer;
        if (started != null) {
            started.abandon(cause);
        }
    }

    /** Gives back memory without any further work. */
    public void abandon() {
        if (writer != null) {
            writer.drop();
        }
        tail.clear();
    }

    // ---- Inside

    /** Frees what durable and committed entries no longer need. */
    void settle() {
        tail.trim(disk().durableIndex(), state().committedIndex(), config.cacheBytes());
        assert !isUsable() || tailCoversUnwritten()
                : "Index " + (durableIndex() + 1) + " is neither written nor in memory; last " + lastIndex();
        state().dropIndexes(disk().syncedIndex());
        spills.poll();
        backlog.update();
        long mark = Math.min(state().committedIndex(), disk().syncedIndex());
        if (mark != commitMark.get()) {
            commitMark.set(mark);
            if (commitMarkTerm != lastTerm() && mark >= firstIndex()) {
                commitMarkTerm = termAt(mark);
            }
            if (commitMarkWatched) {
                commitMarkWatched = false;
                store.onCommitMark().accept(this);
            }
        }
    }

    private boolean tailCoversUnwritten() {
        long next = Math.max(durableIndex() + 1, firstIndex());
        return next > lastIndex() || tail.covers(next);
    }

    /** What the background reports, on the loop. */
    private final class Progress implements WriteProgress {
        @Override
        public void done(int ofGeneration, long lastIndex, boolean synced) {
            if (ofGeneration != disk().generation() || !isUsable()) {
                return;
            }
            assert lastIndex <= lastIndex() : "Written to " + lastIndex + ", but appended to " + lastIndex();
            boolean news = disk().done(lastIndex, synced, state().configurations());
            settle();
            if (news) {
                listener.durable(disk().durableIndex());
            }
        }

        @Override
        public void failed(LogFailure cause) {
            failure = cause;
            compaction.failed();
            if (closed != null) {
                if (!closed.isDone()) {
                    finishClose();
                }
            } else {
                listener.failed(cause);
            }
        }
    }
}
