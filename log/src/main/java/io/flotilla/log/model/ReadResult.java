package io.flotilla.log.model;

import io.flotilla.log.index.AbortedTransaction;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.CompletableFuture;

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
     * @param aborted the aborted transactions that overlap them, by first offset; empty unless the read asked for them
     */
    record Batches(ByteBuf bytes, long firstIndex, long lastIndex, boolean full, List<AbortedTransaction> aborted)
            implements ReadResult {
        public Batches(ByteBuf bytes, long firstIndex, long lastIndex, boolean full) {
            this(bytes, firstIndex, lastIndex, full, List.of());
        }

        public Batches with(List<AbortedTransaction> transactions) {
            return transactions.isEmpty() ? this : new Batches(bytes, firstIndex, lastIndex, full, transactions);
        }
    }

    /**
     * Whole batches from the object store.
     *
     * @param bytes the batches, end to end; possibly none. The receiver releases it
     * @param aborted the aborted transactions that overlap them, by first offset. The local log may have forgotten these
     * @param nextOffset the offset after the last batch that was taken or skipped
     */
    record Tiered(ByteBuf bytes, List<AbortedTransaction> aborted, long nextOffset) implements ReadResult {}

    /** The batches are on their way from the object store. Read again when {@code done} completes or fails, which it does on any thread. */
    record Downloading(CompletableFuture<Void> done) implements ReadResult {}

    /** The object store is slow or away, or what it returned fails its checksum. To be tried again. */
    record StoreUnavailable() implements ReadResult {}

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
