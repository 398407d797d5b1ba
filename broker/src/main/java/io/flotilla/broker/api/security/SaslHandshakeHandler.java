package io.flotilla.broker.api.security;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.SaslHandshakeRequest;
import io.flotilla.wire.message.SaslHandshakeResponse;
import java.util.concurrent.CompletableFuture;

/**
 * SaslHandshake (17) where no login can start: on a listener without SASL, in a session that never ends, or within a second of a
 * re-authentication. Java's client gives up with this reason; were the connection closed, it would retry forever.
 * The connection itself answers the handshake of a login.
 */
public final class SaslHandshakeHandler implements Handler<SaslHandshakeRequest, SaslHandshakeResponse> {
    @Override
    public CompletableFuture<SaslHandshakeResponse> handle(RequestContext context, SaslHandshakeRequest request) {
        throw new ApiException(ErrorCode.ILLEGAL_SASL_STATE, "no SASL login can start on this connection");
    }

    @Override
    public Access<SaslHandshakeRequest, SaslHandshakeResponse> access() {
        return Access.open();
    }
}
