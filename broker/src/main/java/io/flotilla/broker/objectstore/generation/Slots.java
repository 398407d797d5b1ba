package io.flotilla.broker.objectstore.generation;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Lets a limited number of asynchronous tasks run at a time, in the order of their arrival. Thread-safe. */
public final class Slots {
    private final int limit;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    /** The tasks that run or wait. */
    private final AtomicInteger tasks = new AtomicInteger();

    public Slots(int limit) {
        this.limit = limit;
    }

    /** Starts a task on an executor once a slot is free. The task holds the slot until its result completes. */
    public <T> CompletableFuture<T> run(Executor executor, Supplier<CompletableFuture<T>> task) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<T> result = turn.thenComposeAsync(nothing -> task.get(), executor)
                .whenComplete((value, failure) -> {
                    if (tasks.getAndDecrement() > limit) {
                        waiting.remove().run();
                    }
                });
        waiting.add(() -> turn.complete(null));
        if (tasks.incrementAndGet() <= limit) {
            waiting.remove().run();
        }
        return result;
    }

    public int running() {
        return Math.min(limit, tasks.get());
    }
}
