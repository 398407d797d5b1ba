package io.flotilla.broker.share;

import io.flotilla.broker.config.GroupConfig.Delivery;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.share.deadletter.DeadLetterWriter;
import io.flotilla.broker.sharestate.ShareStateStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What all share partitions of a broker use. Thread-safe.
 *
 * @param configs returns the current configuration of a group id
 * @param refreshed completes once {@code configs} has every change that was committed before the call; fails if that cannot be confirmed
 * @param blocking runs file reads
 * @param responses counts the records that partitions keep in memory for their next fetches
 */
public record ShareServices(
        ShareStateStore store,
        Function<String, Delivery> configs,
        Supplier<CompletableFuture<Void>> refreshed,
        DeadLetterWriter deadLetters,
        Clock clock,
        Executor blocking,
        MemoryPool responses,
        ShareMetrics metrics,
        LogThrottle logThrottle) {}
