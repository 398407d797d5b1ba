package io.flotilla.sim.combined;

import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Checks that each of a broker's memory pools stays between zero and its maximum, and that requests give their memory back. */
final class PoolCheck {
    /** The pools that hold nothing while no client asks for anything. */
    private static final Set<Pool> TRANSIENT = EnumSet.of(
            Pool.FETCHES, Pool.REQUESTS, Pool.PARTIAL_REQUESTS, Pool.LARGE_REQUESTS, Pool.RESPONSES, Pool.REPLICATION);

    private final Findings findings;

    PoolCheck(Findings findings) {
        this.findings = findings;
    }

    void check(int broker, MemoryPool pool) {
        long used = pool.usedBytes();
        if (used < 0 || used > pool.maxBytes()) {
            findings.object(
                    "pool %s of broker %d holds %d of %d bytes".formatted(pool.name(), broker, used, pool.maxBytes()));
        }
    }

    /** Describes what a broker without clients has not given back. */
    static List<String> leaks(int broker, List<MemoryPool> pools) {
        return pools.stream()
                .filter(pool -> TRANSIENT.contains(pool.id()) && pool.usedBytes() != 0)
                .map(pool -> "pool %s of broker %d keeps %d bytes".formatted(pool.name(), broker, pool.usedBytes()))
                .toList();
    }
}
