package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Does again, after a pause, what may succeed later. */
public final class Retry {
    private Retry() {}

    /**
     * Does something until it succeeds.
     *
     * @param again asked after each failure whether to do it again; fails with that if not, or with what this throws
     */
    public static <T> CompletableFuture<T> run(
            EventLoop loop, long pauseMs, Supplier<CompletableFuture<T>> attempt, Predicate<Throwable> again) {
        return attempt.get().exceptionallyCompose(failure -> {
            if (!again.test(failure)) {
                return CompletableFuture.failedFuture(failure);
            }
            return loop.delay(pauseMs).thenCompose(nothing -> run(loop, pauseMs, attempt, again));
        });
    }
}
