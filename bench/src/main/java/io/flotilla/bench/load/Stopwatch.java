package io.flotilla.bench.load;

import org.jspecify.annotations.NullMarked;

/** Measures the time since its creation. */
@NullMarked
final class Stopwatch {
    private final long startNanos = System.nanoTime();

    double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
