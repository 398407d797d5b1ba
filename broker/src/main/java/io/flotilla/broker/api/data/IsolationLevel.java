package io.flotilla.broker.api.data;

import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.frame.ErrorCode;
import org.jspecify.annotations.NullMarked;

/** The isolation level of Fetch and ListOffsets. */
@NullMarked
final class IsolationLevel {
    private static final byte READ_UNCOMMITTED = 0;
    private static final byte READ_COMMITTED = 1;

    private IsolationLevel() {}

    /** Whether a request's level is {@code read_committed}; throws INVALID_REQUEST for an unknown one. */
    static boolean isReadCommitted(byte level) {
        if (level != READ_UNCOMMITTED && level != READ_COMMITTED) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "isolation level " + level + " is not 0 (read_uncommitted) or 1 (read_committed)");
        }
        return level == READ_COMMITTED;
    }
}
