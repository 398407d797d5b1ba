package io.flotilla.broker.request;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Limits the heap of one response that lists the offsets of many groups. The last answer may exceed the limit, so a client that retries
 * the refused groups always makes progress. Thread-safe.
 */
@NullMarked
public final class AnswerLimit {
    /** One partition of a response. Its text belongs to the stored state. */
    public static final int PARTITION_BYTES = 56;

    private final AtomicLong leftBytes;

    public AnswerLimit(long bytes) {
        this.leftBytes = new AtomicLong(bytes);
    }

    /** Completes with the answer, or with the refusal once earlier answers have reached the limit. */
    public <R> CompletableFuture<R> ask(
            Supplier<CompletableFuture<R>> answer, ToLongFunction<R> partitions, Supplier<R> refusal) {
        if (leftBytes.get() <= 0) {
            return CompletableFuture.completedFuture(refusal.get());
        }
        return answer.get()
                .thenApply(found -> leftBytes.getAndAdd(-PARTITION_BYTES * partitions.applyAsLong(found)) > 0
                        ? found
                        : refusal.get());
    }
}
