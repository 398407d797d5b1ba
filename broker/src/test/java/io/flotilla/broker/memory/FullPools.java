package io.flotilla.broker.memory;

/** Fills a pool, as other clients would. Each method returns the bytes that it took. */
public final class FullPools {
    private FullPools() {}

    /** Leaves the reserve and so many bytes more. */
    public static long leaveSpare(MemoryPool pool, long bytes) {
        return pool.lease(pool.limitBytes() - pool.limitBytes() / MemoryPool.RESERVE_DIVISOR - pool.usedBytes() - bytes)
                .bytes();
    }

    public static long exhaust(MemoryPool pool) {
        return pool.lease(pool.limitBytes() - pool.usedBytes()).bytes();
    }
}
