package io.flotilla.broker.group.streams;

import io.flotilla.broker.group.streams.topology.Layout;
import io.flotilla.broker.group.streams.topology.Status;
import io.flotilla.broker.group.streams.topology.Topology;
import io.flotilla.broker.memory.HeapSize;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a streams group stores beside its members. A change in any of it but the description calls for a new assignment.
 *
 * @param topology null until its record is replayed, and in a group whose deletion was cut short
 * @param description the upload that describes the topology's processors; null if there was none
 * @param metadataHash of the topology's topics
 * @param validatedEpoch the topology's epoch if the topics behind {@code metadataHash} fit it, or else {@link #NOT_VALIDATED}
 * @param standbys the number of standbys for which tasks are assigned
 * @param rackTags the client tags over which they are spread
 */
public record Application(
        @Nullable Topology topology,
        @Nullable StreamsGroupTopologyDescriptionUpdateRequest description,
        long metadataHash,
        int validatedEpoch,
        int standbys,
        List<String> rackTags) {
    static final int NOT_VALIDATED = -1;
    static final Application NONE = new Application(null, null, 0, NOT_VALIDATED, 0, List.of());

    /** Returns a copy with the fields of the group's main record replaced. */
    Application withInputs(long hash, int validated, int standbyCount, List<String> tags) {
        return new Application(topology, description, hash, validated, standbyCount, tags);
    }

    Application withTopology(@Nullable Topology other) {
        return new Application(other, description, metadataHash, validatedEpoch, standbys, rackTags);
    }

    Application withDescription(@Nullable StreamsGroupTopologyDescriptionUpdateRequest other) {
        return new Application(topology, other, metadataHash, validatedEpoch, standbys, rackTags);
    }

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

    long heapBytes() {
        long bytes = HeapSize.of(rackTags) + (topology == null ? 0 : topology.heapBytes());
        if (description == null) {
            return bytes;
        }
        var graph = description.topologyDescription();
        return bytes
                + HeapSize.ofObject(description.groupId(), description.memberId())
                + HeapSize.of(
                        graph.subtopologies(),
                        part -> HeapSize.ofObject(part.subtopologyId())
                                + HeapSize.of(part.nodes(), Application::nodeBytes))
                + HeapSize.of(graph.globalStores(), store -> nodeBytes(store.source()) + nodeBytes(store.processor()));
    }

    private static long nodeBytes(StreamsGroupTopologyDescriptionUpdateRequest.Node node) {
        return HeapSize.ofObject(node.name(), node.sinkTopic())
                + HeapSize.of(node.sourceTopics())
                + HeapSize.of(node.stores())
                + HeapSize.of(node.successors());
    }
}
