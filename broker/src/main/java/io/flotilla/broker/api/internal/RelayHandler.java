package io.flotilla.broker.api.internal;

import io.flotilla.broker.peer.PeerRelays;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.HandlerTable;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.request.Route;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.RelayRequest;
import io.flotilla.wire.message.RelayResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Relay (32003), private to brokers: passes a peer's call on to its target, or answers it as the target. See {@link PeerRelays}. */
@NullMarked
public final class RelayHandler implements Handler<RelayRequest, RelayResponse> {
    private final int nodeId;
    private final PeerRelays relays;
    private final Supplier<HandlerTable> table;

    /** @param table is built after this handler */
    public RelayHandler(int nodeId, PeerRelays relays, Supplier<HandlerTable> table) {
        this.nodeId = nodeId;
        this.relays = relays;
        this.table = table;
    }

    @Override
    public Access<RelayRequest, RelayResponse> access() {
        return Access.cluster(Operation.CLUSTER_ACTION);
    }

    @Override
    public CompletableFuture<RelayResponse> handle(RequestContext context, RelayRequest relay) {
        if (relay.target() != nodeId) {
            return relays.forward(relay).exceptionally(failure -> response(ErrorCode.BROKER_NOT_AVAILABLE));
        }
        if (relay.session() == PeerRelays.NO_SESSION) {
            return CompletableFuture.completedFuture(RelayResponse.builder()
                    .session(relays.accept(relay.origin()))
                    .build());
        }
        if (!relays.isCurrent(relay.origin(), relay.session())) {
            return CompletableFuture.completedFuture(response(ErrorCode.BROKER_NOT_AVAILABLE));
        }
        return answer(context, relay);
    }

    private CompletableFuture<RelayResponse> answer(RequestContext context, RelayRequest relay) {
        short version = relay.requestVersion();
        Route route = table.get().route(relay.requestApiKey()).orElse(null);
        if (route == null || !route.api().supports(version) || relay.body() == null) {
            return CompletableFuture.completedFuture(response(ErrorCode.UNSUPPORTED_VERSION));
        }
        ApiMessage request = route.read(relay.body(), version);
        RequestContext origin = new RequestContext(
                        context.loop(),
                        version,
                        "broker-" + relay.origin(),
                        context.clientAddress(),
                        context.connectionId(),
                        0,
                        false)
                .from(context.principal());
        return route.handle(origin, request)
                .handle((response, failure) ->
                        failure == null ? response : route.answerFailure(origin, request, failure))
                .thenApply(response -> RelayResponse.builder()
                        .body(PeerRelays.encode(response, version))
                        .build());
    }

    private static RelayResponse response(ErrorCode error) {
        return RelayResponse.builder().errorCode(error.code()).build();
    }
}
