package io.flotilla.iceberg.commit;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Makes a table's committer and upkeep take turns, because the slower one would lose every race in the catalog. Correctness does not
 * depend on it, so neither waits for long. Thread-safe.
 */
public final class CommitLock {
    private final ReentrantLock lock = new ReentrantLock(true);
    private final long maxWaitMs;

    public CommitLock(long maxWaitMs) {
        this.maxWaitMs = maxWaitMs;
    }

    /** Runs the commit with the lock, or without it once the wait has timed out. */
    public <T> T call(Supplier<T> commit) {
        try {
            if (!lock.tryLock(maxWaitMs, MILLISECONDS)) {
                return commit.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException();
        }
        try {
            return commit.get();
        } finally {
            lock.unlock();
        }
    }
}
