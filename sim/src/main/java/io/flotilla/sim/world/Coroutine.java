package io.flotilla.sim.world;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * A task that can stop halfway while virtual time passes. It borrows a thread to keep its stack, but runs only while the simulation's
 * thread waits for it, so a run stays deterministic.
 */
@NullMarked
final class Coroutine {
    private static final int DEADLOCK_SECONDS = 60;
    private static final ThreadLocal<Thread> SIMULATION_THREAD = ThreadLocal.withInitial(Thread::currentThread);
    private static final Executor THREADS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "simulated-task");
        thread.setDaemon(true);
        return thread;
    });

    private final Runnable task;
    private final Semaphore tasksTurn = new Semaphore(0);
    private final Semaphore simulationsTurn = new Semaphore(0);
    private boolean started;

    Coroutine(Runnable task) {
        this.task = task;
    }

    /** Returns the thread of the simulation that the calling code belongs to. */
    static Thread simulationThread() {
        return SIMULATION_THREAD.get();
    }

    /** Runs the task until it ends or suspends itself. On the simulation's thread. */
    void resume() {
        if (started) {
            tasksTurn.release();
        } else {
            started = true;
            Thread simulation = Thread.currentThread();
            THREADS.execute(() -> runFor(simulation));
        }
        try {
            // In short waits, so that a suspended process does not look deadlocked.
            for (int seconds = 1; !simulationsTurn.tryAcquire(1, TimeUnit.SECONDS); seconds++) {
                if (seconds == DEADLOCK_SECONDS) {
                    throw new SimulationFailure(
                            "a task blocks on another task without FileSystem.newLock or join", null);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SimulationFailure("the simulation was interrupted", e);
        }
    }

    private void runFor(Thread simulation) {
        SIMULATION_THREAD.set(simulation);
        try {
            task.run();
        } finally {
            simulationsTurn.release();
        }
    }

    /** Returns at the next {@link #resume}. Only the task calls this. */
    void suspend() {
        simulationsTurn.release();
        tasksTurn.acquireUninterruptibly();
    }
}
