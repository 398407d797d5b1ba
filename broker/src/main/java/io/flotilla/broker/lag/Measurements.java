package io.flotilla.broker.lag;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one measurement at a time on a loop, and at most one a second, however often anybody asks. */
final class Measurements {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLag.class);
    private static final long MIN_INTERVAL_NANOS = 1_000_000_000L;

    private final EventLoop loop;
    private final Clock clock;
    private final Supplier<CompletableFuture<Void>> measure;

    private CompletableFuture<Void> latest = Futures.done();
    private long startedNanos;

    Measurements(EventLoop loop, Clock clock, Supplier<CompletableFuture<Void>> measure) {
        this.loop = loop;
        this.clock = clock;
        this.measure = measure;
        this.startedNanos = clock.nanoTime() - MIN_INTERVAL_NANOS;
    }

    /** Completes when the latest measurement has ended, even if that failed. For any thread. */
    CompletableFuture<Void> refresh() {
        return Futures.done().thenComposeAsync(nothing -> measureIfDue(), loop);
    }

    private CompletableFuture<Void> measureIfDue() {
        long now = clock.nanoTime();
        if (latest.isDone() && now - startedNanos >= MIN_INTERVAL_NANOS) {
            startedNanos = now;
            latest = measure.get().exceptionally(failure -> {
                LOG.debug("Failed to measure consumer lag; the previous values stay", failure);
                return null;
            });
        }
        return latest;
    }
}
