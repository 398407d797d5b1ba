package io.flotilla.broker.balance.plan;

import io.flotilla.broker.balance.plan.Plan.Move;
import io.flotilla.broker.balance.plan.Plan.Reason;
import io.flotilla.broker.balance.plan.Plan.Transfer;
import io.flotilla.broker.model.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Plans leadership transfers: away from brokers that are not active, into better leader racks, and back to preferred leaders. */
final class Transfers {
    private static final int NEVER = 100;

    private final ClusterLoad cluster;
    private final Set<PartitionId> moved = new HashSet<>();
    private final Set<Integer> mayLead = new HashSet<>();
    private final Set<Integer> full = new HashSet<>();
    private final Map<Integer, String> racks = new HashMap<>();
    private final Map<Integer, Integer> leaders = new HashMap<>();
    private final Map<Integer, Integer> preferredFor = new HashMap<>();

    /** Leaves the partitions of {@code moves} to a later plan. */
    Transfers(ClusterLoad cluster, List<Move> moves) {
        this.cluster = cluster;
        moves.forEach(move -> moved.add(move.partition().id()));
        for (BrokerLoad broker : cluster.brokers()) {
            if (broker.mayLead()) {
                mayLead.add(broker.id());
            }
            racks.put(broker.id(), broker.rack());
            if (broker.isFull()) {
                full.add(broker.id());
            }
        }
        for (PartitionLoad partition : cluster.partitions()) {
            leaders.merge(partition.leader(), 1, Integer::sum);
            preferredFor.merge(partition.replicas().get(0), 1, Integer::sum);
        }
    }

    List<Transfer> plan(int imbalancePercent) {
        List<Transfer> transfers = new ArrayList<>();
        Map<Integer, List<Transfer>> returns = new TreeMap<>();
        for (PartitionLoad partition : cluster.partitions()) {
            int preferred = partition.replicas().get(0);
            if (!partition.hasLeader() || moved.contains(partition.id())) {
                continue;
            }
            if (!mayLead.contains(partition.leader())) {
                drain(partition, transfers);
            } else if (imbalancePercent < NEVER && findsBetterRack(partition, transfers)) {
                leaders.merge(partition.leader(), -1, Integer::sum);
            } else if (partition.leader() != preferred
                    && canLead(preferred, partition)
                    && rank(preferred, partition) <= rank(partition.leader(), partition)) {
                returns.computeIfAbsent(preferred, broker -> new ArrayList<>())
                        .add(new Transfer(partition, preferred, Reason.PREFERRED_LEADER));
            }
        }
        returns.forEach((broker, lacking) -> {
            if (lacking.size() * 100L > (long) preferredFor.getOrDefault(broker, 0) * imbalancePercent) {
                transfers.addAll(lacking);
            }
        });
        return transfers;
    }

    private void drain(PartitionLoad partition, List<Transfer> transfers) {
        successor(partition).ifPresent(to -> transfers.add(transfer(partition, to, Reason.DRAIN)));
    }

    /** Adds a transfer if a replica can lead whose rank is better than the leader's. Ranks only improve this way, so nothing flaps. */
    private boolean findsBetterRack(PartitionLoad partition, List<Transfer> transfers) {
        if (partition.preference().isNone()) {
            return false;
        }
        Optional<Integer> better = successor(partition)
                .filter(to -> !full.contains(to) && rank(to, partition) < rank(partition.leader(), partition));
        better.ifPresent(to -> transfers.add(transfer(partition, to, Reason.LEADER_RACK)));
        return better.isPresent();
    }

    private Optional<Integer> successor(PartitionLoad partition) {
        int preferred = partition.replicas().get(0);
        return partition.replicas().stream()
                .filter(broker -> canLead(broker, partition))
                .min(Comparator.<Integer, Boolean>comparing(full::contains)
                        .thenComparing(broker -> cluster.unfit().contains(broker))
                        .thenComparingInt(broker -> rank(broker, partition))
                        .thenComparing(broker -> broker != preferred)
                        .thenComparing(broker -> leaders.getOrDefault(broker, 0)));
    }

    private Transfer transfer(PartitionLoad partition, int to, Reason reason) {
        leaders.merge(to, 1, Integer::sum);
        return new Transfer(partition, to, reason);
    }

    /** Lower is better. The leader that a user chose for a pinned partition beats every rack. */
    private int rank(int broker, PartitionLoad partition) {
        return partition.pinned() && broker == partition.replicas().get(0)
                ? -1
                : partition.preference().rank(racks.get(broker));
    }

    private boolean canLead(int broker, PartitionLoad partition) {
        return mayLead.contains(broker) && partition.inSync().contains(broker);
    }
}
