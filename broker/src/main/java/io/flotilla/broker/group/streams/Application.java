package io.flotilla.broker.group.streams;

import io.flotilla.broker.group.streams.topology.Layout;
import io.flotilla.broker.group.streams.topology.Status;
import io.flotilla.broker.group.streams.topology.Topology;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a streams group stores beside its members. A change in any of it calls for a new assignment.
 *
 * @param topology null until its record is replayed, and in a group whose deletion was cut short
 * @param metadataHash of the topology's topics
 * @param validatedEpoch the topology's epoch if the topics behind {@code metadataHash} fit it, or else {@link #NOT_VALIDATED}
 * @param standbys the number of standbys for which tasks are assigned
 */
public record Application(@Nullable Topology topology, long metadataHash, int validatedEpoch, int standbys) {
    static final int NOT_VALIDATED = -1;
    static final Application NONE = new Application(null, 0, NOT_VALIDATED, 0);

    /** Whether the topology could run when the group last checked. It is stored, so a new coordinator knows it at once. */
    boolean isReady() {
        return topology != null && validatedEpoch == topology.epoch();
    }

    /** Returns how the topology fits the topics of an image. */
    Layout layout(MetadataImage image) {
        if (topology == null) {
            return new Layout.Blocked(new Status(Status.Code.STALE_TOPOLOGY, "The group has no topology."), List.of());
        }
        return Layout.of(topology, topic -> partitions(image, topic));
    }

    /** Returns a topic's number of partitions, or 0 if it does not exist. */
    static int partitions(MetadataImage image, String topic) {
        TopicInfo info = image.topic(topic);
        return info == null ? 0 : info.partitions();
    }
}
