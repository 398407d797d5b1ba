package io.flotilla.testkit.internal;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Bounded waits. Each throws {@link IllegalStateException} when its time is over; {@code what} completes "Waited for". */
public final class Waits {
    private static final long TIMEOUT_SECONDS = 60;
    private static final long POLL_MS = 2;

    private Waits() {}

    /** Polls until a condition holds. An interrupt ends the wait too. */
    public static void until(Supplier<String> what, BooleanSupplier condition) {
        forValue(what, () -> Optional.of(condition.getAsBoolean()).filter(holds -> holds));
    }

    /** Polls until there is a value. An interrupt ends the wait too. */
    public static <T> T forValue(Supplier<String> what, Supplier<Optional<T>> poll) {
        long deadline = deadline();
        for (Optional<T> value = poll.get(); ; value = poll.get()) {
            if (value.isPresent()) {
                return value.get();
            }
            if (System.nanoTime() - deadline > 0) {
                throw timedOut(what.get());
            }
            try {
                Thread.sleep(POLL_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("Interrupted while waiting for " + what.get(), e);
            }
        }
    }

    /** Waits for a future, even through interrupts: a test that timed out must still release its brokers. */
    static void uninterruptibly(String what, CompletableFuture<?> future) {
        long deadline = deadline();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    future.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                    return;
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("Failed while waiting for " + what, e.getCause());
        } catch (TimeoutException e) {
            throw timedOut(what);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static long deadline() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    }

    private static IllegalStateException timedOut(String what) {
        return new IllegalStateException("Waited " + TIMEOUT_SECONDS + " s for " + what);
    }
}
