package io.flotilla.broker.dispatch;

import static java.util.Objects.requireNonNull;

import io.flotilla.broker.dispatch.RequestHeap.Decoded;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Connection;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.LongTasks;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.request.Route;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ElementLimit;
import io.flotilla.wire.message.MalformedMessageException;
import io.netty.buffer.ByteBuf;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decodes, handles and encodes requests with long lists, and those beyond the {@link RequestHeap}, on a loop of their own.
 * A connection's loop also serves partitions, which would
 * miss their heartbeats and lose their leadership during such a request. Thread-safe.
 */
@NullMarked
final class LargeRequests {
    /** A request is large if its lists have more elements in all. An element costs a few microseconds. */
    static final int MAX_SMALL_ELEMENTS = 10_000;

    /** Only one request with more elements runs at a time, whatever its kind. */
    static final int MAX_CONCURRENT_ELEMENTS = 100_000;

    /** Allows ten elements, such as replicas or settings, for each partition that the heap can hold. */
    private static final int HEAP_BYTES_PER_WRITE_ELEMENT = 2 << 10;

    /** Enough for a fetch of 25,000 partitions. Larger requests cannot keep these out by filling the pool. */
    static final int MODEST_BYTES = 1 << 20;

    /**
     * A request that is still encoded.
     *
     * @param body valid until the request is answered
     * @param isClosed whether the connection has closed, on any thread
     * @param charge applies the quotas to the reply, on the connection's loop
     * @param worked gets the nanoseconds that decoding, the handler's first step and encoding took, on any thread
     */
    record Request(
            Connection connection,
            Exchange exchange,
            RequestContext context,
            ByteBuf body,
            BooleanSupplier isClosed,
            UnaryOperator<Reply> charge,
            LongConsumer worked) {
        Route route() {
            return exchange.route();
        }

        short version() {
            return exchange.version();
        }
    }

    private final Dispatcher dispatcher;
    private final RequestHeap heap;
    private final EventLoop loop;

    /** Lets the steps of started requests go first, so that waiting ones stay frames and take no heap. */
    private final Executor starts;

    private final Clock clock;

    /** Has every kind. The turns belong to {@link #loop}. */
    private final Map<LargeRequestKind, RequestSlots> turns = new EnumMap<>(LargeRequestKind.class);

    /** The frames of the requests that run or wait for a turn. */
    private final MemoryPool held;

    /** The part of {@link #held} that requests of up to {@link #MODEST_BYTES} take. */
    private final AtomicLong modestBytes = new AtomicLong();

    /** The limit for a request whose elements a partition's loop must process in one step. */
    private final int maxWriteElements;

    LargeRequests(Dispatcher dispatcher, RequestHeap heap, MemoryPlan memory, EventLoop loop, Clock clock) {
        this.dispatcher = dispatcher;
        this.heap = heap;
        this.held = memory.pool(Pool.LARGE_REQUESTS);
        this.maxWriteElements = (int)
                Math.max(MAX_CONCURRENT_ELEMENTS, memory.sizeBytes(Pool.Area.HEAP) / HEAP_BYTES_PER_WRITE_ELEMENT);
        this.loop = loop;
        this.starts = new LongTasks().on(loop);
        this.clock = clock;
        for (LargeRequestKind kind : LargeRequestKind.values()) {
            // Otherwise a few writes to a stalled partition would keep all turns.
            BooleanSupplier mayExceed = () -> kind.waitsForPartitions() && heap.hasRoomBeyondTurns();
            turns.put(kind, new RequestSlots(kind.maxRunning(), mayExceed, starts));
        }
    }

    /** Decodes another broker's request, or returns null and consumes nothing if it is large. */
    static @Nullable ApiMessage readIfSmall(Route route, ByteBuf body, short version) {
        // A forwarded request is still encoded, so only its size bounds its elements.
        boolean large = route.api() == ApiKey.FORWARD && body.readableBytes() > MAX_SMALL_ELEMENTS;
        return large ? null : route.read(body, version);
    }

    /** The loop for the context of a large request. */
    EventLoop loop() {
        return loop;
    }

    /**
     * Answers a request like {@link Dispatcher#answer}, but with the response's frame. A malformed one closes the connection.
     * So does a client's that finds the pool full, because a turn may take minutes.
     */
    CompletableFuture<Reply> answer(Request request, boolean fromPeer) {
        int bytes = request.exchange().frameBytes();
        int modest = bytes <= MODEST_BYTES ? bytes : 0;
        if (!fromPeer && held.isFull() && (modest == 0 || modestBytes.get() >= maxModestBytes())) {
            return CompletableFuture.completedFuture(new Reply.Close(held.refuse()));
        }
        held.add(bytes);
        modestBytes.addAndGet(modest);
        LargeRequestKind kind = LargeRequestKind.of(request.route());
        return inTurn(kind, request, () -> start(kind, request))
                .whenComplete((reply, failure) -> {
                    held.add(-bytes);
                    modestBytes.addAndGet(-modest);
                })
                .exceptionallyCompose(LargeRequests::closeIfMalformed);
    }

    /** Always enough for the turns of fetches. */
    private long maxModestBytes() {
        return Math.max(held.maxBytes() / 2, (long) LargeRequestKind.FETCH.maxRunning() * MODEST_BYTES);
    }

    private CompletableFuture<Reply> inTurn(
            LargeRequestKind kind, Request request, Supplier<CompletableFuture<Reply>> task) {
        return CompletableFuture.completedFuture(requireNonNull(turns.get(kind)))
                .thenComposeAsync(ofKind -> ofKind.run(() -> timed(request, task)), starts);
    }

    private CompletableFuture<Reply> start(LargeRequestKind kind, Request request) {
        if (kind == LargeRequestKind.READ) {
            return startAnySize(kind, request);
        }
        Decoded decoded = heap.readConcurrent(
                request.route(), request.body().duplicate(), request.version(), MAX_CONCURRENT_ELEMENTS);
        return decoded == null
                ? inTurn(LargeRequestKind.READ, request, () -> startAnySize(kind, request))
                : handle(request, decoded);
    }

    private CompletableFuture<Reply> startAnySize(LargeRequestKind kind, Request request) {
        // A join would keep the only turn for a whole rebalance.
        int maxElements = kind == LargeRequestKind.JOIN ? MAX_CONCURRENT_ELEMENTS : maxWriteElements;
        Decoded decoded = readAlone(request, kind.isWrite() ? maxElements : ElementLimit.MOST);
        return decoded == null ? refuse(request, maxElements) : handle(request, decoded);
    }

    private @Nullable Decoded readAlone(Request request, int maxElements) {
        return heap.readAlone(request.route(), request.body().duplicate(), request.version(), maxElements);
    }

    private CompletableFuture<Reply> handle(Request request, Decoded decoded) {
        // Otherwise clients that time out and retry would keep the turns busy with responses to closed connections.
        if (request.isClosed().getAsBoolean() && Gatherings.includes(decoded.message())) {
            return CompletableFuture.completedFuture(new Reply.None());
        }
        CompletableFuture<Reply> answer =
                dispatcher.answer(request.route(), request.context(), decoded.message(), request.body());
        return heap.hold(decoded, encoded(request, answer));
    }

    /** Part of the turn, because a response takes as much heap as its request until it is encoded. */
    private CompletableFuture<Reply> encoded(Request request, CompletableFuture<Reply> answer) {
        Connection connection = request.connection();
        return answer.thenApplyAsync(reply -> decoded(request.route(), request.version(), reply), loop)
                .thenApplyAsync(request.charge(), connection.loop())
                .thenApplyAsync(
                        reply -> timed(request, () -> request.exchange().framed(reply, connection.allocator())), loop);
    }

    private static CompletableFuture<Reply> closeIfMalformed(Throwable failure) {
        return Futures.cause(failure) instanceof MalformedMessageException e
                ? CompletableFuture.completedFuture(new Reply.Close("it sent a malformed request: " + e.getMessage()))
                : CompletableFuture.failedFuture(failure);
    }

    private CompletableFuture<Reply> refuse(Request request, int maxElements) {
        Route route = request.route();
        // Kafka's controller uses the first code for too large a change. Each element repeats the short text.
        ErrorCode error = route.onController() ? ErrorCode.POLICY_VIOLATION : ErrorCode.INVALID_REQUEST;
        String message = "Over " + maxElements + " list elements; split the request";
        Decoded decoded = requireNonNull(readAlone(request, ElementLimit.MOST));
        Reply refusal =
                Dispatcher.failure(route, request.context(), decoded.message(), new ApiException(error, message));
        return heap.hold(decoded, encoded(request, CompletableFuture.completedFuture(refusal)));
    }

    /** Otherwise the connection's loop would decode a forwarded response, for its throttle time and error codes. */
    private static Reply decoded(Route route, short version, Reply reply) {
        if (!(reply instanceof Reply.Encoded encoded)) {
            return reply;
        }
        try {
            return new Reply.Message(route.api().readResponse(encoded.body(), version));
        } finally {
            encoded.body().release();
        }
    }

    private <T> T timed(Request request, Supplier<T> work) {
        long startNanos = clock.nanoTime();
        T result = work.get();
        request.worked().accept(clock.nanoTime() - startNanos);
        return result;
    }
}
