package io.flotilla.broker.coordinator;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Commands a machine gives itself for later. Used on the partition's loop, except {@link #execute}. A timer runs like any other command, and
 * never after it was cancelled or replaced, nor after the machine ended.
 */
public interface Timers {
    /**
     * Runs the command after the delay, in milliseconds; replaces the timer that has an equal key.
     *
     * @param command its response is dropped; its records and deliveries are not
     */
    void schedule(Object key, long delayMs, Supplier<? extends Outcome<?>> command);

    /** Runs the command soon, unless the machine has ended. Any thread: this is how results from outside reach a machine. */
    void execute(Supplier<? extends Outcome<?>> command);

    /** Calls the timer off if there is one. */
    void cancel(Object key);

    /** Runs the command once, when the work has ended in any way, or after so many milliseconds. */
    @SuppressWarnings("FutureReturnValueIgnored") // The callbacks cannot fail.
    default void whenDone(CompletableFuture<?> work, long timeoutMs, Supplier<? extends Outcome<?>> command) {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        schedule(over, timeoutMs, () -> Outcome.read(over.complete(true)));
        work.whenComplete((result, failure) -> over.complete(true));
        over.thenRun(() -> execute(() -> {
            cancel(over);
            return command.get();
        }));
    }
}
