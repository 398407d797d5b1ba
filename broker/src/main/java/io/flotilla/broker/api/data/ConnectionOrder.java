package io.flotilla.broker.api.data;

import io.flotilla.broker.request.RequestContext;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Keeps each connection's batches in order while workers validate some of them. Thread-safe; call on the request's loop. */
@NullMarked
final class ConnectionOrder {
    /** By connection id, the end of its last step. Has an entry only while a step waits or runs. */
    private final Map<Long, CompletableFuture<Boolean>> lastSteps = new ConcurrentHashMap<>();

    /** Whether the connection's next batch must go through {@link #add}. */
    boolean hasWaiting(RequestContext context) {
        return !lastSteps.isEmpty() && lastSteps.containsKey(context.connectionId());
    }

    /** Runs the step on the request's loop, once the result is there and the connection's earlier steps have run. */
    @SuppressWarnings("FutureReturnValueIgnored") // the step handles both outcomes
    <T> void add(RequestContext context, CompletableFuture<T> result, BiConsumer<T, @Nullable Throwable> step) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        CompletableFuture<Boolean> previous = lastSteps.put(context.connectionId(), done);
        (previous == null ? result : previous.thenCompose(ran -> result))
                .whenCompleteAsync(
                        (value, failure) -> {
                            try {
                                step.accept(value, failure);
                            } finally {
                                lastSteps.remove(context.connectionId(), done);
                                done.complete(true);
                            }
                        },
                        context.loop());
    }
}
