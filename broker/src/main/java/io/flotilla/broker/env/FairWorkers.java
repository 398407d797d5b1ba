package io.flotilla.broker.env;

import io.flotilla.log.concurrent.LimitedExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;

/**
 * Runs work that clients cause on a few threads of a pool. Clients take turns, and when the queue is full, the task whose turn is
 * furthest away is refused. Thread-safe.
 */
@NullMarked
public final class FairWorkers {
    /** A client's tasks have consecutive rounds. */
    private record Task(String client, long round, Runnable work, Runnable onRefused) {}

    private final Executor pool;
    private final int maxWaiting;

    /** By round, then by arrival. A change replaces the list, which is short. */
    private final AtomicReference<List<Task>> waiting = new AtomicReference<>(List.of());

    public FairWorkers(Executor pool, int threads, int maxWaiting) {
        this.pool = new LimitedExecutor(pool, threads);
        this.maxWaiting = maxWaiting;
    }

    /** Runs either {@code work} on the pool, or {@code onRefused} on the thread of this or a later call. */
    public void execute(String client, Runnable work, Runnable onRefused) {
        List<Task> before;
        List<Task> after;
        do {
            before = Objects.requireNonNull(waiting.get());
            after = inserted(before, new Task(client, nextRound(before, client), work, onRefused));
        } while (!waiting.compareAndSet(before, List.copyOf(after.subList(0, Math.min(after.size(), maxWaiting)))));
        if (after.size() > maxWaiting) {
            after.get(maxWaiting).onRefused().run();
        } else {
            pool.execute(this::runOne);
        }
    }

    /** A client without tasks joins the next round, or clients that keep returning would never let the current one end. */
    private static long nextRound(List<Task> tasks, String client) {
        long last = tasks.isEmpty() ? 0 : tasks.get(0).round();
        for (Task task : tasks) {
            last = task.client().equals(client) ? task.round() : last;
        }
        return last + 1;
    }

    private static List<Task> inserted(List<Task> tasks, Task task) {
        int place = tasks.size();
        while (place > 0 && tasks.get(place - 1).round() > task.round()) {
            place--;
        }
        List<Task> longer = new ArrayList<>(tasks);
        longer.add(place, task);
        return longer;
    }

    /** Returns the thread after each task, so that other work that waits for the pool goes first. */
    private void runOne() {
        waiting.getAndUpdate(tasks -> List.copyOf(tasks.subList(1, tasks.size())))
                .get(0)
                .work()
                .run();
    }
}
