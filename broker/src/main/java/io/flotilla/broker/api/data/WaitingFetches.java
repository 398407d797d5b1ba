package io.flotilla.broker.api.data;

import io.flotilla.broker.heap.HeapBudget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Limits the heap of fetches that wait for records. Without room a fetch ends early, and its consumer sends the next. Thread-safe. */
@NullMarked
public final class WaitingFetches {
    /** Just long enough to keep an idle consumer from spinning. */
    static final int SHORT_WAIT_MS = 50;

    private static final int FETCH_BYTES = 1_000;
    private static final int PARTITION_BYTES = 400;

    /** Fetches up to this estimate may use the budget's reserve, so that a few large ones do not cut short all others. */
    private static final int SMALL_BYTES = 16 << 10;

    /** A fetch that does not wait for records still takes heap while it reads from disk or asks a quorum. */
    static final int MAX_RUNNING_WITHOUT_ROOM = 4;

    private final HeapBudget heap;
    private final AtomicInteger runningWithoutRoom = new AtomicInteger();

    public WaitingFetches(HeapBudget heap) {
        this.heap = heap;
    }

    /**
     * Runs a fetch.
     *
     * @param otherBytes the heap that its request takes beside the partitions
     * @param fetch gets the milliseconds that it may wait, at most {@code maxWaitMs}
     */
    public <R> CompletableFuture<R> run(
            int partitions, long otherBytes, int maxWaitMs, IntFunction<CompletableFuture<R>> fetch) {
        long bytes = estimate(partitions, otherBytes);
        return heap.hold(bytes, fetch.apply(allowedWaitMs(bytes, maxWaitMs)));
    }

    /** Like {@link #run}, but returns null instead of starting a large fetch while too many run without room. */
    @SuppressWarnings("FutureReturnValueIgnored") // The caller handles the fetch's failure.
    <R> @Nullable CompletableFuture<R> tryRun(
            int partitions, long otherBytes, int maxWaitMs, IntFunction<CompletableFuture<R>> fetch) {
        long bytes = estimate(partitions, otherBytes);
        if (bytes <= SMALL_BYTES || heap.hasRoom(bytes, false)) {
            return run(partitions, otherBytes, maxWaitMs, fetch);
        }
        if (runningWithoutRoom.get() >= MAX_RUNNING_WITHOUT_ROOM) {
            heap.reportRefusal();
            return null;
        }
        CompletableFuture<R> running = run(partitions, otherBytes, maxWaitMs, fetch);
        runningWithoutRoom.incrementAndGet();
        running.whenComplete((result, failure) -> runningWithoutRoom.decrementAndGet());
        return running;
    }

    private static long estimate(int partitions, long otherBytes) {
        return FETCH_BYTES + (long) PARTITION_BYTES * partitions + otherBytes;
    }

    private int allowedWaitMs(long bytes, int maxWaitMs) {
        boolean small = bytes <= SMALL_BYTES;
        if (maxWaitMs <= 0 || heap.hasRoom(bytes, !small)) {
            return maxWaitMs;
        }
        heap.reportRefusal();
        // Even short waits pile up when one turn of the loop reads from hundreds of connections.
        return small || heap.hasRoom(bytes, false) ? Math.min(maxWaitMs, SHORT_WAIT_MS) : 0;
    }
}
