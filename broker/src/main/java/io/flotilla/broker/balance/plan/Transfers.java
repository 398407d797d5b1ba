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
import java.util.Set;
import java.util.TreeMap;

/** Plans leadership transfers: away from brokers that are not active, and back to preferred leaders. */
final class Transfers {
    private final ClusterLoad cluster;
    private final Set<PartitionId> moved = new HashSet<>();
    private final Set<Integer> mayLead = new HashSet<>();
    private final Set<Integer> full = new HashSet<>();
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
            if (broker.totalBytes() > 0 && broker.spareBytes() < 0) {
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
            } else if (partition.leader() != preferred && canLead(preferred, partition)) {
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
        int preferred = partition.replicas().get(0);
        partition.replicas().stream()
                .filter(broker -> canLead(broker, partition))
                .min(Comparator.<Integer, Boolean>comparing(full::contains)
                        .thenComparing(broker -> broker != preferred)
                        .thenComparing(broker -> leaders.getOrDefault(broker, 0)))
                .ifPresent(to -> {
                    leaders.merge(to, 1, Integer::sum);
                    transfers.add(new Transfer(partition, to, Reason.DRAIN));
                });
    }

    private boolean canLead(int broker, PartitionLoad partition) {
        return mayLead.contains(broker) && partition.inSync().contains(broker);
    }
}
