package io.flotilla.broker.security.authn;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Runs the key derivations and signature checks of logins off the event loops. Anyone can cause this work, so it gets only a few of the
 * blocking threads and a bounded queue. Thread-safe.
 */
final class LoginWorkers {
    static final int MAX_TASKS = 512;
    static final SaslStep BUSY = new SaslStep.Unavailable("too many logins wait for this broker");

    private final Executor blocking;
    private final int threads;
    private final Semaphore capacity = new Semaphore(MAX_TASKS);
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
    /** Tasks that wait or run. The smaller of this and {@code threads} is the number that {@code blocking} holds. */
    private final AtomicInteger pending = new AtomicInteger();

    LoginWorkers(Executor blocking, int threads) {
        this.blocking = blocking;
        this.threads = threads;
    }

    /** Computes a result on another thread, or returns {@code whenFull} at once. */
    <T> CompletableFuture<T> submit(Supplier<T> task, T whenFull) {
        return capacity.tryAcquire()
                ? CompletableFuture.supplyAsync(task, this::enqueue)
                : CompletableFuture.completedFuture(whenFull);
    }

    private void enqueue(Runnable task) {
        queue.add(task);
        if (pending.incrementAndGet() <= threads) {
            blocking.execute(this::runOne);
        }
    }

    /** Returns the thread after each task, so that disk work that waits for it goes first. */
    private void runOne() {
        queue.remove().run();
        capacity.release();
        if (pending.decrementAndGet() >= threads) {
            blocking.execute(this::runOne);
        }
    }
}
