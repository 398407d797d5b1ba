package io.flotilla.log.read;

import io.flotilla.log.buffer.SharedBuffers;
import io.flotilla.log.buffer.Slices;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Counts and limits the direct memory that the {@link Tail}s of one log directory keep alive. A batch is a slice of a request or of a
 * peer's frame, so the cache counts those buffers whole, each once. Thread-safe.
 */
@NullMarked
public final class TailCache {
    /** Each chunk counts this much more. It takes 100 bytes of heap, so tiny batches would fill the heap first. */
    private static final int CHUNK_OVERHEAD_BYTES = 512;

    /** A tail up to this size is evicted last. A larger chunk leaves early when memory is short, and so needs no copy. */
    static final int SMALL_BYTES = 64 << 10;

    /** An even load wastes less than this, and so needs no copies. */
    private static final long TOLERATED_WASTE_BYTES = 16L << 20;

    private final SharedBuffers buffers = new SharedBuffers();
    private final AtomicLong bytes = new AtomicLong();

    /** The part of {@link #bytes} that lies in the chunks' buffers, but in no chunk. */
    private final AtomicLong wastedBytes = new AtomicLong();

    /** The tails that hold any chunk. */
    private final AtomicInteger tails = new AtomicInteger();

    private volatile long limitBytes = 128L << 20;

    /** Includes batches that are not written yet, which no limit can evict. */
    public long bytes() {
        return bytes.get();
    }

    /** Each log applies the new limit at its next commit or tick. */
    public void setLimit(long newLimitBytes) {
        limitBytes = newLimitBytes;
    }

    /**
     * Takes over a new chunk's batches, and returns them or a copy. Without copies, a quiet log beside a busy one would fill the cache
     * with the busy one's old requests.
     */
    ByteBuf compactIfWasteful(ByteBuf batches) {
        long tolerated = batches.readableBytes() <= SMALL_BYTES
                ? Math.min(TOLERATED_WASTE_BYTES, limitBytes / 4)
                : 2 * limitBytes;
        return wastedBytes.get() > tolerated ? Slices.compact(batches) : batches;
    }

    void add(TailChunk chunk) {
        int retained = buffers.add(chunk.bytes());
        bytes.addAndGet((long) retained + CHUNK_OVERHEAD_BYTES);
        wastedBytes.addAndGet((long) retained - chunk.size());
    }

    /** Call it before the chunk's release. */
    void remove(TailChunk chunk) {
        int freed = buffers.remove(chunk.bytes());
        bytes.addAndGet(-((long) freed + CHUNK_OVERHEAD_BYTES));
        wastedBytes.addAndGet((long) chunk.size() - freed);
    }

    void countTails(int change) {
        tails.addAndGet(change);
    }

    /**
     * Whether a tail of this size may keep committed batches. Only its own log can trim a tail, so the cache does that early and in
     * stages: first the tails above an equal share, then all but the small ones. Busy logs therefore never evict quiet ones.
     */
    boolean keepsCommitted(long tailBytes) {
        long used = bytes.get();
        long eighth = limitBytes / 8;
        if (tailBytes <= SMALL_BYTES) {
            return used <= limitBytes;
        }
        return used <= 6 * eighth || (used <= 7 * eighth && tailBytes * tails.get() <= 6 * eighth);
    }

    /** Followers still need these batches, so they go last. Without a limit, many stalled partitions would take all memory. */
    boolean keepsUncommitted() {
        return bytes.get() / 2 <= limitBytes;
    }
}
