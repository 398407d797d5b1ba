package io.flotilla.log.segment;

import java.util.Arrays;

/**
 * What a truncation needs to know about the batches it may remove: a ring of those not known to be committed. Not
 * thread-safe.
 */
final class UncommittedBatches {
    /** Longs per batch: first index, position, the segment's largest timestamp and its offset before the batch, and the bytes appended before it. */
    private static final int STRIDE = 5;

    private static final int INITIAL = 2;

    private long[] ring = new long[INITIAL * STRIDE];
    private int head;
    private int size;

    void add(long firstIndex, Segment segment, long appendedBytes) {
        if (size * STRIDE == ring.length) {
            grow();
        }
        int at = at(size++);
        ring[at] = firstIndex;
        ring[at + 1] = segment.size();
        ring[at + 2] = segment.maxTimestamp();
        ring[at + 3] = segment.maxTimestampOffset();
        ring[at + 4] = appendedBytes;
    }

    /**
     * Forgets the batches that end at or before an index.
     *
     * @param lastIndex where the last one ends
     * @return the last index before those that are left; the same one if there are none
     */
    long committed(long index, long lastIndex) {
        while (size > 0 && (size > 1 ? ring[at(1)] - 1 : lastIndex) <= index) {
            head = (head + 1) % (ring.length / STRIDE);
            size--;
        }
        return size == 0 ? index : Math.min(index, ring[at(0)] - 1);
    }

    /** Frees the space that a backlog took, if no batch is left. */
    void shrink() {
        if (size == 0 && ring.length > INITIAL * STRIDE) {
            ring = new long[INITIAL * STRIDE];
            head = 0;
        }
    }

    /** Forgets the batches from a number on. */
    void truncate(int number) {
        size = number;
    }

    /** Number of the batch that begins at an index, from 0; -1 if none does. */
    int find(long firstIndex) {
        int low = 0;
        int high = size - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long value = ring[at(middle)];
            if (value == firstIndex) {
                return middle;
            } else if (value < firstIndex) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1;
    }

    long position(int number) {
        return ring[at(number) + 1];
    }

    long maxTimestampBefore(int number) {
        return ring[at(number) + 2];
    }

    long maxTimestampOffsetBefore(int number) {
        return ring[at(number) + 3];
    }

    /** The bytes that were appended before the first of these batches; {@code appendedBytes} if there is none. */
    long committedBytes(long appendedBytes) {
        return size == 0 ? appendedBytes : ring[at(0) + 4];
    }

    private int at(int number) {
        return (head + number) % (ring.length / STRIDE) * STRIDE;
    }

    private void grow() {
        int first = ring.length - head * STRIDE;
        long[] larger = Arrays.copyOf(Arrays.copyOfRange(ring, head * STRIDE, ring.length), ring.length * 2);
        System.arraycopy(ring, 0, larger, first, head * STRIDE);
        ring = larger;
        head = 0;
    }
}
