package io.flotilla.log.dir;

import io.flotilla.log.flush.Flusher;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.GroupId;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.recovery.RedoReplay;
import io.flotilla.log.redo.RedoJournal;
import io.flotilla.log.redo.RedoLap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The redo journal of a log directory, from what the last process left in it to its end. Blocking; not thread-safe. */
final class DirectoryRedo {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryRedo.class);

    /** A journal grows to at most one part in so many of the free space above the disk's reserve. */
    private static final int FREE_SPACE_SHARE = 4;

    private final FileSystem files;
    private final Path path;
    private final Flusher flusher;
    private final Executor syncing;
    private final LongSupplier nanoTime;
    private volatile long bytes = RedoJournal.DEFAULT_BYTES;
    private volatile boolean isFixed;
    private long newestLap = RedoLap.NONE;

    DirectoryRedo(FileSystem files, Path path, Flusher flusher, Executor syncing, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.files = files;
        this.path = path;
        this.flusher = flusher;
        this.syncing = syncing;
    }

    /**
     * Reads what the last process left.
     *
     * @param owner the directory's identity
     * @param logs what is there
     */
    RedoReplay read(MetaProperties owner, Collection<LogId> logs) throws IOException {
        Map<GroupId, Path> directories = new HashMap<>();
        logs.forEach(log -> directories.put(log.group(), path.resolve(log.directoryName())));
        return RedoReplay.read(files, path, owner, directories);
    }

    /**
     * Writes to the segments of logs again what may be in the journal only.
     *
     * @param found what {@link #read} gave
     */
    RedoReplay.Result replay(RedoReplay found, LastStop lastStop) throws IOException {
        try {
            RedoReplay.Result result = found.run(syncing, lastStop);
            newestLap = result.newestLap();
            if (lastStop.mayHaveLostSectors() && result.segments() > 0 && !result.damaged()) {
                LOG.info("Restored the ends of {} segments in {} from the redo journal", result.segments(), path);
            }
            return result;
        } catch (ShortageException e) {
            throw e;
        } catch (IOException e) {
            // A segment may have more that was not synced than the journal holds.
            flusher.fence(new LogFailure(LogFailure.Kind.IO, path + ": failed to replay the redo journal: " + e, e));
            throw e;
        }
    }

    /** Begins the journal anew: nothing that was replayed will be again. */
    void begin(UUID id) throws IOException {
        RedoJournal journal = startEmpty(id);
        journal.setBytes(bytes, bytes);
        flusher.use(journal);
    }

    /** Writes the files as {@link #begin} does, but leaves them closed. */
    void reset(UUID id) throws IOException {
        startEmpty(id).close();
    }

    private RedoJournal startEmpty(UUID id) throws IOException {
        RedoJournal journal = new RedoJournal(files, path, id, newestLap, nanoTime);
        try {
            journal.createMissingFiles();
        } catch (IOException e) {
            journal.close();
            throw e;
        }
        return journal;
    }

    /**
     * Has nothing written again that was appended to a log that is gone: its group may have another one here.
     *
     * @throws ShortageException when there is no room to say so: to be called again
     */
    void forget(GroupId group) throws IOException {
        bar(journal -> journal.bar(group));
    }

    /** See {@link RedoJournal#barClosed}. */
    void barClosed() throws IOException {
        bar(RedoJournal::barClosed);
    }

    private interface Barrier {
        void writeTo(RedoJournal journal) throws IOException;
    }

    private void bar(Barrier barrier) throws IOException {
        try {
            if (flusher.failure() == null && flusher.redo() != null) {
                barrier.writeTo(flusher.redo());
            }
        } catch (ShortageException e) {
            throw e;
        } catch (IOException e) {
            flusher.fence(new LogFailure(LogFailure.Kind.IO, path + ": the redo journal cannot be written: " + e, e));
            throw e;
        }
    }

    /** Fixes how much of the disk the journal may take, in bytes; 0: it is not used. */
    void setBytes(long most) {
        isFixed = true;
        bytes = most;
        if (flusher.redo() != null) {
            flusher.redo().setBytes(most, most);
        }
    }

    /**
     * Bounds the journal by the disk's free space.
     *
     * @param isLow makes logs sync their own segments for now, so that the journal does not grow into the disk's reserve
     * @param spareBytes the free space above that reserve
     */
    void fit(boolean isLow, long spareBytes) {
        if (flusher.redo() != null) {
            long min = isLow ? 0 : bytes;
            boolean grows = !isLow && !isFixed;
            flusher.redo().setBytes(min, grows ? Math.max(min, spareBytes / FREE_SPACE_SHARE) : min);
        }
    }

    /** Closes its files, when no log is open any more. */
    void close() {
        if (flusher.redo() != null) {
            try {
                flusher.redo().close();
            } catch (IOException e) {
                LOG.warn("The redo journal of {} could not be closed: {}", path, e.toString());
            }
        }
    }
}
