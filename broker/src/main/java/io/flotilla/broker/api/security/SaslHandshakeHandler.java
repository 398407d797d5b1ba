package io.flotilla.broker.api.security;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.SaslHandshakeRequest;
import io.flotilla.wire.message.SaslHandshakeResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * SaslHandshake (17), versions 0 to 1: there is no authentication, and a client that is set up for it is told so, as by a listener of
 * Kafka without it. Java's gives up with that reason; were the connection closed, it would suspect the network and try for ever.
 */
public final class SaslHandshakeHandler implements Handler<SaslHandshakeRequest, SaslHandshakeResponse> {
    @Override
    public ApiKey api() {
        return ApiKey.SASL_HANDSHAKE;
    }

    @Override
    public CompletableFuture<SaslHandshakeResponse> handle(RequestContext context, SaslHandshakeRequest request) {
        throw new ApiException(ErrorCode.ILLEGAL_SASL_STATE, "there is no authentication on this listener");
    }

    @Override
    public Access<SaslHandshakeRequest, SaslHandshakeResponse> access() {
        return Access.open();
    }

    @Override
    public SaslHandshakeResponse error(
            RequestContext context, SaslHandshakeRequest request, ErrorCode error, String message) {
        return new SaslHandshakeResponse(error.code(), List.of());
    }
}
