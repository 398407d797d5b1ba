package io.flotilla.broker.request;

import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Answers one API. Called on {@link RequestContext#loop}; must not block. The request and the buffers in it belong to the
 * frame, which is kept until the returned future completes; retain what must live longer.
 *
 * @param <Q> the request
 * @param <R> the response
 */
public interface Handler<Q extends ApiMessage, R extends ApiMessage> {
    /** The API this handler answers; its versions are the ones advertised unless narrowed below. */
    ApiKey api();

    /** The rights that a request needs. Called once. Every handler of a broker overrides this; a test fails for one that does not. */
    default Access<Q, R> access() {
        return Access.undeclared();
    }

    /** The administrative changes that a request made or attempted, for the audit log. Called on any thread. */
    default List<Change> changes(Q request, R response) {
        return List.of();
    }

    /** Whether ApiVersions lists it; private messages between brokers are not listed. */
    default boolean advertised() {
        return !api().isPrivate();
    }

    /** Whether Flotilla's own commands may ask it on a client's connection, although it is a private message. */
    default boolean forCommands() {
        return false;
    }

    /** Whether the metadata leader must answer; elsewhere the dispatcher forwards the request to it. */
    default boolean onController() {
        return false;
    }

    /** Whether a request concerns only this broker, which then answers it although the API is {@link #onController()}. */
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
     * closed, for it to notice.
     */
    R error(RequestContext context, Q request, ErrorCode error, String message);
}
