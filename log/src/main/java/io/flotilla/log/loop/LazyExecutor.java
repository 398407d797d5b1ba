package io.flotilla.log.loop;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** An event loop that can take a task without waking up for it. Thread-safe. */
public interface LazyExecutor extends Executor {
    /** Queues a task in order with those of {@link #execute}. A loop that sleeps runs it when something else wakes it. */
    default void executeLazily(Runnable task) {
        execute(task);
    }

    /**
     * Queues a task, and wakes the loop only if it waits for the task.
     *
     * @param awaited reads volatile state that only the loop sets to true
     */
    static void submit(Executor loop, Runnable task, BooleanSupplier awaited) {
        if (loop instanceof LazyExecutor lazy && !awaited.getAsBoolean()) {
            lazy.executeLazily(task);
            // The loop may have begun to wait, and gone to sleep, just before the task was queued.
            if (awaited.getAsBoolean()) {
                loop.execute(() -> {});
            }
        } else {
            loop.execute(task);
        }
    }
}
