package io.flotilla.broker.internaltopic;

import io.flotilla.broker.memory.Lease;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Makes requests that copy much stored state take turns. A listing or a description is small, but its response grows with the state, and
 * no pool counts it until it is encoded. Thread-safe.
 */
@NullMarked
final class StateCopies {
    /** Running requests may cover the heap divided by this, plus one more request. A copy is far smaller than the state that it covers. */
    private static final int HEAP_PER_BUDGET = 8;

    private final MemoryPool covered;

    StateCopies(long heapBytes, LongSupplier nanoTime) {
        this.covered = MemoryPool.standalone(Pool.RESPONSES, heapBytes / HEAP_PER_BUDGET, nanoTime);
    }

    /**
     * Runs a request at once, or on {@code executor} after earlier ones. The turn lasts until the result's direct dependents have run.
     *
     * @param stateBytes the heap of all state that the request may copy
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The result gets any failure.
    <R> CompletableFuture<R> run(long stateBytes, Executor executor, Supplier<CompletableFuture<R>> request) {
        CompletableFuture<Lease> turn = covered.acquire(stateBytes);
        CompletableFuture<R> response = turn.isDone()
                ? turn.thenCompose(lease -> request.get())
                : turn.thenComposeAsync(lease -> request.get(), executor);
        CompletableFuture<R> result = new CompletableFuture<>();
        response.whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(failure);
            }
            turn.thenAccept(Lease::close);
        });
        return result;
    }
}
