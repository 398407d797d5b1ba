package io.flotilla.broker.mirror.source;

import io.flotilla.broker.env.Futures;
import io.flotilla.wire.frame.ErrorCode;

/** Why a request to a link's source failed. The message tells an operator what happened and what to do. Has no stack trace. */
public final class SourceException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** What is wrong. Any of these may pass, so callers retry. */
    public enum Kind {
        /** This broker lacks the link's properties, or cannot use their files. */
        CONFIGURATION,
        /** The source does not answer, or cannot serve the request now. */
        UNAVAILABLE,
        /** One side refused the other's certificate, protocol or password. */
        AUTHENTICATION,
        /** The link's user lacks a right. */
        AUTHORIZATION,
        /** The source is too old, or is no Kafka broker. */
        UNSUPPORTED,
        /** The address leads to another cluster than the expected one. */
        OTHER_CLUSTER
    }

    private final Kind kind;

    public SourceException(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /** Returns the failure of a future without its wrappers. A failure of another type counts as {@link Kind#UNAVAILABLE}. */
    public static SourceException of(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        return cause instanceof SourceException known ? known : new SourceException(Kind.UNAVAILABLE, cause.toString());
    }

    /**
     * Explains an error code in a response.
     *
     * @param what the request's purpose, such as {@code read topic orders}
     * @param right what it needs, such as {@code READ on the topic}
     */
    public static SourceException ofCode(short errorCode, String what, String right) {
        ErrorCode error = ErrorCode.of(errorCode);
        return switch (error) {
            case TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED ->
                new SourceException(
                        Kind.AUTHORIZATION,
                        "The link's user may not " + what + "; grant it " + right + " at the source");
            default ->
                new SourceException(Kind.UNAVAILABLE, "The source answered " + error + " to a request to " + what);
        };
    }
}
