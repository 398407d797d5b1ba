package io.flotilla.broker.request;

import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Answers one API. Called on {@link RequestContext#loop}; must not block. The request and the buffers in it belong to the
 * frame, which is kept until the returned future completes; retain what must live longer.
 *
 * @param <Q> the request
 * @param <R> the response
 */
public interface Handler<Q extends ApiMessage, R extends ApiMessage> {
    /** Returns a handler that consists of a right and a function, for a component to list. */
    static <Q extends ApiRequest<R>, R extends ApiMessage> SimpleHandler<Q, R> of(
            Class<Q> requestType, Access<Q, R> access, BiFunction<RequestContext, Q, CompletableFuture<R>> answer) {
        return new SimpleHandler<>(
                HandlerApis.ofRequest(requestType), access, answer, (request, response) -> List.of());
    }

    /** The API this handler answers: that of the request which its class names as {@code Q}. A generic class overrides this. */
    default ApiKey api() {
        return HandlerApis.ofHandler(getClass());
    }

    /** The rights that a request needs. Called once. Every handler of a broker overrides this; a test fails for one that does not. */
    default Access<Q, R> access() {
        return Access.undeclared();
    }

    /** The administrative changes that a request made or attempted, for the audit log. Called on any thread. */
    default List<Change> changes(Q request, R response) {
        return List.of();
    }

    /** Override this form instead if the sender decides whether a request is administrative. */
    default List<Change> changes(RequestContext context, Q request, R response) {
        return changes(request, response);
    }

    /** Whether a request concerns only this broker, which then answers it although the API is {@link ApiKey#onController()}. */
    default boolean isLocal(Q request) {
        return false;
    }

    /**
     * Answers the request. Completing with null sends no response (produce with acks=0); ownership of buffers in the response
     * passes. The future may complete on any thread. A failure is answered through
     * {@link #error}: {@link ApiException} with its code, a lack of memory with one that has clients try again, anything else as
     * UNKNOWN_SERVER_ERROR, logged with its trace.
     */
    CompletableFuture<R> handle(RequestContext context, Q request);

    /** The most bytes of unanswered batches that any partition of a produce holds. The request is not authorized yet. */
    default long heldBytes(Q request) {
        return 0;
    }

    /** A connection has closed, whether or not it used this API. Called on its loop; its last requests may still be running. */
    default void disconnected(long connectionId) {}

    /** Like {@link #handle}, but whatever that throws comes back as a failed future: the request must be answered. */
    default CompletableFuture<R> attempt(RequestContext context, Q request) {
        try {
            return handle(context, request);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * The response that says the same error for everything the request asked. Null if the client wants none: then its connection is
     * closed, for it to notice. The default sets the response's top-level error; override it if errors go with each partition, group or
     * other part.
     */
    @SuppressWarnings("unchecked") // R is the response of Q's API
    default R error(RequestContext context, Q request, ErrorCode error, String message) {
        return ((ApiRequest<R>) request).errorResponse(error.code(), message);
    }
}
