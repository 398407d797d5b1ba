package io.flotilla.log.compact;

import io.flotilla.wire.record.RecordBatch;
import java.util.BitSet;
import org.jspecify.annotations.NullMarked;

/**
 * Which records in a range of offsets a newer one of their key replaces. With it, compaction hashes these keys only once, and does not
 * decompress a batch again that stays or goes as a whole. Not thread-safe.
 */
@NullMarked
final class ReplacedOffsets {
    static final int UNKNOWN = -1;

    private static final int OFFSETS_PER_BYTE = Byte.SIZE / 2;

    private final long start;
    private final BitSet replaced;

    /** Set at the base offsets of batches that hold a tombstone or a record without a key, or cannot be read. */
    private final BitSet special;

    private final long bytes;

    /** The offset after the range. Never grows. */
    private long end;

    /** Covers as much of the range as fits into {@code maxBytes}. */
    ReplacedOffsets(long start, long end, long maxBytes) {
        int offsets = (int) Math.min(end - start, Math.min(maxBytes, 1 << 28) * OFFSETS_PER_BYTE);
        this.start = start;
        this.end = start + offsets;
        this.replaced = new BitSet(offsets);
        this.special = new BitSet(offsets);
        this.bytes = offsets / OFFSETS_PER_BYTE;
    }

    boolean covers(long offset) {
        return offset >= start && offset < end;
    }

    /** Gives up the offsets from this one on. */
    void endAt(long offset) {
        end = Math.min(end, offset);
    }

    void add(long offset) {
        if (covers(offset)) {
            replaced.set(bit(offset));
        }
    }

    /** The offset must be {@linkplain #covers covered}. */
    boolean contains(long offset) {
        return replaced.get(bit(offset));
    }

    /** Notes that the keys alone do not decide what becomes of a batch. */
    void setSpecial(RecordBatch batch) {
        if (covers(batch.baseOffset())) {
            special.set(bit(batch.baseOffset()));
        }
    }

    /** How many records of the batch are replaced, or {@link #UNKNOWN} if it must be opened to tell. */
    int count(RecordBatch batch) {
        if (!covers(batch.baseOffset()) || !covers(batch.lastOffset()) || special.get(bit(batch.baseOffset()))) {
            return UNKNOWN;
        }
        return replaced.get(bit(batch.baseOffset()), bit(batch.nextOffset())).cardinality();
    }

    long bytes() {
        return bytes;
    }

    private int bit(long offset) {
        return (int) (offset - start);
    }
}
