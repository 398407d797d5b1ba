package io.flotilla.broker.share;

import io.flotilla.broker.env.EventLoop;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Continues after a future in a task of its own, where an exception reaches the loop's handler instead of vanishing. */
final class Futures {
    private Futures() {}

    /** Continues after a future that never fails. */
    static <T> void then(CompletionStage<T> future, EventLoop loop, Consumer<T> next) {
        then(future, loop, next, failure -> {
            throw new CompletionException(failure);
        });
    }

    static <T> void then(CompletionStage<T> future, EventLoop loop, Consumer<T> next, Consumer<Throwable> onFailure) {
        future.whenComplete((result, failure) -> loop.execute(() -> {
            if (failure == null) {
                next.accept(result);
            } else {
                onFailure.accept(
                        failure instanceof CompletionException && failure.getCause() != null
                                ? failure.getCause()
                                : failure);
            }
        }));
    }
}
