package io.flotilla.log.dir;

import io.flotilla.log.PacedRemovals;
import io.flotilla.log.dir.OpenLogs.Mode;
import io.flotilla.log.fs.NoSpaceException;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.PartitionMetadata;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.Losses;
import io.flotilla.log.model.RepairResult;
import io.flotilla.log.recovery.LogBuilder;
import io.flotilla.log.recovery.SnapshotRebuild;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.segment.LogFlag;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.log.verdict.LossEvidence;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partition logs of one {@link LogDirectory}: lists, creates, opens, repairs and deletes them, and keeps the directory's journals in
 * step. Thread-safe. Methods block unless they say otherwise.
 */
@NullMarked
public final class DirectoryLogs {
    /** Operators set one level for everything that a log directory reports. */
    private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);

    private final LogDirectory directory;
    private final LogInventory inventory;
    private final OpenLogs open;
    private final StopNote stop;
    private final DirectoryRedo redo;
    private final PacedRemovals removals;
    private final NewLogNames newNames;

    DirectoryLogs(
            LogDirectory directory,
            LogInventory inventory,
            OpenLogs open,
            StopNote stop,
            DirectoryRedo redo,
            PacedRemovals removals,
            NewLogNames newNames) {
        this.directory = directory;
        this.inventory = inventory;
        this.open = open;
        this.stop = stop;
        this.redo = redo;
        this.removals = removals;
        this.newNames = newNames;
    }

    /** Lists the logs, sorted by name. Does not block. */
    public List<LogId> list() {
        return inventory.logs();
    }

    /**
     * Whether a partition's log is here. If a directory of that name has lost its {@code partition.metadata}, the journal decides. Does
     * not block.
     */
    public boolean contains(LogId id) {
        if (inventory.contains(id)) {
            return true;
        }
        HardStateJournal journal = inventory.mayContain(id) ? directory.journal() : null;
        return journal != null && !journal.load(id.group()).equals(HardState.NONE);
    }

    /** Whether the journal knows a partition's group, but its log is gone. */
    public boolean hasLost(LogId id) throws NoSpaceException {
        return !contains(id) && !requireJournal().load(id.group()).equals(HardState.NONE);
    }

    /**
     * Opens a partition's log, and creates it if it is absent. Several threads may open different logs at once. If committed entries are
     * missing, the log reports lost state ({@link io.flotilla.log.LogFlags#isForgetful}).
     *
     * @param initialConfiguration the group's configuration if this call creates the log
     * @param nowMs the current time
     * @param losses what to do about lost entries
     * @throws ShortageException if the disk is full or no file can be opened; this corrupts nothing, and the caller may retry
     * @throws IOException if the disk fails, or cannot tell the log's name from another's
     */
    public OpenResult open(LogId id, byte[] initialConfiguration, LogConfig config, long nowMs, Losses losses)
            throws IOException {
        return open(new OpenLogs.Request(filesOf(id), id, initialConfiguration, config, losses, Mode.PLAIN), nowMs);
    }

    /**
     * Like {@link #open}, for callers with many logs. A log that this call creates survives a power loss only after {@link #syncNames},
     * so its replica must neither vote nor append before.
     */
    public OpenResult openUnsynced(LogId id, byte[] initialConfiguration, LogConfig config, long nowMs, Losses losses)
            throws IOException {
        return open(new OpenLogs.Request(filesOf(id), id, initialConfiguration, config, losses, Mode.UNSYNCED), nowMs);
    }

    /** Opens a log that has no other replica. Checks the whole log first, not only the part after its newest snapshot. */
    public OpenResult openChecked(LogId id, byte[] initialConfiguration, LogConfig config, long nowMs)
            throws IOException {
        return open(
                new OpenLogs.Request(filesOf(id), id, initialConfiguration, config, Losses.REFUSED, Mode.CHECKED),
                nowMs);
    }

    private OpenResult open(OpenLogs.Request request, long nowMs) throws IOException {
        LogId id = request.id();
        beforeChange(id);
        reserve(id);
        OpenResult result = open.open(request, requireJournal(), stop.last(id), nowMs);
        if (result instanceof OpenResult.Opened) {
            inventory.add(id);
            stop.recovered(id);
        }
        return result;
    }

    /**
     * Makes the names of the logs that {@link #openUnsynced} has created durable. Calls in one turn of a loop share a sync. Does not block.
     *
     * @return completes on the loop, also if the directory has failed: then it takes neither votes nor appends
     */
    public CompletableFuture<Void> syncNames(Executor loop) {
        return newNames.sync(loop);
    }

    /** Creates a log that begins with a snapshot, without opening it. Does nothing if a log of that name is here, or this log was lost. */
    public void create(LogId id, Snapshot first) throws IOException {
        if (mayCreate(id)) {
            open.createFiles(
                    id, requireJournal(), () -> filesOf(id).create(first.index(), first.encode(), first.endOffset()));
            inventory.add(id);
        }
    }

    /** Begins to build a log from committed batches that follow a snapshot. The log exists only after {@link #create(LogId, LogBuilder)}. */
    public LogBuilder build(LogId id, Snapshot first, LogConfig config, long nowMs) throws IOException {
        return new LogBuilder(directory.files(), filesOf(id), first, config, nowMs);
    }

    /** Like {@link #create(LogId, Snapshot)}, for a log with batches. */
    public void create(LogId id, LogBuilder built) throws IOException {
        if (mayCreate(id)) {
            open.createFiles(id, requireJournal(), built::finish);
            inventory.add(id);
        }
    }

    private boolean mayCreate(LogId id) throws IOException {
        beforeChange(id);
        reserve(id);
        return !hasLost(id) && !directory.files().exists(filesOf(id).directory());
    }

    /**
     * Repairs a log that corruption kept from opening. The next attempt to open it reports any further corruption.
     *
     * @param batches committed batches from another replica, starting with the spot's; the caller keeps ownership
     * @param peersMayLag whether another replica can lack committed entries; then a log that lost its end becomes forgetful
     */
    public RepairResult repair(LogId id, DamagedSpot spot, ByteBuf batches, boolean peersMayLag) throws IOException {
        beforeChange(id);
        return open.repair(filesOf(id), spot, batches, peersMayLag);
    }

    /** Runs {@link SnapshotRebuild} on the closed, untiered log of a sole replica. Returns whether it wrote a snapshot. */
    public boolean rebuildSnapshot(LogId id, byte[] configuration, LogConfig config, long nowMs) throws IOException {
        beforeChange(id);
        HardStateJournal journal = requireJournal();
        return new SnapshotRebuild(directory.files(), filesOf(id), config, nowMs)
                .run(
                        configuration,
                        journal.committed(id.group()),
                        journal.load(id.group()).term());
    }

    /**
     * Deletes a closed log, with its group's term and vote. Renames the log now, and frees its space later. Leaves another
     * topic's directory alone.
     *
     * @throws ShortageException if the disk is too full to record the deletion, or no file can be opened. The caller must retry before it
     *     creates a log of this group here
     */
    public void delete(LogId id) throws IOException {
        delete(id, false);
    }

    /** With {@code keepsFiles}, only sets the files aside, because they hold unreadable data. */
    void delete(LogId id, boolean keepsFiles) throws IOException {
        beforeChange(id);
        LogFiles logFiles = filesOf(id);
        if (isForeign(id)) {
            LOG.warn("Not deleting {}: the directory belongs to another topic", logFiles.directory());
        } else if (directory.files().exists(logFiles.directory()) && keepsFiles) {
            LOG.warn(
                    "Set {} aside as {}",
                    logFiles.directory(),
                    directory.strays().add(logFiles));
        } else if (directory.files().exists(logFiles.directory())) {
            removals.add(logFiles.retire(LogFiles.DELETE));
        }
        inventory.remove(id);
        open.removed(id);
        stop.recovered(id);
        HardStateJournal journal = directory.journal();
        if (journal != null) {
            // Comes last, because it may need the space that the removal has freed.
            redo.forget(id.group());
            journal.forget(id.group());
        }
    }

    /**
     * Renames a closed log that is corrupt or unknown, so that the broker never opens or removes it. The journal keeps the group's term
     * and vote but drops its commit index, so that the log can be re-created and re-replicated.
     *
     * @param why the reason, for the broker's log
     * @return the log's new path
     */
    public Path setAside(LogId id, String why) throws IOException {
        Path stray = retire(id, true);
        LOG.warn("{} in {}: {}; kept as {}", id.directoryName(), directory.path(), why, stray.getFileName());
        return stray;
    }

    /** Like {@link #setAside}, but frees the space, for a log whose committed entries the group's leader has. */
    public void discard(LogId id, String why) throws IOException {
        removals.add(retire(id, false));
        LOG.warn("{} in {}: {}", id.directoryName(), directory.path(), why);
    }

    private Path retire(LogId id, boolean keepsFiles) throws IOException {
        beforeChange(id);
        if (isForeign(id)) {
            throw new IOException(filesOf(id).directory() + " belongs to another topic");
        }
        Path retired =
                keepsFiles ? directory.strays().add(filesOf(id)) : filesOf(id).retire(LogFiles.DELETE);
        inventory.remove(id);
        open.setAside(id);
        HardStateJournal journal = directory.journal();
        if (journal != null) {
            journal.forgetCommitted(id.group());
        }
        stop.recovered(id);
        return retired;
    }

    /** Reports that a closed log's replica may have lost votes or entries, and stores the verdict durably. */
    public void report(LogId id, LossEvidence evidence) throws IOException {
        beforeChange(id);
        open.rule().report(filesOf(id), evidence);
    }

    /** Whether the log's files say that its replica abstains. The journal may record lost state too. */
    public boolean isForgetful(LogId id) throws IOException {
        return filesOf(id).has(LogFlag.FORGETFUL);
    }

    /** Whether the log's files say that a rollback cost its replica the vote. */
    public boolean isRolledBack(LogId id) throws IOException {
        return filesOf(id).has(LogFlag.ROLLED_BACK);
    }

    /** Records durably that the log's group has other voters. The log may be open. */
    public void setShared(LogId id) throws IOException {
        filesOf(id).set(LogFlag.SHARED, true);
    }

    /** Whether the log's files have the flag of {@link #setShared}. */
    public boolean isShared(LogId id) throws IOException {
        return filesOf(id).has(LogFlag.SHARED);
    }

    /** Tests the disk after a read error: returns if only a sector is bad, and throws if the whole disk has failed. */
    void tryDisk(LogId id) throws IOException {
        open.tryDisk(filesOf(id).directory());
    }

    /** Whether the disk takes names that differ only in case for one, as on macOS and Windows. Does not block. */
    public boolean ignoresCase() {
        return inventory.ignoresCase();
    }

    /** Reserves a log's directory name until {@link #release} or the log's removal. Throws if another spelling has it. */
    void reserve(LogId id) throws IOException {
        inventory.reserve(id.directoryName());
        Optional<String> other = inventory.collision(id);
        if (other.isPresent()) {
            throw new IOException(id.directoryName() + " collides with " + other.get() + ", because the disk of "
                    + directory.path() + " ignores case. Delete topic " + id.topic()
                    + ", or move its replicas to other disks");
        }
    }

    /** Ends the reservation of a log that has not arrived. */
    void release(LogId id) {
        inventory.release(id.directoryName());
    }

    /** Whether the log's path leads to the directory of another topic. */
    boolean isForeign(LogId id) throws IOException {
        Path path = filesOf(id).directory();
        if (inventory.collision(id).isPresent()) {
            return true;
        } else if (inventory.contains(id) || !directory.files().exists(path)) {
            return false;
        }
        PartitionMetadata owner = PartitionMetadata.find(directory.files(), path);
        return owner != null && !owner.id().topicId().equals(id.topicId());
    }

    /** Registers a log that has moved into this directory. */
    void admit(LogId id) {
        inventory.add(id);
    }

    /** Only a closed log may be changed here, and a replay of the redo journal must not undo the change. */
    private void beforeChange(LogId id) throws IOException {
        open.requireClosed(id);
        redo.barClosed();
    }

    private LogFiles filesOf(LogId id) {
        return new LogFiles(directory.files(), directory.path(), id, directory.names());
    }

    private HardStateJournal requireJournal() throws NoSpaceException {
        HardStateJournal journal = directory.journal();
        if (journal == null) {
            throw new NoSpaceException("Log directory " + directory.path() + " is full", null);
        }
        return journal;
    }
}
