package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;

/** A private request that only an administrator's restore sends. */
interface RestoreHandler<Q extends ApiMessage, R extends ApiMessage> extends Handler<Q, R> {
    @Override
    default Access<Q, R> access() {
        return Access.cluster(Operation.ALTER);
    }

    /** Throws {@link ApiException} unless every broker can read what a restore of state or schemas writes. */
    static void requireFormat(MetadataImage image) {
        if (!image.features().allows(FormatGate.STATE_BACKUPS)) {
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "This restore needs flotilla.version " + FormatGate.STATE_BACKUPS.since()
                            + ", and the cluster is at "
                            + image.features().formatVersion()
                            + ". Start and upgrade every broker. Restart those that have feature.auto.upgrade.enable=false without it");
        }
    }
}
