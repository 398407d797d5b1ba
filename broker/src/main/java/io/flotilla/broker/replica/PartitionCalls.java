package io.flotilla.broker.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** What requests about many partitions share: each partition is asked on its own loop, and all answers are gathered. */
public final class PartitionCalls {
    private static final int SLICE_ITEMS = 1_000;

    private PartitionCalls() {}

    /** Asks for each item at once and completes with the answers in the items' order, when the last is there. */
    public static <A, T> CompletableFuture<List<T>> gather(List<A> items, Function<A, CompletableFuture<T>> ask) {
        List<CompletableFuture<T>> answers = new ArrayList<>(items.size());
        items.forEach(item -> answers.add(ask.apply(item)));
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(all -> answers.stream().map(CompletableFuture::join).toList());
    }

    /**
     * Like {@link #gather}, for a list whose length the client chooses. Asks for a slice at a time and continues on {@code loop}, so
     * that the loops that answer never have more than a slice ahead of their other work.
     */
    public static <A, T> CompletableFuture<List<T>> gatherInSlices(
            Executor loop, List<A> items, Function<A, CompletableFuture<T>> ask) {
        if (items.size() <= SLICE_ITEMS) {
            return gather(items, ask);
        }
        CompletableFuture<List<T>> all = CompletableFuture.completedFuture(new ArrayList<>(items.size()));
        for (int from = 0; from < items.size(); from += SLICE_ITEMS) {
            List<A> slice = items.subList(from, Math.min(items.size(), from + SLICE_ITEMS));
            all = all.thenComposeAsync(
                    answers -> gather(slice, ask).thenApplyAsync(more -> append(answers, more), loop), loop);
        }
        return all;
    }

    private static <T> List<T> append(List<T> answers, List<T> more) {
        answers.addAll(more);
        return answers;
    }

    /** Asks on the replica's loop: at once where that is the caller's. */
    public static <T> CompletableFuture<T> ask(Replica replica, Supplier<CompletableFuture<T>> question) {
        if (replica.loop().inEventLoop()) {
            return question.get();
        }
        return CompletableFuture.supplyAsync(question, replica.loop()).thenCompose(Function.identity());
    }
}
