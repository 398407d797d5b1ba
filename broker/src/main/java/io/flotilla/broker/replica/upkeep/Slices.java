package io.flotilla.broker.replica.upkeep;

import io.flotilla.broker.env.EventLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Visits many things on their event loops, a few per task, so that the loops serve their sockets in between. */
public final class Slices {
    static final int ITEMS_PER_TASK = 256;

    private Slices() {}

    /**
     * Visits the items in order, and then runs {@code then}. The first slice runs at once. A visit that throws does not prevent the others;
     * its exception goes to the loop. On the loop.
     */
    public static <T> void forEach(EventLoop loop, List<T> items, Consumer<T> visit, Runnable then) {
        Predicate<T> onlyStep = item -> {
            visit.accept(item);
            return false;
        };
        forEachInSteps(loop, items, onlyStep, then);
    }

    /**
     * Like {@link #forEach}, for visits that may be long. A step that returns true ends the task, and the next task repeats the step for the
     * same item.
     */
    public static <T> void forEachInSteps(EventLoop loop, List<T> items, Predicate<T> step, Runnable then) {
        visitFrom(0, loop, items, step, then);
    }

    private static <T> void visitFrom(int first, EventLoop loop, List<T> items, Predicate<T> step, Runnable then) {
        int end = Math.min(items.size(), first + ITEMS_PER_TASK);
        int next = first;
        try {
            while (next < end) {
                if (step.test(items.get(next++))) {
                    next--;
                    break;
                }
            }
        } finally {
            int rest = next;
            if (rest < items.size()) {
                loop.execute(() -> visitFrom(rest, loop, items, step, then));
            } else {
                then.run();
            }
        }
    }

    /**
     * Asks each item a question on its own loop. Any thread.
     *
     * @return the answers that are not null; completes on any of the loops, and fails if a question throws
     */
    public static <T, R> CompletableFuture<List<R>> collect(
            Collection<T> items, Function<T, EventLoop> loopOf, Function<T, @Nullable R> question) {
        Map<EventLoop, List<T>> byLoop = new LinkedHashMap<>();
        items.forEach(item -> byLoop.computeIfAbsent(loopOf.apply(item), loop -> new ArrayList<>())
                .add(item));
        CompletableFuture<List<R>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (Map.Entry<EventLoop, List<T>> share : byLoop.entrySet()) {
            all = all.thenCombine(collectOn(share.getKey(), share.getValue(), question), (known, more) -> {
                known.addAll(more);
                return known;
            });
        }
        return all;
    }

    private static <T, R> CompletableFuture<List<R>> collectOn(
            EventLoop loop, List<T> items, Function<T, @Nullable R> question) {
        CompletableFuture<List<R>> done = new CompletableFuture<>();
        List<R> answers = new ArrayList<>();
        Consumer<T> ask = item -> {
            try {
                R answer = question.apply(item);
                if (answer != null) {
                    answers.add(answer);
                }
            } catch (RuntimeException e) {
                done.completeExceptionally(e);
            }
        };
        loop.execute(() -> forEach(loop, items, ask, () -> done.complete(answers)));
        return done;
    }
}
