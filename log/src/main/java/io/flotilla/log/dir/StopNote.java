package io.flotilla.log.dir;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.model.LogId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a log directory's {@link LastStop}. What a power loss may have done stays in mind until all logs have been recovered
 * from it, also if the process dies before. Blocking; thread-safe.
 */
final class StopNote {
    private static final Logger LOG = LoggerFactory.getLogger(StopNote.class);

    private final FileSystem files;
    private final Path directory;
    private LastStop last;

    /** Logs that were there at the start and have not been opened yet. */
    private final Set<LogId> unrecovered = ConcurrentHashMap.newKeySet();

    /** Nothing is left to be noted. */
    private final AtomicBoolean settled = new AtomicBoolean(true);

    /** Held while the note is written. */
    private final Lock writing;

    /** A write or sync has failed. Guarded by the lock. */
    private boolean hasFailed;
    /** There is nothing more to say of that. Guarded by the lock. */
    private boolean isFailureNoted;

    /** Reads what the last process left. */
    StopNote(FileSystem files, Path directory) throws IOException {
        this.files = files;
        this.writing = files.newLock();
        this.directory = directory;
        this.last = LastStop.read(files, directory);
    }

    /** How the last process ended. */
    LastStop last() {
        return last;
    }

    /** What the last process recorded if it stopped cleanly. {@link #running} removes that record. */
    StopSeal seal() throws IOException {
        return new StopSeal(files, directory, last == LastStop.CLEAN ? LastStop.seal(files, directory) : "");
    }

    /**
     * The process was killed or has met with a failure that could not be noted, and what it had not synced is gone. To be called before
     * {@link #running}.
     */
    void cacheLost() {
        LOG.warn("Unsynced data in {} is lost, as after a power loss: its disk was detached or has failed", directory);
        last = LastStop.POWER_LOST;
    }

    /** What may have happened to a log since it was last open: one that has come since, or was open already, this process has closed. */
    LastStop last(LogId log) {
        return unrecovered.contains(log) ? last : LastStop.KILLED;
    }

    /** This process has the directory open, in which these logs are. */
    void running(Collection<LogId> found) throws IOException {
        unrecovered.addAll(found);
        settled.set(found.isEmpty() || last == LastStop.KILLED);
        write(() -> LastStop.running(files, directory, found.isEmpty() ? LastStop.KILLED : last));
    }

    private interface Note {
        void write() throws IOException;
    }

    /** After a failure nothing else is noted: logs are still opened then, and the next start must not believe the system's cache. */
    private void write(Note note) throws IOException {
        writing.lock();
        try {
            if (!hasFailed) {
                note.write();
            }
        } finally {
            writing.unlock();
        }
    }

    /** What the last stop may have done to a log is found and mended. */
    void recovered(LogId log) throws IOException {
        if (unrecovered.remove(log)) {
            noteRecovered();
        }
    }

    /**
     * Notes that all logs are recovered, once they are. Where a shortage is in the way, that is for the next call: the log that came
     * last is good, whatever the next start is told of the last stop.
     */
    void noteRecovered() throws IOException {
        if (unrecovered.isEmpty() && settled.compareAndSet(false, true)) {
            try {
                write(() -> LastStop.running(files, directory, LastStop.KILLED));
            } catch (ShortageException e) {
                settled.set(false);
                LOG.info(
                        "Cannot record yet that all logs in {} are recovered; will retry: {}",
                        directory,
                        e.getMessage());
            }
        }
    }

    /** A write or sync failed. To be called again now and then: where a shortage is in the way, the next call notes it. */
    void failed() {
        writing.lock();
        try {
            hasFailed = true;
            if (!isFailureNoted) {
                LastStop.failed(files, directory);
                isFailureNoted = true;
            }
        } catch (ShortageException e) {
            LOG.debug("Cannot mark {} as failed yet; will retry: {}", directory, e.getMessage());
        } catch (IOException e) {
            isFailureNoted = true;
            LOG.warn("{} cannot be marked as failed: {}", directory, e.toString());
        } finally {
            writing.unlock();
        }
    }

    /** All is written and synced. The given logs have entries beyond their commit marks. */
    void clean(List<LogId> uncommitted) {
        if (!unrecovered.isEmpty()) {
            return;
        }
        try {
            write(() -> LastStop.clean(files, directory, StopSeal.of(files, directory, uncommitted)));
        } catch (IOException e) {
            LOG.warn("Cannot record the clean shutdown of {}: {}", directory, e.toString());
        }
    }
}
