package io.flotilla.log;

import io.flotilla.log.fs.PinnedFiles;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.producer.OpenTransaction;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ErasedCopy;
import io.flotilla.log.remote.format.PreparedObject;
import io.flotilla.log.segment.Segment;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Extends a {@link Generation} with a log's records. Compaction never waits for that, so this class finds out when compaction has
 * overtaken a copy. Use it on the log's loop.
 */
@NullMarked
public final class LogBackup {
    /** An upload holds its segments open. */
    private static final int MAX_SEGMENTS = 16;
    /** Where an open file would block compaction, an upload holds its object in the heap instead. */
    private static final int MAX_HEAP_OBJECT_BYTES = 4 << 20;

    /** The upload of a generation's next object. */
    public interface Upload {
        /**
         * Blocks. Returns the longer generation, or nothing if compaction replaced a segment before it was read.
         *
         * @throws DamagedLogException if a batch is corrupt
         */
        Optional<Generation> run(ObjectStore objects) throws IOException;
    }

    private final PartitionLog log;
    private final LogStore store;

    LogBackup(PartitionLog log, LogStore store) {
        this.log = log;
        this.store = store;
    }

    /** Whether a copy has records that this log never had or has lost, as after an unsafe recovery. */
    public boolean hasDivergedFrom(Generation copy) {
        long last = copy.endOffset() - 1;
        if (copy.objects().isEmpty() || last < log.localStartOffset()) {
            return false;
        }
        return last >= log.logEndOffset() || log.termAt(log.indexOf(last)) != copy.lastEpoch();
    }

    /**
     * Whether a save in the object store belongs to another history than this log. A predecessor had a lower term than the leader, and
     * saved only committed records, which the log still has from that term or earlier ones. Ask before the leader's own first save.
     *
     * @param savedTerm of the leader that saved
     * @param endOffset after the last record that it had
     */
    public boolean isForeign(int savedTerm, long endOffset, int leaderTerm) {
        long last = endOffset - 1;
        return savedTerm >= leaderTerm
                || last >= log.logEndOffset()
                || (last >= log.localStartOffset() && log.termAt(log.indexOf(last)) > savedTerm);
    }

    /** Whether a copy may need a tombstone or marker that this log no longer has; see {@link LogPurges}. */
    public boolean isStale(Generation copy) {
        return store.rules().isBackupStale(Math.max(copy.endOffset(), copy.cleanedOffset()), purgedOffset());
    }

    /** Whether a copy may hold records or tombstones that compaction has removed here. */
    public boolean isCleanerThan(Generation copy) {
        return cleanedOffset() > Math.max(copy.cleanedOffset(), log.logStartOffset())
                || purgedOffset() > Math.max(copy.purgedOffset(), log.logStartOffset());
    }

    /** Whether records from an offset on may have given way to later ones, all of which are below the last stable offset. */
    public boolean isCompactedFrom(long offset) {
        return offset < log.state().compaction().alteredTo();
    }

    /** Compaction has read no record from this offset on: those are unstable, or in the active segment. */
    public long compactableOffset() {
        List<Segment> segments = log.state().segments();
        return Math.min(log.lastStableOffset(), segments.getLast().baseOffset());
    }

    /** Returns a check of whether compaction has changed the log since this call. */
    public BooleanSupplier watchCompaction() {
        return log.compaction().watchSwaps();
    }

    /** Whether the log remembers a transaction. Takes time in proportion to the number of its producers. */
    public boolean hasTransactions() {
        return log.state().producers().hasTransactions();
    }

    /** The first transaction without a marker. */
    public Optional<OpenTransaction> oldestTransaction() {
        return log.state().producers().openTransactions().stream().findFirst();
    }

    /** Whether the record at an offset is in this replica's files, and its transaction is decided. */
    public boolean canUpload(long offset) {
        return offset >= log.localStartOffset() && offset < log.tiering().uploadLimit();
    }

    /**
     * Plans the next object. Requires that the copy is not stale, and {@link #canUpload} at its end.
     *
     * @param limitOffset the object ends here at the latest; the end of a batch
     * @param term the leader's term
     * @param nonce a random number
     * @param erases whether to leave out the records below the copy's start, which a batch on disk may still have
     */
    public Upload nextUpload(
            Generation copy,
            long limitOffset,
            Origin origin,
            int term,
            long nonce,
            int maxBytes,
            long nowMs,
            boolean erases) {
        LogTiering tiering = log.tiering();
        long from = copy.endOffset();
        long segmentsEnd = log.state().endOffsetOf(tiering.segmentOf(from) + MAX_SEGMENTS - 1);
        long limit = Math.min(Math.min(limitOffset, tiering.uploadLimit()), segmentsEnd);
        int bytes = store.fileSystem().replacesOpenFiles() ? maxBytes : Math.min(maxBytes, MAX_HEAP_OBJECT_BYTES);
        PlannedUpload plan = tiering.plan(from, limit, origin, term, nonce, bytes, nowMs);
        BooleanSupplier swapped = log.compaction().watchSwaps();
        long purged = purgedOffset();
        long cleaned = cleanedOffset();
        long eraseBelow = erases ? copy.startOffset() : 0;
        return objects -> put(objects, plan, swapped, eraseBelow)
                .map(stored -> copy.plus(stored.object(), stored.lastEpoch(), purged, cleaned));
    }

    private record Stored(RemoteObject object, int lastEpoch) {}

    /** The files are pinned, so that a slow upload outlasts any number of compactions. */
    private Optional<Stored> put(ObjectStore objects, PlannedUpload plan, BooleanSupplier swapped, long eraseBelow)
            throws IOException {
        Stored stored;
        byte[] bytes;
        try (PinnedFiles files = new PinnedFiles(store.fileSystem())) {
            PreparedObject prepared = prepare(plan, files, swapped);
            if (prepared == null) {
                return Optional.empty();
            }
            RemoteObject object = prepared.object();
            ObjectStore.Content content = prepared;
            if (object.baseOffset() < eraseBelow) {
                ErasedCopy erased = new ErasedCopy(prepared, eraseBelow);
                object = erased.toObject();
                content = erased;
            }
            List<EpochStart> epochs = prepared.epochs();
            stored = new Stored(object, epochs.getLast().epoch());
            if (files.replacesOpenFiles()) {
                objects.put(object.copyKey(), content);
                return Optional.of(stored);
            }
            try (InputStream in = content.open()) {
                bytes = in.readAllBytes();
            }
        }
        objects.put(stored.object().copyKey(), ObjectStore.Content.of(bytes));
        return Optional.of(stored);
    }

    private static @Nullable PreparedObject prepare(PlannedUpload plan, PinnedFiles files, BooleanSupplier swapped)
            throws IOException {
        try {
            PreparedObject prepared = swapped.getAsBoolean() ? null : plan.prepare(files);
            return swapped.getAsBoolean() ? null : prepared;
        } catch (IOException | DamagedLogException e) {
            if (swapped.getAsBoolean()) {
                return null;
            }
            throw e;
        }
    }

    private long purgedOffset() {
        return offsetAfter(log.purges().removedIndex());
    }

    private long cleanedOffset() {
        return offsetAfter(log.purges().cleanedIndex());
    }

    private long offsetAfter(long index) {
        return log.offsetAfter(Math.max(log.firstIndex() - 1, Math.min(index, log.lastIndex())));
    }
}
