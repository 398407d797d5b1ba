package io.flotilla.broker.replica;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** What requests about many partitions share: each partition is asked on its own loop. */
public final class PartitionCalls {
    private PartitionCalls() {}

    /** Asks on the replica's loop: at once where that is the caller's. */
    public static <T> CompletableFuture<T> ask(Replica replica, Supplier<CompletableFuture<T>> question) {
        if (replica.loop().inEventLoop()) {
            return question.get();
        }
        return CompletableFuture.supplyAsync(question, replica.loop()).thenCompose(Function.identity());
    }
}
