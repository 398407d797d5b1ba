package io.flotilla.wire.message;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A request, which knows the type of its response.
 *
 * @param <R> the response
 */
@NullMarked
public interface ApiRequest<R extends ApiMessage> extends ApiMessage {
    Class<R> responseType();

    /**
     * Returns the response that has only its top-level {@code errorCode} and, if it has one, {@code errorMessage} set.
     *
     * @throws UnsupportedOperationException if the response has error codes only for its parts, such as partitions
     */
    default R errorResponse(short errorCode, @Nullable String errorMessage) {
        throw new UnsupportedOperationException(responseType().getSimpleName()
                + " has no top-level error code; its handler must build the error response");
    }
}
