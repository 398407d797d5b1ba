package io.flotilla.broker.coordinator.topic;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.wire.frame.ErrorCode;

/** Refuses a coordinator's requests while their feature is off. Thread-safe. */
public final class FeatureGate {
    private final Feature feature;
    private final MetadataCache metadata;
    private final int nodeId;
    private final long incarnation;

    /** Creates the gate of the broker process with this node id and incarnation. */
    public FeatureGate(Feature feature, MetadataCache metadata, int nodeId, long incarnation) {
        this.feature = feature;
        this.metadata = metadata;
        this.nodeId = nodeId;
        this.incarnation = incarnation;
    }

    /**
     * Returns if the feature is on.
     *
     * @throws CoordinatorException UNSUPPORTED_VERSION if an operator must act first; COORDINATOR_NOT_AVAILABLE while brokers are
     *     starting, since the level then rises by itself or is not known here yet
     */
    public void check() {
        MetadataImage image = metadata.image();
        if (image.features().level(feature) > 0) {
            return;
        }
        boolean blocked = image.isRegistered(nodeId, incarnation)
                && image.brokers().keySet().stream()
                        .map(image::featureSupport)
                        .anyMatch(support -> support.holdsLevels() || support.highest(feature) == 0);
        throw new CoordinatorException(
                blocked ? ErrorCode.UNSUPPORTED_VERSION : ErrorCode.COORDINATOR_NOT_AVAILABLE,
                "This request needs " + feature.title()
                        + "=1. Upgrade every broker; with feature.auto.upgrade.enable=false, also run"
                        + " kafka-features upgrade");
    }
}
