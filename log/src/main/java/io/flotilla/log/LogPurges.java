package io.flotilla.log;

import io.flotilla.log.model.Deadlines;
import io.flotilla.log.model.PurgeMarks;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a log from continuing with entries that lack a tombstone or transaction marker which it needs. Compaction waits for the group's
 * members, but not for a log that returns after a removal, a cancelled move or a change of disks. The check compares only the two logs'
 * {@link PurgeMarks}, so it does not depend on why a log was away. Used on the log's loop only.
 */
@NullMarked
public final class LogPurges {

    private final PartitionLog log;
    private final LogStore store;
    private PurgeMarks marks;

    /** The file lacks {@link #marks}: it is corrupt, or they have just changed. */
    private boolean unsaved;
    /** At most the purged index, which also covers tombstones and markers that compaction has kept. A restart loses the difference. */
    private long removedIndex;

    /** @param stored null if the file is corrupt; whatever compaction has altered then counts as purged */
    LogPurges(PartitionLog log, LogStore store, @Nullable PurgeMarks stored) {
        this.log = log;
        this.store = store;
        this.marks = stored != null ? stored : new PurgeMarks(log.alteredIndex(), log.alteredIndex());
        this.unsaved = stored == null;
        this.removedIndex = marks.purgedIndex();
    }

    /** Returns the index up to which tombstones and markers may be missing. It rises before they leave the files. */
    public long purgedIndex() {
        return marks.purgedIndex();
    }

    /** Like {@link #purgedIndex}, but as exact as this log knows it. */
    long removedIndex() {
        return removedIndex;
    }

    /** Returns the index up to which this log needs no tombstone or marker. It rises after their records have left the files. */
    public long cleanedIndex() {
        return Math.max(marks.cleanedIndex(), log.cleanedIndex());
    }

    /**
     * Prepares for another log's entries after an index, unless this log is stale: it may hold a record whose tombstone or marker comes
     * later, and the source has purged that.
     *
     * @param index this log keeps its entries up to here
     * @return false if this log is stale; nothing has changed then, and only an empty log can take its place
     */
    public boolean continueFrom(long index, long sourcePurgedIndex, long sourceCleanedIndex) {
        if (sourceCleanedIndex <= index && sourcePurgedIndex <= index && marks.cleanedIndex() <= index) {
            return true;
        }
        boolean holdsRecords = log.offsetAfter(index) > log.offsetAfter(log.firstIndex() - 1);
        long cleaned = holdsRecords ? marks.cleanedIndex() : Long.MAX_VALUE;
        if (store.rules().isStale(Math.max(index, cleaned), sourcePurgedIndex)) {
            return false;
        }
        // What lies beyond the index is now as purged as the source, and no cleaner than it.
        long purged = sourcePurgedIndex > index ? sourcePurgedIndex : Math.min(marks.purgedIndex(), index);
        removedIndex = purged;
        set(new PurgeMarks(purged, Math.min(cleaned, Math.max(sourceCleanedIndex, index))));
        return true;
    }

    /** Compaction is about to purge up to an index, which it has cleaned before. The last tombstone or marker to go is at {@code removed}. */
    void purging(long index, long removed) {
        removedIndex = Math.max(removedIndex, removed);
        set(new PurgeMarks(Math.max(marks.purgedIndex(), index), Math.max(marks.cleanedIndex(), index)));
    }

    /** A snapshot has replaced the log and its directory. */
    void reset() {
        marks = PurgeMarks.NONE;
        removedIndex = 0;
        unsaved = false;
    }

    private void set(PurgeMarks changed) {
        unsaved |= !changed.equals(marks);
        marks = changed;
        save();
    }

    /** When {@link #save} is due. Only a corrupt file waits for a tick. */
    long nextTickMs(long nowMs) {
        return unsaved && log.isUsable() ? nowMs : Deadlines.NEVER;
    }

    /** Queues the file's update, if one is due, ahead of the appends and swaps that depend on it. */
    void save() {
        if (unsaved && log.isUsable()) {
            unsaved = false;
            log.writer().steps().savePurgeMarks(marks);
            log.writer().kick();
        }
    }
}
