package io.flotilla.broker.net;

import io.flotilla.broker.memory.MemoryPool;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the read buffers of connections whose next request must wait, as for the request budget or a quota. These clients did nothing
 * wrong, so the broker does not evict them. It reads less from further clients before it knows whether they may go on. Thread-safe.
 */
@NullMarked
final class PausedReads {
    private final MemoryPool pool;
    private final AtomicLong bytes = new AtomicLong();

    PausedReads(MemoryPool pool) {
        this.pool = pool;
    }

    /** Counts bytes, or frees them if they are negative. */
    void add(long change) {
        bytes.addAndGet(change);
        pool.add(change);
    }

    /** Returns whether a request's first read must be small. */
    boolean isShortOfMemory() {
        return bytes.get() > pool.guaranteedBytes() / 2;
    }
}
