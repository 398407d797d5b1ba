package io.flotilla.client.admin;

import static io.flotilla.client.admin.Redundancy.SAFE_COUNT;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AddRaftVoterRequest;
import io.flotilla.wire.message.AddRaftVoterResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The changes after which a cluster survives the loss of any one broker or rack. An interrupted plan can be made and applied again.
 * Failures are {@link ClientException}s.
 *
 * @param newVoters the brokers that become metadata voters
 * @param raisesDefault whether {@code default.replication.factor} becomes 3
 * @param moves by topic, the new replicas of the partitions that have too few
 * @param rebalances whether the balancer must spread voters or replicas over the racks
 * @param awaitsMoves whether the moves in progress must end first, because they may change the partitions that have too few replicas
 */
@NullMarked
public record RedundancyPlan(
        List<Integer> newVoters,
        boolean raisesDefault,
        SortedMap<String, SortedMap<TopicPartition, List<Integer>>> moves,
        boolean rebalances,
        boolean awaitsMoves) {
    private static final Configs.Change RAISE_DEFAULT =
            new Configs.Change(Map.of("default.replication.factor", Integer.toString(SAFE_COUNT)), List.of());

    /** Plans without changing anything. The {@code excluded} topics keep their number of replicas. */
    public static RedundancyPlan of(KafkaClient client, Set<String> excluded) {
        // A brief report only counts replicas, so one that has just moved looks like a topic that the user may not
        // describe.
        ClusterState cluster = ClusterInspector.inspect(client);
        Redundancy now = Redundancy.of(cluster)
                .orElseThrow(
                        () -> ClientException.fatal("no metadata leader answers; `flotilla cluster health` says why"));
        if (!cluster.unread().isEmpty()) {
            throw ClientException.fatal("could not check " + cluster.unread().get(0));
        }
        if (now.available().size() < SAFE_COUNT) {
            throw ClientException.fatal(
                    "this needs %d brokers that are up and active, but found only %s; add or start brokers first"
                            .formatted(SAFE_COUNT, now.available().keySet()));
        }
        boolean crowded = now.criticalRack(now.voters()).isPresent()
                || !now.withCriticalRack().isEmpty();
        boolean addsReplicas = now.withTooFewReplicas().stream()
                .map(ClusterState.Partition::name)
                .anyMatch(name -> !excluded.contains(name.substring(0, name.lastIndexOf('-'))));
        return new RedundancyPlan(
                chooseVoters(cluster.metadata().replicas(), now.available()),
                now.lowDefaultFactor().isPresent(),
                planMoves(
                        client.retrying(() -> client.metadata(null, false)),
                        now,
                        ReplicationPlan.cordonedBrokers(client),
                        excluded),
                crowded && now.rackCount() >= SAFE_COUNT,
                addsReplicas && cluster.balance().orElseThrow().moveCount() > 0);
    }

    private static List<Integer> chooseVoters(List<Integer> current, SortedMap<Integer, String> racks) {
        List<Integer> voters = new ArrayList<>(current);
        while (voters.size() < SAFE_COUNT) {
            List<String> used =
                    voters.stream().map(id -> racks.getOrDefault(id, "")).toList();
            voters.add(racks.keySet().stream()
                    .filter(id -> !voters.contains(id))
                    .min(Comparator.comparingInt(id -> Collections.frequency(used, racks.get(id))))
                    .orElseThrow());
        }
        return List.copyOf(voters.subList(current.size(), voters.size()));
    }

    private static SortedMap<String, SortedMap<TopicPartition, List<Integer>>> planMoves(
            MetadataResponse metadata, Redundancy now, Set<Integer> cordoned, Set<String> excluded) {
        Set<Integer> available = now.available().keySet();
        List<MetadataResponse.Broker> brokers = metadata.brokers().stream()
                .filter(broker -> available.contains(broker.nodeId()))
                .toList();
        Set<String> few = new HashSet<>();
        now.withTooFewReplicas().forEach(partition -> few.add(partition.name()));
        Set<String> unknown = new HashSet<>(excluded);
        SortedMap<String, SortedMap<TopicPartition, List<Integer>>> moves = new TreeMap<>();
        for (MetadataResponse.Topic topic : metadata.topics()) {
            if (!unknown.remove(topic.name())) {
                SortedMap<TopicPartition, List<Integer>> targets =
                        ReplicationPlan.of(brokers, cordoned, topic, SAFE_COUNT);
                targets.keySet().removeIf(partition -> !few.contains(partition.toString()));
                moves.put(topic.name(), targets);
            }
        }
        if (!unknown.isEmpty()) {
            throw ClientException.fatal("these excluded topics do not exist: " + String.join(", ", unknown));
        }
        moves.values().removeIf(Map::isEmpty);
        return moves;
    }

    public boolean isEmpty() {
        return newVoters.isEmpty() && !raisesDefault && moves.isEmpty() && !rebalances && !awaitsMoves;
    }

    /** Starts the changes. The moves go on in the background. */
    public void apply(KafkaClient client) {
        newVoters.forEach(broker -> addVoter(client, broker));
        moves.values().forEach(targets -> new Reassignments(client).start(targets, true));
        if (rebalances) {
            new Balancing(client).rebalance(false, false);
        }
        if (raisesDefault) {
            new BrokerConfigs(client).alter(null, RAISE_DEFAULT, false);
        }
    }

    private static void addVoter(KafkaClient client, int broker) {
        AddRaftVoterRequest request = AddRaftVoterRequest.builder()
                .clusterId(null)
                .timeoutMs(client.timeoutMs() / 2)
                .voterId(broker)
                .build();
        client.retry(() -> {
            AddRaftVoterResponse response = client.call(request);
            if (response.errorCode() != ErrorCode.DUPLICATE_VOTER.code()) {
                client.check(
                        response.errorCode(),
                        "making broker " + broker + " a metadata voter",
                        response.errorMessage(),
                        Operation.ALTER.onCluster());
            }
        });
    }
}
