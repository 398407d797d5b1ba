package io.flotilla.broker.authn;

import io.flotilla.broker.env.FairWorkers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs the key derivations and signature checks of logins off the event loops. Anyone can cause this work, so it gets only a few of the
 * blocking threads and a bounded queue, which client addresses share fairly. Thread-safe.
 */
final class LoginWorkers {
    static final int MAX_TASKS = 512;
    private static final SaslStep BUSY = new SaslStep.Unavailable("too many logins wait for this broker");

    private final FairWorkers workers;

    LoginWorkers(Executor blocking, int threads) {
        this.workers = new FairWorkers(blocking, threads, MAX_TASKS);
    }

    /** Runs a check on another thread. The login is unavailable if the queue has no room for its address. */
    CompletableFuture<SaslStep> submit(String address, Supplier<SaslStep> check) {
        CompletableFuture<SaslStep> step = new CompletableFuture<>();
        return step.completeAsync(check, task -> workers.execute(address, task, () -> step.complete(BUSY)));
    }
}
