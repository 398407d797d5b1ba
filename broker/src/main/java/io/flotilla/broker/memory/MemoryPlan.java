package io.flotilla.broker.memory;

import static java.util.stream.Collectors.joining;

import io.flotilla.broker.memory.Pool.Area;
import io.netty.util.internal.PlatformDependent;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Divides a broker's heap and direct memory. Each has three parts: headroom, the pools' guaranteed sizes, and a shared rest from which
 * the pools borrow. Thread-safe.
 */
public final class MemoryPlan {
    /** More queued requests would only add latency. */
    private static final long MAX_REQUEST_BYTES = 256L << 20;

    /** What the JVM and an idle broker hold outside all pools. */
    private static final long BASE_HEAP_BYTES = 24L << 20;

    /** Garbage and running requests need at least the heap divided by this. */
    private static final int MIN_HEADROOM_DIVISOR = 6;

    private final long heapBytes;
    private final long directBytes;
    private final List<MemoryPool> pools;
    private final DirectMemory directMemory;

    /** @param nanoTime the broker's monotonic clock */
    public MemoryPlan(long heapBytes, long directBytes, LongSupplier nanoTime) {
        this.heapBytes = heapBytes;
        this.directBytes = directBytes;
        this.directMemory = new DirectMemory(nanoTime);
        AtomicLong heap = new AtomicLong(sharedBytes(Area.HEAP));
        AtomicLong direct = new AtomicLong(sharedBytes(Area.DIRECT));
        this.pools = Arrays.stream(Pool.values())
                .map(pool -> new MemoryPool(
                        pool,
                        bytesOf(pool, pool.guaranteedMib),
                        bytesOf(pool, pool.maxMib),
                        pool.yields() ? sharedBytes(pool.area) / 4 : 0,
                        pool.area == Area.HEAP ? heap : direct,
                        nanoTime))
                .toList();
    }

    /** Returns a plan for this JVM's {@code -Xmx} and {@code -XX:MaxDirectMemorySize}. */
    public static MemoryPlan ofJvm(LongSupplier nanoTime) {
        return new MemoryPlan(jvmHeapBytes(), PlatformDependent.maxDirectMemory(), nanoTime);
    }

    /** Returns a plan for 1 GiB of each kind of memory, which makes a simulation independent of its JVM. */
    public static MemoryPlan fixed(LongSupplier nanoTime) {
        return new MemoryPlan(1L << 30, 1L << 30, nanoTime);
    }

    /**
     * Returns what replicas may take of a heap of this size beside its stored state. They cannot give memory back, so they leave some for
     * producers and sessions.
     */
    public static long replicaHeapBytes(long heapBytes, long storedBytes) {
        long guaranteed = heapBytes / Pool.SCALE_MIB * Pool.REPLICAS.guaranteedMib;
        return Math.max(guaranteed, maxUsedBytes(heapBytes) - 2 * guaranteed - storedBytes);
    }

    private static long maxUsedBytes(long heapBytes) {
        return heapBytes - heapBytes / MIN_HEADROOM_DIVISOR - BASE_HEAP_BYTES;
    }

    public static long jvmHeapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    public MemoryPool pool(Pool pool) {
        return pools.stream().filter(each -> each.id() == pool).findFirst().orElseThrow();
    }

    public List<MemoryPool> pools() {
        return pools;
    }

    public DirectMemory direct() {
        return directMemory;
    }

    public long sizeBytes(Area area) {
        return area == Area.HEAP ? heapBytes : directBytes;
    }

    /** What all pools of the area hold. */
    public long usedBytes(Area area) {
        long bytes = 0;
        for (MemoryPool pool : pools) {
            bytes += pool.id().area == area ? pool.usedBytes() : 0;
        }
        return bytes;
    }

    /**
     * Returns the heap that no pool holds and that the broker can do without; negative if the pools hold too much. It includes unused
     * guarantees and part of the headroom, so whoever takes it must be able to give it back.
     */
    public long unusedHeapBytes() {
        return maxUsedBytes(heapBytes) - usedBytes(Area.HEAP);
    }

    /** Returns the heap that the pools leave to running requests: the unused heap and a third of the headroom. May be negative. */
    public long requestHeapBytes() {
        return unusedHeapBytes() + heapBytes / MIN_HEADROOM_DIVISOR / 3;
    }

    /** Returns one line for the log, with each pool's guaranteed size and maximum. */
    public String describe(Area area) {
        return (sizeBytes(area) >> 20) + " MiB, of which the pools share " + (sharedBytes(area) >> 20) + ": "
                + poolsOf(area).stream()
                        .map(pool ->
                                pool.name() + " " + (pool.guaranteedBytes() >> 20) + " to " + (pool.maxBytes() >> 20))
                        .collect(joining(", "));
    }

    private List<MemoryPool> poolsOf(Area area) {
        return pools.stream().filter(pool -> pool.id().area == area).toList();
    }

    private long sharedBytes(Area area) {
        int guaranteedMib = Arrays.stream(Pool.values())
                .filter(pool -> pool.area == area)
                .mapToInt(pool -> pool.guaranteedMib)
                .sum();
        return scaled(area, Pool.SCALE_MIB - area.headroomMib - guaranteedMib);
    }

    private long bytesOf(Pool pool, int mib) {
        return Math.min(scaled(pool.area, mib), pool == Pool.REQUESTS ? MAX_REQUEST_BYTES : Long.MAX_VALUE);
    }

    private long scaled(Area area, int mib) {
        return sizeBytes(area) / Pool.SCALE_MIB * mib;
    }
}
