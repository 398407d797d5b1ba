package io.flotilla.broker.objectstore.read;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.memory.MemoryPool;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The memory for downloaded chunks. A chunk stays until a reader has passed it or seems to have left, and only then may a download
 * take its place. A general cache does the opposite: it keeps what was read often, and evicts what was read ahead. Lives on one loop.
 */
final class ChunkBuffer {
    private static final long TICK_MS = 500;

    /** A chunk that nobody has read for this long gives way to a download. */
    private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A chunk that nobody has read for this long goes in any case. */
    private static final long EXPIRED_NANOS = TimeUnit.SECONDS.toNanos(60);

    /**
     * A downloaded chunk.
     *
     * @param bytes never changed, nor are its position and limit
     * @param readAhead the size in chunks of the read-ahead window that asked for it; 1 if a reader did
     * @param arrivedNanos when its download ended
     */
    record Entry(ByteBuffer bytes, int readAhead, long arrivedNanos) {}

    private record Reservation(int bytes, CompletableFuture<Void> granted) {}

    /** A full heap leaves the buffer its limit divided by this. */
    private static final int MIN_CAPACITY_DIVISOR = 8;

    private final LongSupplier unusedHeapBytes;
    private final EventLoop loop;
    private final Clock clock;
    private final Map<Chunk, Entry> entries = new ConcurrentHashMap<>();

    /** When each entry was last used, oldest first. */
    private final Map<Chunk, Long> usedNanos = new LinkedHashMap<>();

    /** The entries that their last reader has read to the end. */
    private final Set<Chunk> passed = new LinkedHashSet<>();

    private final Queue<Reservation> waiting = new ArrayDeque<>();

    /** Of entries and running downloads. Above the capacity only for a single chunk that is larger. */
    private final MemoryPool memory;

    private long passedBytes;
    private boolean ticking;

    /** @param unusedHeapBytes how far the buffer may grow before the heap is full */
    ChunkBuffer(MemoryPool memory, LongSupplier unusedHeapBytes, EventLoop loop, Clock clock) {
        this.memory = memory;
        this.unusedHeapBytes = unusedHeapBytes;
        this.loop = loop;
        this.clock = clock;
    }

    /** Any thread. */
    @Nullable
    Entry get(Chunk chunk) {
        return entries.get(chunk);
    }

    /** Any thread. */
    long usedBytes() {
        return memory.usedBytes();
    }

    /**
     * Whether bytes that nobody waits for yet would leave half the memory to readers that do wait.
     *
     * @param displacing whether they may take the place of abandoned chunks. Slow readers would only evict each other's.
     */
    boolean hasRoomToReadAhead(long bytes, boolean displacing) {
        long needed = usedBytes() - passedBytes - (displacing ? abandonedBytes() : 0);
        return waiting.isEmpty() && needed + bytes <= capacity() / 2;
    }

    private long capacity() {
        long limit = memory.limitBytes();
        long growth = Math.min(limit - usedBytes(), unusedHeapBytes.getAsLong());
        return Math.max(limit / MIN_CAPACITY_DIVISOR, usedBytes() + growth);
    }

    /** Without the chunks that are passed. */
    private long abandonedBytes() {
        long now = clock.nanoTime();
        long bytes = 0;
        for (Map.Entry<Chunk, Long> used : usedNanos.entrySet()) {
            if (now - used.getValue() < ABANDONED_NANOS) {
                break;
            }
            bytes += passed.contains(used.getKey()) ? 0 : used.getKey().bytes();
        }
        return bytes;
    }

    /** Completes when there is memory for a chunk, in the order of the calls. Then call {@link #put} or {@link #cancel}. */
    CompletableFuture<Void> reserve(Chunk chunk) {
        Reservation reservation = new Reservation(chunk.bytes(), new CompletableFuture<>());
        waiting.add(reservation);
        grant();
        return reservation.granted();
    }

    void cancel(Chunk chunk) {
        memory.add(-chunk.bytes());
        grant();
    }

    void put(Chunk chunk, ByteBuffer bytes, int readAhead) {
        long now = clock.nanoTime();
        entries.put(chunk, new Entry(bytes, readAhead, now));
        usedNanos.put(chunk, now);
        scheduleTick();
    }

    /** Notes a read of a chunk, which may be gone by now. */
    void used(Chunk chunk, boolean toItsEnd) {
        if (usedNanos.remove(chunk) == null) {
            return;
        }
        usedNanos.put(chunk, clock.nanoTime());
        if (toItsEnd && passed.add(chunk)) {
            passedBytes += chunk.bytes();
            grant();
        } else if (!toItsEnd && passed.remove(chunk)) {
            passedBytes -= chunk.bytes();
        }
    }

    private void grant() {
        while (!waiting.isEmpty() && makeRoom(waiting.element().bytes())) {
            Reservation next = waiting.remove();
            memory.add(next.bytes());
            next.granted().complete(null);
        }
    }

    private boolean makeRoom(int bytes) {
        while (usedBytes() > 0 && usedBytes() + bytes > capacity()) {
            if (!passed.isEmpty()) {
                remove(passed.iterator().next());
            } else if (!removeOldestIfUnusedFor(ABANDONED_NANOS)) {
                return false;
            }
        }
        return true;
    }

    private boolean removeOldestIfUnusedFor(long nanos) {
        if (usedNanos.isEmpty()) {
            return false;
        }
        Map.Entry<Chunk, Long> oldest = usedNanos.entrySet().iterator().next();
        boolean unused = clock.nanoTime() - oldest.getValue() >= nanos;
        if (unused) {
            remove(oldest.getKey());
        }
        return unused;
    }

    private void remove(Chunk chunk) {
        entries.remove(chunk);
        usedNanos.remove(chunk);
        memory.add(-chunk.bytes());
        if (passed.remove(chunk)) {
            passedBytes -= chunk.bytes();
        }
    }

    private void scheduleTick() {
        if (!ticking && !entries.isEmpty()) {
            ticking = true;
            loop.schedule(this::tick, TICK_MS);
        }
    }

    private void tick() {
        ticking = false;
        boolean removed = true;
        while (removed) {
            removed = removeOldestIfUnusedFor(EXPIRED_NANOS);
        }
        grant();
        scheduleTick();
    }
}
