package io.flotilla.itests.differential;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin;

/** A plugin for Kafka that keeps descriptions of topologies in memory. Without one, Kafka refuses them. */
public final class TopologyStore implements StreamsGroupTopologyDescriptionPlugin {
    private final Map<String, StreamsGroupTopologyDescription> descriptions = new ConcurrentHashMap<>();

    @Override
    public CompletableFuture<Void> setTopology(String groupId, int epoch, StreamsGroupTopologyDescription description) {
        descriptions.put(groupId, description);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> deleteTopology(String groupId) {
        descriptions.remove(groupId);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<StreamsGroupTopologyDescription> getTopology(String groupId, int epoch) {
        return CompletableFuture.completedFuture(descriptions.get(groupId));
    }

    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public void close() {}
}
