package io.flotilla.broker.api.sharegroup;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.sharestate.ShareCoordinators;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ReadShareStateRequest;
import io.flotilla.wire.message.ReadShareStateResponse;
import io.flotilla.wire.message.ShareOffsetsResponse;
import io.flotilla.wire.message.WriteShareStateResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One of the requests between brokers that go to a share coordinator: ReadShareState, WriteShareState or ShareOffsets. */
public final class ShareStateHandler<Q extends ApiMessage, R extends ApiMessage> implements Handler<Q, R> {
    private final ApiKey api;
    private final Function<Q, CompletableFuture<R>> command;
    private final Function<Short, R> refusal;

    private ShareStateHandler(ApiKey api, Function<Q, CompletableFuture<R>> command, Function<Short, R> refusal) {
        this.api = api;
        this.command = command;
        this.refusal = refusal;
    }

    /** Returns the handlers of all three. */
    public static List<Handler<?, ?>> all(ShareCoordinators coordinators) {
        return List.of(
                new ShareStateHandler<ReadShareStateRequest, ReadShareStateResponse>(
                        ApiKey.READ_SHARE_STATE,
                        coordinators::read,
                        error -> new ReadShareStateResponse(error, new byte[0])),
                new ShareStateHandler<>(ApiKey.WRITE_SHARE_STATE, coordinators::write, WriteShareStateResponse::new),
                new ShareStateHandler<>(
                        ApiKey.SHARE_OFFSETS,
                        coordinators::offsets,
                        error -> new ShareOffsetsResponse(error, List.of())));
    }

    @Override
    public ApiKey api() {
        return api;
    }

    @Override
    public boolean advertised() {
        return false;
    }

    @Override
    public Access<Q, R> access() {
        return Access.cluster(Operation.CLUSTER_ACTION);
    }

    @Override
    public CompletableFuture<R> handle(RequestContext context, Q request) {
        return command.apply(request)
                .exceptionally(failure ->
                        refusal.apply(CoordinatorException.errorOf(failure).code()));
    }

    @Override
    public R error(RequestContext context, Q request, ErrorCode error, String message) {
        return refusal.apply(error.code());
    }
}
