package io.flotilla.bench.load.clients;

import org.jspecify.annotations.NullMarked;

/** Measures the time since its creation. */
@NullMarked
public final class Stopwatch {
    private final long startNanos = System.nanoTime();

    public double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
