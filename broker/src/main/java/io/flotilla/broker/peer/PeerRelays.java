package io.flotilla.broker.peer;

import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.RelayRequest;
import io.flotilla.wire.message.RelayResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Carries calls around a broken link, through a third broker. Thread-safe.
 *
 * <p>A delayed call must never take effect after its retry on another path: a late transaction marker would end the producer's next
 * transaction. So a broker takes a peer's calls from one path at a time. A relay is a <i>session</i> with the target. Opening one ends
 * the origin's connection and its earlier session, and a direct call ends the session.
 */
@NullMarked
public final class PeerRelays {
    /** In a request: open a session. */
    public static final long NO_SESSION = 0;

    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);

    private final int nodeId;
    private final PeerLinks links;
    private final PeerReception reception;

    /** By target. */
    private final Map<Integer, Path> paths = new ConcurrentHashMap<>();

    /** @param session {@link #NO_SESSION} while it opens */
    private record Path(int via, long session) {}

    PeerRelays(int nodeId, PeerLinks links, PeerReception reception) {
        this.nodeId = nodeId;
        this.links = links;
        this.reception = reception;
    }

    /** Sends the calls to a target through another broker until the link is up again. One at a time per target. Fails with {@link PeerException}. */
    public CompletableFuture<Void> open(int target, int via, long timeoutMs) {
        Path opening = new Path(via, NO_SESSION);
        paths.put(target, opening);
        return send(target, opening, RelayRequest.builder(), timeoutMs)
                .thenAccept(response -> paths.replace(target, opening, new Path(via, response.session())));
    }

    /** Stops relaying to a target. */
    public void close(int target) {
        paths.remove(target);
    }

    boolean isOpen(int target) {
        return openPath(target) != null;
    }

    private @Nullable Path openPath(int target) {
        Path path = paths.get(target);
        return path == null || path.session() == NO_SESSION ? null : path;
    }

    /** See {@link Peers#call}. */
    @SuppressWarnings("unchecked") // The response's type is the one that its API reads.
    <R extends ApiMessage> CompletableFuture<R> call(
            int target, ApiKey api, short version, ApiMessage request, long timeoutMs) {
        Path path = openPath(target);
        if (path == null) {
            FrameEncoder.release(request, version);
            return CompletableFuture.failedFuture(new PeerException("no link to broker " + target, false));
        }
        RelayRequest.Builder call = RelayRequest.builder()
                .requestApiKey(api.number())
                .requestVersion(version)
                .body(encode(request, version));
        return send(target, path, call, timeoutMs)
                .thenApply(response -> (R) api.readResponse(Objects.requireNonNull(response.body()), version));
    }

    private CompletableFuture<RelayResponse> send(int target, Path path, RelayRequest.Builder call, long timeoutMs) {
        RelayRequest request = call.origin(nodeId)
                .target(target)
                .session(path.session())
                .timeoutMs(timeoutMs)
                .build();
        return links.<RelayResponse>callDirectly(path.via(), ApiKey.RELAY, (short) 0, request, timeoutMs)
                .thenApply(response -> {
                    if (response.errorCode() != 0) {
                        throw new PeerException(
                                "broker " + path.via() + " failed to relay a call to broker " + target, false);
                    }
                    return response;
                });
    }

    /** On the third broker: passes a request on to its target. The caller keeps owning the request. */
    public CompletableFuture<RelayResponse> forward(RelayRequest request) {
        if (!links.hasCluster()) {
            // It accepts brokers of any cluster, so it could connect two that refuse each other.
            return CompletableFuture.failedFuture(new PeerException("this broker has no cluster yet", false));
        }
        if (request.body() != null) {
            request.body().retain();
        }
        return links.callDirectly(request.target(), ApiKey.RELAY, (short) 0, request, request.timeoutMs());
    }

    /** On the target: opens a session, and takes the origin's calls on no earlier path. */
    public long accept(int origin) {
        return reception.openRelay(origin);
    }

    /** On the target: whether this session is still the origin's path. */
    public boolean isCurrent(int origin, long session) {
        return reception.isCurrentRelay(origin, session);
    }

    /** Encodes the body of a relayed request or response, and takes over its buffers. */
    public static ByteBuf encode(ApiMessage message, short version) {
        return FrameEncoder.body(HEAP, message, version);
    }
}
