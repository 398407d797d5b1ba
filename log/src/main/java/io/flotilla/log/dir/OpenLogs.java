package io.flotilla.log.dir;

import io.flotilla.log.LogRules;
import io.flotilla.log.LogStore;
import io.flotilla.log.PacedRemovals;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.flush.Flusher;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.PatchedFiles;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.inspect.LogEnd;
import io.flotilla.log.meta.HardState;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.meta.PartitionMetadata;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogFailure;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.Losses;
import io.flotilla.log.model.PurgeMarks;
import io.flotilla.log.model.RecoveryReport;
import io.flotilla.log.model.Remains;
import io.flotilla.log.model.RepairResult;
import io.flotilla.log.read.ReadQueues;
import io.flotilla.log.read.TailCache;
import io.flotilla.log.recovery.Recovery;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.segment.LogFlag;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.PurgeMarksFile;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.segment.SegmentPatch;
import io.flotilla.log.segment.Snapshots;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.log.snapshot.SnapshotSchedule;
import io.flotilla.log.verdict.KeepOrAbstain;
import io.flotilla.log.verdict.LossEvidence;
import io.flotilla.log.verdict.VoteFloor;
import io.flotilla.log.verdict.VoteVerdict;
import io.flotilla.log.write.OpenSegments;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The logs of a directory that are open, and how they are opened. Thread-safe; opening blocks. */
final class OpenLogs {
    private static final Logger LOG = LoggerFactory.getLogger(OpenLogs.class);

    /** A file that is written to find out whether that can be done. */
    private static final String TRIAL = ".trial";

    private final FileSystem files;
    /** The same for what a bad sector may be in the way of. */
    private final PatchedFiles patched;

    private final Flusher flusher;
    private final Executor blocking;
    private final ReadQueues reads;
    private final LongSupplier nanoTime;
    private volatile long recheckMs;
    private final ByteBufAllocator allocator;
    private final LogRules rules;

    private final PacedRemovals removals;
    private final Map<String, PartitionLog> open = new ConcurrentSkipListMap<>();
    private final TailCache cache = new TailCache();
    private final OpenSegments segments = new OpenSegments();
    private final SnapshotSchedule snapshots;

    /** Logs whose commit mark may be ahead of the journal's. */
    private final Queue<PartitionLog> marked = new ConcurrentLinkedQueue<>();

    /** Logs that are not open and may have unsynced changes, from a close without a last sync or an unfinished recovery. */
    private final Set<String> unsynced = ConcurrentHashMap.newKeySet();

    /** Logs that this process has set aside and not opened since. Their absence is no error. */
    private final Set<LogId> setAside = ConcurrentHashMap.newKeySet();

    /** Logs that have closed with entries beyond their commit mark. */
    private final Set<LogId> uncommitted = ConcurrentHashMap.newKeySet();

    OpenLogs(
            FileSystem files,
            Flusher flusher,
            Executor blocking,
            LongSupplier nanoTime,
            ByteBufAllocator allocator,
            LogRules rules,
            PacedRemovals removals) {
        this.files = files;
        this.patched = new PatchedFiles(files);
        this.flusher = flusher;
        this.blocking = blocking;
        this.reads = new ReadQueues(blocking);
        this.nanoTime = nanoTime;
        this.allocator = allocator;
        this.rules = rules;
        this.snapshots = new SnapshotSchedule(rules.replayScale());
        this.removals = removals;
    }

    /** The files that these logs keep open for appends. */
    OpenSegments segments() {
        return segments;
    }

    KeepOrAbstain rule() {
        return rules;
    }

    TailCache cache() {
        return cache;
    }

    /** How long what was checked may be read without being checked again, in milliseconds. */
    void setRecheckMs(long ms) {
        recheckMs = ms;
    }

    /**
     * What it takes to open a log.
     *
     * @param losses what is done about entries that are lost
     */
    record Request(LogFiles files, LogId id, byte[] initialConfiguration, LogConfig config, Losses losses, Mode mode) {}

    enum Mode {
        PLAIN,
        /** Checks the whole log, not only the part after its newest snapshot. */
        CHECKED,
        /** Leaves the sync of a new log's name to {@link DirectoryLogs#syncNames}. */
        UNSYNCED
    }

    /**
     * Opens a log that must not be open, creating it when absent. What cannot be read of it concerns the log alone, as long as the disk
     * takes what is written.
     */
    OpenResult open(Request request, HardStateJournal journal, LastStop lastStop, long nowMs) throws IOException {
        OpenResult result;
        try {
            result = find(request, journal, lastStop, nowMs);
        } catch (ShortageException e) {
            throw e;
        } catch (IOException e) {
            tryDisk(request.files().directory());
            throw e;
        }
        if (result instanceof OpenResult.Damaged) {
            tryDisk(request.files().directory());
        }
        return result;
    }

    /** Fences the directory if nothing can be written beside a log: then its disk is broken, not the log. */
    void tryDisk(Path log) throws IOException {
        Path trial = log.resolveSibling(TRIAL);
        try {
            SmallFiles.write(files, trial, ByteBuffer.allocate(1));
            files.delete(trial);
        } catch (ShortageException e) {
            LOG.debug("{} cannot be written now", trial, e);
        } catch (IOException e) {
            throw fenced(trial + " cannot be written", e);
        }
    }

    /**
     * Repairs a log that is not open.
     *
     * @param batches stay the caller's
     */
    RepairResult repair(LogFiles log, DamagedSpot spot, ByteBuf batches, boolean peersMayLag) throws IOException {
        try {
            SegmentPatch patch = new SegmentPatch(patched, log.directory(), spot, List.of());
            return peersMayLag ? patch.apply(batches, () -> reportLostEnd(log, spot.segment())) : patch.apply(batches);
        } catch (ShortageException e) {
            throw e;
        } catch (IOException e) {
            throw fenced(log.directory() + " cannot be repaired", e);
        }
    }

    /** A repair stops at the commit mark, but the lost end of a log may have held acknowledged entries beyond it. */
    private void reportLostEnd(LogFiles log, long segment) throws IOException {
        if (SegmentFiles.numbers(log.names(), SegmentFiles.LOG).stream().noneMatch(base -> base > segment)) {
            rules.report(log, LossEvidence.LOST_END);
        }
    }

    private OpenResult find(Request request, HardStateJournal journal, LastStop lastStop, long nowMs)
            throws IOException {
        LogId id = request.id();
        Path directory = request.files().directory();
        long commitMark = journal.committed(id.group());
        if (!files.exists(directory)) {
            boolean lost = commitMark > 0 || isKnown(id, journal);
            if (commitMark > 0 && request.losses() == Losses.REFUSED) {
                String reason = "is missing, but index " + commitMark + " was durable and committed";
                return new OpenResult.Damaged(new Damage(directory, 0, reason), null, Remains.withoutBeginning(0));
            }
            if (lost) {
                if (!setAside.contains(id)) {
                    LOG.error("Log {} is missing; re-creating it", id.directoryName());
                }
                journal.forgetCommitted(id.group());
            }
            return create(request, journal, lost && request.losses() != Losses.REFUSED);
        }
        PartitionMetadata metadata = PartitionMetadata.find(files, directory);
        LogId owner = metadata == null ? null : metadata.id();
        // Not every file has a CRC. With the right topic id and partition, only the name can be corrupt.
        boolean isCorrupt = owner == null || (!id.equals(owner) && id.group().equals(owner.group()));
        if (isCorrupt && (request.losses() == Losses.ACCEPTED || isKnown(id, journal))) {
            restoreOwner(request);
        } else if (!id.equals(owner)) {
            return foreign(request, owner);
        }
        if (lastStop.mayHaveLostSectors() && request.files().has(LogFlag.WRITE_CACHING)) {
            rules.report(request.files(), LossEvidence.LOST_WRITE_CACHE);
        }
        long insistOn = request.losses() == Losses.ACCEPTED ? 0 : commitMark;
        return recover(
                request,
                metadata == null ? null : metadata.configuration(),
                new Recovery(
                        patched,
                        request.files(),
                        request.config(),
                        insistOn,
                        insistOn == 0 ? 0 : journal.committedTerm(id.group()),
                        nowMs,
                        lastStop,
                        request.losses(),
                        rules),
                journal);
    }

    private static boolean isKnown(LogId id, HardStateJournal journal) {
        return !journal.load(id.group()).equals(HardState.NONE);
    }

    /** Has a directory say again whose log it holds. As long as it did not, the log was left out of what is done for all after a crash. */
    private void restoreOwner(Request request) throws IOException {
        Path directory = request.files().directory();
        LOG.error("{} in {} is missing or corrupt; rewriting it", PartitionMetadata.FILE, directory);
        rules.report(request.files(), LossEvidence.UNIDENTIFIED_LOG);
        PartitionMetadata.restore(files, directory, request.id());
    }

    /** @param owner whose log it is, or null where nothing tells */
    private OpenResult foreign(Request request, LogId owner) throws IOException {
        Path directory = request.files().directory();
        Path file = directory.resolve(PartitionMetadata.FILE);
        if (owner != null) {
            String reason = "belongs to " + owner + ", not to " + request.id();
            return new OpenResult.Damaged(new Damage(file, 0, reason), null, null);
        }
        String reason = "is missing or corrupt, so only the directory's name identifies this log";
        List<Long> segments = request.files().segments();
        long end = LogEnd.offset(files, directory);
        Remains all = new Remains(segments.isEmpty() ? 0 : segments.get(0), end, end);
        return new OpenResult.Damaged(new Damage(file, 0, reason), null, all);
    }

    /** Makes a log; there is nothing to recover. */
    private OpenResult create(Request request, HardStateJournal journal, boolean replacesLostLog) throws IOException {
        Snapshot empty = Snapshots.empty(request.initialConfiguration());
        Set<LogFlag> flags = EnumSet.noneOf(LogFlag.class);
        if (replacesLostLog && rules.judge(LossEvidence.MISSING_LOG) == VoteVerdict.ABSTAIN) {
            flags.add(LogFlag.FORGETFUL);
        }
        if (request.config().writeCaching()) {
            flags.add(LogFlag.WRITE_CACHING);
        }
        createFiles(request.id(), journal, () -> {
            request.files().buildEmpty(request.initialConfiguration(), flags);
            if (request.mode() == Mode.UNSYNCED) {
                request.files().publishUnsynced();
            } else {
                request.files().publish();
            }
        });
        return opened(
                request, journal, new LogState(empty), flags, PurgeMarks.NONE, new RecoveryReport(true, 0, 0, ""));
    }

    /** Gives a new log its name on the disk. */
    interface Creation {
        void run() throws IOException;
    }

    void createFiles(LogId id, HardStateJournal journal, Creation creation) throws IOException {
        try {
            journal.settleForgotten(id.group());
            creation.run();
        } catch (ShortageException e) {
            throw e;
        } catch (IOException e) {
            throw fenced(id.directoryName() + " cannot be created", e);
        }
    }

    /** Fences the directory: what is durable of a log is unknown, as after any failed sync. Returns the cause. */
    private IOException fenced(String what, IOException cause) {
        flusher.fence(new LogFailure(LogFailure.Kind.IO, what + ": " + cause, cause));
        return cause;
    }

    private OpenResult recover(Request request, byte[] storedConfiguration, Recovery recovery, HardStateJournal journal)
            throws IOException {
        String name = request.id().directoryName();
        boolean isFirstAttempt = unsynced.add(name);
        Recovery.Outcome outcome = recovery.run(
                storedConfiguration, request.initialConfiguration(), request.mode() == Mode.CHECKED, isFirstAttempt);
        if (outcome instanceof Recovery.Outcome.Damaged damaged) {
            LOG.error("Log {} is corrupt: {}", name, damaged.damage());
            return new OpenResult.Damaged(damaged.damage(), damaged.spot(), damaged.remains());
        }
        if (outcome instanceof Recovery.Outcome.Failed failed) {
            throw fenced(name + " cannot be recovered", failed.cause());
        }
        Recovery.Outcome.Recovered recovered = (Recovery.Outcome.Recovered) outcome;
        if (!recovered.notes().isEmpty()) {
            LOG.warn("Log {} recovered: {}", name, recovered.notes());
        }
        if (request.losses() == Losses.ACCEPTED) {
            journal.forgetCommitted(request.id().group());
            journal.settleForgotten(request.id().group());
        }
        return opened(
                request,
                journal,
                recovered.state(),
                LogFiles.flags(recovered.names()),
                recovered.names().contains(PurgeMarksFile.NAME) ? readPurgeMarks(request) : PurgeMarks.NONE,
                new RecoveryReport(false, recovered.scannedBytes(), recovered.cutBytes(), recovered.notes()));
    }

    /** Returns null if the file is corrupt. */
    private PurgeMarks readPurgeMarks(Request request) throws IOException {
        PurgeMarks marks = PurgeMarksFile.read(patched, request.files().directory());
        if (marks == null) {
            LOG.warn(
                    "{} in {} is corrupt; rewriting it",
                    PurgeMarksFile.NAME,
                    request.files().directory());
        }
        return marks;
    }

    private OpenResult opened(
            Request request,
            HardStateJournal journal,
            LogState state,
            Set<LogFlag> flags,
            PurgeMarks purgeMarks,
            RecoveryReport report)
            throws IOException {
        VoteFloor floor = flags.contains(LogFlag.INCOMPLETE) ? VoteFloor.read(request.files()) : VoteFloor.UNKNOWN;
        LogStore store = new LogStore(
                files,
                patched,
                request.files(),
                flusher,
                segments,
                blocking,
                reads,
                nanoTime,
                () -> recheckMs,
                allocator,
                cache,
                rules,
                removals,
                marked::add,
                log -> closed(log, journal));
        PartitionLog log = new PartitionLog(request.id(), store, request.config(), state, flags, floor, purgeMarks);
        if (open.putIfAbsent(request.id().directoryName(), log) != null) {
            throw new IllegalStateException("Log " + request.id().directoryName() + " is open");
        }
        unsynced.remove(request.id().directoryName());
        setAside.remove(request.id());
        marked.add(log);
        return new OpenResult.Opened(log, report);
    }

    private void closed(PartitionLog log, HardStateJournal journal) {
        if (log.hasFailed()) {
            unsynced.add(log.id().directoryName());
        } else {
            // A log that closes without a snapshot has nothing else to say how far it is committed.
            markCommitted(log, journal);
            if (log.closedBeyondCommitMark()) {
                uncommitted.add(log.id());
            }
        }
        open.remove(log.id().directoryName(), log);
    }

    /** A log that is not open has left the directory. */
    void removed(LogId id) {
        uncommitted.remove(id);
        unsynced.remove(id.directoryName());
    }

    /** As {@link #removed}, for a log that may be re-created. */
    void setAside(LogId id) {
        removed(id);
        setAside.add(id);
    }

    private boolean isOpen(PartitionLog log) {
        return open.get(log.id().directoryName()) == log;
    }

    void requireClosed(LogId id) {
        if (open.containsKey(id.directoryName())) {
            throw new IllegalStateException("Log " + id.directoryName() + " is open");
        }
    }

    boolean closedWithUncommittedEntries(LogId id) {
        return uncommitted.contains(id);
    }

    /** Whether no log is open, and each was synced when it closed. */
    boolean areClosedCleanly() {
        return open.isEmpty() && unsynced.isEmpty();
    }

    /** Notes in the journal how far each log is known to be committed. One thread at a time. Does not block. */
    void markCommitted(HardStateJournal journal) {
        // Only those queued so far: a busy log queues itself again at once.
        for (int left = marked.size(); left > 0; left--) {
            markCommitted(marked.remove(), journal);
        }
    }

    private void markCommitted(PartitionLog log, HardStateJournal journal) {
        log.watchCommitMark();
        journal.markCommitted(log.id().group(), log.commitMarkTerm(), () -> isOpen(log) ? log.commitMark() : 0);
    }

    /** See {@link SnapshotSchedule#tick}. */
    void scheduleSnapshots() {
        snapshots.tick(
                open.values().stream().map(PartitionLog::backlog).toList(),
                flusher.load().bytesPerSecond());
    }

    /** The directory failed. Does not block. */
    void fence(LogFailure failure) {
        open.values().forEach(log -> log.fence(failure));
    }

    /** Gives back memory, without any further work. */
    void abandon() {
        open.values().forEach(PartitionLog::abandon);
    }
}
