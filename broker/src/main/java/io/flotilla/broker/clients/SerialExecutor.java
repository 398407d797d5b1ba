package io.flotilla.broker.clients;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs short tasks one at a time and in order, without a thread of its own. A caller runs its task itself, unless another caller is
 * running one: that one then takes it over. So no event loop ever waits for another thread.
 */
final class SerialExecutor implements Executor {
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean busy = new AtomicBoolean();

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        while (!tasks.isEmpty() && busy.compareAndSet(false, true)) {
            try {
                Runnable next = tasks.poll();
                if (next != null) {
                    next.run();
                }
            } finally {
                busy.set(false);
            }
        }
    }
}
