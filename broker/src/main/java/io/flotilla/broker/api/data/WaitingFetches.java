package io.flotilla.broker.api.data;

import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.request.FetchMemory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps fetches that wait for records within their pool. A fetch that does not fit reads only once. If it finds nothing, its encoded
 * response waits instead, which takes no heap and keeps the consumer from spinning. Thread-safe.
 */
@NullMarked
public final class WaitingFetches {
    /** The heap of one element in a decoded request's lists. */
    public static final int ELEMENT_BYTES = 64;

    /** A fetch that does not wait for records still takes heap while it reads from disk or asks a quorum. */
    static final int MAX_RUNNING_PAST_LIMIT = 4;

    private static final int FETCH_BYTES = 1_000;
    private static final int PARTITION_BYTES = 400;

    /** Fetches up to this estimate may use the pool's reserve, so that a few large ones do not displace all others. */
    private static final int SMALL_BYTES = 16 << 10;

    private final MemoryPool pool;
    private final AtomicInteger runningPastLimit = new AtomicInteger();

    public WaitingFetches(MemoryPool pool) {
        this.pool = pool;
    }

    /** Estimates the heap of a running fetch whose decoded request takes {@code requestBytes}. */
    public static long heapBytes(int partitions, long requestBytes) {
        return FETCH_BYTES + (long) PARTITION_BYTES * partitions + requestBytes;
    }

    /** Returns whether a fetch of this size cannot even read once now. */
    boolean mustThrottle(long bytes) {
        return bytes > SMALL_BYTES && runningPastLimit.get() >= MAX_RUNNING_PAST_LIMIT && !pool.hasCapacity(bytes);
    }

    /**
     * Runs a fetch.
     *
     * @param fetch gets the milliseconds that it may wait
     * @param isEmpty whether a response tells the consumer nothing
     */
    public <R> CompletableFuture<R> run(
            FetchMemory memory,
            long bytes,
            int maxWaitMs,
            IntFunction<CompletableFuture<R>> fetch,
            Predicate<R> isEmpty) {
        if (bytes <= SMALL_BYTES ? pool.hasCapacity(bytes) : pool.hasSpareCapacity(bytes)) {
            return pool.hold(bytes, fetch.apply(maxWaitMs));
        }
        pool.refuse();
        CompletableFuture<R> read = pool.hold(bytes, fetch.apply(0));
        runningPastLimit.incrementAndGet();
        return read.whenComplete((response, failure) -> {
            runningPastLimit.decrementAndGet();
            if (maxWaitMs > 0 && (failure != null || isEmpty.test(response))) {
                memory.delayResponse(maxWaitMs);
            }
        });
    }
}
