package io.flotilla.raft.core;

import java.util.Arrays;

/**
 * A queue of (last index, bytes) with limits: requests in flight to a follower, or proposals not yet committed. Something
 * fits as long as the queue is below both limits, so one item may exceed the bytes. Not thread-safe.
 */
public final class Window {
    private static final long[] NO_INDEXES = {};
    private static final int[] NO_SIZES = {};

    private final int maxCount;
    private final long maxBytes;

    private long[] lastIndexes = NO_INDEXES;
    private int[] sizes = NO_SIZES;
    private int head;
    private int count;
    private long bytes;

    Window(int maxCount, long maxBytes) {
        this.maxCount = maxCount;
        this.maxBytes = maxBytes;
    }

    /** A window that only counts. */
    public static Window unlimited() {
        return new Window(Integer.MAX_VALUE, Long.MAX_VALUE);
    }

    boolean isFull() {
        return count >= maxCount || bytes >= maxBytes;
    }

    int count() {
        return count;
    }

    public long bytes() {
        return bytes;
    }

    /** The last index of the oldest item. The window must not be empty. */
    long oldestIndex() {
        return lastIndexes[head];
    }

    /** The last index of the newest item. The window must not be empty. */
    long newestIndex() {
        return lastIndexes[(head + count - 1) % sizes.length];
    }

    public void add(long lastIndex, int size) {
        if (count == sizes.length) {
            grow();
        }
        int tail = (head + count) % sizes.length;
        lastIndexes[tail] = lastIndex;
        sizes[tail] = size;
        count++;
        bytes += size;
    }

    /** Removes everything up to {@code index}: it arrived. */
    public void freeTo(long index) {
        while (count > 0 && lastIndexes[head] <= index) {
            bytes -= sizes[head];
            head = (head + 1) % sizes.length;
            count--;
        }
    }

    /** Removes everything beyond {@code index}: it was lost. */
    public void dropAfter(long index) {
        while (count > 0) {
            int tail = (head + count - 1) % sizes.length;
            if (lastIndexes[tail] <= index) {
                return;
            }
            bytes -= sizes[tail];
            count--;
        }
    }

    void clear() {
        count = 0;
        bytes = 0;
    }

    private void grow() {
        int length = sizes.length;
        long[] moreIndexes = Arrays.copyOf(lastIndexes, Math.max(8, length * 2));
        int[] moreSizes = Arrays.copyOf(sizes, Math.max(8, length * 2));
        for (int i = 0; i < count; i++) {
            moreIndexes[i] = lastIndexes[(head + i) % length];
            moreSizes[i] = sizes[(head + i) % length];
        }
        lastIndexes = moreIndexes;
        sizes = moreSizes;
        head = 0;
    }
}
