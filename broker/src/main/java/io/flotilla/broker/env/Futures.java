package io.flotilla.broker.env;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Combines futures, continues them on event loops, and unwraps their failures. Any thread may call it. */
@NullMarked
public final class Futures {
    private static final int SLICE_ITEMS = 1_000;

    private Futures() {}

    public static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    /** Returns the failure without the {@link CompletionException} in which chained futures wrap it. */
    public static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    /** Waits for all futures, and then completes with their results in order, or fails if one has failed. */
    public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** Asks for each item at once and completes with the answers in the items' order, when the last is there. */
    public static <A, T> CompletableFuture<List<T>> gather(Collection<A> items, Function<A, CompletableFuture<T>> ask) {
        List<CompletableFuture<T>> answers = new ArrayList<>(items.size());
        items.forEach(item -> answers.add(ask.apply(item)));
        return all(answers);
    }

    /**
     * Like {@link #gather}, for a list whose length the client chooses. Asks for a slice at a time and continues on {@code loop}, so
     * that the loops that answer never have more than a slice ahead of their other work.
     */
    public static <A, T> CompletableFuture<List<T>> gatherInSlices(
            Executor loop, List<A> items, Function<A, CompletableFuture<T>> ask) {
        return gatherInSlices(loop, items, SLICE_ITEMS, ask);
    }

    /** Like the shorter form, with slices of {@code size} items. */
    public static <A, T> CompletableFuture<List<T>> gatherInSlices(
            Executor loop, List<A> items, int size, Function<A, CompletableFuture<T>> ask) {
        if (items.size() <= size) {
            return gather(items, ask);
        }
        CompletableFuture<List<T>> all = CompletableFuture.completedFuture(new ArrayList<>(items.size()));
        for (int from = 0; from < items.size(); from += size) {
            List<A> slice = items.subList(from, Math.min(items.size(), from + size));
            all = all.thenComposeAsync(
                    answers -> gather(slice, ask).thenApplyAsync(more -> append(answers, more), loop), loop);
        }
        return all;
    }

    private static <T> List<T> append(List<T> answers, List<T> more) {
        answers.addAll(more);
        return answers;
    }

    /** Runs a step for at most {@code size} items at a time, one step after the other. */
    public static <T> CompletableFuture<Void> inChunks(
            List<T> items, int size, Function<List<T>, CompletableFuture<?>> step) {
        CompletableFuture<Void> last = done();
        for (int from = 0; from < items.size(); from += size) {
            List<T> chunk = items.subList(from, Math.min(from + size, items.size()));
            last = last.thenCompose(nothing -> step.apply(chunk).thenRun(() -> {}));
        }
        return last;
    }

    /** Completes with the fallback if the future fails or takes longer than {@code timeoutMs}. The timer runs on {@code loop}. */
    public static <T> CompletableFuture<T> orElse(
            CompletableFuture<T> future, T fallback, EventLoop loop, long timeoutMs) {
        CompletableFuture<T> bounded = future.exceptionally(failure -> fallback);
        EventLoop.Timer timer = loop.schedule(() -> bounded.complete(fallback), timeoutMs);
        return bounded.whenComplete((result, failure) -> timer.cancel());
    }

    /** Continues after a future that never fails. */
    public static <T> void then(CompletionStage<T> future, EventLoop loop, Consumer<T> next) {
        then(future, loop, next, failure -> {
            throw new CompletionException(failure);
        });
    }

    /** Continues in a task of its own, where an exception reaches the loop's handler instead of vanishing. */
    public static <T> void then(
            CompletionStage<T> future, EventLoop loop, Consumer<T> next, Consumer<Throwable> onFailure) {
        future.whenComplete((result, failure) -> loop.execute(() -> {
            if (failure == null) {
                next.accept(result);
            } else {
                onFailure.accept(cause(failure));
            }
        }));
    }
}
