package io.flotilla.broker.api.txn;

import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.frame.ErrorCode;
import org.jspecify.annotations.NullMarked;

/** Tells a producer that it is fenced in a way that its version understands (KIP-588). */
@NullMarked
final class Fencing {
    private Fencing() {}

    /** Returns the error's code; {@code since} is the API's first version with PRODUCER_FENCED. */
    static short code(ErrorCode error, RequestContext context, int since) {
        boolean tooNew = error == ErrorCode.PRODUCER_FENCED && context.apiVersion() < since;
        return (tooNew ? ErrorCode.INVALID_PRODUCER_EPOCH : error).code();
    }
}
