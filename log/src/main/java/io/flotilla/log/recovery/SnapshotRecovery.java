package io.flotilla.log.recovery;

import io.flotilla.log.compact.CompactedScan;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.index.SegmentIndex;
import io.flotilla.log.inspect.LogEnd;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.log.model.Losses;
import io.flotilla.log.model.Remains;
import io.flotilla.log.recovery.Recovery.Outcome;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.segment.FileRange;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.segment.LogFlag;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.segment.SegmentCheck;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.segment.Snapshots;
import io.flotilla.log.snapshot.InvalidSnapshotException;
import io.flotilla.log.snapshot.Snapshot;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The first half of {@link Recovery}: finds the newest snapshot that matches the segment files. Blocking; used once. */
@NullMarked
final class SnapshotRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotRecovery.class);

    private final FileSystem files;
    private final LogFiles logFiles;
    private final Path directory;
    private final long nowMs;
    private final Losses losses;
    private final AbortRecovery aborts;
    private final IndexRecovery indexes;
    private final List<String> notes = new ArrayList<>();

    /** The files that were found, and the base offsets of the segments among them. */
    private final List<String> names;

    private final List<Long> present;

    @SuppressWarnings("NullAway.Init") // Set by run().
    private LogState state;

    private long commitMark;
    private long scanned;
    /** No peer can restore missing oldest segments, and the rest of the log is useful without them. */
    private boolean mayTrim;

    private boolean isFromOlderSnapshot;
    /** The replay covers all segments, after a snapshot that did not match them. */
    private boolean isFromFirstSegment;

    /** The index in the newest snapshot's name, even if that file is corrupt; 0 if there is none. */
    private long newestSnapshotIndex;

    /** A snapshot of the log before a corrupt segment, which replaces those on the disk. */
    private byte @Nullable [] earlier;

    /** Compaction has rewritten the segments below this offset since the snapshot was written. */
    private long compactedTo;

    /** Retention, tiered storage or an operator has removed the segments below this offset since the snapshot was written. */
    private long droppedBelow;

    SnapshotRecovery(
            FileSystem files,
            LogFiles logFiles,
            List<String> names,
            long commitMark,
            long nowMs,
            Losses losses,
            AbortRecovery aborts,
            IndexRecovery indexes) {
        this.files = files;
        this.logFiles = logFiles;
        this.directory = logFiles.directory();
        this.names = names;
        this.present = SegmentFiles.numbers(names, SegmentFiles.LOG);
        this.commitMark = commitMark;
        this.nowMs = nowMs;
        this.losses = losses;
        this.aborts = aborts;
        this.indexes = indexes;
    }

    /** Returns the corruption that keeps the log from opening, or null if the replay can begin at {@link #state}. */
    @Nullable
    Outcome run(byte @Nullable [] storedConfiguration, byte[] initialConfiguration, boolean isCheckedInFull)
            throws IOException {
        List<Snapshot> snapshots =
                snapshots(storedConfiguration == null ? initialConfiguration : storedConfiguration, isCheckedInFull);
        if (snapshots.isEmpty() && present.isEmpty() && notes.isEmpty() && storedConfiguration != null) {
            // The log has lost its first segment, which other replicas can restore.
            snapshots = List.of(Snapshots.empty(storedConfiguration));
        }
        isFromOlderSnapshot = !notes.isEmpty();
        if (snapshots.isEmpty()) {
            String reason = "no snapshot can be read, and the log does not begin at offset 0";
            return new Outcome.Damaged(
                    new Damage(directory, 0, reason), null, Remains.withoutBeginning(LogEnd.offset(files, directory)));
        }
        mayTrim = !isCheckedInFull && losses != Losses.FETCHED && losses != Losses.DEFERRED;
        Snapshot newest = snapshots.get(0);
        if (mayTrim && losses == Losses.REFUSED && hasRolledSince(newest)) {
            // A newer snapshot may be gone, and compaction may have rewritten the segment in which this one ends.
            isFromOlderSnapshot = true;
            snapshots.add(beforeFirstSegment(newest));
        }
        Outcome damaged = null;
        for (Snapshot snapshot : snapshots) {
            commitMark = Math.max(commitMark, snapshot.index());
            state = new LogState(snapshot);
            compactedTo = 0;
            droppedBelow = 0;
            Outcome damage = checkSegments();
            if (damage == null && isCheckedInFull) {
                damage = checkBatches();
            }
            if (damage == null) {
                isFromFirstSegment = damaged != null && state.lastIndex() < state.firstIndex();
                return null;
            }
            damaged = damaged == null ? damage : damaged;
            if (!isFromOlderSnapshot) {
                break;
            }
        }
        return damaged;
    }

    private boolean hasRolledSince(Snapshot snapshot) {
        long active = snapshot.segments().getLast().baseOffset();
        return !present.isEmpty() && present.getLast() > active;
    }

    /** Returns the state from which a new follower would replay the segments. A state shares its snapshot's parts, hence the copies. */
    private Snapshot beforeFirstSegment(Snapshot snapshot) {
        LogState listed = new LogState(Snapshot.decode(snapshot.encode()));
        listed.removeSegmentsBelow(present.get(0));
        return Snapshot.decode(Snapshots.base(listed).encode());
    }

    /** After the replay: whether missing segments separate the local records from tiered ones, which a new log start would delete. */
    boolean hasGapAfterTier() {
        return losses == Losses.REFUSED && leavesGapAfterTier(droppedBelow);
    }

    Outcome gapAfterTier() {
        long tieredEnd = state.manifest().latest().endOffset();
        String reason = "lacks offsets " + tieredEnd + " to " + (droppedBelow - 1)
                + ", which the object store does not have either";
        return new Outcome.Damaged(
                new Damage(directory, 0, reason),
                null,
                new Remains(state.logStartOffset(), tieredEnd, state.endOffset()));
    }

    private boolean leavesGapAfterTier(long localStart) {
        Manifest manifest = state.manifest().latest();
        return manifest.endOffset() < localStart
                && !manifest.from(state.latestLogStart()).isEmpty();
    }

    LogState state() {
        return state;
    }

    /** The index that the replay must reach. */
    long commitMark() {
        return commitMark;
    }

    long scannedBytes() {
        return scanned;
    }

    /** What was wrong with the files, for the broker's log. */
    List<String> notes() {
        return notes;
    }

    /** Whether compaction has replaced segments that the snapshot lists. */
    boolean foundCompacted() {
        return compactedTo > 0;
    }

    /** Corrects, after the replay, what an outdated snapshot got wrong. */
    void finish() throws IOException {
        if (earlier != null) {
            logFiles.returnToSnapshot(Snapshot.decode(earlier).index(), earlier);
        }
        if (isFromOlderSnapshot && losses != Losses.ACCEPTED) {
            // Only decided transactions are compacted. The replay missed the markers that compaction has removed too.
            state.transactions()
                    .forgetOpenBelow(isFromFirstSegment ? state.compaction().alteredTo() : compactedTo);
        }
        if (state.manifest().latest().endOffset() < droppedBelow) {
            if (state.latestLogStart() < droppedBelow) {
                logFiles.set(LogFlag.TRIMMED, true);
                LOG.error(
                        "{}: offsets {} to {} are lost, because their segments are missing. The log now starts at offset {}",
                        directory.getFileName(),
                        state.latestLogStart(),
                        droppedBelow - 1,
                        droppedBelow);
            }
            state.advanceLogStart(droppedBelow);
        }
    }

    /** The good snapshots, newest first. Those after the first count if that is not the newest: compaction may have gone past it. */
    private List<Snapshot> snapshots(byte[] initialConfiguration, boolean isCheckedInFull) throws IOException {
        List<Snapshot> good = new ArrayList<>();
        List<Long> indexes = SegmentFiles.numbers(names, SegmentFiles.SNAPSHOT);
        newestSnapshotIndex = indexes.isEmpty() ? 0 : indexes.getLast();
        for (int i = indexes.size() - 1; i >= 0 && (good.isEmpty() || !notes.isEmpty()); i--) {
            Path file = SegmentFiles.snapshot(directory, indexes.get(i));
            try {
                good.add(Snapshot.read(files, file));
            } catch (InvalidSnapshotException e) {
                notes.add(file.getFileName() + " is corrupt (" + e.getMessage() + ")");
            }
        }
        boolean isWhole = !present.isEmpty() && present.get(0) == 0;
        // A crash can leave the first segment behind while later ones that the snapshot dropped are gone.
        boolean hasDropped = !good.isEmpty() && good.get(0).segments().get(0).baseOffset() > 0;
        if (isWhole && isCheckedInFull && !hasDropped) {
            // They still say how far the log must reach.
            good.forEach(snapshot -> commitMark = Math.max(commitMark, snapshot.index()));
            return List.of(Snapshots.empty(initialConfiguration));
        }
        if (isWhole && (good.isEmpty() || !notes.isEmpty())) {
            good.add(Snapshots.empty(initialConfiguration));
        }
        return good;
    }

    /** Holds the files against the snapshot's list, and gives the segment to be appended to its indexes. */
    private @Nullable Outcome checkSegments() throws IOException {
        if (!present.isEmpty() && (!notes.isEmpty() || canTrim())) {
            // An older snapshot may list segments that retention has removed since.
            dropMissingBefore(present.get(0));
        }
        for (int i = 0; i < state.segments().size(); i++) {
            if (takeCompacted(i)) {
                continue;
            }
            Segment segment = state.segments().get(i);
            Path file = SegmentFiles.log(directory, segment.baseOffset());
            boolean last = segment == state.active();
            if (last && segment.size() == 0 && notes.isEmpty() && present.contains(segment.baseOffset())) {
                // The snapshot covers none of this file, so the replay checks all of it.
                segment.restoreIndex(new SegmentIndex(segment.baseOffset()), nowMs);
                continue;
            }
            try (FileHandle handle = files.open(file, FileSystem.Access.READ)) {
                long size = handle.size();
                if (size < segment.size() || (size > segment.size() && !last)) {
                    String reason = "has " + size + " bytes where " + segment.size() + " were made durable";
                    return damagedIn(segment, new Damage(file, Math.min(size, segment.size()), reason));
                }
                if (last && !logFiles.canBeAppendedTo(segment) && spotIn(segment) != null) {
                    return damagedIn(segment, new Damage(file, size, "its end cannot be read"));
                }
                if (last) {
                    String reason = isFromOlderSnapshot ? CompactedScan.objection(handle, segment, state) : null;
                    if (reason != null) {
                        return damagedIn(segment, new Damage(file, 0, reason));
                    }
                    segment.restoreIndex(indexes.restore(handle, segment, state.endOffset()), nowMs);
                }
            } catch (NoSuchFileException e) {
                return damagedIn(segment, new Damage(file, 0, "is missing"));
            } catch (DamagedLogException e) {
                return damagedIn(segment, e.damage());
            }
        }
        return null;
    }

    /** A forced recovery keeps the tiered records before a gap. A sole replica checks for one after the replay, which may find uploads. */
    private boolean canTrim() {
        return mayTrim && (losses == Losses.REFUSED || !leavesGapAfterTier(present.get(0)));
    }

    /** Reads every batch that the snapshot covers; returns null if all are intact. */
    private @Nullable Outcome checkBatches() throws IOException {
        for (Segment segment : state.segments()) {
            DamagedSpot spot = spotIn(segment);
            if (spot != null) {
                Path file = SegmentFiles.log(directory, segment.baseOffset());
                return damagedIn(segment, new Damage(file, spot.position(), "a batch is corrupt"));
            }
        }
        return null;
    }

    /**
     * Takes a segment that compaction has swapped in after the snapshot was written: it is another one than the snapshot says, but
     * everything that stands in it belongs there, up to where a later one of the snapshot's segments begins.
     */
    private boolean takeCompacted(int number) throws IOException {
        List<Segment> segments = state.segments();
        Segment segment = segments.get(number);
        boolean closed = number + 1 < segments.size();
        if (!closed || !present.contains(segment.baseOffset())) {
            return false;
        }
        boolean nextIsGone = number + 2 < segments.size()
                && !present.contains(segments.get(number + 1).baseOffset());
        Path file = SegmentFiles.log(directory, segment.baseOffset());
        try (FileHandle handle = files.open(file, FileSystem.Access.READ)) {
            if (handle.size() == segment.size() && !nextIsGone) {
                return false;
            }
            CompactedScan scan = new CompactedScan(handle, segment, state);
            if (!scan.isGood()) {
                return false;
            }
            scanned += handle.size();
            state.compacted(number, number + scan.segments(), scan.state());
            state.transactions().forgetAbortedBelow(scan.lastRemovedAbort() + 1);
            compactedTo = state.endOffsetOf(number);
            // A consumer must never get a range whose marker is gone.
            state.transactions().aborted().invalidate(segment.baseOffset(), compactedTo);
            return true;
        }
    }

    /**
     * Damage in what the snapshot vouches for: finds where it begins. Null where losses are accepted: then this segment is the first that is
     * read as if no snapshot knew of it.
     */
    private @Nullable Outcome damagedIn(Segment segment, Damage damage) throws IOException {
        int number = state.segments().indexOf(segment);
        if (losses == Losses.ACCEPTED) {
            notes.add(damage.toString());
            try {
                earlier = aborts.snapshotBefore(state, number, ManifestReplay.before(files, directory, state, number));
            } catch (DamagedLogException e) {
                long base = SegmentFiles.number(e.damage().file().getFileName().toString(), SegmentFiles.LOG);
                return damagedIn(state.segments().get(state.segments().startingAt(base)), e.damage());
            }
            state = new LogState(Snapshot.decode(earlier));
            commitMark = state.lastIndex();
            return null;
        }
        DamagedSpot spot = spotIn(segment);
        return damaged(damage, spot, spot == null ? state.endOffsetOf(number) : spot.offset());
    }

    /** Where the damage begins in what the snapshot vouches for of a segment, or null if there is none. */
    private @Nullable DamagedSpot spotIn(Segment segment) throws IOException {
        FileRange range = new FileRange(directory, segment.baseOffset(), 0, segment.size(), true);
        SegmentCheck check = new SegmentCheck(
                range,
                segment.baseIndex(),
                segment.baseOffset(),
                state.termStarts().list(),
                commitMark);
        return check.run(files);
    }

    /** Describes corruption, and what is intact before it. */
    Outcome damaged(Damage damage, @Nullable DamagedSpot spot, long soundEnd) throws IOException {
        Remains remains =
                new Remains(Math.max(state.logStartOffset(), droppedBelow), soundEnd, LogEnd.offset(files, directory));
        return new Outcome.Damaged(damage, repairable(spot), remains);
    }

    /** A spot that can be repaired in place, or null: where the log was compacted other replicas hold other bytes. */
    private @Nullable DamagedSpot repairable(@Nullable DamagedSpot spot) {
        return spot != null && spot.offset() < state.compaction().alteredTo() ? null : spot;
    }

    private void dropMissingBefore(long firstPresent) {
        boolean listed = state.segments().stream().anyMatch(segment -> segment.baseOffset() == firstPresent);
        if (listed) {
            droppedBelow = firstPresent;
            if (!state.removeSegmentsBelow(firstPresent).isEmpty() && losses != Losses.ACCEPTED) {
                // The corrupt snapshot dropped them, so the entries that allowed it are committed.
                commitMark = Math.max(commitMark, newestSnapshotIndex);
            }
        }
    }
}
