package io.flotilla.broker.resume;

import io.flotilla.broker.memory.HeapSize;

/**
 * Where a consumer group resumes after a failover or restore: the copy has the output of all input before it.
 *
 * @param metadata what the group committed with that offset
 */
public record SafeOffset(long offset, String metadata) implements Progress<SafeOffset> {
    /** Stands for the copied offset itself, in records and requests. */
    public static final long SAME = -1;

    /** The record, its key and their entry in a map. */
    private static final int OWN_BYTES = 160;

    @Override
    public boolean includes(SafeOffset other) {
        return offset >= other.offset;
    }

    @Override
    public SafeOffset limitedTo(SafeOffset other) {
        return includes(other) ? other : this;
    }

    /** Returns another offset without the metadata: an application may count from the offset there, and would skip other records. */
    public SafeOffset movedTo(long target) {
        return target == offset ? this : new SafeOffset(target, "");
    }

    public long heapBytes() {
        return OWN_BYTES + HeapSize.of(metadata);
    }
}
