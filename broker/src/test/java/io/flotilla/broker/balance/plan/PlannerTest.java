package io.flotilla.broker.balance.plan;

import static io.flotilla.broker.balance.plan.Clusters.EVERYTHING;
import static io.flotilla.broker.balance.plan.Clusters.GIB;
import static io.flotilla.broker.balance.plan.Clusters.after;
import static io.flotilla.broker.balance.plan.Clusters.broker;
import static io.flotilla.broker.balance.plan.Clusters.brokers;
import static io.flotilla.broker.balance.plan.Clusters.partition;
import static io.flotilla.broker.balance.plan.Clusters.perBroker;
import static io.flotilla.broker.balance.plan.Clusters.perLeader;
import static io.flotilla.broker.balance.plan.Clusters.roundRobin;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.balance.plan.Plan.Move;
import io.flotilla.broker.balance.plan.Plan.Reason;
import io.flotilla.broker.balance.plan.Plan.Transfer;
import io.flotilla.broker.config.properties.LeaderPreference;
import io.flotilla.wire.message.BrokerState;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlannerTest {
    private static final int SEEDS = Integer.getInteger("flotilla.planner.seeds", 500);

    @Test
    @Tag("ci")
    void aSecondPlanHasNoMoves() {
        for (long seed = 0; seed < SEEDS; seed++) {
            assertThat(plan(balanced(Clusters.random(seed))).moves())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    @Test
    @Tag("ci")
    void convergesWhenOnlyAFewMovesOfEachPlanAreCarriedOut() {
        for (long seed = 0; seed < SEEDS / 5; seed++) {
            ClusterLoad cluster = Clusters.random(seed);
            Plan plan;
            int rounds = 0;
            do {
                plan = Planner.plan(cluster, new Planner.Scope(true, 5, 0, true));
                cluster = after(cluster, plan);
                assertThat(++rounds)
                        .as("seed %d", seed)
                        .isLessThanOrEqualTo(cluster.partitions().size() + 2);
            } while (!plan.moves().isEmpty() || !plan.transfers().isEmpty());
        }
    }

    @Test
    void everyMoveKeepsTheRules() {
        for (long seed = 0; seed < SEEDS; seed++) {
            ClusterLoad cluster = Clusters.random(seed);
            for (Move move : plan(cluster).moves()) {
                List<Integer> before = move.partition().replicas();
                String what = "seed " + seed + ", " + move;
                assertThat(move.target()).as(what).hasSameSizeAs(before).doesNotHaveDuplicates();
                assertThat(racks(cluster, move.target())).as(what).isGreaterThanOrEqualTo(racks(cluster, before));
                for (BrokerLoad broker : cluster.brokers()) {
                    boolean had = before.contains(broker.id());
                    boolean has = move.target().contains(broker.id());
                    boolean stays = broker.state() == BrokerState.MAINTENANCE
                            || (move.partition().pinned() && !broker.isLeaving());
                    assertThat(has && !had && !broker.isAvailable()).as(what).isFalse();
                    assertThat(had && !has && stays).as(what).isFalse();
                }
            }
        }
    }

    @Test
    @Tag("ci")
    void partitionsEndInAsManyRacksAsThereAre() {
        for (long seed = 0; seed < SEEDS; seed++) {
            ClusterLoad random = Clusters.random(seed);
            int racks = 1 + (int) seed % 3;
            ClusterLoad cluster =
                    balanced(Clusters.cluster(brokers(random.brokers().size(), racks), random.partitions()));
            assertThat(cluster.partitions())
                    .as("seed %d", seed)
                    .allMatch(p -> p.pinned()
                            || racks(cluster, p.replicas())
                                    == Math.min(racks, p.replicas().size()));
        }
    }

    @Test
    void newBrokersGetTheirShareOfEachTopicWithTheFewestCopies() {
        List<PartitionLoad> partitions = new ArrayList<>(roundRobin(1, 15, 3, GIB));
        partitions.addAll(roundRobin(2, 15, 3, 0));
        ClusterLoad cluster = Clusters.cluster(brokers(5, 1), partitions);

        assertThat(plan(cluster).moves().stream().mapToInt(Move::copies).sum()).isEqualTo(36);
        assertThat(perBroker(balanced(cluster), p -> 1)).containsOnly(18L);
        assertThat(perLeader(balanced(cluster), p -> 1)).containsOnly(6L);
        assertThat(perBroker(balanced(cluster), p -> p.bytes() / GIB)).allMatch(gib -> gib >= 8 && gib <= 10);
    }

    @Test
    void replicasLeaveAFullDiskAndDoNotComeBackForTheirCount() {
        List<BrokerLoad> brokers = brokers(4, 1);
        brokers.set(0, broker(0, "rack0", BrokerState.ACTIVE, false, 10 * GIB, 100 * GIB));
        ClusterLoad cluster = balanced(Clusters.cluster(brokers, roundRobin(1, 40, 4, GIB)));

        assertThat(Clusters.spareBytes(cluster.brokers().get(0))).isBetween(15 * GIB, 16 * GIB);
        assertThat(plan(cluster).moves()).isEmpty();
    }

    @Test
    void swapsLargeReplicasForSmallOnesAndBusyLeadersForQuietOnes() {
        List<PartitionLoad> partitions = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            partitions.add(partition(i, 0, List.of(i % 2), i % 2 == 0 ? 10 * GIB : 0, 0, false));
            partitions.add(partition(i + 8, 0, List.of(i % 2, 1 - i % 2), 0, i % 2 == 0 ? 10 << 20 : 0, false));
        }
        ClusterLoad cluster = balanced(Clusters.cluster(brokers(2, 1), partitions));

        assertThat(perBroker(cluster, PartitionLoad::bytes)).containsOnly(20 * GIB);
        assertThat(perLeader(cluster, PartitionLoad::bytesPerSecond)).containsOnly(20L << 20);
        assertThat(perLeader(cluster, p -> 1)).containsOnly(8L);
    }

    @Test
    void spreadsATopicThatIsCrowdedOnSomeBrokers() {
        List<PartitionLoad> partitions = new ArrayList<>(roundRobin(1, 12, 3, 1));
        roundRobin(2, 12, 3, 0)
                .forEach(p -> partitions.add(
                        Clusters.with(p, p.replicas().stream().map(id -> id + 3).toList(), p.leader() + 3)));
        ClusterLoad cluster = balanced(Clusters.cluster(brokers(6, 1), partitions));

        assertThat(perBroker(cluster, PartitionLoad::bytes)).allMatch(replicas -> replicas >= 5 && replicas <= 7);
    }

    @Test
    void leavesAPartitionWithALaggingReplicaAloneUnlessABrokerIsGone() {
        List<PartitionLoad> partitions = roundRobin(1, 9, 3, 0).stream()
                .map(p -> new PartitionLoad(
                        p.id(), p.replicas(), 0, List.of(0, 1), false, false, 0, 0, LeaderPreference.NONE, false))
                .toList();
        List<BrokerLoad> brokers = brokers(4, 1);
        assertThat(plan(Clusters.cluster(brokers, partitions)).moves()).isEmpty();

        brokers.set(2, broker(2, "rack0", BrokerState.ACTIVE, true, 0, 0));
        assertThat(plan(Clusters.cluster(brokers, partitions)).moves())
                .hasSize(9)
                .allMatch(move ->
                        move.reason() == Reason.BROKER_GONE && !move.target().contains(2));
    }

    @Test
    void drainsLeadersEvenlyFromABrokerInMaintenance() {
        List<BrokerLoad> brokers = brokers(3, 1);
        brokers.set(0, broker(0, "rack0", BrokerState.MAINTENANCE));
        ClusterLoad cluster = Clusters.cluster(brokers, roundRobin(1, 12, 3, 0));

        assertThat(plan(cluster).moves()).isEmpty();
        assertThat(perLeader(balanced(cluster), p -> 1)).containsExactly(0L, 6L, 6L);
        assertThat(plan(balanced(cluster)).transfers()).isEmpty();
    }

    @Test
    void returnsLeadersToInSyncBrokersThatLackMoreThanTheAllowedShare() {
        List<PartitionLoad> partitions = roundRobin(1, 30, 3, 0);
        for (int i : List.of(0, 3, 6, 1, 4)) {
            partitions.set(i, Clusters.with(partitions.get(i), partitions.get(i).replicas(), 2));
        }
        PartitionLoad lagging = partitions.get(9);
        partitions.set(
                9,
                new PartitionLoad(
                        lagging.id(),
                        lagging.replicas(),
                        2,
                        List.of(1, 2),
                        false,
                        false,
                        0,
                        0,
                        LeaderPreference.NONE,
                        false));
        ClusterLoad cluster = Clusters.cluster(brokers(3, 1), partitions);

        assertThat(Planner.plan(cluster, new Planner.Scope(false, 0, 20, true)).transfers())
                .extracting(Transfer::to)
                .containsExactly(0, 0, 0);
        assertThat(Planner.plan(cluster, new Planner.Scope(false, 0, 100, true)).transfers())
                .isEmpty();
    }

    @Test
    void leadersEndInTheBestRackThatHasAReplica() {
        for (long seed = 1; seed < SEEDS; seed += 2) {
            ClusterLoad random = Clusters.random(seed);
            List<BrokerLoad> brokers = brokers(random.brokers().size(), 4);
            for (PartitionLoad p :
                    balanced(Clusters.cluster(brokers, random.partitions())).partitions()) {
                ToIntFunction<Integer> rank =
                        id -> p.preference().rank(brokers.get(id).rack());
                int best = p.replicas().stream().mapToInt(rank).min().orElseThrow();
                assertThat(p.pinned() || rank.applyAsInt(p.leader()) == best)
                        .as("seed %d, %s", seed, p)
                        .isTrue();
            }
        }
    }

    @Test
    void balancingKeepsAReplicaInTheLeaderRack() {
        List<PartitionLoad> partitions = roundRobin(1, 12, 3, 0).stream()
                .map(p -> Clusters.preferring(p, "racks:rack0"))
                .toList();

        ClusterLoad cluster = balanced(Clusters.cluster(brokers(6, 6), partitions));

        assertThat(perLeader(cluster, p -> 1)).containsExactly(12L, 0L, 0L, 0L, 0L, 0L);
        assertThat(perBroker(cluster, p -> 1).subList(1, 6)).allMatch(count -> count == 4 || count == 5);
    }

    @Test
    void leadersSkipAFullBrokerForTheNextRack() {
        List<BrokerLoad> brokers = brokers(3, 3);
        brokers.set(0, broker(0, "rack0", BrokerState.ACTIVE, false, -1, GIB));
        PartitionLoad partition =
                Clusters.preferring(partition(1, 0, List.of(0, 1, 2), 0, 0, false), "ordered_racks:rack0,rack2");

        Plan plan = plan(Clusters.cluster(brokers, List.of(Clusters.with(partition, partition.replicas(), 1))));

        assertThat(plan.moves()).isEmpty();
        assertThat(plan.transfers()).extracting(Transfer::to).containsExactly(2);
    }

    /** Prints the processor time that planning takes. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    @Tag("full")
    void plansFor100BrokersAnd200000Replicas(int racks) {
        SplittableRandom random = new SplittableRandom(1);
        List<PartitionLoad> partitions = new ArrayList<>();
        for (int i = 0; i < 66_667; i++) {
            List<Integer> replicas =
                    random.ints(0, 80).distinct().limit(3).boxed().toList();
            long bytes = random.nextLong(GIB << (i / 100 % 5));
            partitions.add(partition(i / 100, i % 100, replicas, bytes, bytes >> 14, false));
        }
        ClusterLoad cluster = Clusters.cluster(brokers(100, racks), partitions);

        long start = cpuNanos();
        Plan plan = plan(cluster);
        long planned = cpuNanos();
        Plan next = Planner.plan(cluster, new Planner.Scope(true, 20, 0, true));
        System.out.printf(
                "All %d moves in %d ms, the next %d in %d ms%n",
                plan.moves().size(),
                (planned - start) / 1_000_000,
                next.moves().size(),
                (cpuNanos() - planned) / 1_000_000);

        assertThat(perBroker(after(cluster, plan), p -> 1)).allMatch(count -> count >= 1_900 && count <= 2_100);
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private static Plan plan(ClusterLoad cluster) {
        return Planner.plan(cluster, EVERYTHING);
    }

    private static ClusterLoad balanced(ClusterLoad cluster) {
        return after(cluster, plan(cluster));
    }

    private static long racks(ClusterLoad cluster, List<Integer> replicas) {
        return replicas.stream()
                .map(id -> cluster.brokers().get(id).rack())
                .distinct()
                .count();
    }
}
