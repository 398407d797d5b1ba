package io.flotilla.broker.dispatch;

import io.flotilla.broker.clients.ConnectionUsage;
import io.flotilla.broker.request.Route;
import io.flotilla.log.buffer.Slices;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.message.MalformedMessageException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One request that is being answered, and then its answer, waiting for the answers to earlier requests. */
final class Exchange {
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

    private final Route route;
    private final short version;
    private final int correlationId;
    /** Null if it was not needed any more once the request had been read. */
    private final ByteBuf frame;

    private final int frameBytes;
    private final int keptBytes;
    private final boolean large;
    private final long arrivedNanos;
    /** Null until the request is answered. */
    private Reply reply;

    /** What the {@link RequestHeap} counts for the request until it is answered. */
    private int heapBytes;

    /** Whether it has a place among the running {@link Gatherings}. */
    private boolean gathers;

    private long answeredNanos;
    private ConnectionUsage usage = ConnectionUsage.NONE;

    /**
     * @param frame the request's; released at once, or with the answer if it is needed until then
     * @param large whether {@link LargeRequests} has yet to read the frame
     */
    Exchange(
            Route route,
            short version,
            int correlationId,
            ByteBuf frame,
            int frameBytes,
            boolean large,
            long arrivedNanos) {
        this.large = large;
        this.route = route;
        this.version = version;
        this.correlationId = correlationId;
        this.frameBytes = frameBytes;
        this.arrivedNanos = arrivedNanos;
        if (large || route.keepsFrame()) {
            this.frame = frame;
            this.keptBytes = (int) Math.min(Integer.MAX_VALUE, Slices.retainedBytes(frame));
        } else {
            this.frame = null;
            this.keptBytes = 0;
            frame.release();
        }
    }

    Route route() {
        return route;
    }

    short version() {
        return version;
    }

    boolean isFetch() {
        return route.api() == ApiKey.FETCH || route.api() == ApiKey.SHARE_FETCH;
    }

    /** Whether its client can make it wait for minutes. */
    boolean isLongPoll() {
        return isFetch() || route.api() == ApiKey.JOIN_GROUP || route.api() == ApiKey.SYNC_GROUP;
    }

    /** The size of the reply to a request that only reads, and that its client can therefore repeat; 0 for any other. Any thread. */
    int listingBytes(Reply unencoded) {
        boolean reads = !isLongPoll() && LargeRequestKind.of(route) == LargeRequestKind.READ;
        return reads && unencoded instanceof Reply.Message answer
                ? answer.message().size(version)
                : 0;
    }

    boolean isProduce() {
        return route.api() == ApiKey.PRODUCE;
    }

    /** Whether it may run together with other produces. A large one starts on another loop, and could change places with them. */
    boolean isPipelined() {
        return isProduce() && !large;
    }

    long arrivedNanos() {
        return arrivedNanos;
    }

    int frameBytes() {
        return frameBytes;
    }

    /** How much memory the frame keeps alive until the request is answered: the whole buffer that it was read into. */
    long keptBytes() {
        return keptBytes;
    }

    int heapBytes() {
        return heapBytes;
    }

    boolean gathers() {
        return gathers;
    }

    void setHeap(int bytes, boolean gathering) {
        heapBytes = bytes;
        gathers = gathering;
    }

    /** Where the request counts, from its start until it is answered. */
    ConnectionUsage usage() {
        return usage;
    }

    void countIn(ConnectionUsage started) {
        usage = started;
    }

    boolean answered() {
        return reply != null;
    }

    void answer(Reply reply, long nowNanos) {
        this.reply = reply;
        this.answeredNanos = nowNanos;
        usage.finished();
        if (frame != null) {
            frame.release();
        }
    }

    /** Null until the request is answered. */
    Reply reply() {
        return reply;
    }

    /** The response frame, or null when there is none to send. Counts the exchange; to be called once. */
    ByteBuf encode(ByteBufAllocator allocator) {
        ByteBuf response = frame(reply, allocator);
        route.metrics()
                .answered(answeredNanos - arrivedNanos, frameBytes, response == null ? 0 : response.readableBytes());
        return response;
    }

    /** Encodes a reply before it becomes the {@link #answer}. Any thread. */
    Reply framed(Reply unencoded, ByteBufAllocator allocator) {
        ByteBuf response = frame(unencoded, allocator);
        return response == null ? unencoded : new Reply.Frame(response);
    }

    private ByteBuf frame(Reply of, ByteBufAllocator allocator) {
        if (of instanceof Reply.Message answer) {
            route.metrics().countErrors(answer.message());
            return FrameEncoder.response(allocator, answer.message(), version, correlationId);
        }
        if (of instanceof Reply.Encoded answer) {
            countErrors(answer.body());
            return FrameEncoder.response(allocator, route.api(), answer.body(), version, correlationId);
        }
        return of instanceof Reply.Frame answer ? answer.frame() : null;
    }

    /** Decodes what the metadata leader answered, which only administrative requests need. */
    private void countErrors(ByteBuf body) {
        try {
            route.metrics().countErrors(route.api().readResponse(body.duplicate(), version));
        } catch (MalformedMessageException e) {
            LOG.debug(
                    "Cannot count the errors in a forwarded {} response",
                    route.api().title(),
                    e);
        }
    }
}
