package io.flotilla.broker.group.offsets;

import io.flotilla.broker.memory.HeapSize;
import org.jspecify.annotations.NullMarked;

/**
 * Where a group with a copied offset resumes after a failover: the mirrors have the output of all input before it.
 *
 * @param metadata what the group committed with that offset
 */
@NullMarked
public record SafeOffset(long offset, String metadata) {
    /** Stands for the copied offset itself, in records and requests. */
    public static final long SAME = -1;

    /** The record, its key and their entry in a map. */
    private static final int OWN_BYTES = 160;

    long heapBytes() {
        return OWN_BYTES + HeapSize.of(metadata);
    }
}
