package io.flotilla.broker.controller.budget;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.metadata.FeatureSupport;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the replicas of new partitions within the heap of each broker, beside the metadata and other stored state. The default limit on partitions follows only
 * the leader's heap. An operator who sets that limit decides alone. Made for one request.
 */
@NullMarked
public final class ReplicaCapacity {
    /** An idle replica. */
    private static final int REPLICA_BYTES = 12 << 10;

    private final MetadataState state;
    private final boolean isConfigured;
    private final long storedBytes;

    /** By broker, the replicas that this request has added, which the state lacks. */
    private Map<Integer, Integer> added = Map.of();

    public ReplicaCapacity(MetadataState state, BrokerConfig config, Growth growth) {
        this.state = state;
        this.isConfigured = config.get(BrokerProperties.MAX_PARTITIONS) != null;
        this.storedBytes = state.image().size().bytes() + growth.storedStateBytes();
    }

    /** Counts the replicas of new partitions, or throws {@link Refusal} if one of their brokers lacks the heap. */
    public void admit(List<List<Integer>> partitions) {
        if (isConfigured) {
            return;
        }
        Map<Integer, Integer> next = new TreeMap<>(added);
        partitions.forEach(replicas -> replicas.forEach(broker -> next.merge(broker, 1, Integer::sum)));
        next.forEach((broker, more) -> check(broker, state.replicaCounts.replicas(broker) + more));
        added = next;
    }

    private void check(int broker, int replicas) {
        OptionalLong heapBytes =
                state.featureSupport.getOrDefault(broker, FeatureSupport.NONE).heapBytes();
        if (heapBytes.isEmpty()) {
            return;
        }
        long capacity = MemoryPlan.replicaHeapBytes(heapBytes.getAsLong(), storedBytes) / REPLICA_BYTES;
        if (replicas > capacity) {
            throw new Refusal(
                    ErrorCode.POLICY_VIOLATION,
                    ("Broker %d would have %d replicas, and its heap of %s holds %d beside %s of metadata, groups, ids and schemas."
                                    + " Delete topics or groups, add heap or brokers, or set %s")
                            .formatted(
                                    broker,
                                    replicas,
                                    Holders.format(heapBytes.getAsLong()),
                                    capacity,
                                    Holders.format(storedBytes),
                                    BrokerProperties.MAX_PARTITIONS.name()));
        }
    }
}
