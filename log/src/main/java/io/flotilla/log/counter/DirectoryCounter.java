package io.flotilla.log.counter;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.meta.StateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A log directory's counter, and the stamps that it keeps for other brokers' directories. A broker publishes only durable counts. So
 * if a peer holds a stamp that the directory {@link #lacks}, the directory has been rolled back: no crash can cause that.
 *
 * <p>Thread-safe. Changes stay in memory until {@link #save}. Only the methods that throw {@link IOException} block.
 */
public final class DirectoryCounter {
    /** As {@link #lostUntil}: the broker has yet to handle the rollback. */
    private static final long UNHANDLED = Long.MAX_VALUE;

    private final Supplier<UUID> directoryId;
    private final AtomicReference<CounterState> latest;

    /** Guards {@link #file}, {@link #closed} and changes of {@link #stored}. */
    private final Lock writing;

    private final CounterFile file;
    private boolean closed;
    private volatile CounterState stored;

    /** Whether this process has written {@link #stored}, and so knows that it is durable. */
    private volatile boolean written;

    /** Reads a directory's counter. Writes nothing, so it works on a full disk. */
    public DirectoryCounter(FileSystem files, Path directory, Supplier<UUID> directoryId) throws IOException {
        this.directoryId = directoryId;
        this.writing = files.newLock();
        this.file = new CounterFile(files, StateFile.COUNTER.visible(directory));
        this.stored = file.read();
        this.latest = new AtomicReference<>(stored);
    }

    /**
     * Adds one to the count.
     *
     * @param run random, and the same until the process ends
     * @param metadataOffset of the cluster metadata that the replicas follow; -1 before they open
     */
    public void advance(long run, long metadataOffset) {
        latest.updateAndGet(state -> state.advance(run, state.lostUntil() == UNHANDLED ? -1 : metadataOffset));
    }

    /** The stamp for peers, or null. There is none while a rollback is known only in memory, because it would replace their evidence. */
    public @Nullable DirectoryStamp published() {
        CounterHistory durable = written ? stored.history() : CounterHistory.EMPTY;
        return durable.runs().isEmpty()
                        || durable.count() <= current().history().floor()
                ? null
                : new DirectoryStamp(directoryId.get(), durable.lastRun().id(), durable.count());
    }

    /** Whether a stamp shows a state of this directory that its files have lost. */
    public boolean lacks(DirectoryStamp stamp) {
        return stamp.directory().equals(directoryId.get())
                && !current().history().includes(stamp);
    }

    /** Records that the directory {@link #lacks} this stamp. Other stamps that the same rollback lost no longer count. */
    public void markRolledBack(DirectoryStamp lost) {
        latest.updateAndGet(state ->
                new CounterState(state.history().skipPast(lost), state.metadataOffset(), UNHANDLED, state.peers()));
    }

    /** True from {@link #markRolledBack} until {@link #finishRollback}, across restarts. */
    public boolean isRolledBack() {
        return lostUntil() == UNHANDLED;
    }

    /** Records durably that each replica here knows of the rollback. See {@link #lostUntil}. */
    public void finishRollback(long lostUntil) throws IOException {
        latest.updateAndGet(
                state -> new CounterState(state.history(), state.metadataOffset(), lostUntil, state.peers()));
        save();
    }

    /** The metadata offset before which this directory may have held logs that a rollback removed; -1 without a rollback. */
    public long lostUntil() {
        return current().lostUntil();
    }

    /** The metadata offset that the replicas had followed when the counter last advanced, or -1. */
    public long metadataOffset() {
        return current().metadataOffset();
    }

    /** Takes another broker's newest stamps. That broker must first have checked those that they replace. */
    public void remember(int broker, List<DirectoryStamp> stamps) {
        latest.updateAndGet(state -> state.withStamps(broker, stamps));
    }

    /** The newest stamp of each directory that another broker has, or has had. */
    public List<DirectoryStamp> stampsOf(int broker) {
        return current().stampsOf(broker);
    }

    /** Like {@link #stampsOf}, as a restart would find them. */
    public List<DirectoryStamp> storedStampsOf(int broker) {
        return stored.stampsOf(broker);
    }

    private CounterState current() {
        return Objects.requireNonNull(latest.get());
    }

    /** Whether {@link #save} has anything to write. */
    public boolean hasChanges() {
        return !current().equals(stored);
    }

    /** Makes the changes durable. After a {@link io.flotilla.log.fs.ShortageException}, the caller may retry. */
    public void save() throws IOException {
        writing.lock();
        try {
            if (!closed && hasChanges()) {
                CounterState state = current();
                file.write(state);
                stored = state;
                written = true;
            }
        } finally {
            writing.unlock();
        }
    }

    /** Saves for the last time. */
    public void close() throws IOException {
        writing.lock();
        try {
            save();
        } finally {
            closed = true;
            writing.unlock();
        }
    }
}
