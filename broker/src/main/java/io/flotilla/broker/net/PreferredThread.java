package io.flotilla.broker.net;

import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;

/**
 * Runs a task on one preferred thread if that is free, and otherwise in a pool. A pool alone wakes its threads in turn, so each short task
 * would run on the thread that has been out of the CPU's caches longest. Thread-safe.
 */
@NullMarked
final class PreferredThread implements Executor {
    private final Executor preferred;
    private final ThreadPoolExecutor others;
    private final AtomicBoolean busy = new AtomicBoolean();

    PreferredThread(Executor preferred, ThreadPoolExecutor others) {
        this.preferred = preferred;
        this.others = others;
    }

    @Override
    public void execute(Runnable task) {
        if (busy.compareAndSet(false, true)) {
            preferred.execute(() -> runWithQueued(task));
        } else {
            others.execute(task);
        }
    }

    private void runWithQueued(Runnable first) {
        try {
            for (Runnable task = first; task != null; task = others.getQueue().poll()) {
                task.run();
            }
        } finally {
            busy.set(false);
        }
    }
}
