package io.flotilla.broker.coordinator;

import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.frame.ErrorCode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Decides who may add stored state to a pool. Below the limit, everybody may. Above it lies a reserve, which closes to the largest
 * holders first: new ids may use up to half of it, and existing ids all of it. An id that only returns to an earlier size has a second
 * reserve, in the heap's headroom.
 *
 * <p>State that is already stored loads past the limit, while the heap has {@linkplain #loadableBytes capacity}.
 *
 * <p>Sizes are bytes. Thread-safe; callers that ask at the same time may each get the same capacity.
 */
@NullMarked
public final class StateMemory {
    /** Beyond this, each principal's further ids count under one pattern. */
    private static final int MAX_HOLDERS = 4_096;

    /** The reserve is at least this part of the heap, so that a low limit does not stop existing ids. */
    private static final int HEAP_PER_RESERVE = 32;

    /** What one holder has. */
    public record Usage(Holder holder, long bytes) {}

    private final MemoryPool pool;
    private final long minReserveBytes;
    private final LongSupplier unusedHeapBytes;

    // Neither map has an entry of 0 bytes.
    private final Map<Holder, Usage> holders = new ConcurrentHashMap<>();
    private final Map<Principal, Long> principals = new ConcurrentHashMap<>();

    /** The lowest use since it was last below the limit, or since state was loaded. The reserve starts here if the limit is lower. */
    private final AtomicLong admittedBytes = new AtomicLong();

    /** What {@link #holdRequest} has added to the pool. */
    private final AtomicLong requestBytes = new AtomicLong();

    private volatile long lastRefusedBytes;

    public StateMemory(MemoryPlan plan, Pool pool) {
        this(plan.pool(pool), plan.sizeBytes(Pool.Area.HEAP), plan::unusedHeapBytes);
    }

    /** For a pool outside any plan, into which all stored state loads. */
    public StateMemory(MemoryPool pool, long heapBytes) {
        this(pool, heapBytes, () -> Long.MAX_VALUE);
    }

    private StateMemory(MemoryPool pool, long heapBytes, LongSupplier unusedHeapBytes) {
        this.pool = pool;
        this.unusedHeapBytes = unusedHeapBytes;
        this.minReserveBytes = heapBytes / HEAP_PER_RESERVE;
    }

    public MemoryPool pool() {
        return pool;
    }

    public long usedBytes() {
        return pool.usedBytes();
    }

    /** Returns the use at which refusals start. */
    public long limitBytes() {
        return Math.max(pool.guaranteedBytes(), pool.limitBytes() - reserveBytes());
    }

    /** Returns whether the limit is reached, or would still stop what was recently refused. */
    public boolean isFull() {
        long growth = pool.isRefusing() ? lastRefusedBytes : 1;
        return !isWithinLimit(growth) || !fitsHeap(growth, true);
    }

    /**
     * Returns how much more state the heap can hold, or by how much it holds too much if negative. A pool within its limit may go
     * further than one above it, which then gives way.
     */
    public long loadableBytes() {
        long unused = unusedHeapBytes.getAsLong();
        long belowLimit = pool.limitBytes() - usedBytes();
        if (unused >= belowLimit) {
            return unused;
        }
        return pool.isConfigured() ? belowLimit : Math.min(belowLimit, unused + 2 * minReserveBytes);
    }

    /** Returns how much heap one response may take with copies of the state. */
    public long copyableBytes() {
        return Math.max(minReserveBytes, unusedHeapBytes.getAsLong());
    }

    /** Returns whether the state takes memory that other pools may claim, so that its coordinators must watch {@link #mustEvict}. */
    public boolean isOverdrawn() {
        return usedBytes() > pool.limitBytes() || unusedHeapBytes.getAsLong() < 0;
    }

    /** Returns whether other pools have filled the heap so far that coordinators must drop their state. */
    boolean mustEvict() {
        return loadableBytes() < -minReserveBytes;
    }

    /** No guarantee or reserve applies on a full heap. Existing ids stop half way to {@link #mustEvict}. */
    boolean fitsHeap(long growth, boolean isNew) {
        return growth - (isNew ? 0 : minReserveBytes / 2) <= loadableBytes();
    }

    /** Returns the largest holders, largest first. */
    public List<Usage> largest(int count) {
        return holders.values().stream()
                .sorted(Comparator.comparingLong(Usage::bytes).reversed())
                .limit(count)
                .toList();
    }

    /** Runs a request and counts it while it waits, or refuses it. Requests keep a part that stored state cannot take, so groups can rebalance. */
    @SuppressWarnings("FutureReturnValueIgnored") // The caller handles the request's failure.
    public <R> CompletableFuture<R> holdRequest(long bytes, Supplier<CompletableFuture<R>> request) {
        if (excessBytes(bytes) > reserveBytes() / 2 && requestBytes.get() + bytes > minReserveBytes / 4) {
            return CompletableFuture.failedFuture(refuse(bytes));
        }
        CompletableFuture<R> response = pool.hold(bytes, request.get());
        requestBytes.addAndGet(bytes);
        response.whenComplete((result, failure) -> requestBytes.addAndGet(-bytes));
        return response;
    }

    /** Counts and logs a refusal. Clients retry after the returned error. */
    CoordinatorException refuse(long growth) {
        lastRefusedBytes = growth;
        return new CoordinatorException(ErrorCode.COORDINATOR_NOT_AVAILABLE, pool.refuse());
    }

    public boolean isWithinLimit(long growth) {
        return growth <= limitBytes() - usedBytes();
    }

    /** Past the limit, a principal with half of the pool gets no new id. The less another holds, the longer it goes on. */
    boolean admitsNew(Holder holder, long growth) {
        double allowance = holder.principal() == null ? 0 : 1 - 2 * share(holder);
        return allowance > 0 && excessBytes(growth) <= allowance * Math.min(reserveBytes() / 2, limitBytes() / 4);
    }

    /** Neither one principal nor one id can use up the reserve. */
    boolean admitsExisting(Holder holder, long idBytes, long growth) {
        double reserve = (double) reserveBytes();
        return excessBytes(growth) <= reserve * (1 - share(holder) / 4) - Math.min(reserve, (double) idBytes) / 4;
    }

    /** Members that rejoin and transactions that repeat go on after growing ids have used up the first reserve. */
    boolean admitsReturning(long growth) {
        return excessBytes(growth) <= reserveBytes() + minReserveBytes;
    }

    /** Returns the instance under which an id counts, which many ids share. */
    Holder intern(Holder holder) {
        boolean overflows = holders.size() >= MAX_HOLDERS && !holders.containsKey(holder);
        Holder key = overflows ? new Holder(holder.principal(), "*") : holder;
        Usage known = holders.get(key);
        return known == null ? key : known.holder();
    }

    void add(Holder holder, long growth) {
        attribute(holder, growth);
        pool.add(growth);
        if (isWithinLimit(0)) {
            admitAll();
        } else {
            admittedBytes.accumulateAndGet(usedBytes(), Math::min);
        }
    }

    /** Changes a holder's part, and leaves the pool's count alone. */
    void attribute(Holder holder, long growth) {
        holders.merge(
                holder,
                new Usage(holder, growth),
                (before, added) -> before.bytes() + added.bytes() == 0
                        ? null
                        : new Usage(before.holder(), before.bytes() + added.bytes()));
        if (holder.principal() != null) {
            principals.merge(
                    holder.principal(), growth, (before, added) -> before + added == 0 ? null : before + added);
        }
    }

    /** Restores the whole reserve. */
    void admitAll() {
        admittedBytes.set(usedBytes());
    }

    private long reserveBytes() {
        return Math.max(minReserveBytes, pool.guaranteedBytes() / 4);
    }

    private long excessBytes(long growth) {
        return usedBytes() + growth - Math.max(limitBytes(), admittedBytes.get());
    }

    /** Returns the principal's part of the pool, from 0 to 1. Loaded state with the same pattern counts, since it is likely from the same job. */
    private double share(Holder holder) {
        Usage loaded = holders.get(new Holder(null, holder.pattern()));
        long own = holder.principal() == null ? 0 : principals.getOrDefault(holder.principal(), 0L);
        return (double) (own + (loaded == null ? 0 : loaded.bytes())) / Math.max(1, usedBytes());
    }
}
