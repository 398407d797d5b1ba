package io.flotilla.broker.request;

import io.flotilla.broker.metadata.ControllerChannel;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.FrameEncoder;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ForwardRequest;
import io.flotilla.wire.message.ForwardResponse;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Sends the metadata leader a request that a client's request caused, so that it counts against that client's quota. The caller must
 * check the client's rights and write the audit log, because the leader does neither. Thread-safe.
 */
@NullMarked
public record OnBehalfChannel(ControllerChannel controller, RequestContext client) implements ControllerChannel {
    @Override
    @SuppressWarnings("unchecked") // an API's handler answers with that API's response
    public <R extends ApiMessage> CompletableFuture<R> ask(ApiKey api, ApiMessage request) {
        short version = api.highestVersion();
        ForwardRequest forward = ForwardRequest.builder()
                .clientId(client.clientId())
                .clientAddress(client.clientAddress())
                .principal(client.principal().toString())
                .groups(client.groups().names())
                .groupsUnknown(client.groups().isUnknown())
                .onBehalf(true)
                .requestApiKey(api.number())
                .requestVersion(version)
                .body(FrameEncoder.body(ForwardHandler.HEAP, request, version))
                .build();
        return controller.<ForwardResponse>ask(ApiKey.FORWARD, forward).thenApply(response -> {
            ErrorCode error = ErrorCode.of(response.errorCode());
            if (error != ErrorCode.NONE) {
                throw new ApiException(error, error.message());
            }
            return (R) api.readResponse(Objects.requireNonNull(response.body()), version);
        });
    }
}
