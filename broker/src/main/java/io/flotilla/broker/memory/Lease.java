package io.flotilla.broker.memory;

import java.util.concurrent.atomic.AtomicLong;

/** The bytes that one holder has in a pool. Closing it returns them, once. Thread-safe. */
public final class Lease implements AutoCloseable {
    private static final long CLOSED = -1;

    private final MemoryPool pool;
    private final AtomicLong bytes = new AtomicLong();

    Lease(MemoryPool pool) {
        this.pool = pool;
    }

    /** Returns 0 once closed. */
    public long bytes() {
        return Math.max(0, bytes.get());
    }

    /** Holds this many bytes from now on, even past the pool's limit. Returns false and does nothing once closed. */
    public boolean resize(long newBytes) {
        long before = bytes.getAndAccumulate(newBytes, (held, next) -> held == CLOSED ? CLOSED : next);
        if (before != CLOSED) {
            pool.add(newBytes - before);
        }
        return before != CLOSED;
    }

    /** Closes the lease, and returns whether it was open. */
    public boolean release() {
        long held = bytes.getAndSet(CLOSED);
        if (held > 0) {
            pool.add(-held);
        }
        return held != CLOSED;
    }

    @Override
    public void close() {
        release();
    }
}
