package io.flotilla.broker.dispatch;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Limits how many large requests run at once, and starts the others in order. More may run while the heap has space. Belongs to the thread of its executor. */
@NullMarked
final class RequestSlots {
    private final int maxRunning;
    private final BooleanSupplier mayExceed;
    private final Executor executor;
    private final Queue<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();

    private int running;

    /** @param mayExceed whether one more task may start beyond {@code maxRunning}; asked whenever a task arrives, starts or ends */
    RequestSlots(int maxRunning, BooleanSupplier mayExceed, Executor executor) {
        this.maxRunning = maxRunning;
        this.mayExceed = mayExceed;
        this.executor = executor;
    }

    /** Starts the task now or later. It keeps its turn until it throws or its future completes, on any thread. */
    <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> task) {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        waiting.add(turn);
        startNext();
        return turn.thenCompose(granted -> task.get())
                .whenComplete((result, failure) -> executor.execute(this::passOn));
    }

    private void passOn() {
        running--;
        startNext();
    }

    /** Starts one task per step, so that the executor's other work goes on. */
    private void startNext() {
        if (mayStart()) {
            running++;
            waiting.remove().complete(true);
            if (mayStart()) {
                executor.execute(this::startNext);
            }
        }
    }

    private boolean mayStart() {
        return !waiting.isEmpty() && (running < maxRunning || mayExceed.getAsBoolean());
    }
}
