package io.flotilla.broker.balance;

import io.flotilla.broker.balance.plan.BrokerLoad;
import io.flotilla.broker.balance.plan.ClusterLoad;
import io.flotilla.broker.balance.plan.PartitionLoad;
import io.flotilla.broker.config.properties.LeaderPreference;
import io.flotilla.wire.message.DescribeBalanceResponse.Unmet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the leader preferences that the balancer cannot meet. Visits every partition, so use it off the event loops. */
@NullMarked
final class UnmetPreferences {
    private static final int MAX_CAUSES = 100;
    private static final int MAX_NAMES = 1_000;

    private final Situation situation;
    private final ClusterLoad load;
    private final Map<Integer, BrokerLoad> brokers = new HashMap<>();
    private final Set<String> racks = new HashSet<>();

    UnmetPreferences(Situation situation, ClusterLoad load) {
        this.situation = situation;
        this.load = load;
        for (BrokerLoad broker : load.brokers()) {
            brokers.put(broker.id(), broker);
            racks.add(broker.rack());
        }
    }

    /** Lists the partitions of the visible topics by cause. */
    List<Unmet> list(Predicate<String> visible) {
        Map<String, List<String>> byCause = new TreeMap<>();
        for (PartitionLoad partition : load.partitions()) {
            String cause = partition.preference().isNone() ? null : cause(partition);
            if (cause != null && visible.test(situation.topic(partition).name())) {
                byCause.computeIfAbsent(cause, key -> new ArrayList<>()).add(situation.name(partition));
            }
        }
        return byCause.entrySet().stream()
                .limit(MAX_CAUSES)
                .map(entry -> new Unmet(
                        entry.getKey(),
                        entry.getValue().size(),
                        entry.getValue().stream().limit(MAX_NAMES).toList()))
                .toList();
    }

    /** Returns null if the preference is met, or will be soon. */
    private @Nullable String cause(PartitionLoad partition) {
        LeaderPreference preference = partition.preference();
        List<String> unknown = preference.racks().stream()
                .filter(rack -> !racks.contains(rack))
                .toList();
        if (!unknown.isEmpty()) {
            return "no broker is in " + named(unknown);
        }
        if (!partition.hasLeader() || isFirstChoice(partition.leader(), preference)) {
            return null;
        }
        String where = named(preference.firstChoices());
        List<Integer> there = partition.replicas().stream()
                .filter(id -> isFirstChoice(id, preference))
                .toList();
        if (there.isEmpty()) {
            return "no replica is in " + where;
        }
        if (partition.pinned() && !there.contains(partition.replicas().get(0))) {
            return "a pin puts the preferred leader outside " + where;
        }
        if (there.stream().noneMatch(id -> canLead(id, partition))) {
            return "the replicas in " + where + " are down, lagging, short of space or on a broker that is not active";
        }
        return situation.settings().imbalancePercent() == BalanceSettings.NEVER
                ? "automatic leader balancing is off, so only a preferred election moves leaders to " + where
                : null;
    }

    private boolean isFirstChoice(int id, LeaderPreference preference) {
        BrokerLoad broker = brokers.get(id);
        return broker != null && preference.rank(broker.rack()) == LeaderPreference.FIRST;
    }

    private boolean canLead(int id, PartitionLoad partition) {
        BrokerLoad broker = brokers.get(id);
        return broker != null
                && broker.mayLead()
                && !broker.isFull()
                && partition.inSync().contains(id);
    }

    private static String named(List<String> racks) {
        return "rack " + String.join(" or ", racks);
    }
}
