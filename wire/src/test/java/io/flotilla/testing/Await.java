package io.flotilla.testing;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for what other threads bring about. */
public final class Await {
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private Await() {}

    /** Returns as soon as the condition holds; fails, naming it, when that takes too long. */
    public static void until(String what, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            long waited = System.nanoTime() - start;
            if (waited > LIMIT_NANOS) {
                throw new AssertionError("did not happen in time: " + what);
            }
            // The pause grows, because a condition that runs a command would otherwise occupy a core.
            LockSupport.parkNanos(Math.min(MIN_PAUSE_NANOS + waited / 10, MAX_PAUSE_NANOS));
        }
    }
}
