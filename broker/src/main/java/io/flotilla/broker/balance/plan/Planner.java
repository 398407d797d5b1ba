package io.flotilla.broker.balance.plan;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Plans replica moves and leadership transfers. The same input gives the same plan. A large cluster takes seconds, so never call
 * it on an event loop.
 *
 * <p>The goals run in the order of {@link Plan.Reason}. Each takes only steps that bring it strictly closer, by more than a
 * tolerance, and that respect the goals before it. So planning converges, also if only the first moves of each plan are carried out.
 */
public final class Planner {
    /** A later goal can open a step for an earlier one, so the goals run again; a few passes find all such steps. */
    private static final int MAX_PASSES = 20;

    /**
     * What to plan. Replicas always leave brokers that are gone or being decommissioned, and leaders those that are not active.
     * Preferred leaders always follow their topic's racks.
     *
     * @param balanceReplicas whether to pursue the other goals for replicas and preferred leaders
     * @param maxMoves planning stops at this many moves, or one more to complete a swap
     * @param imbalancePercent leaders return to a broker that lacks more than this share of its own; 100 for never
     * @param evenLeaders with {@code balanceReplicas}, whether to even out the preferred leaders too; clients notice each change
     */
    public record Scope(boolean balanceReplicas, int maxMoves, int imbalancePercent, boolean evenLeaders) {
        /** As {@code maxMoves}, makes the plan a forecast of many rounds: its moves may use the space that earlier ones free. */
        public static final int UNLIMITED = Integer.MAX_VALUE;
    }

    private Planner() {}

    /** Whether the preferred leaders are uneven enough to disturb clients for it, and the planner could improve them. */
    public static boolean hasUnevenLeaders(ClusterLoad cluster) {
        Layout layout = new Layout(cluster, 1);
        LeaderGoals leaders = new LeaderGoals(layout);
        leaders.narrowLargeCountGaps();
        leaders.evenTraffic();
        return layout.steps() > 0;
    }

    /** Whether a broker that may take replicas has none, as after it joined. */
    public static boolean hasEmptyBroker(ClusterLoad cluster) {
        Set<Integer> used = new HashSet<>();
        cluster.partitions().forEach(partition -> used.addAll(partition.replicas()));
        return cluster.brokers().stream()
                .anyMatch(broker -> broker.isAvailable()
                        && !used.contains(broker.id())
                        && broker.directories().stream().anyMatch(DirectoryLoad::takesReplicas));
    }

    /** Whether a broker is being decommissioned or is gone, and still has replicas. */
    public static boolean hasLeavingBroker(ClusterLoad cluster) {
        return cluster.brokers().stream()
                .filter(BrokerLoad::isLeaving)
                .anyMatch(broker -> cluster.partitions().stream()
                        .anyMatch(partition -> partition.replicas().contains(broker.id())));
    }

    public static Plan plan(ClusterLoad cluster, Scope scope) {
        Layout layout = new Layout(cluster, scope.maxMoves());
        Repairs repairs = new Repairs(layout);
        FreeSpaceGoal freeSpace = new FreeSpaceGoal(layout, repairs);
        ReplicaGoals replicas = new ReplicaGoals(layout, !scope.evenLeaders());
        LeaderGoals leaders = new LeaderGoals(layout);
        LeaderRackGoal leaderRacks = new LeaderRackGoal(layout);
        long steps = -1;
        for (int pass = 0; pass < MAX_PASSES && layout.steps() > steps; pass++) {
            steps = layout.steps();
            repairs.evacuate();
            if (scope.balanceReplicas()) {
                repairs.spreadOverRacks();
                freeSpace.relieve();
                replicas.evenCounts();
                replicas.evenBytes();
            }
            leaderRacks.follow();
            if (scope.balanceReplicas() && scope.evenLeaders()) {
                leaders.evenCounts();
                leaders.evenTraffic();
            }
            if (scope.balanceReplicas()) {
                replicas.spreadTopics();
            }
        }
        List<Plan.Move> moves = layout.moves();
        return new Plan(
                moves, layout.space().placements(), new Transfers(cluster, moves).plan(scope.imbalancePercent()));
    }
}
