package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.message.ApiMessage;

/** A private request that only an administrator's restore sends. */
interface RestoreHandler<Q extends ApiMessage, R extends ApiMessage> extends Handler<Q, R> {
    @Override
    default Access<Q, R> access() {
        return Access.cluster(Operation.ALTER);
    }
}
