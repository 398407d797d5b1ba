package io.flotilla.registry.api;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flotilla.broker.env.FairWorkers;
import java.util.concurrent.Executor;

/**
 * Gives each client at most one of the threads that parse, because one check against a long history can take minutes. Thread-safe. {@link
 * RestApi} limits the requests of all clients together.
 */
final class ParserTurns {
    private static final int MAX_WAITING_PER_CLIENT = 512;

    private final Executor pool;

    /** The pool refers to a queue while that has work. */
    private final Cache<String, FairWorkers> queues =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

    /** Takes a pool that runs its tasks in order. */
    ParserTurns(Executor pool) {
        this.pool = pool;
    }

    /** Runs either {@code work} on the pool, or {@code onRefused} on this thread. */
    void execute(String client, Runnable work, Runnable onRefused) {
        queues.asMap()
                .computeIfAbsent(client, unused -> new FairWorkers(pool, 1, MAX_WAITING_PER_CLIENT))
                .execute(client, work, onRefused);
    }
}
