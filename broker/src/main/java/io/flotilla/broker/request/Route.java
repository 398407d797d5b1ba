package io.flotilla.broker.request;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.metrics.ApiMetrics;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One API's way through the broker: its handler, what goes wrong there, and what is measured of it. */
public final class Route {
    private static final Logger LOG = LoggerFactory.getLogger(Route.class);

    private final ApiKey api;
    private final Handler<ApiMessage, ApiMessage> handler;
    private final Access<ApiMessage, ApiMessage> access;
    private final Gatekeeper gatekeeper;
    private final ApiMetrics metrics;
    private final LogThrottle logThrottle;

    @SuppressWarnings("unchecked") // a handler's request type is the one its API reads
    Route(Handler<?, ?> handler, Gatekeeper gatekeeper, ApiMetrics metrics, LogThrottle logThrottle) {
        this.api = handler.api();
        this.handler = (Handler<ApiMessage, ApiMessage>) handler;
        this.access = this.handler.access();
        this.gatekeeper = gatekeeper;
        this.metrics = metrics;
        this.logThrottle = logThrottle;
    }

    public ApiKey api() {
        return api;
    }

    public ApiMetrics metrics() {
        return metrics;
    }

    public boolean onController() {
        return api.onController();
    }

    /** Whether the metadata leader must answer this request. */
    public boolean onController(ApiMessage request) {
        return api.onController() && !handler.isLocal(request);
    }

    /** Whether a request's frame is needed until it is answered: for the records in it, or to pass it on. */
    public boolean keepsFrame() {
        return api.requestHasRecords() || onController();
    }

    /** Whether a client may ask it. */
    public boolean forClients() {
        return !api.isPrivate() || api.forCommands();
    }

    public ApiMessage read(ByteBuf body, short version) {
        return api.readRequest(body, version);
    }

    /** Has the handler answer; whatever it throws comes back as a failed future. */
    public CompletableFuture<ApiMessage> handle(RequestContext context, ApiMessage request) {
        return gatekeeper.pass(handler, access, context, request);
    }

    /** Like {@link #handle}, for a request that another broker has authorized and audited. */
    CompletableFuture<ApiMessage> handleAuthorized(RequestContext context, ApiMessage request) {
        return handler.attempt(context, request);
    }

    public long heldBytes(ApiMessage request) {
        return handler.heldBytes(request);
    }

    void disconnected(long connectionId) {
        handler.disconnected(connectionId);
    }

    /** Whether this broker cannot authorize the request yet. */
    public boolean isTooEarly(RequestContext context) {
        return gatekeeper.isTooEarly(access, context);
    }

    boolean declaresAccess() {
        return access.isDeclared();
    }

    /** The response to a request that failed: expected failures by their code, others with a trace in the log. */
    public ApiMessage answerFailure(RequestContext context, ApiMessage request, Throwable thrown) {
        metrics.failed();
        Throwable failure = Futures.cause(thrown);
        if (failure instanceof ApiException expected) {
            return handler.error(context, request, expected.error(), expected.getMessage());
        }
        if (failure instanceof RejectedExecutionException) {
            // A stopping broker ends its thread pools before it closes its connections.
            return handler.error(context, request, ErrorCode.REQUEST_TIMED_OUT, "The broker is stopping; try again");
        }
        logThrottle.log(
                LOG.atError().setCause(failure), api.title() + " from {} failed unexpectedly", context.clientAddress());
        if (failure instanceof OutOfMemoryError) {
            // Memory outside the heap is bounded, and there is some again once others are answered: clients retry this.
            return handler.error(context, request, ErrorCode.KAFKA_STORAGE_ERROR, failure.getMessage());
        }
        return handler.error(
                context, request, ErrorCode.UNKNOWN_SERVER_ERROR, ErrorCode.UNKNOWN_SERVER_ERROR.message());
    }
}
