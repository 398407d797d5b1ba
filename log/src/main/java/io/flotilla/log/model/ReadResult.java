package io.flotilla.log.model;

import io.netty.buffer.ByteBuf;

/** Outcome of a read. */
public sealed interface ReadResult {
    /**
     * Whole batches.
     *
     * @param bytes the batches, end to end; possibly none. The receiver releases it
     * @param firstIndex index of the first entry in {@code bytes}
     * @param lastIndex index of the last entry passed: the next read starts after it. Below {@code firstIndex} when empty.
     *     A fetch may pass Raft entries that {@code bytes} does not hold
     * @param full the same read will never return more: the next batch exceeds its limit, or stands in another file
     */
    record Batches(ByteBuf bytes, long firstIndex, long lastIndex, boolean full) implements ReadResult {}

    /** The start lies before the log's start or after its end. */
    record OutOfRange() implements ReadResult {}

    /**
     * Where the read begins the file does not hold what was written to it, or the disk does not give it: never served, to be repaired. What comes
     * before damage is a result of its own.
     */
    record Damaged(Damage damage) implements ReadResult {}

    /** The read could not be done, whatever is in the file: there is no memory for it, or too many files are open. To be tried again. */
    record Unavailable(Throwable cause) implements ReadResult {}

    /** The log was closed, deleted or replaced meanwhile. */
    record Closed() implements ReadResult {}
}
