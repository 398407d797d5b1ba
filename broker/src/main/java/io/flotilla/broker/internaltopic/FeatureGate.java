package io.flotilla.broker.internaltopic;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.wire.frame.ErrorCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses a coordinator's requests until a feature has reached the level that they need. Thread-safe. */
public final class FeatureGate {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureGate.class);

    private final Feature feature;
    private final int level;
    private final MetadataCache metadata;
    private final int nodeId;
    private final long incarnation;
    private final LogThrottle logThrottle;

    /** Creates the gate of the broker process with this node id and incarnation. */
    public FeatureGate(Feature feature, int level, MetadataCache metadata, int nodeId, long incarnation, Clock clock) {
        this.feature = feature;
        this.level = level;
        this.metadata = metadata;
        this.nodeId = nodeId;
        this.incarnation = incarnation;
        this.logThrottle = new LogThrottle(clock);
    }

    /** Returns whether the level is reached. Once true, it stays true. */
    public boolean isOpen() {
        return metadata.image().features().level(feature) >= level;
    }

    /**
     * Returns if the level is reached.
     *
     * @throws CoordinatorException UNSUPPORTED_VERSION if an operator must act first; COORDINATOR_NOT_AVAILABLE while brokers are
     *     starting, since the level then rises by itself or is not known here yet
     */
    public void check() {
        if (isOpen()) {
            return;
        }
        MetadataImage image = metadata.image();
        boolean blocked = image.isRegistered(nodeId, incarnation)
                && image.brokers().keySet().stream()
                        .map(image::featureSupport)
                        .anyMatch(support -> support.holdsLevels() || support.highest(feature) < level);
        String needed = feature.title() + "=" + level;
        String reason = "This request needs " + needed
                + (blocked
                        ? ". Upgrade every broker; with feature.auto.upgrade.enable=false, also run kafka-features upgrade --feature "
                                + needed
                        : ", which the cluster reaches once every metadata voter has registered");
        // Many responses have no field for the reason.
        logThrottle.log(LOG.atWarn(), "Refusing a request: {}", reason);
        throw new CoordinatorException(
                blocked ? ErrorCode.UNSUPPORTED_VERSION : ErrorCode.COORDINATOR_NOT_AVAILABLE, reason);
    }
}
