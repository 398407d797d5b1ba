package io.flotilla.log.write;

import io.flotilla.log.loop.LazyExecutor;
import io.flotilla.log.loop.TaskBatch;
import io.flotilla.log.write.AppendGroup.Append;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes the appends that a {@link LogWriter} has grouped, decides when they need a sync, and reports them to the log's loop. Flushing
 * thread only, except for the volatile settings, which {@link LogWriter} documents.
 */
@NullMarked
final class AppendWriter {
    volatile boolean caching;
    volatile long syncInterval = Long.MAX_VALUE;
    volatile long mustSyncIndex;
    volatile boolean awaited = true;

    @SuppressWarnings("UnnecessaryLambda") // A method reference would allocate for every report.
    private final BooleanSupplier isAwaited = () -> awaited;

    private final AppendGroup group;
    private final WriteQueue queue;
    private final ActiveFile file;
    private final Executor loop;
    private final WriteProgress progress;

    /** The {@link Append#start} of the first append with unsynced bytes: a power loss can tear batches from there on. */
    private long unsyncedStart;

    private long unsyncedEntries;

    /** The last complete append among the unsynced bytes. */
    private @Nullable Append lastWritten;

    /** Some of the unsynced bytes must not be reported before they are synced. */
    private boolean syncDue;

    AppendWriter(AppendGroup group, WriteQueue queue, ActiveFile file, Executor loop, WriteProgress progress) {
        this.group = group;
        this.queue = queue;
        this.file = file;
        this.loop = loop;
        this.progress = progress;
    }

    /** Writes the group and empties it. After a shortage the group keeps its appends. */
    void writeGroup() throws IOException {
        if (group.isEmpty()) {
            return;
        }
        Append first = group.first();
        if (group.last().end() - unsyncedStart > LogWriter.MOST_UNSYNCED_BYTES) {
            syncAppends();
        }
        if (file.unsyncedBytes() == 0) {
            unsyncedStart = first.start();
        }
        group.write(file.openToAppend(first.segment().baseOffset(), first.position()));
        file.addUnsynced(group);
        unsyncedEntries += group.entries();
        lastWritten = group.lastComplete(lastWritten);
        syncDue |= first.lastIndex() - first.entries() < mustSyncIndex;
        releaseGroup();
        if (caching && unsyncedEntries >= syncInterval) {
            syncAppends();
        } else if (caching && !syncDue) {
            reportWritten(false);
        }
    }

    /** The redo journal has made the group durable. */
    void groupJournaled(TaskBatch reports) {
        file.addJournaled(group);
        reports.add(loop, reportOf(group.last(), true), isAwaited);
        releaseGroup();
    }

    void releaseGroup() {
        queue.subtract(group.bytes());
        group.clear();
    }

    /** Syncs if a report or the redo journal waits for that. */
    void syncIfDue() throws IOException {
        if (file.isCheckpointDue()) {
            sync();
        } else if (!caching || syncDue) {
            syncAppends();
        }
    }

    /** Makes everything written durable in the segment, including what the redo journal holds. */
    void sync() throws IOException {
        syncAppends();
        if (file.journaledBytes() > 0) {
            file.sync();
            file.evictUnread();
        }
    }

    private void syncAppends() throws IOException {
        if (file.unsyncedBytes() > 0) {
            file.sync();
            unsyncedEntries = 0;
            syncDue = false;
            reportWritten(true);
            lastWritten = null;
            // After the report, because the kernel may first wait for every processor.
            file.evictUnread();
        }
    }

    private void reportWritten(boolean synced) {
        if (lastWritten != null) {
            LazyExecutor.submit(loop, reportOf(lastWritten, synced), isAwaited);
        }
    }

    private Runnable reportOf(Append done, boolean synced) {
        return () -> progress.done(done.generation(), done.lastIndex(), synced);
    }
}
