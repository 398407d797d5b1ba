package io.flotilla.broker.share;

import io.flotilla.wire.frame.ErrorCode;
import org.jspecify.annotations.Nullable;

/** The outcome of one request's acknowledgements in one partition. They take effect together or not at all. */
public record AcknowledgeResult(ErrorCode error, @Nullable String message) {
    public static final AcknowledgeResult OK = new AcknowledgeResult(ErrorCode.NONE, null);

    /** Returns an error with its usual message. */
    public static AcknowledgeResult of(ErrorCode error) {
        return error == ErrorCode.NONE ? OK : new AcknowledgeResult(error, error.message());
    }
}
