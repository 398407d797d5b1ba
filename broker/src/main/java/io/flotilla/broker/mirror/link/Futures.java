package io.flotilla.broker.mirror.link;

import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Route;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Combines futures that all complete on one loop. */
final class Futures {
    private Futures() {}

    static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    /** Starts a step for every item at once, and returns the results in order. */
    static <T, R> CompletableFuture<List<R>> each(Collection<T> items, Function<T, CompletableFuture<R>> step) {
        List<CompletableFuture<R>> started = items.stream().map(step).toList();
        return CompletableFuture.allOf(started.toArray(CompletableFuture[]::new))
                .thenApply(all -> started.stream().map(CompletableFuture::join).toList());
    }

    /** Runs a step for at most {@code size} items at a time, one step after the other. */
    static <T> CompletableFuture<Void> inChunks(List<T> items, int size, Function<List<T>, CompletableFuture<?>> step) {
        CompletableFuture<Void> last = done();
        for (int from = 0; from < items.size(); from += size) {
            List<T> chunk = items.subList(from, Math.min(from + size, items.size()));
            last = last.thenCompose(nothing -> step.apply(chunk).thenRun(() -> {}));
        }
        return last;
    }

    /** Returns a sentence for the operator about a failure. */
    static String explain(Throwable failure) {
        return Route.cause(failure) instanceof ApiException known
                ? String.valueOf(known.getMessage())
                : SourceException.of(failure).getMessage();
    }
}
