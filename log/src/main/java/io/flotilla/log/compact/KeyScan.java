package io.flotilla.log.compact;

import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.RecordBatch;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The first half of a compaction: takes batches in order until its memory is full, and then tells which records a newer one replaces.
 *
 * <p>Only a key that occurs twice needs an entry in the map. So if the plan {@linkplain CompactionPlan#filtersKeys filters keys}, the scan
 * also reads the clean segments, and gives half of its memory to a filter that keeps new keys out of the map. Not thread-safe.
 */
@NullMarked
final class KeyScan {
    /** {@link ReplacedOffsets} takes at most one of so many parts of the memory. */
    private static final int REPLACED_PARTS = 16;

    /** A filter halves the map and doubles the reading, so it pays while fewer than one in so many records need an entry. */
    private static final int FILTER_BREAK_EVEN = 4;

    private final CompactionPlan plan;
    private final AbortedBatches aborted;
    private final List<CompactionPlan.Source> segments;
    private final KeyOffsets keys;
    private final ReplacedOffsets replaced;
    private final @Nullable SeenKeys seen;
    private final KeyedRecords records;

    /** The scan has taken all dirty records below this offset. */
    private long end;

    private boolean full;
    private long dirtyRecords;
    private long previousOffset;

    KeyScan(CompactionPlan plan, AbortedBatches aborted) {
        this.plan = plan;
        this.aborted = aborted;
        this.records = new KeyedRecords(plan.secret());
        this.end = plan.firstDirtyOffset();
        List<CompactionPlan.Source> dirty = plan.segments().stream()
                .filter(segment -> segment.endOffset() > plan.firstDirtyOffset())
                .toList();
        long from = dirty.isEmpty() ? end : Math.max(end, dirty.get(0).state().baseOffset());
        long to = dirty.isEmpty() ? end : dirty.getLast().endOffset();
        boolean filters = plan.filtersKeys() && !dirty.isEmpty();
        long memory = plan.keyMapBytes();
        this.segments = filters ? plan.segments() : dirty;
        this.seen = filters ? new SeenKeys(Math.min(memory / 2, to * Long.BYTES)) : null;
        // The map cannot say which record a key replaces if the filter kept that record out.
        this.replaced = new ReplacedOffsets(from, to, filters ? 0 : memory / REPLACED_PARTS);
        this.keys = new KeyOffsets(memory - (seen == null ? replaced.bytes() : seen.bytes()), to - from);
    }

    /** The segments whose batches to {@link #add}. */
    List<CompactionPlan.Source> segments() {
        return segments;
    }

    /** Takes the next batch, or as much of it as fits. Call only until the scan {@link #isFull}. */
    void add(RecordBatch batch) {
        boolean wanted = seen != null || batch.nextOffset() > plan.firstDirtyOffset();
        if (wanted && !batch.isControl() && !EmptyBatch.is(batch) && !aborted.contains(batch)) {
            addRecords(batch);
        }
        if (!full) {
            end = Math.max(end, batch.nextOffset());
        }
    }

    private void addRecords(RecordBatch batch) {
        previousOffset = batch.baseOffset() - 1;
        try {
            full = !records.forEach(batch, record -> addRecord(batch, record));
        } catch (InvalidBatchException e) {
            // It stays as it is, and with it those of its records whose keys are in the map by now.
            replaced.setSpecial(batch);
        }
    }

    /** Returns whether the record fitted. */
    private boolean addRecord(RecordBatch batch, KeyedRecords.Entry record) {
        long offset = record.offset();
        if (offset <= previousOffset || offset > batch.lastOffset()) {
            // Early releases stored compressed batches unchecked. In such a log, an offset may not identify a record.
            replaced.endAt(0);
        }
        previousOffset = offset;
        if (!record.hasKey() || !record.hasValue()) {
            replaced.setSpecial(batch);
        }
        if (!record.hasKey()) {
            return true;
        }
        boolean isNew = seen != null && seen.add(record.key());
        if (offset < plan.firstDirtyOffset()) {
            return true;
        }
        dirtyRecords++;
        return isNew || map(record.key(), offset);
    }

    private boolean map(KeyDigest digest, long offset) {
        long older = keys.put(digest, offset);
        if (older == KeyOffsets.FULL) {
            end = offset;
            replaced.endAt(offset);
            return false;
        }
        replaced.add(older);
        return true;
    }

    boolean isFull() {
        return full;
    }

    /** The scan knows nothing of the records from this offset on. */
    long end() {
        return end;
    }

    /** Whether the scan took a newer record with this one's key. The record must have a key, and lie below the {@link #end}. */
    boolean isReplaced(KeyedRecords.Entry record) {
        return replaced.covers(record.offset())
                ? replaced.contains(record.offset())
                : keys.get(record.key()) > record.offset();
    }

    /** See {@link ReplacedOffsets#count}. */
    int replacedIn(RecordBatch batch) {
        return replaced.count(batch);
    }

    /**
     * Whether the next compaction should filter keys: this one ran out of memory for keys that were mostly new.
     *
     * @param kept records below the {@link #end} that stayed. With less than four bits for each, a filter errs too often.
     * @param removed records that went
     */
    boolean callsForFilter(long kept, long removed) {
        return full && removed < dirtyRecords / FILTER_BREAK_EVEN && kept < plan.keyMapBytes();
    }

    /** The heap that it takes. */
    long bytes() {
        return keys.bytes() + replaced.bytes() + (seen == null ? 0 : seen.bytes());
    }
}
