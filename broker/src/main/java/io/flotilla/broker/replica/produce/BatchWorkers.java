package io.flotilla.broker.replica.produce;

import io.flotilla.broker.env.Scheduler;
import io.flotilla.log.concurrent.LimitedExecutor;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The threads that recompress batches and validate costly ones. Topics take turns, and no topic gets all threads. The batches belong to
 * unanswered requests, so the limits on requests bound the queues. Thread-safe.
 */
@NullMarked
public final class BatchWorkers {
    /** Exists while it has tasks that wait or run. */
    private record Lane(Executor executor, int tasks) {
        @Nullable
        Lane plus(int change) {
            return tasks + change == 0 ? null : new Lane(executor, tasks + change);
        }
    }

    private final Executor pool;
    private final int threadsPerTopic;
    private final Map<UUID, Lane> lanes = new ConcurrentHashMap<>();

    /** Leaves half of the processors to the event loops. */
    public BatchWorkers(Scheduler scheduler) {
        this.threadsPerTopic = Math.max(1, scheduler.processorCount() / 2);
        this.pool = scheduler.sharedPool("batches", threadsPerTopic + 1);
    }

    public void execute(UUID topicId, Runnable task) {
        Lane lane = lanes.compute(
                topicId,
                (id, known) -> known == null ? new Lane(new LimitedExecutor(pool, threadsPerTopic), 1) : known.plus(1));
        lane.executor().execute(() -> {
            try {
                task.run();
            } finally {
                lanes.computeIfPresent(topicId, (id, known) -> known.plus(-1));
            }
        });
    }
}
