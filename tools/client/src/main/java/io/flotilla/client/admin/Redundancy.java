package io.flotilla.client.admin;

import io.flotilla.client.admin.ClusterState.Partition;
import io.flotilla.wire.message.BrokerState;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Finds what would lose its majority with one broker or one rack, once the moves in progress have ended. Immutable. */
@NullMarked
public final class Redundancy {
    /** The fewest replicas, voters or racks of which a majority survives the loss of one. */
    public static final int SAFE_COUNT = 3;

    private final ClusterState cluster;
    private final Balancing.Status status;

    /** By broker. Those without a rack share the empty one, as in the balancer. */
    private final Map<Integer, String> racks = new HashMap<>();

    private Redundancy(ClusterState cluster, Balancing.Status status) {
        this.cluster = cluster;
        this.status = status;
        status.brokers().forEach(broker -> racks.put(broker.id(), Objects.requireNonNullElse(broker.rack(), "")));
    }

    /** Empty unless the metadata leader answered. */
    public static Optional<Redundancy> of(ClusterState cluster) {
        return cluster.balance().map(status -> new Redundancy(cluster, status));
    }

    public List<Integer> voters() {
        return status.brokers().stream()
                .filter(Balancing.Broker::metadataVoter)
                .map(Balancing.Broker::id)
                .toList();
    }

    public long rackCount() {
        return racks.values().stream().distinct().count();
    }

    /** Returns the racks of the brokers that can take replicas and votes now, by broker id. */
    SortedMap<Integer, String> available() {
        SortedMap<Integer, String> available = new TreeMap<>(racks);
        status.brokers().stream()
                .filter(broker -> !broker.alive() || broker.state() != BrokerState.ACTIVE)
                .forEach(broker -> available.remove(broker.id()));
        return available;
    }

    /** Returns the lowest {@code default.replication.factor} of any broker, if it is too low. Older brokers report 0. */
    public OptionalInt lowDefaultFactor() {
        return cluster.brokers().stream()
                .mapToInt(broker -> broker.status().defaultReplicationFactor())
                .filter(factor -> factor > 0 && factor < SAFE_COUNT)
                .min();
    }

    public List<Partition> withTooFewReplicas() {
        return cluster.partitions().stream()
                .filter(partition -> partition.target().size() < SAFE_COUNT)
                .toList();
    }

    /** Returns the rack without which these brokers have no majority, if they would survive the loss of a broker. */
    public Optional<String> criticalRack(List<Integer> brokers) {
        List<String> used =
                brokers.stream().map(id -> racks.getOrDefault(id, "")).toList();
        return used.stream()
                .filter(rack -> used.size() >= SAFE_COUNT && 2 * Collections.frequency(used, rack) >= used.size())
                .findFirst();
    }

    public List<Partition> withCriticalRack() {
        return cluster.partitions().stream()
                .filter(partition -> criticalRack(partition.target()).isPresent())
                .toList();
    }
}
