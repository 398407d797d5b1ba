package io.flotilla.broker.request;

import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.ApiMessage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;

/**
 * A handler that needs no class of its own; {@link Handler#of} creates it. Its API's response must have a top-level error code.
 *
 * @param answer see {@link Handler#handle}
 * @param audit see {@link Handler#changes}
 */
@NullMarked
public record SimpleHandler<Q extends ApiMessage, R extends ApiMessage>(
        ApiKey api,
        Access<Q, R> access,
        BiFunction<RequestContext, Q, CompletableFuture<R>> answer,
        BiFunction<Q, R, List<Change>> audit)
        implements Handler<Q, R> {

    /** Returns a copy whose requests write these changes to the audit log. */
    public SimpleHandler<Q, R> audited(BiFunction<Q, R, List<Change>> changes) {
        return new SimpleHandler<>(api, access, answer, changes);
    }

    @Override
    public CompletableFuture<R> handle(RequestContext context, Q request) {
        return answer.apply(context, request);
    }

    @Override
    public List<Change> changes(Q request, R response) {
        return audit.apply(request, response);
    }
}
