package io.flotilla.broker.lifecycle;

import io.flotilla.broker.metadata.Assignment;
import io.flotilla.log.loop.LazyExecutor;
import java.util.Comparator;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Orders the disk work of opening replicas, and hands it to the blocking pool a few tasks at a time. Thousands of tasks in the pool's
 * own queue would hold up reads, those of the cluster metadata too, until the last replica is open.
 *
 * <p>After each turn, a thread waits until the event loop has caught up with it. Opening thus pauses while a loop is behind, and does not
 * take the processors from the loop's heartbeats and elections. A turn is one task, or several while many wait: the loop then takes their
 * results together, and their elections share frames and syncs. Thread-safe.
 */
@NullMarked
final class OpeningQueue {
    /** Which replicas open first. */
    enum Priority {
        /** Of an internal topic: all clients may depend on it. */
        INTERNAL,
        /** Among the first majority in its partition's assignment, so the partition needs it to get a leader soon. */
        MAJORITY,
        SPARE;

        static Priority of(int nodeId, Assignment assignment, boolean internal) {
            if (internal) {
                return INTERNAL;
            }
            return assignment.replicas().indexOf(nodeId)
                            <= assignment.replicas().size() / 2
                    ? MAJORITY
                    : SPARE;
        }
    }

    private record Task(Priority priority, long number, Executor loop, Runnable work) {}

    static final int TASKS_PER_TURN = 16;

    private final Executor pool;
    private final int threads;

    /** With more unfinished tasks than this, turns are long. */
    private final int backlog;

    private final Queue<Task> waiting =
            new PriorityBlockingQueue<>(16, Comparator.comparing(Task::priority).thenComparingLong(Task::number));
    private final AtomicLong numbers = new AtomicLong();

    /** Tasks that wait or run. */
    private final AtomicInteger unfinished = new AtomicInteger();

    /** @param threads the most tasks that are in the pool at a time */
    OpeningQueue(Executor pool, int threads) {
        this.pool = pool;
        this.threads = threads;
        this.backlog = threads * TASKS_PER_TURN;
    }

    /**
     * Runs tasks after those of a higher priority, and otherwise in their order.
     *
     * @param loop the one that takes the tasks' results
     */
    Executor at(Priority priority, Executor loop) {
        return work -> {
            waiting.add(new Task(priority, numbers.getAndIncrement(), loop, work));
            if (unfinished.incrementAndGet() <= threads) {
                pool.execute(this::runNext);
            }
        };
    }

    /** For the results of tasks. While many tasks wait, only the end of a turn wakes the loop. */
    Executor resultsTo(Executor loop) {
        return result -> LazyExecutor.submit(loop, result, () -> unfinished.get() <= backlog);
    }

    private void runNext() {
        Task task = waiting.remove();
        try {
            task.work().run();
            for (int count = 1; count < TASKS_PER_TURN && claimNext(); count++) {
                task = waiting.remove();
                task.work().run();
            }
        } finally {
            task.loop().execute(this::finished);
        }
    }

    /** Counts a task as finished if there is a backlog, from which the caller must then take the next. */
    private boolean claimNext() {
        return unfinished.getAndUpdate(count -> count > backlog ? count - 1 : count) > backlog;
    }

    private void finished() {
        if (unfinished.decrementAndGet() >= threads) {
            pool.execute(this::runNext);
        }
    }
}
