package io.flotilla.broker.request;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.MalformedMessageException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decodes, handles and encodes requests with long lists on a loop of their own. A connection's loop also serves partitions, which would
 * miss their heartbeats and lose their leadership during such a request. Thread-safe.
 */
@NullMarked
final class LargeRequests {
    /** A request is large if its lists have more elements in all. An element costs a few microseconds. */
    static final int MAX_SMALL_ELEMENTS = 10_000;

    /** The limit for a request whose elements a partition's loop must process in one step. */
    static final int MAX_WRITE_ELEMENTS = 100_000;

    /** The APIs with that limit, besides those that the metadata leader answers. */
    private static final Set<ApiKey> WRITES = EnumSet.of(
            ApiKey.PRODUCE,
            ApiKey.WRITE_TXN_MARKERS,
            ApiKey.OFFSET_COMMIT,
            ApiKey.TXN_OFFSET_COMMIT,
            ApiKey.ALTER_SHARE_GROUP_OFFSETS,
            ApiKey.JOIN_GROUP,
            ApiKey.CONSUMER_GROUP_HEARTBEAT,
            ApiKey.SHARE_GROUP_HEARTBEAT,
            ApiKey.STREAMS_GROUP_HEARTBEAT);

    /** Like writes, these may wait for long, so they take no turn while they are within the write limit. */
    private static final Set<ApiKey> WAITING_READS = EnumSet.of(ApiKey.FETCH, ApiKey.SHARE_FETCH, ApiKey.FORWARD);

    private final Dispatcher dispatcher;
    private final EventLoop loop;

    /** Lets the steps of started requests go first, so that waiting ones stay frames and take no heap. */
    private final Executor starts;

    private final Clock clock;

    /** Other requests run one at a time, because together they would fill the heap. Belongs to {@link #loop}. */
    private CompletableFuture<Boolean> lastTurn = CompletableFuture.completedFuture(true);

    LargeRequests(Dispatcher dispatcher, EventLoop loop, Clock clock) {
        this.dispatcher = dispatcher;
        this.loop = loop;
        this.starts = new LongTasks().on(loop);
        this.clock = clock;
    }

    /** Decodes a request, or returns null and consumes nothing if it is large. */
    static @Nullable ApiMessage readIfSmall(Route route, ByteBuf body, short version, boolean fromPeer) {
        if (!fromPeer) {
            return route.api().readRequest(body, version, MAX_SMALL_ELEMENTS);
        }
        // A forwarded request is still encoded, so only its size bounds its elements.
        boolean large = route.api() == ApiKey.FORWARD && body.readableBytes() > MAX_SMALL_ELEMENTS;
        return large ? null : route.read(body, version);
    }

    /** The loop for the context of a large request. */
    EventLoop loop() {
        return loop;
    }

    /**
     * Answers a request like {@link Dispatcher#answer}. A malformed one closes the connection.
     *
     * @param body valid until the future completes
     * @param worked gets the nanoseconds that decoding and the handler's first step took, on any thread
     */
    CompletableFuture<Reply> answer(Route route, RequestContext context, ByteBuf body, LongConsumer worked) {
        return CompletableFuture.completedFuture(body)
                .thenComposeAsync(unread -> timed(() -> start(route, context, unread, worked), worked), starts)
                .exceptionallyCompose(LargeRequests::closeIfMalformed)
                .thenApplyAsync(reply -> decoded(route, context.apiVersion(), reply), loop);
    }

    /** Replaces a response by its frame. */
    CompletableFuture<Reply> encode(Exchange exchange, Reply reply, ByteBufAllocator allocator, LongConsumer worked) {
        return CompletableFuture.supplyAsync(() -> timed(() -> exchange.framed(reply, allocator), worked), loop);
    }

    private CompletableFuture<Reply> start(Route route, RequestContext context, ByteBuf body, LongConsumer worked) {
        ApiMessage request = isWrite(route) || WAITING_READS.contains(route.api())
                ? route.api().readRequest(body.duplicate(), context.apiVersion(), MAX_WRITE_ELEMENTS)
                : null;
        if (request != null) {
            return dispatcher.answer(route, context, request, body);
        }
        CompletableFuture<Reply> reply =
                lastTurn.thenComposeAsync(turn -> timed(() -> startInTurn(route, context, body), worked), starts);
        lastTurn = reply.handle((answered, failure) -> true);
        return reply;
    }

    private CompletableFuture<Reply> startInTurn(Route route, RequestContext context, ByteBuf body) {
        ApiMessage request = route.read(body.duplicate(), context.apiVersion());
        return isWrite(route)
                ? CompletableFuture.completedFuture(refuse(route, context, request))
                : dispatcher.answer(route, context, request, body);
    }

    private static boolean isWrite(Route route) {
        return route.onController() || WRITES.contains(route.api());
    }

    private static CompletableFuture<Reply> closeIfMalformed(Throwable failure) {
        return Route.cause(failure) instanceof MalformedMessageException e
                ? CompletableFuture.completedFuture(new Reply.Close("it sent a malformed request: " + e.getMessage()))
                : CompletableFuture.failedFuture(failure);
    }

    private static Reply refuse(Route route, RequestContext context, ApiMessage request) {
        // Kafka's controller uses the first code for too large a change. The text is short because each element repeats
        // it.
        ErrorCode error = route.onController() ? ErrorCode.POLICY_VIOLATION : ErrorCode.INVALID_REQUEST;
        String message = "Over " + MAX_WRITE_ELEMENTS + " list elements; split the request";
        return Dispatcher.failure(route, context, request, new ApiException(error, message));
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

    private <T> T timed(Supplier<T> work, LongConsumer worked) {
        long startNanos = clock.nanoTime();
        T result = work.get();
        worked.accept(clock.nanoTime() - startNanos);
        return result;
    }
}
