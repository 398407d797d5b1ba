package io.flotilla.registry.validation;

import io.flotilla.broker.env.Clock;
import io.flotilla.registry.state.RegistryState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The registry's state with its age, so that a broker that lost the registry stops relying on it. Thread-safe. */
public final class RecentState {
    /** Outlasts an election, and bounds how long a deleted version can pass. */
    static final long MAX_AGE_MS = 10_000;

    /** A state with every change that was committed before {@code asOfNanos}. */
    record Snapshot(RegistryState state, long asOfNanos) {}

    private final Supplier<CompletableFuture<RegistryState>> read;
    private final Clock clock;
    private final AtomicReference<@Nullable Snapshot> newest = new AtomicReference<>();

    /** Takes a function that returns a state with every change that was committed before its call. */
    public RecentState(Supplier<CompletableFuture<RegistryState>> read, Clock clock) {
        this.read = read;
        this.clock = clock;
    }

    /** Reads the state; call it well within {@link #MAX_AGE_MS}, or producers have to wait for it. */
    public CompletableFuture<RegistryState> refresh() {
        long start = clock.nanoTime();
        return read.get().thenApply(state -> {
            newest.updateAndGet(
                    known -> known != null && known.asOfNanos() - start > 0 ? known : new Snapshot(state, start));
            return state;
        });
    }

    /** Null if there is none, or it is too old at this time. */
    @Nullable
    Snapshot at(long nowNanos) {
        Snapshot known = newest.get();
        return known == null || nowNanos - known.asOfNanos() > TimeUnit.MILLISECONDS.toNanos(MAX_AGE_MS) ? null : known;
    }

    /** Returns a state with every change that was committed before a time in the past. */
    CompletableFuture<RegistryState> since(long nanos) {
        Snapshot known = at(clock.nanoTime());
        return known != null && known.asOfNanos() - nanos > 0
                ? CompletableFuture.completedFuture(known.state())
                : refresh();
    }
}
