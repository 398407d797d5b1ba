package io.flotilla.broker.telemetry;

import io.flotilla.broker.env.FairWorkers;
import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.frame.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs a request's work off the event loops. */
final class WorkerTasks {
    private WorkerTasks() {}

    /** If too much work waits, the result fails with an error after which clients try again later. */
    static <T> CompletableFuture<T> take(FairWorkers workers, String owner, Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        return result.completeAsync(
                work,
                task -> workers.execute(
                        owner,
                        task,
                        () -> result.completeExceptionally(new ApiException(
                                ErrorCode.THROTTLING_QUOTA_EXCEEDED, "Too many requests wait for this broker"))));
    }
}
