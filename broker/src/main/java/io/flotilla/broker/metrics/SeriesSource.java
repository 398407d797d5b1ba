package io.flotilla.broker.metrics;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Supplies series that come and go. All methods are called on the thread that scrapes. */
@NullMarked
public interface SeriesSource {
    /** Every family that {@link #collect} may add to. */
    List<Family> families();

    /** Starts to update values that other threads or brokers must supply. A scrape waits only briefly for the result. */
    default CompletableFuture<?> refresh() {
        return CompletableFuture.completedFuture(null);
    }

    /** Adds the current values without blocking. */
    void collect(Samples samples);
}
