package io.flotilla.broker.memory;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the bytes that one user of memory holds. It always gets its guaranteed size, and borrows up to its maximum while the other
 * pools leave that much. Thread-safe and lock-free; callers that ask at the same time may each get the same free bytes.
 */
public final class MemoryPool {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryPool.class);

    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long REFUSING_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long UNSET = -1;

    /** The reserve is the limit divided by this. */
    static final int RESERVE_DIVISOR = 5;

    private record Waiter(long bytes, CompletableFuture<Lease> lease) {}

    private final Pool id;
    private final long guaranteedBytes;
    private final long maxBytes;
    private final LongSupplier nanoTime;

    /** Shared bytes that this pool leaves free, so that others can grow while it shrinks. */
    private final long yieldedBytes;

    /** The area's shared bytes, less what each of its pools holds beyond its guaranteed size. May be negative. */
    private final AtomicLong sharedFreeBytes;

    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong refusals = new AtomicLong();
    private final AtomicLong waitedNanos = new AtomicLong();
    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

    /** Calls of {@link #grant} that are not served yet. Only the thread that raises it from zero takes waiters. */
    private final AtomicInteger pendingGrants = new AtomicInteger();

    private volatile long configuredBytes = UNSET;
    private volatile long refusedNanos;
    private volatile long loggedNanos;

    MemoryPool(
            Pool id,
            long guaranteedBytes,
            long maxBytes,
            long yieldedBytes,
            AtomicLong sharedFreeBytes,
            LongSupplier nanoTime) {
        this.id = id;
        this.guaranteedBytes = guaranteedBytes;
        this.maxBytes = maxBytes;
        this.yieldedBytes = yieldedBytes;
        this.sharedFreeBytes = sharedFreeBytes;
        this.nanoTime = nanoTime;
    }

    /** Returns a pool of a fixed size, outside any plan. */
    public static MemoryPool standalone(Pool id, long limitBytes, LongSupplier nanoTime) {
        return new MemoryPool(id, limitBytes, limitBytes, 0, new AtomicLong(), nanoTime);
    }

    public Pool id() {
        return id;
    }

    public String name() {
        return id.label();
    }

    /** Tells an operator what follows when the pool is full, and what to do. */
    public String remedy() {
        return id.remedy;
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    /** What the pool may hold whatever the others do. */
    public long guaranteedBytes() {
        long configured = configuredBytes;
        return configured == UNSET ? guaranteedBytes : configured;
    }

    /** What the pool may hold while no other borrows. */
    public long maxBytes() {
        long configured = configuredBytes;
        return configured == UNSET ? maxBytes : configured;
    }

    /** What the pool may hold now. It falls and rises with what the others borrow. */
    public long limitBytes() {
        long configured = configuredBytes;
        if (configured != UNSET) {
            return configured;
        }
        long available = sharedFreeBytes.get() + borrowed(usedBytes.get()) - yieldedBytes;
        return Math.min(maxBytes, guaranteedBytes + Math.max(0, available));
    }

    /** Returns whether an operator has set the limit. */
    public boolean isConfigured() {
        return configuredBytes != UNSET;
    }

    /** Sets an operator's limit, which holds whatever the other pools use. Null returns to the plan. */
    public void setLimit(@Nullable Long bytes) {
        configuredBytes = bytes == null ? UNSET : bytes;
        grant();
    }

    /** Returns whether so many more bytes fit. A holder may always stay as it is or shrink. */
    public boolean hasCapacity(long bytes) {
        return bytes <= 0 || bytes <= limitBytes() - usedBytes.get();
    }

    /** Returns whether so many more bytes leave a reserve free, which keeps a flood of new holders from stopping the existing ones. */
    public boolean hasSpareCapacity(long bytes) {
        return hasCapacity(bytes + limitBytes() / RESERVE_DIVISOR);
    }

    public boolean hasWaiters() {
        return !waiters.isEmpty();
    }

    public boolean isFull() {
        return !hasCapacity(1);
    }

    /** Counts bytes even past the limit, or frees them if they are negative. Allocates nothing. */
    public void add(long bytes) {
        long used = usedBytes.addAndGet(bytes);
        long borrowed = borrowed(used) - borrowed(used - bytes);
        if (borrowed != 0) {
            sharedFreeBytes.addAndGet(-borrowed);
        }
        if (bytes < 0) {
            grant();
        }
    }

    /** Takes bytes even past the limit. */
    public Lease lease(long bytes) {
        Lease lease = new Lease(this);
        lease.resize(bytes);
        return lease;
    }

    /**
     * Takes bytes as soon as any are free, in order of arrival. The last lease may exceed the limit, so no size waits for ever.
     *
     * @return completes on the thread that frees the bytes; cancelling it gives up the turn
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback cannot fail.
    public CompletableFuture<Lease> acquire(long bytes) {
        if (waiters.isEmpty() && !isFull()) {
            return CompletableFuture.completedFuture(lease(bytes));
        }
        long sinceNanos = nanoTime.getAsLong();
        Waiter waiter = new Waiter(bytes, new CompletableFuture<>());
        waiters.add(waiter);
        waiter.lease().whenComplete((lease, cancelled) -> {
            if (cancelled != null) {
                waiters.remove(waiter);
            }
            recordWait(nanoTime.getAsLong() - sinceNanos);
        });
        // Bytes that were freed meanwhile woke nobody.
        grant();
        return waiter.lease();
    }

    /** Counts bytes until some work completes, and returns that work. */
    @SuppressWarnings("FutureReturnValueIgnored") // The caller handles the work's failure.
    public <R> CompletableFuture<R> hold(long bytes, CompletableFuture<R> work) {
        if (!work.isDone()) {
            add(bytes);
            work.whenComplete((result, failure) -> add(-bytes));
        }
        return work;
    }

    /** Counts a refusal, logs it at most once in ten seconds, and returns the text for the client. */
    public String refuse() {
        String text = "The broker's memory pool " + name() + " is full, with " + (usedBytes() >> 20) + " of "
                + (limitBytes() >> 20) + " MiB. " + id.remedy;
        long nowNanos = nanoTime.getAsLong();
        refusedNanos = nowNanos;
        if (refusals.getAndIncrement() == 0 || nowNanos - loggedNanos >= LOG_INTERVAL_NANOS) {
            loggedNanos = nowNanos;
            LOG.warn("{}", text);
        }
        return text;
    }

    /** Returns whether the pool has refused anything in the last minute. */
    public boolean isRefusing() {
        return refusals.get() > 0 && nanoTime.getAsLong() - refusedNanos < REFUSING_NANOS;
    }

    public long refusals() {
        return refusals.get();
    }

    /** Counts a finished wait, for a user that keeps its own queue. */
    public void recordWait(long nanos) {
        waitedNanos.addAndGet(nanos);
    }

    /** The sum of all finished waits. */
    public long waitedNanos() {
        return waitedNanos.get();
    }

    private long borrowed(long used) {
        return Math.max(0, used - guaranteedBytes);
    }

    private void grant() {
        if (waiters.isEmpty() || pendingGrants.getAndIncrement() > 0) {
            return;
        }
        do {
            Waiter next;
            while (!isFull() && (next = waiters.poll()) != null) {
                Lease lease = lease(next.bytes());
                if (!next.lease().complete(lease)) {
                    lease.close();
                }
            }
        } while (pendingGrants.decrementAndGet() > 0);
    }
}
