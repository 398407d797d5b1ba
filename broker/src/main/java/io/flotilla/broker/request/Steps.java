package io.flotilla.broker.request;

import java.util.concurrent.CompletableFuture;

/**
 * Steps towards an answer that are taken after its handler has returned: on a loop, or when something else completes. Whoever completes an
 * answer's future by hand takes them here.
 */
public final class Steps {
    private Steps() {}

    /** Takes a step; what it throws is the answer, as loops and futures would swallow it and nobody would ever be answered. */
    public static void take(CompletableFuture<?> answer, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            answer.completeExceptionally(e);
        }
    }
}
