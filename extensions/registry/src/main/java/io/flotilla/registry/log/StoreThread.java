package io.flotilla.registry.log;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Where and when the {@link Follower} and the {@link Writer} run.
 *
 * @param executor runs one task at a time, in order, and is no event loop
 * @param timers only times the retries
 * @param timeoutMs how long a caller waits for an unavailable topic
 */
public record StoreThread(Executor executor, EventLoop timers, Clock clock, long timeoutMs) {
    private static final long RETRY_MS = 50;

    /** Returns the deadline of a call that starts now, for {@link #isPast}. */
    public long deadline() {
        return clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }

    public boolean isPast(long deadline) {
        return clock.nanoTime() - deadline >= 0;
    }

    void retry(Runnable task) {
        timers.schedule(() -> executor.execute(task), RETRY_MS);
    }
}
