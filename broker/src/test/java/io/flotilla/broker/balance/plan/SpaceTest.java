package io.flotilla.broker.balance.plan;

import static io.flotilla.broker.balance.plan.Clusters.GIB;
import static io.flotilla.broker.balance.plan.Clusters.brokers;
import static io.flotilla.broker.balance.plan.Clusters.cluster;
import static io.flotilla.broker.balance.plan.Clusters.partition;
import static io.flotilla.broker.balance.plan.Clusters.roundRobin;
import static io.flotilla.wire.message.BrokerState.ACTIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.quorum.NodeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The disk ceiling, and brokers without a rack. */
class SpaceTest {
    private static final Planner.Scope ROUND = new Planner.Scope(true, 100, 0, true);

    /** Broker 0 is gone, and only broker 3 can take its ten replicas of 1 GiB. */
    private static ClusterLoad repairInto(int ceilingPercent, DirectoryLoad... directories) {
        List<BrokerLoad> brokers = brokers(3, 1);
        brokers.set(0, new BrokerLoad(0, "rack0", ACTIVE, true, List.of()));
        brokers.add(new BrokerLoad(3, "rack0", ACTIVE, false, List.of(directories)));
        return new ClusterLoad(brokers, roundRobin(1, 10, 3, GIB), NodeSet.EMPTY, ceilingPercent);
    }

    private static DirectoryLoad directory(String path, double usedGib, long arrivingGib, long leavingGib) {
        return new DirectoryLoad(
                path, 100 * GIB, (long) (usedGib * GIB), arrivingGib * GIB, leavingGib * GIB, Set.of(), true);
    }

    private static int copies(ClusterLoad cluster) {
        return Planner.plan(cluster, ROUND).moves().stream()
                .mapToInt(Plan.Move::copies)
                .sum();
    }

    @Test
    void aRepairStopsAtTheCeilingAndSaysWhatIsMissing() {
        ClusterLoad cluster = repairInto(85, directory("/a", 80.5, 0, 0));

        assertThat(copies(cluster)).isEqualTo(4);
        Shortfall shortfall = Shortfalls.of(cluster).get(0);
        assertThat(shortfall.replicas()).isEqualTo(6);
        assertThat(shortfall.gaps()).singleElement().satisfies(gap -> {
            assertThat(gap.brokerId()).isEqualTo(3);
            assertThat(gap.path()).isEqualTo("/a");
            assertThat(gap.bytes() - 11 * GIB / 2).isBetween(0L, 1L);
        });
    }

    @Test
    void aHigherCeilingLetsTheRepairEnd() {
        ClusterLoad cluster = repairInto(91, directory("/a", 80.5, 0, 0));

        assertThat(copies(cluster)).isEqualTo(10);
        assertThat(Shortfalls.of(cluster)).doesNotContainKey(0);
    }

    @Test
    void movesInProgressTakeSpaceAtOnceAndFreeItOnlyWhenTheyEnd() {
        assertThat(copies(repairInto(85, directory("/a", 70.5, 12, 30)))).isEqualTo(2);
    }

    @Test
    void eachCopyGetsADirectoryWithSpace() {
        Plan plan = Planner.plan(repairInto(85, directory("/a", 83.5, 0, 0), directory("/b", 81.5, 0, 0)), ROUND);

        assertThat(plan.placements())
                .extracting(Plan.Placement::path)
                .containsExactlyInAnyOrder("/a", "/b", "/b", "/b");
    }

    @Test
    void aReplicaMustFitOneDirectoryAndNotTheirSum() {
        assertThat(copies(repairInto(85, directory("/a", 84.3, 0, 0), directory("/b", 84.3, 0, 0))))
                .isZero();
    }

    @Test
    void aFullBrokerShedsOnlyItsExcess() {
        List<BrokerLoad> brokers = brokers(4, 1);
        brokers.set(0, new BrokerLoad(0, "rack0", ACTIVE, false, List.of(directory("/a", 87.5, 0, 0))));
        Plan plan = Planner.plan(cluster(brokers, roundRobin(1, 80, 4, GIB)), ROUND);

        assertThat(plan.moves())
                .filteredOn(move -> move.reason() == Plan.Reason.FREE_SPACE)
                .hasSize(3);
    }

    @Test
    void anAddedDiskTakesItsShareOnceTheOldOnePassesTheCeiling() {
        assertThat(localMovesAt(88)).hasSize(4).allMatch(move -> move.path().equals("/new"));
        assertThat(localMovesAt(84)).isEmpty();
    }

    private static List<Plan.Placement> localMovesAt(long usedGib) {
        return localMovesAt(usedGib, directory("/new", 0, 0, 0));
    }

    private static List<Plan.Placement> localMovesAt(long usedGib, DirectoryLoad other) {
        List<PartitionLoad> partitions = IntStream.range(0, 8)
                .mapToObj(i -> partition(1, i, List.of(0), 10 * GIB, 0, true))
                .toList();
        Set<PartitionId> ids = partitions.stream().map(PartitionLoad::id).collect(Collectors.toSet());
        List<DirectoryLoad> directories =
                List.of(new DirectoryLoad("/old", 100 * GIB, usedGib * GIB, 0, 0, ids, true), other);
        return Planner.plan(cluster(List.of(new BrokerLoad(0, "", ACTIVE, false, directories)), partitions), ROUND)
                .localMoves();
    }

    @Test
    void aCordonedDirectoryGetsNoReplicas() {
        DirectoryLoad cordoned = new DirectoryLoad("/cordoned", 100 * GIB, 0, 0, 0, Set.of(), false);

        assertThat(Planner.plan(repairInto(85, cordoned, directory("/b", 50, 0, 0)), ROUND)
                        .placements())
                .hasSize(10)
                .allMatch(placement -> placement.path().equals("/b"));
        assertThat(copies(repairInto(85, cordoned, directory("/b", 85, 0, 0)))).isZero();
        assertThat(copies(repairInto(85, cordoned))).isZero();
        assertThat(Shortfalls.of(repairInto(85, cordoned))).isEmpty();
        assertThat(localMovesAt(88, cordoned)).isEmpty();
    }

    @Test
    void aCordonAloneMovesNothing() {
        List<PartitionLoad> partitions = roundRobin(1, 12, 4, GIB);
        List<BrokerLoad> brokers = brokers(4, 1);
        DirectoryLoad cordoned = new DirectoryLoad("/cordoned", 100 * GIB, 9 * GIB, 0, 0, Set.of(), false);
        brokers.set(0, new BrokerLoad(0, "rack0", ACTIVE, false, List.of(cordoned)));

        assertThat(Planner.plan(cluster(brokers, partitions), ROUND).moves()).isEmpty();
    }

    @Test
    void theFirstBrokerWithARackAttractsNothing() {
        List<BrokerLoad> brokers = new ArrayList<>();
        IntStream.range(0, 4).forEach(id -> brokers.add(Clusters.broker(id, id == 0 ? "zone-a" : "", ACTIVE)));

        assertThat(copies(cluster(brokers, roundRobin(1, 32, 4, GIB)))).isZero();
    }
}
