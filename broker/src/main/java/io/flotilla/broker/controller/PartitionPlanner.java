package io.flotilla.broker.controller;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.broker.model.Counts;
import io.flotilla.wire.frame.ErrorCode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Decides where the new partitions of one request go, and whether there may be so many. */
final class PartitionPlanner {
    /** Partitions that one request may make, and that one topic may have: what fits one batch of the metadata log. */
    static final int MAX_PARTITIONS = 10_000;

    /** As many as {@code default.replication.factor} can be. */
    static final int MAX_REPLICAS = 15;

    /** Twice what an idle replica takes. The rest is for indexes, producers, groups and requests. */
    private static final int HEAP_BYTES_PER_PARTITION = 20 << 10;

    private static final int MIN_CLUSTER_LIMIT = 20_000;
    private static final int MAX_CLUSTER_LIMIT = 1_000_000;

    private final MetadataState state;
    private final ConfigLayers layers;
    private final int maxInCluster;
    private final Placement placement;
    private final List<Integer> cordoned;
    private int planned;

    PartitionPlanner(MetadataState state, BrokerConfig config, ConfigLayers layers, Liveness liveness) {
        this.layers = layers;
        this.state = state;
        this.maxInCluster = Objects.requireNonNullElseGet(
                config.get(BrokerProperties.MAX_PARTITIONS), PartitionPlanner::maxForHeap);
        this.placement = new Placement(
                state.brokers.values().stream()
                        .filter(broker -> !state.balance.isLeaving(broker.id()))
                        .toList(),
                liveness::isAlive,
                state.replicaCounts);
        state.balance.states().keySet().forEach(placement::avoidAsLeader);
        this.cordoned = state.featureSupport.entrySet().stream()
                .filter(broker -> broker.getValue().isCordoned() && !state.balance.isLeaving(broker.getKey()))
                .map(Map.Entry::getKey)
                .toList();
        cordoned.forEach(placement::cordon);
    }

    private static int maxForHeap() {
        long fitting = MemoryPlan.jvmHeapBytes() / HEAP_BYTES_PER_PARTITION;
        return (int) Math.max(MIN_CLUSTER_LIMIT, Math.min(fitting, MAX_CLUSTER_LIMIT));
    }

    /** The number of brokers that can take new replicas. */
    int brokers() {
        return placement.brokers();
    }

    /** Refuses a replication factor that needs a cordoned broker. Without this call, {@link #place} uses those as the last choice. */
    void requireUncordoned(int replicationFactor) {
        if (replicationFactor <= brokers() && replicationFactor > brokers() - cordoned.size()) {
            throw new Refusal(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "Replication factor %d needs one of the brokers %s, whose log directories are all cordoned; change cordoned.log.dirs or add a broker"
                            .formatted(replicationFactor, cordoned));
        }
    }

    /**
     * Places further partitions of a topic.
     *
     * @param existing the partitions the topic has already
     * @param configs what is set on the topic
     */
    List<List<Integer>> place(
            List<List<Integer>> existing, int partitions, int replicationFactor, Map<String, String> configs) {
        if (replicationFactor < 1) {
            throw new Refusal(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "Replication factor must be at least 1, or -1 for the default, not " + replicationFactor);
        }
        checkCount(existing.size(), partitions);
        if (replicationFactor > placement.brokers()) {
            throw new Refusal(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "Replication factor %d is larger than the number of registered brokers, %d%s"
                            .formatted(
                                    replicationFactor,
                                    placement.brokers(),
                                    placement.brokers() < state.brokers.size()
                                            ? ", without those being decommissioned"
                                            : ""));
        }
        planned += partitions;
        return placement.place(
                existing, partitions, replicationFactor, TopicProperties.LEADERS_PREFERENCE.value(configs, layers));
    }

    /**
     * Takes an assignment that the user made.
     *
     * @param existing the partitions the topic has already; new ones must have as many replicas
     */
    List<List<Integer>> assign(List<List<Integer>> existing, List<List<Integer>> assignment) {
        checkCount(existing.size(), assignment.size());
        int factor = (existing.isEmpty() ? assignment : existing).get(0).size();
        for (int i = 0; i < assignment.size(); i++) {
            checkReplicas(existing.size() + i, assignment.get(i), factor);
        }
        planned += assignment.size();
        placement.add(assignment);
        return assignment;
    }

    private void checkCount(int existing, int partitions) {
        if (partitions < 1) {
            throw new Refusal(
                    ErrorCode.INVALID_PARTITIONS,
                    "Number of partitions must be at least 1, or -1 for the default, not " + partitions);
        }
        if (partitions > MAX_PARTITIONS - existing) {
            throw new Refusal(
                    ErrorCode.POLICY_VIOLATION, "A topic can have at most %d partitions".formatted(MAX_PARTITIONS));
        }
        checkRequestLimit(partitions);
        if (partitions > maxInCluster - state.partitionCount - planned) {
            throw new Refusal(
                    ErrorCode.POLICY_VIOLATION,
                    "The cluster has %s; with %d more it would exceed %s=%d"
                            .formatted(
                                    Counts.of(state.partitionCount + planned, "partition"),
                                    partitions,
                                    BrokerProperties.MAX_PARTITIONS.name(),
                                    maxInCluster));
        }
    }

    /** Refuses more partitions than this request may still make. */
    void checkRequestLimit(int partitions) {
        if (partitions > MAX_PARTITIONS - planned) {
            throw new Refusal(
                    ErrorCode.POLICY_VIOLATION,
                    "One request can make at most " + MAX_PARTITIONS + " partitions; ask again for the rest");
        }
    }

    private void checkReplicas(int partition, List<Integer> replicas, int factor) {
        String problem = null;
        if (replicas.isEmpty()) {
            problem = "it has none";
        } else if (replicas.size() != factor) {
            problem = "it has %d where other partitions have %d".formatted(replicas.size(), factor);
        } else if (new HashSet<>(replicas).size() != replicas.size()) {
            problem = replicas + " names a broker twice";
        } else if (!state.brokers.keySet().containsAll(replicas)) {
            problem = "%s names a broker that is not registered; these are: %s"
                    .formatted(replicas, state.brokers.keySet());
        } else if (replicas.stream().anyMatch(state.balance::isLeaving)) {
            problem = replicas + " names a broker that is being decommissioned";
        } else if (replicas.stream().anyMatch(cordoned::contains)) {
            problem = replicas + " names a broker whose log directories are all cordoned";
        }
        if (problem != null) {
            throw new Refusal(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT, "Replicas of partition %d: %s".formatted(partition, problem));
        }
    }
}
