package io.flotilla.log.recovery;

import io.flotilla.log.compact.CompactedScan;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.inspect.LogEnd;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.Losses;
import io.flotilla.log.model.Remains;
import io.flotilla.log.read.IndexLookup;
import io.flotilla.log.segment.FileRange;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.Quarantine;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.segment.SegmentCheck;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.snapshot.InvalidSnapshotException;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Opens a log's files after a stop or a crash: the newest good snapshot, then every batch after it, each checked. What an
 * interrupted write explains is cut off the end. Damage below what is known to be committed is never cut: it is to be
 * repaired from other replicas. Damage after that may have been acknowledged and may not: it is cut too, kept aside, and the
 * replica is marked as forgetful, so that it does not vote as if it remembered. Blocking; used once.
 */
public final class Recovery {
    /** How it ended. */
    public sealed interface Outcome {
        /** The log's state; everything in it is durable. */
        record Recovered(LogState state, long scannedBytes, long cutBytes, String notes) implements Outcome {}

        /**
         * The files cannot be trusted; nothing was changed.
         *
         * @param spot where a repair has to begin, or null if there is none
         */
        record Damaged(Damage damage, DamagedSpot spot, Remains remains) implements Outcome {}

        /** A write or sync failed: what is durable is unknown. */
        record Failed(IOException cause) implements Outcome {}
    }

    private final FileSystem files;
    private final LogFiles logFiles;
    private final Path directory;
    private final LogConfig config;
    private final long nowMs;
    private final LastStop lastStop;
    private final Losses losses;
    private final AbortRecovery aborts;
    private final IndexRecovery indexes;
    private final List<String> notes = new ArrayList<>();

    /** The files that were found, and the base offsets of the segments among them. */
    private List<String> names;

    private List<Long> present;
    private final List<Segment> closed = new ArrayList<>();
    private LogState state;
    private long commitMark;
    private boolean isFromOlderSnapshot;

    /** The index in the newest snapshot's name, even if that file is corrupt; 0 if there is none. */
    private long newestSnapshotIndex;

    /** The files were durable as they were found. */
    private boolean isSynced;
    /** A snapshot of the log before a damaged segment, which those on the disk are to give way to; or null. */
    private byte[] earlier;

    private long scanned;

    /** Compaction has rewritten the segments below this offset since the snapshot was written. */
    private long compactedTo;

    /** Retention or tiered storage has dropped the segments below this offset since the snapshot was written. */
    private long droppedBelow;

    /**
     * @param commitMark index up to which the log is known to be committed and durable here
     * @param nowMs the present time
     * @param lastStop how the directory was last closed
     * @param losses whether what cannot be trusted may be cut; once that is accepted, nothing counts as committed
     * @param formatVersion the newest format that files may be written in
     */
    public Recovery(
            FileSystem files,
            LogFiles logFiles,
            LogConfig config,
            long commitMark,
            long nowMs,
            LastStop lastStop,
            Losses losses,
            int formatVersion) {
        this.files = files;
        this.logFiles = logFiles;
        this.directory = logFiles.directory();
        this.config = config;
        this.commitMark = commitMark;
        this.nowMs = nowMs;
        this.lastStop = lastStop;
        this.losses = losses;
        this.aborts = new AbortRecovery(files, directory, formatVersion);
        this.indexes = new IndexRecovery(files, logFiles, config.indexIntervalBytes());
    }

    /**
     * Recovers the log.
     *
     * @param initialConfiguration the group's, used only if no snapshot can be read, or all of the log is checked
     * @param isCheckedInFull whether all of the log is checked, not only what came after its newest snapshot
     * @param isFirstAttempt whether nothing has touched the files since the last stop
     */
    public Outcome run(byte[] initialConfiguration, boolean isCheckedInFull, boolean isFirstAttempt)
            throws IOException {
        isSynced = isFirstAttempt && lastStop == LastStop.CLEAN;
        names = logFiles.names();
        present = SegmentFiles.numbers(names, SegmentFiles.LOG);
        List<Snapshot> snapshots = snapshots(initialConfiguration, isCheckedInFull);
        isFromOlderSnapshot = !notes.isEmpty();
        if (snapshots.isEmpty()) {
            String reason = "no snapshot can be read, and the log does not begin at offset 0";
            return new Outcome.Damaged(
                    new Damage(directory, 0, reason), null, Remains.withoutBeginning(LogEnd.offset(files, directory)));
        }
        if (losses == Losses.ACCEPTED) {
            logFiles.setForgetful();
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
                return scan();
            }
            damaged = damaged == null ? damage : damaged;
            if (notes.isEmpty()) {
                break;
            }
        }
        return damaged;
    }

    /** The good snapshots, newest first. Those after the first count if that is not the newest: compaction may have gone past it. */
    private List<Snapshot> snapshots(byte[] initialConfiguration, boolean isCheckedInFull) throws IOException {
        List<Snapshot> good = new ArrayList<>();
        List<Long> indexes = SegmentFiles.numbers(names, SegmentFiles.SNAPSHOT);
        newestSnapshotIndex = indexes.isEmpty() ? 0 : indexes.get(indexes.size() - 1);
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
            return List.of(LogState.emptySnapshot(initialConfiguration));
        }
        if (isWhole && (good.isEmpty() || !notes.isEmpty())) {
            good.add(LogState.emptySnapshot(initialConfiguration));
        }
        return good;
    }

    /** Holds the files against the snapshot's list, and gives the segment to be appended to its indexes. */
    private Outcome checkSegments() throws IOException {
        if (!notes.isEmpty() && !present.isEmpty()) {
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
            try (FileHandle handle = files.open(file, FileSystem.Access.READ)) {
                long size = handle.size();
                if (size < segment.size() || size > segment.size() && !last) {
                    String reason = "has " + size + " bytes where " + segment.size() + " were made durable";
                    return damagedIn(segment, new Damage(file, Math.min(size, segment.size()), reason));
                }
                if (last && !logFiles.canBeAppendedTo(segment) && spotIn(segment) != null) {
                    return damagedIn(segment, new Damage(file, size, "its end cannot be read"));
                }
                if (last) {
                    String reason = notes.isEmpty() ? null : CompactedScan.objection(handle, segment, state);
                    if (reason != null) {
                        return damagedIn(segment, new Damage(file, 0, reason));
                    }
                    segment.restoreIndex(
                            indexes.restore(handle, segment, state.endOffset()), nowMs);
                }
            } catch (NoSuchFileException e) {
                return damagedIn(segment, new Damage(file, 0, "is missing"));
            } catch (DamagedLogException e) {
                return damagedIn(segment, e.damage());
            }
        }
        return null;
    }

    /** Reads every batch that the snapshot covers; returns null if all are intact. */
    private Outcome checkBatches() throws IOException {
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
    private Outcome damagedIn(Segment segment, Damage damage) throws IOException {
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
    private DamagedSpot spotIn(Segment segment) throws IOException {
        FileRange range = new FileRange(directory, segment.baseOffset(), 0, segment.size(), true);
        SegmentCheck check = new SegmentCheck(
                range,
                segment.baseIndex(),
                segment.baseOffset(),
                state.termStarts().list(),
                commitMark);
        return check.run(files);
    }

    private Outcome damaged(Damage damage, DamagedSpot spot, long soundEnd) throws IOException {
        Remains remains =
                new Remains(Math.max(state.logStartOffset(), droppedBelow), soundEnd, LogEnd.offset(files, directory));
        return new Outcome.Damaged(damage, repairable(spot), remains);
    }

    /** A spot that can be repaired in place, or null: where the log was compacted other replicas hold other bytes. */
    private DamagedSpot repairable(DamagedSpot spot) {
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

    private Outcome scan() throws IOException {
        while (true) {
            Outcome outcome = scanActive();
            if (outcome != null) {
                return outcome;
            }
            closed.add(state.active());
            state.roll();
        }
    }

    /** Reads the active segment to its end; null if another follows it as it should. */
    private Outcome scanActive() throws IOException {
        Segment segment = state.active();
        try (FileHandle file = files.open(SegmentFiles.log(directory, segment.baseOffset()), FileSystem.Access.WRITE)) {
            long start = segment.size();
            TailScan scan = new TailScan(file, state, config, nowMs, commitMark, lastStop, aborts, indexes);
            TailScan.Result result = scan.run();
            scanned += segment.size() - start;
            // What begins within this one was merged into it.
            List<Long> later = present.stream()
                    .filter(base -> base > segment.baseOffset() && base >= state.endOffset())
                    .toList();
            String reason = result.reason();
            if (reason == null && !later.isEmpty()) {
                if (later.get(0) == state.endOffset()) {
                    return null;
                }
                reason = "ends at offset " + state.endOffset() + ", but the next segment begins at " + later.get(0);
            }
            if (state.lastIndex() < commitMark) {
                boolean gap = result.reason() == null && !later.isEmpty();
                return damagedHere(
                        (reason == null ? "the log ends at index " + state.lastIndex() : reason) + ", though index "
                                + commitMark + " was durable and committed",
                        gap ? null : spotHere(later.isEmpty() ? Long.MAX_VALUE : file.size()));
            }
            if (losses == Losses.ACCEPTED && state.endOffset() < state.logStartOffset()) {
                return damagedHere("no data is left after the log start offset", null);
            }
            boolean torn = result.torn() && later.isEmpty() && losses != Losses.ACCEPTED;
            boolean isDamage = reason != null && !torn;
            if (isDamage && losses == Losses.REFUSED) {
                return damagedHere(reason, null);
            }
            try {
                if (isDamage) {
                    cutDamage(file, reason, later);
                }
                return finish(file, scan, reason);
            } catch (ShortageException e) {
                throw e;
            } catch (IOException e) {
                return new Outcome.Failed(e);
            }
        }
    }

    private Outcome damagedHere(String reason, DamagedSpot spot) throws IOException {
        Path file = SegmentFiles.log(directory, state.active().baseOffset());
        return damaged(new Damage(file, state.active().size(), reason), spot, state.endOffset());
    }

    /** The place after all that the state holds. */
    private DamagedSpot spotHere(long end) {
        Segment segment = state.active();
        return new DamagedSpot(
                segment.baseOffset(),
                segment.size(),
                end,
                state.lastIndex() + 1,
                state.endOffset(),
                state.termStarts().lastTerm(),
                commitMark);
    }

    /** Takes what may have been acknowledged off the log; before anything else the replica is marked as forgetful. */
    private void cutDamage(FileHandle file, String reason, List<Long> later) throws IOException {
        logFiles.setForgetful();
        Quarantine quarantine = new Quarantine(files, directory);
        if (losses == Losses.ACCEPTED) {
            quarantine.keepRest(state.active().baseOffset(), state.active().size());
        } else {
            quarantine.keep(state.active().baseOffset(), state.active().size(), file.size());
        }
        // Newest first, so that no crash leaves a gap.
        for (int i = later.size() - 1; i >= 0; i--) {
            quarantine.keep(later.get(i));
        }
        notes.add("corruption that no interrupted write explains, after index " + state.lastIndex() + ": " + reason
                + "; the removed bytes are quarantined"
                + (losses == Losses.ACCEPTED ? "" : ", and this replica does not vote until its leader readmits it"));
    }

    private Outcome finish(FileHandle last, TailScan scan, String cutReason) throws IOException {
        if (earlier != null) {
            logFiles.returnToSnapshot(Snapshot.decode(earlier).index(), earlier);
        }
        if (isFromOlderSnapshot && losses != Losses.ACCEPTED) {
            // Only decided transactions are compacted. The replay missed the markers that compaction has removed too.
            state.transactions().forgetOpenBelow(compactedTo);
        }
        if (state.manifest().latest().localStartOffset() < droppedBelow) {
            state.advanceLogStart(droppedBelow);
        }
        long cut = last.size() - state.active().size();
        if (cut > 0) {
            notes.add("cut " + cut + " bytes off the end (" + cutReason + ")");
            last.truncate(state.active().size());
        }
        if (lastStop == LastStop.DISK_FAILED) {
            scan.rewriteEnd();
        }
        restoreAge(last);
        restoreAppendTimes();
        if (!notes.isEmpty()) {
            state.needsSnapshot();
        }
        aborts.removeUnlisted(state, names);
        if (!isUnchangedSinceCleanStop()) {
            // What a killed process wrote may stand in the system's cache only.
            last.sync();
            tidyUp();
        }
        return new Outcome.Recovered(state, scanned, cut, String.join("; ", notes));
    }

    /** A clean stop has synced everything, so only what recovery changes would need a sync. */
    private boolean isUnchangedSinceCleanStop() {
        return isSynced
                && losses != Losses.ACCEPTED
                && notes.isEmpty()
                && closed.isEmpty()
                && compactedTo == 0
                && present.size() == state.segments().size()
                && names.stream().noneMatch(LogFiles::isLeftover);
    }

    /** Writes missing indexes, removes files that are no part of the log, and syncs the names. */
    private void tidyUp() throws IOException {
        for (Segment segment : closed) {
            indexes.seal(segment);
        }
        for (long base : present) {
            // Before the log's start, or within a segment that it was merged into.
            if (base < state.active().baseOffset() && state.segments().startingAt(base) < 0) {
                logFiles.dropSegment(base);
            }
        }
        logFiles.removeLeftovers();
        files.syncDirectory(directory);
    }

    /** The first batch tells when it came, as in Kafka: if each start counted from anew, restarts would keep a segment open for ever. */
    private void restoreAge(FileHandle active) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
        if (active.read(header, 0) == RecordBatch.HEADER_BYTES) {
            long time = new RecordBatch()
                    .wrap(Unpooled.wrappedBuffer(header.array()), 0)
                    .maxTimestamp();
            if (time != RecordBatch.NO_TIMESTAMP) {
                state.active().begun(Math.min(time, nowMs));
            }
        }
    }

    /** Segments without timestamps age from their file's modification time, as in Kafka. */
    private void restoreAppendTimes() throws IOException {
        for (Segment segment : state.segments()) {
            if (segment.maxTimestamp() < 0 && segment.size() > 0) {
                long modifiedMs =
                        Math.min(nowMs, files.lastModifiedMs(SegmentFiles.log(directory, segment.baseOffset())));
                segment.appendedAt(modifiedMs);
                segment.begunBy(modifiedMs);
            }
        }
    }
}
