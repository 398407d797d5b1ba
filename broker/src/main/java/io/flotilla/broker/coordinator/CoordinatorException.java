package io.flotilla.broker.coordinator;

import io.flotilla.broker.env.Futures;
import io.flotilla.wire.frame.ErrorCode;
import java.util.concurrent.CompletionException;

/** A coordinator could not answer; what a client is told. Carries no stack trace. */
public class CoordinatorException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode error;

    /** @param message for the client, where a response has room for it */
    public CoordinatorException(ErrorCode error, String message) {
        super(message, null, false, false);
        this.error = error;
    }

    public ErrorCode error() {
        return error;
    }

    /**
     * Returns the error of a future that failed with this exception.
     *
     * @throws CompletionException for any other failure
     */
    public static ErrorCode errorOf(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        if (cause instanceof CoordinatorException refusal) {
            return refusal.error;
        }
        throw new CompletionException(cause);
    }

    /** Refuses the request with INVALID_REQUEST unless it is valid. */
    public static void require(boolean valid, String message) {
        if (!valid) {
            throw new CoordinatorException(ErrorCode.INVALID_REQUEST, message);
        }
    }
}
