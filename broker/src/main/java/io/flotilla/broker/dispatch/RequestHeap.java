package io.flotilla.broker.dispatch;

import static java.util.Objects.requireNonNull;

import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.request.Route;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ElementLimit;
import io.flotilla.wire.message.MalformedMessageException;
import io.netty.buffer.ByteBuf;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the heap that clients' decoded requests take until they are answered. A request that does not fit stays encoded, and takes turns
 * with the {@link LargeRequests}. Each {@link LargeRequestKind} has a budget of its own, so requests that wait delay no other kind.
 *
 * <p>Requests must run however much state the pools hold, so they have no pool. Together they take at most the heap that the pools
 * {@linkplain MemoryPlan#requestHeapBytes leave}, which can be far less than the sum of the budgets. Thread-safe.
 */
@NullMarked
final class RequestHeap {
    /** A request up to this size always runs at once, so that no flood delays heartbeats, commits and ordinary produces. */
    static final int FREE_BYTES = 32 << 10;

    /** So many {@link Gatherings} run at once, and further ones take turns. */
    private static final int MAX_GATHERINGS = 4;

    /** An element of a list, the handler's state for it, and its part of the response. */
    static final int ELEMENT_BYTES = 256;

    /** Only the element, because the pool {@code fetches} counts the rest. */
    private static final int FETCH_ELEMENT_BYTES = 48;

    /** About how many times its encoded size a response takes as objects. */
    private static final int RESPONSE_EXPANSION = 4;

    // Fractions of the heap, as divisors.
    private static final int BUDGET_PARTS = 32;
    private static final int CONCURRENT_PARTS = 256;
    private static final int MAX_PARTS = 8;

    /** No limit is lower, whatever the heap. */
    private static final int MIN_LIMIT_BYTES = 1 << 20;

    /** Has every kind. */
    private final Map<LargeRequestKind, AtomicLong> usedBytes = new EnumMap<>(LargeRequestKind.class);

    private final AtomicLong largeBytes = new AtomicLong();
    private final AtomicLong responseBytes = new AtomicLong();
    private final Semaphore gatherings = new Semaphore(MAX_GATHERINGS);
    private final MemoryPlan memory;
    private final long budgetBytes;
    private final long maxConcurrentBytes;
    private final long maxBytes;

    RequestHeap(MemoryPlan memory) {
        long heapBytes = memory.sizeBytes(Pool.Area.HEAP);
        this.memory = memory;
        this.budgetBytes = Math.max(MIN_LIMIT_BYTES, heapBytes / BUDGET_PARTS);
        this.maxConcurrentBytes = Math.max(MIN_LIMIT_BYTES, heapBytes / CONCURRENT_PARTS);
        this.maxBytes = Math.max(MIN_LIMIT_BYTES, heapBytes / MAX_PARTS);
        for (LargeRequestKind kind : LargeRequestKind.values()) {
            usedBytes.put(kind, new AtomicLong());
        }
    }

    /** A large request, and the heap that it takes until it is answered. */
    record Decoded(ApiMessage message, long bytes) {}

    /** Decodes a request that may run beside others. Returns null if it has too many elements or bytes, or does not fit beside them. */
    @Nullable
    Decoded readConcurrent(Route route, ByteBuf body, short version, int maxElements) {
        return readWithin(freeBytes(), route, body, version, new ElementLimit().reset(maxElements, maxConcurrentBytes));
    }

    /**
     * Decodes a request that runs alone.
     *
     * @return null if it has too many elements
     * @throws MalformedMessageException if it does not fit the free heap, has too many bytes besides records, or has more elements than
     *     any request may have
     */
    @Nullable
    Decoded readAlone(Route route, ByteBuf body, short version, int maxElements) {
        long free = Math.max(budgetBytes, freeBytes());
        ElementLimit limit = new ElementLimit().reset(maxElements, maxBytes);
        Decoded request = readWithin(free, route, body, version, limit);
        if (request == null && (limit.elements() <= maxElements || maxElements >= ElementLimit.MOST)) {
            throw new MalformedMessageException(
                    "%s has over %d list elements, has over %d bytes besides records (1/%d of the heap), or needs more than the %d MiB of heap that are free; split the request"
                            .formatted(route.api().title(), ElementLimit.MOST, maxBytes, MAX_PARTS, free >> 20));
        }
        return request;
    }

    /** Counts a large request until its answer is complete. */
    <R> CompletableFuture<R> hold(Decoded request, CompletableFuture<R> answer) {
        largeBytes.addAndGet(request.bytes());
        return answer.whenComplete((reply, failure) -> largeBytes.addAndGet(-request.bytes()));
    }

    /** Whether a further large request may run beyond its kind's turns. Leaves enough heap for the turns of other kinds. */
    boolean hasRoomBeyondTurns() {
        return largeBytes.get() < maxBytes && freeBytes() >= budgetBytes / 2;
    }

    private static @Nullable Decoded readWithin(
            long freeBytes, Route route, ByteBuf body, short version, ElementLimit limit) {
        LargeRequestKind kind = LargeRequestKind.of(route);
        // The sender has admitted a forwarded request, and a refusal would close its link to the metadata leader.
        long allowed = kind == LargeRequestKind.FORWARD ? Long.MAX_VALUE : Math.max(0, freeBytes);
        limit.lower(allowed / elementBytes(kind), allowed / 2);
        int bodyBytes = body.readableBytes();
        ApiMessage request = read(route, body, version, limit);
        long bytes = estimate(route, limit, bodyBytes);
        return request == null || bytes > allowed ? null : new Decoded(request, bytes);
    }

    /** Text can take two bytes for each character. */
    private static long estimate(Route route, ElementLimit read, int bodyBytes) {
        LargeRequestKind kind = LargeRequestKind.of(route);
        long elements = read.elements() * elementBytes(kind);
        if (kind == LargeRequestKind.JOIN) {
            return bodyBytes + read.chars() + elements;
        }
        boolean onlyText = kind == LargeRequestKind.FETCH || route.api().requestHasRecords();
        return 2 * (onlyText ? read.chars() : bodyBytes) + elements;
    }

    private static int elementBytes(LargeRequestKind kind) {
        return kind == LargeRequestKind.FETCH ? FETCH_ELEMENT_BYTES : ELEMENT_BYTES;
    }

    /** What the pools and the running requests leave. May be negative. */
    private long freeBytes() {
        long free = memory.requestHeapBytes() - largeBytes.get() - responseBytes.get();
        for (AtomicLong ofKind : usedBytes.values()) {
            free -= ofKind.get();
        }
        return free;
    }

    /** A small part of each budget stays open on a full heap, so that one kind of request cannot stop the others. */
    private boolean isSpent(AtomicLong used, long budget) {
        long bytes = used.get();
        return bytes >= budget || (bytes >= maxConcurrentBytes && freeBytes() <= 0);
    }

    private static @Nullable ApiMessage read(Route route, ByteBuf body, short version, ElementLimit limit) {
        // The limit counts only text. Records stay in their frame, but other bytes are copied.
        boolean fits = route.api().requestHasRecords() || body.readableBytes() <= limit.maxChars();
        return fits ? route.api().readRequest(body, version, limit) : null;
    }

    /**
     * Counts a response that another thread has built, until its connection's loop has encoded it. A short request can list all of a
     * broker's groups or offsets, and a coordinator can build such lists faster than the loops encode them.
     *
     * @return false if it counted nothing, because earlier responses have filled their budget
     */
    boolean tryHoldResponse(int encodedBytes) {
        if (isSpent(responseBytes, maxBytes)) {
            return false;
        }
        responseBytes.addAndGet((long) RESPONSE_EXPANSION * encodedBytes);
        return true;
    }

    void releaseResponse(int encodedBytes) {
        responseBytes.addAndGet(-(long) RESPONSE_EXPANSION * encodedBytes);
    }

    Account account() {
        return new Account();
    }

    /** One connection's part. Lives on its loop. */
    final class Account {
        private final ElementLimit limit = new ElementLimit();
        private long heldBytes;
        private int lastBytes;
        private boolean lastGathers;

        private Account() {}

        /** Decodes and counts a request. Returns null and consumes nothing if it is large or does not fit. */
        @Nullable
        ApiMessage readIfSmall(Route route, ByteBuf body, short version) {
            LargeRequestKind kind = LargeRequestKind.of(route);
            int start = body.readerIndex();
            boolean join = kind == LargeRequestKind.JOIN;
            limit.reset(LargeRequests.MAX_SMALL_ELEMENTS, join ? budgetBytes : maxConcurrentBytes);
            ApiMessage request = read(route, body, version, limit);
            lastBytes = 0;
            lastGathers = false;
            if (request == null) {
                return request;
            }
            long bytes = estimate(route, limit, body.readerIndex() - start);
            boolean gathers = kind == LargeRequestKind.READ && Gatherings.includes(request);
            if ((bytes > FREE_BYTES && isFull(kind)) || (gathers && !gatherings.tryAcquire())) {
                body.readerIndex(start);
                return null;
            }
            lastBytes = (int) Math.min(Integer.MAX_VALUE, bytes);
            lastGathers = gathers;
            add(kind, lastBytes);
            return request;
        }

        /** Passes what {@link #readIfSmall} counted last to the request's exchange, which must be {@linkplain #release released}. */
        void assignTo(Exchange exchange) {
            exchange.setHeap(lastBytes, lastGathers);
        }

        void release(Exchange exchange) {
            add(LargeRequestKind.of(exchange.route()), -exchange.heapBytes());
            if (exchange.gathers()) {
                gatherings.release();
            }
        }

        /** Whether the connection must wait for its responses, because pipelined produces would multiply its free bytes. */
        boolean mustWait() {
            return heldBytes > FREE_BYTES && isFull(LargeRequestKind.PRODUCE);
        }

        private void add(LargeRequestKind kind, long bytes) {
            heldBytes += bytes;
            requireNonNull(usedBytes.get(kind)).addAndGet(bytes);
        }

        private boolean isFull(LargeRequestKind kind) {
            // All members of a group must wait in its rebalance together, so joins may take as much as the groups can
            // hold.
            long budget =
                    kind == LargeRequestKind.JOIN ? memory.pool(Pool.GROUPS).maxBytes() : budgetBytes;
            return isSpent(requireNonNull(usedBytes.get(kind)), budget);
        }
    }
}
