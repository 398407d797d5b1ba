package io.flotilla.broker.txn;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.wire.frame.ErrorCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds transactions back until format version 2, because a broker of format version 1 cannot read what they write. Thread-safe. */
public final class TransactionGate {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionGate.class);
    private static final int FORMAT_VERSION = 2;

    private final MetadataCache metadata;
    private final int nodeId;
    private final long incarnation;
    private final LogThrottle logThrottle;

    /** Creates the gate of the broker process with this node id and incarnation. */
    public TransactionGate(MetadataCache metadata, int nodeId, long incarnation, Clock clock) {
        this.metadata = metadata;
        this.nodeId = nodeId;
        this.incarnation = incarnation;
        this.logThrottle = new LogThrottle(clock);
    }

    /** Returns whether the cluster supports transactions. Once true, it stays true. */
    public boolean isOpen() {
        return metadata.image().features().formatVersion() >= FORMAT_VERSION;
    }

    /**
     * Refuses a request unless the cluster supports transactions.
     *
     * @throws CoordinatorException UNSUPPORTED_VERSION if an operator must act first; COORDINATOR_NOT_AVAILABLE while brokers are
     *     starting, since the level then rises by itself or is not known here yet
     */
    public void check() {
        MetadataImage image = metadata.image();
        if (image.features().formatVersion() >= FORMAT_VERSION) {
            return;
        }
        boolean blocked = image.isRegistered(nodeId, incarnation)
                && image.brokers().keySet().stream()
                        .map(image::featureSupport)
                        .anyMatch(support -> support.holdsLevels() || support.highest(Feature.FORMAT) < FORMAT_VERSION);
        String reason = blocked
                ? "Transactions need flotilla.version=2 and the cluster is at 1. Upgrade every broker; with"
                        + " feature.auto.upgrade.enable=false, also run kafka-features upgrade --feature flotilla.version=2"
                : "Transactions need flotilla.version=2, which the cluster reaches once every metadata voter has registered";
        logThrottle.log(LOG.atWarn(), "Refusing a transactional request: {}", reason);
        throw new CoordinatorException(
                blocked ? ErrorCode.UNSUPPORTED_VERSION : ErrorCode.COORDINATOR_NOT_AVAILABLE, reason);
    }
}
