package io.flotilla.broker.env;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs work that clients cause on a few threads of a pool. Clients take turns, and when the queue is full, the client with the most tasks
 * loses its newest. Thread-safe.
 */
@NullMarked
public final class FairWorkers {
    private record Task(Runnable work, Runnable onRefused) {}

    private final Executor pool;
    private final int threads;
    private final int maxWaiting;

    /** By client, in the order of their turns. None is empty. */
    private final Map<String, Deque<Task>> queues = new LinkedHashMap<>();

    private int waiting;

    /** Tasks that wait or run. The smaller of this and {@code threads} is the number that the pool holds. */
    private int pending;

    public FairWorkers(Executor pool, int threads, int maxWaiting) {
        this.pool = pool;
        this.threads = threads;
        this.maxWaiting = maxWaiting;
    }

    /** Runs either {@code work} on the pool, or {@code onRefused} on the thread of this or a later call. */
    public void execute(String client, Runnable work, Runnable onRefused) {
        @Nullable Task refused = null;
        boolean needsThread = false;
        synchronized (this) {
            Deque<Task> own = queues.computeIfAbsent(client, key -> new ArrayDeque<>());
            own.add(new Task(work, onRefused));
            if (waiting == maxWaiting) {
                Deque<Task> longest = Collections.max(queues.values(), Comparator.comparingInt(Deque::size));
                refused = (longest.size() > own.size() ? longest : own).removeLast();
                queues.values().removeIf(Deque::isEmpty);
            } else {
                waiting++;
                needsThread = ++pending <= threads;
            }
        }
        if (refused != null) {
            refused.onRefused().run();
        } else if (needsThread) {
            pool.execute(this::runOne);
        }
    }

    /** Returns the thread after each task, so that other work that waits for the pool goes first. */
    private void runOne() {
        try {
            takeNext().work().run();
        } finally {
            if (keepsThread()) {
                pool.execute(this::runOne);
            }
        }
    }

    private synchronized Task takeNext() {
        Map.Entry<String, Deque<Task>> first = queues.entrySet().iterator().next();
        String client = first.getKey();
        Deque<Task> queue = first.getValue();
        Task task = queue.remove();
        waiting--;
        queues.remove(client);
        if (!queue.isEmpty()) {
            queues.put(client, queue);
        }
        return task;
    }

    private synchronized boolean keepsThread() {
        return --pending >= threads;
    }
}
