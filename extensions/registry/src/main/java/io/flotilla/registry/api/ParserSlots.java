package io.flotilla.registry.api;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flotilla.broker.env.FairWorkers;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;

/**
 * Lets clients take turns to parse, because one check against a long history can take minutes. Each client runs one request at a time,
 * and a long request lets others go first between its steps. Thread-safe. {@link RestApi} limits the requests of all clients together.
 */
final class ParserSlots {
    private static final int MAX_WAITING_PER_CLIENT = 512;

    /** Requests that hold a thread while they wait for their next turn. */
    private static final int MAX_PAUSED = 30;

    private final Executor pool;
    private final Semaphore turns;

    /** The pool refers to a queue while that has work. */
    private final Cache<String, FairWorkers> queues =
            Caffeine.newBuilder().weakValues().executor(Runnable::run).build();

    /**
     * Lets {@code running} requests compute at once.
     *
     * @param newPool makes a pool of so many threads, which runs its tasks in order
     */
    ParserSlots(int running, IntFunction<Executor> newPool) {
        this.pool = newPool.apply(running + MAX_PAUSED);
        this.turns = new Semaphore(running, true);
    }

    /** Runs either {@code work} on the pool, or {@code onRefused} on this thread. */
    void execute(String client, Runnable work, Runnable onRefused) {
        queues.asMap()
                .computeIfAbsent(client, _ -> new FairWorkers(pool, 1, MAX_WAITING_PER_CLIENT))
                .execute(client, () -> inTurn(work), onRefused);
    }

    private void inTurn(Runnable work) {
        turns.acquireUninterruptibly();
        try {
            work.run();
        } finally {
            turns.release();
        }
    }

    /** Lets the requests that wait go first. Only {@code work} may call this. */
    void pause() {
        turns.release();
        turns.acquireUninterruptibly();
    }
}
