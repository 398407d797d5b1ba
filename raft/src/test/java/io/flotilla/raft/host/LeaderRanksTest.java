package io.flotilla.raft.host;

import static io.flotilla.raft.host.HostCluster.ELECTION_TICKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.core.Role;
import io.flotilla.raft.quorum.NodeSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node 1 leads all groups, and node 3 has the worst rank. */
class LeaderRanksTest extends ThreeBrokers {
    private static final int GROUPS = 20;
    private static final int NEAR = 2;
    private static final int FAR = 3;

    @BeforeEach
    void openRankedGroups() {
        for (int id = 1; id <= 3; id++) {
            cluster.node(id).host.setLeaderRanks(group -> node -> node == FAR ? 1 : 0);
        }
        IntStream.range(0, GROUPS).forEach(cluster::openEverywhere);
        cluster.tick(3);
        assertThat(leaders()).containsOnly(1);
    }

    @Test
    void theBestRankSucceedsALostLeaderAtOnce() {
        cluster.cutOff(1);
        cluster.tick(1);

        assertThat(newLeaders()).containsOnly(NEAR);
    }

    @Test
    void theBestRankAlsoWinsIfTheTimersDecide() {
        cluster.breakLinks(1);
        cluster.node(NEAR).host.nodeDown(1);
        cluster.tick(ELECTION_TICKS - 1); // The far node still trusts the leader, and refuses its vote.
        assertThat(newLeaders()).containsOnly(0);

        cluster.cutOff(1);
        cluster.tick(2 * ELECTION_TICKS);

        assertThat(newLeaders()).containsOnly(NEAR);
    }

    /** An unfit node waits for its timer, which the other's request for a vote shortens. */
    @ParameterizedTest
    @CsvSource({"false, 2", "true, 5"})
    void theWorstRankWinsSoonIfItAloneHasTheLastEntry(boolean unfit, int ticks) {
        cluster.node(FAR).host.setUnfit(unfit ? NodeSet.of(FAR) : NodeSet.EMPTY);
        cluster.breakLinks(NEAR);
        member(1).propose("committed without the near node");
        cluster.run();
        cluster.sendDeferred();
        cluster.cutOff(1);
        cluster.connect(FAR, NEAR);
        cluster.tick(ticks);

        assertThat(newLeaders().getFirst()).isEqualTo(FAR);
    }

    @Test
    void theWorstRankWinsIfTheBestNeverStands() {
        cluster.cutOff(1);
        for (int tick = 0; tick < 5 * ELECTION_TICKS; tick++) {
            cluster.node(FAR).host.tick();
            cluster.run();
        }

        assertThat(newLeaders()).containsOnly(FAR);
    }

    @Test
    void nobodyWaitsForAnUnfitNode() {
        cluster.node(FAR).host.setUnfit(NodeSet.of(NEAR));
        cluster.node(NEAR).host.setUnfit(NodeSet.of(NEAR));
        cluster.cutOff(1);
        cluster.tick(1);

        assertThat(newLeaders()).containsOnly(FAR);
    }

    private List<Integer> leaders() {
        return leadersAmong(1, NEAR, FAR);
    }

    private List<Integer> newLeaders() {
        return leadersAmong(NEAR, FAR);
    }

    /** By group; 0 if none of the nodes leads it. */
    private List<Integer> leadersAmong(int... nodes) {
        return IntStream.range(0, GROUPS)
                .mapToObj(group -> IntStream.of(nodes)
                        .filter(id ->
                                cluster.node(id).members.get(group).group.core().role() == Role.LEADER)
                        .findFirst()
                        .orElse(0))
                .toList();
    }
}
