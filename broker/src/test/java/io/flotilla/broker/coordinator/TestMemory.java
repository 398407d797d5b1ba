package io.flotilla.broker.coordinator;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;

/** Memory that a test fills, as the other partitions of a broker would. */
public final class TestMemory {
    public static final long LIMIT = 1L << 30;

    private TestMemory() {}

    public static StateMemory create(Clock clock) {
        return new StateMemory(MemoryPool.standalone(Pool.GROUPS, LIMIT, clock::nanoTime), 0);
    }

    /** Leaves only the reserve of existing holders, and returns the bytes that it took. */
    public static long fill(StateMemory memory) {
        return take(memory, LIMIT - memory.usedBytes());
    }

    /** Leaves nothing, and returns the bytes that it took. */
    public static long exhaust(StateMemory memory) {
        return take(memory, LIMIT + LIMIT / 4 - memory.usedBytes());
    }

    private static long take(StateMemory memory, long bytes) {
        memory.pool().add(bytes);
        return bytes;
    }
}
