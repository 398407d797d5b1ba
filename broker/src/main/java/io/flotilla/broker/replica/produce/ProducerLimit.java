package io.flotilla.broker.replica.produce;

import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.memory.MemoryPool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps idempotent producers from using up the heap. Each client that comes and goes leaves one in every partition that it wrote to, for
 * as long as {@code producer.id.expiration.ms}. Where that makes too many they are forgotten sooner, in all partitions alike: first those
 * that were silent for longest, which have nothing left to repeat. One limit serves all shards. Thread-safe.
 */
public final class ProducerLimit {
    private static final Logger LOG = LoggerFactory.getLogger(ProducerLimit.class);

    private static final long LONGEST_SILENCE_MS = 24L * 3600 * 1000;
    /** Who wrote since then may be about to repeat a batch. */
    private static final long SHORTEST_SILENCE_MS = 1_000;

    private final MemoryPool pool;
    private final LongFunction<CompletableFuture<Void>> expireIdleFor;
    private final LogThrottle logThrottle;
    private final AtomicBoolean isEnforcing = new AtomicBoolean();

    /** @param expireIdleFor makes every log forget the producers that were idle for so many milliseconds, and updates the pool */
    public ProducerLimit(
            MemoryPool pool, LongFunction<CompletableFuture<Void>> expireIdleFor, LogThrottle logThrottle) {
        this.pool = pool;
        this.expireIdleFor = expireIdleFor;
        this.logThrottle = logThrottle;
    }

    /** Starts to expire producers if the pool is over its limit. */
    public void enforce() {
        if (isExceeded() && isEnforcing.compareAndSet(false, true)) {
            pool.refuse();
            expire(LONGEST_SILENCE_MS / 2);
        }
    }

    private void expire(long idleMs) {
        expireIdleFor.apply(idleMs).whenComplete((done, failure) -> {
            if (failure == null && isExceeded() && idleMs > SHORTEST_SILENCE_MS) {
                expire(idleMs / 2);
                return;
            }
            isEnforcing.set(false);
            logThrottle.log(
                    LOG.atWarn().setCause(failure),
                    "Idempotent producers are too many for this heap: expiring those that have been idle for {} s",
                    idleMs / 1000);
        });
    }

    private boolean isExceeded() {
        return pool.usedBytes() > pool.limitBytes();
    }
}
