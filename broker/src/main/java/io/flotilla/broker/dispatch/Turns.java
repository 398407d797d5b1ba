package io.flotilla.broker.dispatch;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Limits how many asynchronous tasks run at once, and starts the others in order. Belongs to the thread of its executor. */
@NullMarked
final class Turns {
    private final Executor executor;

    /** Empty unless {@link #free} is zero. */
    private final Queue<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();

    private int free;

    Turns(int maxRunning, Executor executor) {
        this.free = maxRunning;
        this.executor = executor;
    }

    /** Starts the task now or later. It keeps its turn until it throws or its future completes, on any thread. */
    <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> task) {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        if (free > 0) {
            free--;
            turn.complete(true);
        } else {
            waiting.add(turn);
        }
        return turn.thenCompose(granted -> task.get())
                .whenComplete((result, failure) -> executor.execute(this::passOn));
    }

    private void passOn() {
        CompletableFuture<Boolean> next = waiting.poll();
        if (next == null) {
            free++;
        } else {
            next.complete(true);
        }
    }
}
