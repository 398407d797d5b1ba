package io.flotilla.broker.balance.plan;

import static io.flotilla.broker.balance.plan.Clusters.EVERYTHING;
import static io.flotilla.broker.balance.plan.Clusters.brokers;
import static io.flotilla.broker.balance.plan.Clusters.cluster;
import static io.flotilla.broker.balance.plan.Clusters.partition;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the planner evens out leaders, and which ones it moves. */
class LeaderGoalsTest {
    private static final Planner.Scope WITHOUT_LEADERS = new Planner.Scope(true, 100, 0, false);

    @Test
    void onlyALargeImbalanceThatCanBeFixedCounts() {
        assertThat(Planner.hasUnevenLeaders(leading(false, 2, 1, 0))).isFalse();
        assertThat(Planner.hasUnevenLeaders(leading(false, 3, 0, 0))).isTrue();
        assertThat(Planner.hasUnevenLeaders(leading(false, 110, 100, 90))).isFalse();
        assertThat(Planner.hasUnevenLeaders(leading(false, 111, 100, 89))).isTrue();
        assertThat(Planner.hasUnevenLeaders(leading(true, 30, 0, 0))).isFalse();
    }

    @Test
    void idlePartitionsMoveBeforeBusyOnesAndInternalOnesLast() {
        List<Integer> replicas = List.of(0, 1, 2);
        PartitionLoad quiet = partition(1, 0, replicas, 0, 0, false);
        PartitionLoad internal =
                new PartitionLoad(quiet.id(), replicas, 0, replicas, false, false, 0, 0, quiet.preference(), true);
        PartitionLoad busiest = partition(2, 0, replicas, 0, 900, false);
        PartitionLoad busy = partition(3, 0, replicas, 0, 100, false);
        PartitionLoad idle = partition(4, 0, replicas, 0, 0, false);

        assertThat(Planner.plan(cluster(brokers(3, 1), List.of(internal, busiest, busy, idle)), EVERYTHING)
                        .moves())
                .extracting(Plan.Move::partition)
                .containsExactly(idle, busy);
    }

    @Test
    void whileLeadersWaitOnlyFollowersMove() {
        ClusterLoad uneven = cluster(brokers(4, 1), leading(false, 12, 12, 0).partitions());

        assertThat(Planner.plan(uneven, WITHOUT_LEADERS).moves())
                .isNotEmpty()
                .allMatch(move -> move.target().get(0) == move.partition().leader());
    }

    /** Three brokers that lead so many topics each. */
    private static ClusterLoad leading(boolean pinned, int... counts) {
        List<PartitionLoad> partitions = new ArrayList<>();
        for (int broker = 0; broker < counts.length; broker++) {
            for (int i = 0; i < counts[broker]; i++) {
                partitions.add(partition(
                        partitions.size(), 0, List.of(broker, (broker + 1) % 3, (broker + 2) % 3), 0, 0, pinned));
            }
        }
        return cluster(brokers(3, 1), partitions);
    }
}
