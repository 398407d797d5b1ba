package io.flotilla.log.recovery;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.inspect.LogEnd;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.Losses;
import io.flotilla.log.model.Remains;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.segment.LogFlag;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.Quarantine;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.verdict.KeepOrAbstain;
import io.flotilla.log.verdict.LossEvidence;
import io.flotilla.log.verdict.VoteFloor;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Opens a log's files after a stop or a crash: the newest good snapshot, then every batch after it, each checked. What an
 * interrupted write explains is cut off the end. Damage below what is known to be committed is never cut: it is to be
 * repaired from other replicas. Damage after that may have been acknowledged and may not: it is cut too, and kept aside.
 * {@link KeepOrAbstain} gets the evidence before each cut. Blocking; used once.
 */
public final class Recovery {
    /** How it ended. */
    public sealed interface Outcome {
        /** The log's state, all of it durable, and the names of its files. */
        record Recovered(LogState state, List<String> names, long scannedBytes, long cutBytes, String notes)
                implements Outcome {}

        /**
         * The files cannot be trusted; nothing but index and abort files was changed.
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
    private final int committedTerm;
    private final long nowMs;
    private final LastStop lastStop;
    private final Losses losses;
    private final KeepOrAbstain rule;
    private final AbortRecovery aborts;
    private final IndexRecovery indexes;
    private final List<String> notes = new ArrayList<>();

    /** The files that were found, and the base offsets of the segments among them. */
    private List<String> names;

    private List<Long> present;
    private final List<Segment> closed = new ArrayList<>();
    private LogState state;
    private long commitMark;
    private SnapshotRecovery start;

    /** The files were durable as they were found. */
    private boolean isSynced;

    private long scanned;

    /**
     * @param commitMark index up to which the log is known to be committed and durable here
     * @param committedTerm the entry there has at least this term
     * @param nowMs the present time
     * @param lastStop how the directory was last closed
     * @param losses whether what cannot be trusted may be cut; once that is accepted, nothing counts as committed
     */
    public Recovery(
            FileSystem files,
            LogFiles logFiles,
            LogConfig config,
            long commitMark,
            int committedTerm,
            long nowMs,
            LastStop lastStop,
            Losses losses,
            KeepOrAbstain rule) {
        this.files = files;
        this.logFiles = logFiles;
        this.directory = logFiles.directory();
        this.config = config;
        this.commitMark = commitMark;
        this.committedTerm = committedTerm;
        this.nowMs = nowMs;
        this.lastStop = lastStop;
        this.losses = losses;
        this.rule = rule;
        this.aborts = new AbortRecovery(files, directory);
        this.indexes = new IndexRecovery(files, directory, config.indexIntervalBytes());
    }

    /**
     * Recovers the log.
     *
     * @param storedConfiguration the one in {@code partition.metadata}, which stands for the snapshot of the empty log; or null
     * @param initialConfiguration the group's, used only if none is stored, and no snapshot can be read or all of the log is checked
     * @param isCheckedInFull whether all of the log is checked, not only what came after its newest snapshot
     * @param isFirstAttempt whether nothing has touched the files since the last stop
     */
    public Outcome run(
            byte[] storedConfiguration, byte[] initialConfiguration, boolean isCheckedInFull, boolean isFirstAttempt)
            throws IOException {
        isSynced = isFirstAttempt && lastStop == LastStop.CLEAN;
        names = logFiles.names();
        present = SegmentFiles.numbers(names, SegmentFiles.LOG);
        start = new SnapshotRecovery(files, logFiles, names, commitMark, nowMs, losses, aborts, indexes);
        Outcome damaged = start.run(storedConfiguration, initialConfiguration, isCheckedInFull);
        if (damaged != null) {
            return damaged;
        }
        if (losses == Losses.ACCEPTED) {
            rule.report(logFiles, LossEvidence.ACCEPTED_LOSS);
        }
        state = start.state();
        commitMark = start.commitMark();
        scanned = start.scannedBytes();
        notes.addAll(start.notes());
        return scan();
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
            long before = segment.size();
            TailScan scan = new TailScan(file, state, config, nowMs, commitMark, lastStop, aborts, indexes);
            String badBatch = scan.run();
            scanned += segment.size() - before;
            // What begins within this one was merged into it.
            List<Long> later = present.stream()
                    .filter(base -> base > segment.baseOffset() && base >= state.endOffset())
                    .toList();
            String reason = badBatch;
            if (reason == null && !later.isEmpty()) {
                if (later.get(0) == state.endOffset()) {
                    return null;
                }
                reason = "ends at offset " + state.endOffset() + ", but the next segment begins at " + later.get(0);
            }
            if (state.lastIndex() < commitMark) {
                boolean gap = badBatch == null && !later.isEmpty();
                return damagedHere(
                        (reason == null ? "the log ends at index " + state.lastIndex() : reason) + ", though index "
                                + commitMark + " was durable and committed",
                        gap ? null : spotHere(later.isEmpty() ? Long.MAX_VALUE : file.size()));
            }
            if (state.termStarts().lastTerm() < committedTerm) {
                return damagedHere("is outdated: it lacks the committed entries of term " + committedTerm, null);
            }
            if (losses == Losses.ACCEPTED && state.endOffset() < state.logStartOffset()) {
                return damagedHere("no data is left after the log start offset", null);
            }
            if (start.hasGapAfterTier()) {
                return start.gapAfterTier();
            }
            LossEvidence evidence = reason == null ? null : evidence(scan, later);
            boolean isDamage = evidence == LossEvidence.CORRUPT_TAIL
                    || evidence == LossEvidence.AMBIGUOUS_TAIL && scan.hasFlippedBit();
            if (isDamage && losses == Losses.REFUSED) {
                return damagedHere(reason, null);
            }
            if (isDamage
                    && losses == Losses.DEFERRED
                    && badBatch != null
                    && LogEnd.offset(files, directory) > state.endOffset()) {
                return damagedHere(reason, spotHere(file.size()));
            }
            try {
                if (evidence != null) {
                    prepareCut(file, scan, evidence, reason, later);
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
        return start.damaged(new Damage(file, state.active().size(), reason), spot, state.endOffset());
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

    private LossEvidence evidence(TailScan scan, List<Long> later) throws IOException {
        // A segment is synced before the next one begins.
        return later.isEmpty() && losses != Losses.ACCEPTED ? scan.evidence() : LossEvidence.CORRUPT_TAIL;
    }

    /** Stores the verdict on the log's bad tail, and quarantines what the replica may have acknowledged. */
    private void prepareCut(FileHandle file, TailScan scan, LossEvidence evidence, String reason, List<Long> later)
            throws IOException {
        boolean isAmbiguous = evidence == LossEvidence.AMBIGUOUS_TAIL;
        rule.report(logFiles, evidence, isAmbiguous ? scan.floor() : VoteFloor.UNKNOWN);
        if (evidence == LossEvidence.UNFINISHED_WRITE) {
            return;
        }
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
        String cause = isAmbiguous ? "a torn write or corruption" : "corruption that no interrupted write explains";
        String vote =
                isAmbiguous ? "helps elect no leader that may lack them" : "does not vote until its leader readmits it";
        notes.add(cause + ", after index " + state.lastIndex() + ": " + reason + "; the removed bytes are quarantined"
                + (losses == Losses.ACCEPTED || losses == Losses.REFUSED ? "" : ", and this replica " + vote));
    }

    private Outcome finish(FileHandle last, TailScan scan, String cutReason) throws IOException {
        start.finish();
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
            names = logFiles.names();
        }
        return new Outcome.Recovered(state, names, scanned, cut, String.join("; ", notes));
    }

    /** A clean stop has synced everything, so only what recovery changes would need a sync. */
    private boolean isUnchangedSinceCleanStop() {
        return isSynced
                && losses != Losses.ACCEPTED
                && notes.isEmpty()
                && closed.isEmpty()
                && !start.foundCompacted()
                && present.size() == state.segments().size()
                && names.stream().noneMatch(LogFiles::isLeftover);
    }

    /** Writes missing indexes, removes files that are no part of the log, and syncs the names. */
    private void tidyUp() throws IOException {
        for (Segment segment : closed) {
            indexes.seal(segment);
        }
        for (long base : present) {
            if (base < state.segments().get(0).baseOffset() && logFiles.has(LogFlag.TRIMMED)) {
                new Quarantine(files, directory).keep(base);
                notes.add("segment " + base + " lies below the log start, so it is kept as a " + Quarantine.SUFFIX
                        + " file");
            } else if (base < state.active().baseOffset() && state.segments().startingAt(base) < 0) {
                // Before the log's start, or within a segment that it was merged into.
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
