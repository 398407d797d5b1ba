package io.flotilla.log.index;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Aborted transactions in the heap, in the order of their markers, at 32 bytes each. Not thread-safe. */
@NullMarked
public final class AbortedTransactions {
    private static final int PRODUCER = 0;
    private static final int FIRST = 1;
    private static final int MARKER = 2;

    /** Neither this transaction nor any with a later marker begins below this offset, so a search can stop early. */
    private static final int FLOOR = 3;

    private static final int STRIDE = 4;

    private long[] entries = {};

    /** Dropped entries at the start of the array. */
    private int dropped;

    private int size;

    public int size() {
        return size;
    }

    public AbortedTransaction get(int entry) {
        return new AbortedTransaction(get(entry, PRODUCER), get(entry, FIRST), get(entry, MARKER));
    }

    long floorOffset(int entry) {
        return get(entry, FLOOR);
    }

    /** Returns a copy of the oldest ones. */
    AbortedTransactions head(int count) {
        AbortedTransactions head = new AbortedTransactions();
        head.entries = Arrays.copyOfRange(entries, dropped * STRIDE, (dropped + count) * STRIDE);
        head.size = count;
        return head;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /**
     * Adds the transaction with the newest marker.
     *
     * @param floorOffset no transaction that aborts from now on, this one included, begins below it
     */
    public void add(long producerId, long firstOffset, long markerOffset, long floorOffset) {
        if ((dropped + size) * STRIDE == entries.length) {
            resize(Math.max(2, size + size / 2));
        }
        int at = (dropped + size++) * STRIDE;
        entries[at + PRODUCER] = producerId;
        entries[at + FIRST] = firstOffset;
        entries[at + MARKER] = markerOffset;
        entries[at + FLOOR] = floorOffset;
    }

    /** Returns those that begin below {@code toOffset} and whose marker is at or above {@code fromOffset}, by first offset. */
    public List<AbortedTransaction> overlapping(long fromOffset, long toOffset) {
        List<AbortedTransaction> found = new ArrayList<>();
        for (int i = countBelow(fromOffset); i < size && get(i, FLOOR) < toOffset; i++) {
            if (get(i, FIRST) < toOffset) {
                found.add(get(i));
            }
        }
        found.sort(Comparator.comparingLong(AbortedTransaction::firstOffset));
        return found;
    }

    /** Returns the offset of the last marker below an offset, or -1. */
    public long lastMarkerBelow(long offset) {
        int count = countBelow(offset);
        return count == 0 ? -1 : get(count - 1, MARKER);
    }

    /** Removes those whose marker is at or above an offset. */
    public void truncateFrom(long offset) {
        size = countBelow(offset);
    }

    /** Removes those whose marker is below an offset. */
    public void dropBelow(long offset) {
        int count = countBelow(offset);
        dropped += count;
        size -= count;
        if (dropped > size) {
            resize(size);
        }
    }

    private void resize(int capacity) {
        entries = Arrays.copyOfRange(entries, dropped * STRIDE, (dropped + capacity) * STRIDE);
        dropped = 0;
    }

    /** Writes those whose marker is below an offset: count int32; each: producer id, first, marker and floor offset, all int64. */
    public void writeTo(ByteBuf out, long endOffset) {
        int count = countBelow(endOffset);
        out.writeInt(count);
        for (int i = 0; i < count * STRIDE; i++) {
            out.writeLong(entries[dropped * STRIDE + i]);
        }
    }

    /** Adds what {@link #writeTo} wrote. */
    public void readFrom(ByteBuf in) {
        for (int count = in.readInt(); count > 0; count--) {
            add(in.readLong(), in.readLong(), in.readLong(), in.readLong());
        }
    }

    private long get(int entry, int field) {
        return entries[(dropped + entry) * STRIDE + field];
    }

    int countBelow(long markerOffset) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (get(middle, MARKER) < markerOffset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
