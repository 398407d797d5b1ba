package io.flotilla.log.write;

import io.flotilla.log.flush.Flusher;
import io.flotilla.log.flush.RedoTarget;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.model.GroupId;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.read.TailChunk;
import io.flotilla.log.redo.RedoFrame;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.write.AppendGroup.Append;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Carries out, in order and in the background, what a log's loop decided: appends, and the {@link LogSteps} that change files. Consecutive
 * appends become one gathering write; one sync follows a round's writes, and what it made durable is reported to the loop. Where they
 * are small, that is a sync of the redo journal instead, until a step or the journal needs one of the segment.
 */
public final class LogWriter extends RedoTarget {
    /**
     * Most bytes written between two syncs, except that one batch may be larger. Recovery relies on it: no interrupted write
     * explains a bad place further than this before good batches.
     */
    public static final int MOST_UNSYNCED_BYTES = 4 << 20;

    /** Most bytes of appends that are made durable in the redo journal: of more, writing them twice costs more than a sync. */
    private static final int MOST_REDO_BYTES = 32 << 10;

    /** Most bytes of a segment that wait for its sync: the next large append waits until all are on the disk, and the round with it. */
    private static final int MOST_OWED_BYTES = 256 << 10;

    /** Most bytes that wait for others to be written with. */
    private static final int MOST_PATIENT_BYTES = 1 << 20;

    /** Hears on the loop what was done. */
    public interface Progress {
        /**
         * All appends and steps up to the one that ended at this entry are done.
         *
         * @param generation as given with the append
         * @param synced false if the bytes are written only, as with write caching
         */
        void done(int generation, long lastIndex, int term, boolean synced);

        /** The directory failed; nothing more will be done. */
        void failed(LogFailure failure);
    }

    /** A change to the log's files. */
    @FunctionalInterface
    public interface Step {
        void run() throws IOException;
    }

    /** Something queued. */
    sealed interface Work permits Append, Change {
        /** The bytes it holds a reference to, or null. */
        ByteBuf bytes();
    }

    /** A step that is queued. */
    private record Change(Step step, ByteBuf bytes) implements Work {}

    private final GroupId id;
    private final LogFiles files;
    private final Flusher flusher;
    private final OpenSegments openSegments;
    private final Executor loop;
    private final Progress progress;
    private final LogSteps steps;
    private final ConcurrentLinkedQueue<Work> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private volatile boolean caching;
    private volatile long syncInterval = Long.MAX_VALUE;
    private volatile long mustSyncIndex;
    /** The directory failed: some of the queue is dropped, and nothing that stood after it may be done. */
    private volatile boolean abandoned;
    /** Why nothing more is to be written though the directory works; null as long as it is. */
    private volatile LogFailure discarded;

    private final Runnable turnEnded = this::turnEnded;

    /** A kick is to come; touched by the loop only. */
    private boolean kicked;

    // Touched by the flushing thread only.
    private FileHandle handle;
    private long handleBase = -1;

    /** The second in which {@link OpenSegments} last heard of a write to the open file. */
    private long writtenSecond;

    /** The flush that is running has opened the file. */
    private boolean justOpened;

    private final AppendGroup group = new AppendGroup();
    private long unsynced;
    private long unsyncedEntries;
    private Append lastWritten;

    /** Some of the unsynced bytes must not be reported before they are synced. */
    private boolean syncDue;
    /** How much of the queue goes to the redo journal in this round. */
    private int redoAppends;
    /** Bytes of the segment that are durable in the redo journal only. */
    private long owedBytes;
    /** What is being done, or was when there was a shortage. */
    private Work current;

    private boolean failureReported;

    /** @param id whose log it is */
    public LogWriter(
            GroupId id, LogFiles files, Flusher flusher, OpenSegments openSegments, Executor loop, Progress progress) {
        this.id = id;
        this.files = files;
        this.flusher = flusher;
        this.openSegments = openSegments;
        this.loop = loop;
        this.progress = progress;
        this.steps = new LogSteps(this, files, loop);
    }

    /** Whether to report appends once written, and sync them later. See {@link LogSteps#setCaching}. */
    public void setCaching(boolean caching) {
        this.caching = caching;
    }

    /** With caching, the write that brings the unsynced entries to this number is synced before it is reported. Any thread. */
    public void setSyncInterval(long entries) {
        syncInterval = entries;
    }

    /** Also with caching, appends up to this index are reported only once they are synced. Call it before queueing the last of them. */
    public void requireSync(long index) {
        mustSyncIndex = index;
    }

    /** Queues an append; takes a reference to the bytes of its own. {@link #kick} when all is queued. */
    public void append(TailChunk chunk, int generation) {
        count(chunk.size());
        queue.add(new Append(
                chunk.segment(),
                chunk.position(),
                chunk.bytes().retain(),
                generation,
                chunk.lastIndex(),
                chunk.term(),
                (int) (chunk.lastIndex() - chunk.firstIndex() + 1)));
    }

    private void count(long change) {
        queuedBytes.addAndGet(change);
        flusher.queued(change);
    }

    /** Bytes queued and not yet written. */
    public long queuedBytes() {
        return queuedBytes.get();
    }

    /** Queues a step; what was queued before is durable when it runs. */
    void then(Step step) {
        queue.add(new Change(step, null));
    }

    /** Queues a step that changes what was appended before, or after which the writer is not there to tell of such a change. */
    void thenUndo(Step step) {
        thenUndo(step, null);
    }

    /** The same, with bytes that are released if the step is never taken. */
    void thenUndo(Step step, ByteBuf bytes) {
        Step barred = () -> {
            bar();
            step.run();
        };
        queue.add(new Change(barred, bytes));
    }

    /** What was appended until now is in the segment, and must not be written there again after a stop. */
    private void bar() throws IOException {
        if (flusher.redo() != null) {
            flusher.redo().bar(id);
        }
    }

    /** Reports progress to an entry that is durable already. */
    void reportDurable(int generation, long lastIndex, int term) {
        loop.execute(() -> progress.done(generation, lastIndex, term, true));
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
        if (!kicked) {
            kicked = true;
            loop.execute(turnEnded);
        }
    }

    private void turnEnded() {
        kicked = false;
        kick();
    }

    /**
     * Has the queue worked off later. A little of it shares a sync with what comes next in the directory. More would have one of its
     * own, so that waits for {@link #kick}, or until it is much more.
     */
    public void kickLater() {
        if (queuedBytes.get() > MOST_PATIENT_BYTES) {
            kick();
        } else if (!hasMuchToWrite()) {
            flusher.markPatient(this);
        }
    }

    /**
     * Has nothing more written, because the log is to be deleted, and what is queued must not keep a full disk full; or because it cannot be
     * written. It is dropped in the next round, and {@link Progress#failed} called, as if the directory had failed for this log alone.
     */
    public void discard(LogFailure why) {
        discarded = why;
        kick();
    }

    private void discard() throws IOException {
        drop();
        if (discarded.kind() == LogFailure.Kind.UNREADABLE && !abandoned) {
            // It is opened again after this, and may be cut or repaired then.
            sync();
            bar();
        }
        closeFile();
        unsynced = 0;
        settled();
        abandon(discarded);
    }

    @Override
    protected void flush() throws IOException {
        if (discarded != null) {
            discard();
            return;
        }
        justOpened = false;
        try {
            group.restoreBuffers();
            for (Work work = next(); work != null; work = next()) {
                // Kept until it is done, in case there is a shortage now.
                current = work;
                if (work instanceof Append append) {
                    if (group.isFullFor(append, MOST_UNSYNCED_BYTES)) {
                        writeGroup();
                    }
                    group.add(append);
                } else {
                    writeGroup();
                    sync();
                    ((Change) work).step().run();
                }
                current = null;
            }
            writeGroup();
            if (!caching || syncDue) {
                syncAppends();
            }
            if (justOpened && openSegments.isOverLimit()) {
                // The files that make way for it close in the next round, and this one may open thousands.
                sync();
                closeFile();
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

    /** The directory works, and so do its other logs. */
    private void stopAlone(UnreadableEndException e) {
        discard(new LogFailure(LogFailure.Kind.UNREADABLE, files.directory() + ": " + e.getMessage(), e));
    }

    private boolean hasMuchToWrite() {
        return queuedBytes.get() > MOST_REDO_BYTES;
    }

    private Work next() {
        Work next = current != null ? current : queue.poll();
        if (abandoned) {
            current = next;
            return null;
        }
        return next;
    }

    @Override
    public void drop() {
        releaseGroup();
        if (current != null) {
            release(current);
            current = null;
        }
    }

    private void release(Work work) {
        if (work instanceof Append append) {
            count(-append.bytes().readableBytes());
        }
        if (work.bytes() != null) {
            work.bytes().release();
        }
    }

    private void writeGroup() throws IOException {
        if (group.isEmpty()) {
            return;
        }
        if (unsynced > 0 && unsynced + group.bytes() > MOST_UNSYNCED_BYTES) {
            syncAppends();
        }
        group.write(open(group.first().segment().baseOffset()));
        unsynced += group.bytes();
        unsyncedEntries += group.entries();
        lastWritten = group.last();
        syncDue |= group.first().lastIndex() - group.first().entries() < mustSyncIndex;
        releaseGroup();
        if (caching && unsyncedEntries >= syncInterval) {
            syncAppends();
        } else if (caching && !syncDue) {
            report(lastWritten, false);
        }
    }

    private void releaseGroup() {
        count(-group.bytes());
        group.clear();
    }

    // The same by way of the redo journal.

    @Override
    protected int redoBytes() {
        redoAppends = 0;
        if (discarded != null || caching || unsynced > 0 || current != null || !group.isEmpty() || hasMuchToWrite()) {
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
        return bytes <= MOST_REDO_BYTES && owedBytes + bytes <= MOST_OWED_BYTES ? bytes : NOT_BY_REDO;
    }

    @Override
    protected boolean write(RedoFrame frame) throws IOException {
        for (; redoAppends > 0; redoAppends--) {
            Work next = next();
            if (next == null) {
                return false;
            }
            group.add((Append) next);
        }
        try {
            group.write(open(group.first().segment().baseOffset()), frame, id);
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
    protected void redone() {
        owedBytes += group.bytes();
        report(group.last(), true);
        releaseGroup();
    }

    @Override
    public GroupId group() {
        return id;
    }

    @Override
    public void settle() {
        then(() -> {});
        kick();
    }

    /** Opens a segment's file, unless it is the one that is open. Only while flushing. */
    FileHandle open(long baseOffset) throws IOException {
        if (handleBase != baseOffset) {
            closeFile();
            handle = files.openSegment(baseOffset);
            handleBase = baseOffset;
            justOpened = true;
            writtenSecond = -1;
        }
        if (writtenSecond != openSegments.second()) {
            writtenSecond = openSegments.second();
            openSegments.written(this);
        }
        return handle;
    }

    /**
     * Has the file synced and closed in the next round. A sync through a later descriptor would not do: it may miss a write error that
     * happened in between. Any thread.
     */
    void closeFileSoon() {
        then(this::closeFile);
        kick();
    }

    /** Makes everything written durable, where it was written. */
    private void sync() throws IOException {
        syncAppends();
        if (owedBytes > 0) {
            handle.sync();
            settled();
        }
    }

    private void syncAppends() throws IOException {
        if (unsynced > 0) {
            handle.sync();
            unsynced = 0;
            unsyncedEntries = 0;
            syncDue = false;
            settled();
            report(lastWritten, true);
        }
    }

    private void settled() {
        if (owedBytes > 0) {
            owedBytes = 0;
            flusher.redo().settled(this);
        }
    }

    private void report(Append done, boolean synced) {
        loop.execute(() -> progress.done(done.generation(), done.lastIndex(), done.term(), synced));
    }

    /** Closes the segment's file. Only while flushing. */
    void closeFile() throws IOException {
        if (handle != null) {
            handle.close();
            openSegments.closed(this);
        }
        handle = null;
        handleBase = -1;
    }

    /** Drops what is queued and reports the failure. Any thread. */
    @Override
    public void abandon(LogFailure failure) {
        abandoned = true;
        for (Work work = queue.poll(); work != null; work = queue.poll()) {
            release(work);
        }
        loop.execute(() -> {
            if (!failureReported) {
                failureReported = true;
                progress.failed(failure);
            }
        });
    }
}
