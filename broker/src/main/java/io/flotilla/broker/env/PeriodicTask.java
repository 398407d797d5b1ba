package io.flotilla.broker.env;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task on an event loop again and again, until stopped. Runs never overlap. A run that fails does not end the series:
 * the failure goes to the loop's handler of uncaught exceptions, and the next run follows after the usual delay.
 * {@link #start} and {@link #stop} may be called from any thread.
 */
@NullMarked
public final class PeriodicTask {
    private final EventLoop loop;
    private final long delayMs;
    private final Supplier<CompletionStage<Long>> task;
    private volatile boolean stopped;

    private PeriodicTask(EventLoop loop, long delayMs, Supplier<CompletionStage<Long>> task) {
        this.loop = loop;
        this.delayMs = delayMs;
        this.task = task;
    }

    /** A task that finishes when it returns; {@code delayMs} pass between two runs. */
    public static PeriodicTask every(EventLoop loop, long delayMs, Runnable task) {
        CompletionStage<Long> done = CompletableFuture.completedFuture(delayMs);
        return new PeriodicTask(loop, delayMs, () -> {
            task.run();
            return done;
        });
    }

    /** A task that finishes when its result completes, on any thread; {@code delayMs} pass from then to the next run. */
    public static PeriodicTask everyAsync(EventLoop loop, long delayMs, Supplier<CompletionStage<?>> task) {
        return new PeriodicTask(loop, delayMs, () -> task.get().thenApply(result -> delayMs));
    }

    /**
     * A task whose result is the delay before its next run, in milliseconds. {@code delayMs} applies before the first run and
     * after a failure.
     */
    public static PeriodicTask adaptive(EventLoop loop, long delayMs, Supplier<CompletionStage<Long>> task) {
        return new PeriodicTask(loop, delayMs, task);
    }

    /** Schedules the first run after the usual delay. Call once. */
    public void start() {
        start(delayMs);
    }

    /** Schedules the first run after the given milliseconds. Call once. */
    public void start(long firstDelayMs) {
        schedule(firstDelayMs);
    }

    /** Prevents further runs. A run in progress continues. */
    public void stop() {
        stopped = true;
    }

    private void schedule(long afterMs) {
        if (!stopped) {
            loop.schedule(this::run, afterMs);
        }
    }

    private void run() {
        if (stopped) {
            return;
        }
        CompletionStage<Long> result;
        try {
            result = task.get();
        } catch (RuntimeException e) {
            schedule(delayMs);
            throw e;
        }
        result.whenComplete(this::finished);
    }

    private void finished(@Nullable Long nextDelayMs, @Nullable Throwable failure) {
        schedule(nextDelayMs == null ? delayMs : nextDelayMs);
        if (failure != null) {
            loop.execute(() -> {
                throw new IllegalStateException("A periodic task failed", failure);
            });
        }
    }
}
