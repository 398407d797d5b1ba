package io.flotilla.log.write;

import io.flotilla.log.flush.Flusher;
import io.flotilla.log.flush.Priority;
import io.flotilla.log.flush.RedoTarget;
import io.flotilla.log.flush.TurnFlush;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.loop.TaskBatch;
import io.flotilla.log.model.GroupId;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.read.TailChunk;
import io.flotilla.log.redo.RedoFrame;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.write.AppendGroup.Append;
import io.flotilla.log.write.LogSteps.Step;
import io.flotilla.log.write.WriteQueue.Change;
import io.flotilla.log.write.WriteQueue.Work;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.concurrent.Executor;

/**
 * Carries out, in order and in the background, what a log's loop decided: appends, and the {@link LogSteps} that change files. Consecutive
 * appends become one gathering write; one sync follows a round's writes, and what it made durable is reported to the loop. Where they
 * are small, that is a sync of the redo journal instead, until a step or the journal needs one of the segment.
 */
public final class LogWriter extends RedoTarget {
    /**
     * Most bytes written between two syncs, except that one batch may be larger. Recovery relies on it: no interrupted write
     * explains a bad place further than this before good batches. A batch that spans rounds counts whole in each.
     */
    public static final int MOST_UNSYNCED_BYTES = 4 << 20;

    /** Most bytes that wait for others to be written with. */
    private static final int MOST_PATIENT_BYTES = 1 << 20;

    /** What a place in the redo journal's frame costs, in bytes. */
    private static final int REDO_COST_BYTES = 2 << 10;

    private final GroupId id;
    private final LogFiles files;
    private final Flusher flusher;
    private final Executor loop;
    private final WriteProgress progress;
    private final LogSteps steps;
    private final WriteQueue queue;
    private volatile Priority priority = Priority.RECORDS;
    /** Why nothing more is to be written though the directory works; null as long as it is. */
    private volatile LogFailure discarded;

    private final TurnFlush turns;

    // Touched by the flushing thread only.
    private final ActiveFile file;
    private final AppendGroup group = new AppendGroup();
    private final AppendWriter appends;
    /** How much of the queue goes to the redo journal in this round. */
    private int redoAppends;

    private boolean failureReported;

    /** @param id whose log it is */
    public LogWriter(
            GroupId id,
            LogFiles files,
            Flusher flusher,
            OpenSegments openSegments,
            Executor loop,
            WriteProgress progress) {
        this.id = id;
        this.files = files;
        this.flusher = flusher;
        this.loop = loop;
        this.progress = progress;
        this.turns = flusher.turnsOf(loop);
        this.queue = new WriteQueue(flusher);
        this.file = new ActiveFile(this, files, flusher, openSegments);
        this.appends = new AppendWriter(group, queue, file, loop, progress);
        this.steps = new LogSteps(this, file, files, loop);
    }

    /** Whether to report appends once written, and sync them later. See {@link LogSteps#setCaching}. */
    public void setCaching(boolean caching) {
        appends.caching = caching;
    }

    /** With caching, the write that brings the unsynced entries to this number is synced before it is reported. Any thread. */
    public void setSyncInterval(long entries) {
        appends.syncInterval = entries;
    }

    /** Whether reports of appends wake the loop. If not, they wait there until something else does. On the loop only. */
    public void setAwaited(boolean awaited) {
        appends.awaited = awaited;
    }

    /** Whether to keep the appends that are not synced yet in the page cache, as it does at first. On the loop only. */
    public void setExpectsReaders(boolean expected) {
        if (file.unread.expectsReaders != expected) {
            file.unread.expectsReaders = expected;
        }
    }

    /** Also with caching, appends up to this index are reported only once they are synced. Call it before queueing the last of them. */
    public void requireSync(long index) {
        appends.mustSyncIndex = index;
    }

    /** Queues an append; takes a reference to the bytes of its own. {@link #kick} when all is queued. */
    public void append(TailChunk chunk, int generation) {
        queue.addAppend(chunk, generation);
    }

    /** Bytes queued and not yet written. */
    @Override
    public long queuedBytes() {
        return queue.bytes();
    }

    /** Sets the priority of all queued work, from the next round on. An internal log stays internal. One thread at a time. */
    public void setPriority(Priority next) {
        if (priority != Priority.INTERNAL) {
            priority = next;
        }
    }

    @Override
    protected Priority priority() {
        return file.isCheckpointDue() && priority != Priority.INTERNAL ? Priority.CHECKPOINT : priority;
    }

    @Override
    protected long overheadBytes() {
        long bytes = queue.bytes();
        boolean onlySteps = bytes == 0 && !file.isCheckpointDue();
        if (onlySteps || file.unsyncedBytes() + bytes > MOST_UNSYNCED_BYTES) {
            return SYNC_COST_BYTES + file.journaledBytes() + file.unsyncedBytes();
        }
        return fitsRedo(bytes) ? REDO_COST_BYTES : flusher.syncCostBytes() + file.journaledBytes();
    }

    /** Syncs all queued and written appends in the next round, even with write caching. */
    public void requestSync() {
        then(() -> {});
        kick();
    }

    /** Queues a step; what was queued before is durable when it runs. */
    void then(Step step) {
        queue.addStep(step, null);
    }

    /** Queues a step that changes what was appended before. */
    void thenUndo(Step step) {
        thenUndo(step, null);
    }

    /** The same, with bytes that are released if the step is never taken. */
    void thenUndo(Step step, ByteBuf bytes) {
        Step barred = () -> {
            bar();
            step.run();
        };
        queue.addStep(barred, bytes);
    }

    /** Queues the closing of the log's file, after which the writer cannot tell the redo journal of a change. */
    void thenClose() {
        then(() -> {
            if (flusher.redo() != null) {
                flusher.redo().barOnClose(id);
            }
            file.close();
        });
    }

    /** What was appended until now is in the segment, and must not be written there again after a stop. */
    private void bar() throws IOException {
        if (flusher.redo() != null) {
            flusher.redo().bar(id);
        }
    }

    /** Reports progress to an entry that is durable already. */
    void reportDurable(int generation, long lastIndex) {
        loop.execute(() -> progress.done(generation, lastIndex, true));
    }

    /** Changes to the log's files other than appends. */
    public LogSteps steps() {
        return steps;
    }

    /** Has the queue worked off. */
    public void kick() {
        flusher.markDirty(this);
    }

    /**
     * Has the queue worked off when the loop has done what it is at: what more is appended until then shares a write and a sync. On the
     * loop only.
     */
    public void kickAfterTurn() {
        turns.add(this);
    }

    /**
     * Has the queue worked off later. A little of it shares a sync with what comes next in the directory. More would have one of its
     * own, so that waits for {@link #kick}, or until it is much more.
     */
    public void kickLater() {
        if (queue.bytes() > MOST_PATIENT_BYTES) {
            kick();
        } else if (queue.bytes() <= flusher.syncCostBytes()) {
            flusher.markPatient(this);
        }
    }

    /**
     * Has nothing more written, because the log is to be deleted, and what is queued must not keep a full disk full; or because it cannot be
     * written. It is dropped in the next round, and {@link WriteProgress#failed} called, as if the directory had failed for this log alone.
     */
    public void discard(LogFailure why) {
        discarded = why;
        kick();
    }

    private void discard() throws IOException {
        drop();
        if (discarded.kind() == LogFailure.Kind.UNREADABLE && !queue.isAbandoned()) {
            // It is opened again after this, and may be cut or repaired then.
            appends.sync();
            bar();
        }
        file.close();
        file.clearPending();
        abandon(discarded);
    }

    @Override
    protected void flush() throws IOException {
        if (discarded != null) {
            discard();
            return;
        }
        file.beginFlush();
        try {
            group.restoreBuffers();
            boolean drained = drain(allowance() - group.bytes());
            appends.writeGroup();
            appends.syncIfDue();
            if (file.wasOpenedOverLimit()) {
                // The files that make way for it close in the next round, and this one may open thousands.
                appends.sync();
                file.close();
            }
            if (!drained) {
                kick();
            }
        } catch (ShortageException e) {
            group.forgetBuffers();
            throw e;
        } catch (UnreadableEndException e) {
            stopAlone(e);
        } catch (IOException | RuntimeException | Error e) {
            drop();
            throw e;
        }
    }

    /** Runs steps and groups appends, up to so many bytes. Returns whether that emptied the queue. */
    private boolean drain(long maxBytes) throws IOException {
        long left = maxBytes;
        for (Work work = queue.next(); work != null; work = queue.next()) {
            queue.begin(work);
            if (work instanceof Append append) {
                if (group.isFullFor(append, MOST_UNSYNCED_BYTES)) {
                    appends.writeGroup();
                }
                if (append.bytes().readableBytes() > left) {
                    int head = append.headLength(left);
                    if (head > 0) {
                        // To recovery, a batch that lacks its end is an interrupted write.
                        group.add(queue.split(append, head));
                    }
                    return false;
                }
                left -= append.bytes().readableBytes();
                group.add(append);
            } else if (((Change) work).step() instanceof LogSteps.IndependentStep step) {
                step.run();
            } else {
                appends.writeGroup();
                appends.sync();
                ((Change) work).step().run();
            }
            queue.finishCurrent();
        }
        return true;
    }

    /** The directory works, and so do its other logs. */
    private void stopAlone(UnreadableEndException e) {
        discard(new LogFailure(LogFailure.Kind.UNREADABLE, files.directory() + ": " + e.getMessage(), e));
    }

    @Override
    public void drop() {
        appends.releaseGroup();
        queue.dropCurrent();
    }

    // The same by way of the redo journal.

    @Override
    protected int redoBytes() {
        redoAppends = 0;
        if (discarded != null
                || appends.caching
                || file.unsyncedBytes() > 0
                || queue.hasCurrent()
                || !group.isEmpty()
                || !fitsRedo(queue.bytes())) {
            return NOT_BY_REDO;
        }
        int bytes = 0;
        Segment segment = null;
        for (Work work : queue) {
            if (!(work instanceof Append append) || segment != null && append.segment() != segment) {
                return NOT_BY_REDO;
            }
            segment = append.segment();
            bytes += append.bytes().readableBytes();
            redoAppends++;
        }
        return fitsRedo(bytes) ? bytes : NOT_BY_REDO;
    }

    private boolean fitsRedo(long bytes) {
        return !file.isCheckpointDue()
                && flusher.shouldJournal(bytes, file.journaledBytes(), queue.gapBytes())
                && file.mayStayOpen();
    }

    @Override
    protected boolean opensFile() {
        return !file.isOpen();
    }

    @Override
    protected boolean write(RedoFrame frame) throws IOException {
        for (; redoAppends > 0; redoAppends--) {
            Work next = queue.next();
            if (next == null) {
                return false;
            }
            group.add((Append) next);
        }
        try {
            group.write(
                    file.openToAppend(
                            group.first().segment().baseOffset(), group.first().position()),
                    frame,
                    id);
            return true;
        } catch (UnreadableEndException e) {
            stopAlone(e);
            return false;
        } catch (ShortageException e) {
            group.forgetBuffers();
            throw e;
        }
    }

    @Override
    protected void redone(TaskBatch reports) {
        appends.groupJournaled(reports);
    }

    @Override
    public GroupId group() {
        return id;
    }

    @Override
    public void settle() {
        file.requestCheckpoint();
        flusher.markPatient(this);
    }

    /**
     * Has the file synced and closed in the next round. A sync through a later descriptor would not do: it may miss a write error that
     * happened in between. Any thread.
     */
    void closeFileSoon() {
        then(file::close);
        kick();
    }

    /** Drops what is queued and reports the failure. Any thread. */
    @Override
    public void abandon(LogFailure failure) {
        queue.abandon();
        loop.execute(() -> {
            if (!failureReported) {
                failureReported = true;
                progress.failed(failure);
            }
        });
    }
}
