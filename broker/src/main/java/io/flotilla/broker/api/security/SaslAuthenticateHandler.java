package io.flotilla.broker.api.security;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.SaslAuthenticateRequest;
import io.flotilla.wire.message.SaslAuthenticateResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** SaslAuthenticate (36) outside a login, which is an error. The connection itself answers the requests of a login. */
@NullMarked
public final class SaslAuthenticateHandler implements Handler<SaslAuthenticateRequest, SaslAuthenticateResponse> {
    @Override
    public Access<SaslAuthenticateRequest, SaslAuthenticateResponse> access() {
        return Access.open();
    }

    @Override
    public CompletableFuture<SaslAuthenticateResponse> handle(RequestContext context, SaslAuthenticateRequest request) {
        throw new ApiException(ErrorCode.ILLEGAL_SASL_STATE, "No SASL login is under way on this connection");
    }
}
