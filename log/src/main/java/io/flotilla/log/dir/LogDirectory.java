package io.flotilla.log.dir;

import io.flotilla.log.LogRules;
import io.flotilla.log.PacedRemovals;
import io.flotilla.log.counter.DirectoryCounter;
import io.flotilla.log.flush.BackgroundPace;
import io.flotilla.log.flush.DirectorySync;
import io.flotilla.log.flush.DiskLoad;
import io.flotilla.log.flush.Flusher;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.GuardedFiles;
import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.OpenFiles;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.read.TailCache;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One directory of {@code log.dirs} and all in it: the partitions' logs, the journal of their groups' terms and votes, and the
 * rounds that write them to disk. One process at a time has it open.
 *
 * <pre>
 * meta.properties       whose directory this is
 * .lock                 held while it is open       last-stop  how it was closed, once it is
 * registered            since when it has been its broker's       moves  replicas that are to move between directories
 * counter               shows a rollback of this directory, or of a peer's
 * .ballast              space to release when the disk is full
 * hard-state.journal    term and vote of every group
 * redo-0.journal, redo-1.journal  small appends that their segments have not been synced for
 * TOPIC-PARTITION/      a log: partition.metadata, and for each segment .log, .index, .timeindex; .snapshot files
 * NAME.ID-delete/       being removed       NAME.ID-stray/   set aside for an operator
 * ID-PARTITION-create/  -install/  -future/  being built, to be renamed to TOPIC-PARTITION
 * </pre>
 *
 * <p>A directory whose disk is full when it is opened is there, but its logs cannot be opened before there is room; until then
 * {@link #journal} is null.
 *
 * <p>Thread-safe. Methods block unless they say otherwise.
 */
public final class LogDirectory implements DirectoryView {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);
    /** Syncs in flight at a time, until {@link #setConcurrentSyncs}. Small disks gain nothing from more. */
    private static final int CONCURRENT_SYNCS = 16;

    /** Files of closed segments, and of their indexes, that stay open for readers. */
    private static final int MOST_OPEN_FILES = 512;

    private final GuardedFiles guard;
    private final OpenFiles files;
    private final Path path;
    private final Executor blocking;
    private final Flusher flusher;
    private final BackgroundPace background;
    private final DirectoryRedo redo;
    private final SpaceWatch space;
    private final OpenLogs open;
    private final DirectoryIdentity identity;
    private final DirectoryNotes notes;
    private final DirectorySync names;
    private final NewLogNames newNames;
    private final PacedRemovals removals;
    private final StrayLogs strays;
    private final DirectoryMigration migration;
    private LogInventory inventory;
    private StopNote stop;
    private DirectoryCounter counter;
    private DirectoryLogs logs;
    private volatile HardStateJournal journal;

    private LogDirectory(
            FileSystem files,
            Path path,
            Executor blocking,
            Executor syncing,
            ByteBufAllocator allocator,
            LongSupplier nanoTime,
            LogRules rules)
            throws IOException {
        this.guard = new GuardedFiles(files, path);
        this.files = new OpenFiles(guard, MOST_OPEN_FILES);
        this.path = path;
        this.blocking = blocking;
        this.identity = new DirectoryIdentity(this.files, path);
        this.notes = new DirectoryNotes(this.files, path);
        this.flusher = new Flusher(path, syncing, CONCURRENT_SYNCS, nanoTime, rules, this::fenced);
        this.background = new BackgroundPace(nanoTime);
        this.redo = new DirectoryRedo(this.files, path, flusher, syncing, nanoTime);
        this.removals = new PacedRemovals(this.files, blocking);
        this.open = new OpenLogs(this.files, flusher, blocking, nanoTime, allocator, rules, removals);
        this.space = new SpaceWatch(this.files, path, flusher);
        this.names = new DirectorySync(this.files, path);
        this.newNames = new NewLogNames(names, flusher);
        this.strays = new StrayLogs(guard, path);
        this.migration = new DirectoryMigration(this.files, path);
    }

    /**
     * Opens a directory, creating it when absent, finishing what a crash interrupted.
     *
     * @param identity who opens it; its directory id is used if the directory is new, or has lost its votes
     * @param blocking runs writes, syncs and reads from files
     * @throws io.flotilla.log.model.LogDirectoryException when it must not be used: held by another process, of another node or cluster, damaged
     * @throws IOException when it cannot be used, because the disk fails
     */
    public static LogDirectory open(FileSystem files, Path path, MetaProperties identity, Executor blocking)
            throws IOException {
        return open(files, path, identity, blocking, blocking, PooledByteBufAllocator.DEFAULT, () -> 0, LogRules.LOG);
    }

    /**
     * Opens a directory as the shorter form does.
     *
     * @param syncing runs the writes and syncs, so that slow reads on {@code blocking} cannot delay them
     * @param allocator where buffers for what is read come from
     * @param nanoTime a monotonic clock, to measure the disk; the shorter form takes the disk for infinitely fast
     * @param rules {@link LogRules#LOG}, except in tests of the checkers
     */
    public static LogDirectory open(
            FileSystem files,
            Path path,
            MetaProperties identity,
            Executor blocking,
            Executor syncing,
            ByteBufAllocator allocator,
            LongSupplier nanoTime,
            LogRules rules)
            throws IOException {
        if (!files.exists(path.resolve(MetaProperties.FILE))) {
            SmallFiles.createDirectories(files, path);
        }
        LogDirectory directory = new LogDirectory(files, path, blocking, syncing, allocator, nanoTime, rules);
        try {
            directory.recover(identity);
        } catch (IOException | RuntimeException e) {
            directory.identity.release();
            throw e;
        }
        // Only now, so that a refused directory stays as it was.
        files.closeToOthers(path);
        return directory;
    }

    private void recover(MetaProperties expected) throws IOException {
        boolean used = identity.check(expected);
        space.open();
        if (used) {
            migration.adoptHiddenFiles();
        }
        counter = new DirectoryCounter(files, path, () -> identity.get().directoryId());
        stop = new StopNote(files, path);
        inventory = new LogInventory(files, path, removals);
        logs = new DirectoryLogs(this, inventory, open, stop, redo, removals, newNames);
        try {
            begin(expected);
        } catch (NoSpaceException e) {
            if (!used) {
                throw e;
            }
            LOG.error(
                    "Log directory {} is full: its {} replicas open once there is free"
                            + " space. Free some space on that disk, or enlarge it. {}",
                    path,
                    inventory.logs().size(),
                    e.getMessage());
        }
    }

    /** What takes room on the disk. Tried again until there is some. */
    private void begin(MetaProperties expected) throws IOException {
        migration.deleteHiddenFiles();
        DirectoryRecovery recovery =
                new DirectoryRecovery(files, path, identity, flusher, redo, inventory, stop, open.rule());
        recovery.run();
        if (identity.get() != null) {
            migration.raiseToFloor(identity, redo);
        }
        HardStateJournal opened = recovery.openVotes();
        // A directory that has its identity must have its journals.
        redo.begin(Objects.requireNonNullElse(identity.get(), expected).directoryId());
        identity.takeNew(expected);
        inventory.probeCase(path);
        journal = opened;
    }

    /** Something failed that makes this directory useless: it takes no more writes, and its logs stop. */
    public void fail(String what, IOException cause) {
        flusher.fence(new LogFailure(LogFailure.Kind.IO, path + ": " + what + ": " + cause, cause));
    }

    public FileSystem files() {
        return files;
    }

    /** Makes names in this directory durable. */
    DirectorySync names() {
        return names;
    }

    /** The threads for blocking work on this directory's disk. */
    public Executor blocking() {
        return blocking;
    }

    @Override
    public Path path() {
        return path;
    }

    /** What {@code meta.properties} says. */
    public MetaProperties identity() {
        return identity.get();
    }

    /**
     * Notes which cluster this directory belongs to, when it was opened without knowing: a broker that starts for the first
     * time learns the cluster's id only once it has joined. From then on the directory is refused to other clusters. Does
     * nothing when the id is the one known already.
     *
     * @param clusterId null to store only the founding id, which comes first
     */
    public void joinCluster(String clusterId, String foundingId) throws IOException {
        identity.joinCluster(clusterId, foundingId);
    }

    /**
     * Records the cluster's format version, so that older releases refuse this directory. Never lowers it. Does nothing while the
     * directory is still opening, so call it periodically.
     */
    public void raiseFormat(int formatVersion) throws IOException {
        if (journal != null) {
            identity.raiseFormat(formatVersion);
        }
    }

    /** What its broker wants to find again here. */
    public DirectoryNotes notes() {
        return notes;
    }

    /** Shows whether this directory has been rolled back. */
    public DirectoryCounter counter() {
        return counter;
    }

    /** A number that grows while logs or votes are written. Does not block. */
    public long flushRounds() {
        return flusher.rounds();
    }

    /** Terms and votes of the groups whose logs are here; null as long as there is no room. */
    public HardStateJournal journal() {
        return journal;
    }

    /** The partition logs in this directory. Does not block. */
    public DirectoryLogs logs() {
        return logs;
    }

    /** The logs that are set aside here. Does not block. */
    public StrayLogs strays() {
        return strays;
    }

    /**
     * Notes in the journal how far logs are known to be committed, by which recovery tells an interrupted write from damage.
     * Requests the snapshots that bound what recovery replays. To be called about every second, by one thread at a time. Does not block.
     */
    public void markCommitted() {
        if (journal != null) {
            open.markCommitted(journal);
            // A snapshot that finds no room would hold up the deletions behind it.
            if (!space.isShort() && !flusher.isStalled()) {
                open.scheduleSnapshots();
            }
        }
    }

    /**
     * Sets how long records that were written or checked may be sent to consumers straight from the file, without being checked
     * again. Does not block.
     *
     * @param ms in milliseconds; 0, as long as nothing else is said: each read checks what it reads
     */
    public void setRecheckMs(long ms) {
        open.setRecheckMs(ms);
    }

    public TailCache cache() {
        return open.cache();
    }

    /** Fixes the size of the redo journal, in bytes, which otherwise follows the load; 0: it is not used. Does not block. */
    public void setRedoBytes(long bytes) {
        redo.setBytes(bytes);
    }

    /** Sets how many files a flush round syncs at a time; at least 1. Does not block. */
    public void setConcurrentSyncs(int files) {
        flusher.setConcurrency(files);
    }

    /** Sets how many segment files may stay open for appends; at least 1. Does not block. */
    public void setMaxOpenSegments(int files) {
        open.segments().setLimit(files);
    }

    /** Bytes that can still be written. */
    public long freeSpace() throws IOException {
        return files.freeSpace(path);
    }

    /** Bytes that could still be written when {@link #upkeep} last looked. Does not block. */
    @Override
    public long lastFreeSpace() {
        return space.free();
    }

    /** Its {@link FileSystem#device} at the last upkeep. Does not block. */
    public long device() {
        return space.device();
    }

    /** The share of its disk that was used or reserved at the last upkeep, from 0 to 1. Does not block. */
    public double usedShare() {
        return space.usedShare();
    }

    /**
     * Checks that the open files still exist. Looks how much space is left, has what waited for space written if there is some, and removes the next part of what is to
     * be removed. Of a directory that has failed, notes only that. To be called about every second.
     *
     * @param minFreeBytes with less the directory is {@link #isShortOfSpace}
     */
    public void upkeep(long minFreeBytes) throws IOException {
        verifyFiles();
        if (failure() != null) {
            noteFailure(failure());
            return;
        }
        space.check(minFreeBytes, inventory.size(), journal != null);
        if (journal == null) {
            begin(identity.get());
            LOG.info("Log directory {} has free space again: opening its replicas", path);
        }
        redo.fit(space.isLow(), space.free() - minFreeBytes);
        stop.noteRecovered();
        removals.tick();
        strays.refresh();
    }

    private void verifyFiles() {
        try {
            if (failure() == null) {
                guard.verify();
            }
        } catch (IOException e) {
            fail("its files changed under the running broker", e);
        }
    }

    /** Whether no records should be appended that users can send again later. Does not block. */
    @Override
    public boolean isShortOfSpace() {
        return space.isShort();
    }

    /** Whether half of {@link #upkeep}'s {@code minFreeBytes} is still free. Does not block. */
    public boolean hasHalfOfReserve() {
        return space.hasHalfOfReserve();
    }

    /** Whether so much waits to be written that leaders should slow their producers down. Does not block. */
    public boolean isBehind() {
        return flusher.isBehind();
    }

    /** Notices whether the disk gets anything done, and which files are idle. To be called every second, by one thread at a time. Does not block. */
    public void watch() {
        flusher.watch();
        background.update(load());
        open.segments().tick();
    }

    /** Whether something is to be written here, and nothing has been for a long time. Does not block. */
    @Override
    public boolean isHanging() {
        return flusher.isHanging();
    }

    /** Bytes that the logs here have yet to write. Does not block. */
    public long queuedBytes() {
        return flusher.queuedBytes();
    }

    /** What writes have shown of the disk. Does not block. */
    public DiskLoad load() {
        return flusher.load();
    }

    /** The pace for work on this disk that no client waits for. Does not block. */
    @Override
    public BackgroundPace background() {
        return background;
    }

    /** Size in bytes of the disk this directory is on. */
    public long totalSpace() throws IOException {
        return files.totalSpace(path);
    }

    /** Why this directory takes no more writes, or null. Does not block. */
    @Override
    public LogFailure failure() {
        return flusher.failure();
    }

    private void fenced(LogFailure failure) {
        noteFailure(failure);
        open.fence(failure);
        newNames.abandon(failure);
    }

    private void noteFailure(LogFailure failure) {
        if (failure.kind() != LogFailure.Kind.ABANDONED) {
            stop.failed();
        }
    }

    /**
     * Gives back memory and stops without writing anything more, as if the process had been killed: for simulations, which
     * kill many brokers in one process. Only when no loop or background task of the directory runs any more.
     */
    public void abandon() {
        flusher.fence(new LogFailure(LogFailure.Kind.ABANDONED, path + " was abandoned", null));
        open.abandon();
        freeLock();
    }

    /**
     * If the disk is full, has nothing more written: who closes logs need not wait for room, and the next start finds what a killed
     * process would have left. Does not block.
     */
    public void leaveWhatFindsNoRoom() {
        if (flusher.isFull()) {
            LOG.warn("Dropping the writes that wait for free space in log directory {}", path);
            flusher.fence(new LogFailure(LogFailure.Kind.ABANDONED, path + " is full", null));
        }
    }

    /** Announces that all logs are about to close, so that they share their syncs of the redo journal. Does not block. */
    public void prepareToClose() {
        if (flusher.redo() != null) {
            flusher.redo().prepareToClose();
        }
    }

    /** Closes the journal and frees the lock, after all logs were closed. Does not block; completes on any thread. */
    public CompletableFuture<Void> close() {
        CompletableFuture<Void> closed = journal == null ? CompletableFuture.completedFuture(null) : journal.close();
        return closed.handle((done, failure) -> {
            closeCounter();
            boolean isBarred = barClosedLogs();
            if (isBarred
                    && journal != null
                    && failure == null
                    && flusher.failure() == null
                    && open.areClosedCleanly()) {
                stop.clean(inventory.logs().stream()
                        .filter(open::closedWithUncommittedEntries)
                        .toList());
            } else if (failure() != null) {
                noteFailure(failure());
            }
            freeLock();
            return null;
        });
    }

    private void closeCounter() {
        try {
            if (journal != null && failure() == null) {
                counter.close();
            }
        } catch (IOException e) {
            LOG.warn("Cannot write the counter of {}: {}", path, e.toString());
        }
    }

    private boolean barClosedLogs() {
        try {
            redo.barClosed();
            return true;
        } catch (IOException e) {
            LOG.warn("Cannot write the redo journal of {}, so the next start replays it: {}", path, e.toString());
            return false;
        }
    }

    private void freeLock() {
        redo.close();
        try {
            files.close();
            identity.release();
        } catch (IOException e) {
            LOG.warn("The files of {} could not be closed: {}", path, e.toString());
        }
    }
}
