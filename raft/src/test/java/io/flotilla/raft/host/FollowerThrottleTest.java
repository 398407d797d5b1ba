package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.core.DurableState;
import io.flotilla.raft.pacing.CopyRate;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Node N leads group N. Node 4 receives ten entries in a second, and a tick takes 20 ms. */
class FollowerThrottleTest {
    private static final String ENTRY = "x".repeat(600_000);
    private static final RaftGroup.Options STAND = new RaftGroup.Options(false, true, RaftGroup.FirstElection.STAND);
    private static final int ENTRIES = 40;
    private static final int RATE = 10 * ENTRY.length();

    /** How many entries a leader sends ahead of the acknowledgements. */
    private static final int WINDOW = 8;

    @RegisterExtension
    final Buffers buffers = new Buffers();

    private final HostCluster cluster = new HostCluster(buffers.allocator, 4);
    private final Set<GroupId> moving = new HashSet<>();
    private long paidUntilNanos;

    @BeforeEach
    void open() {
        cluster.connectAll();
        for (int group = 1; group <= 2; group++) {
            cluster.node(group).open(group, STAND, DurableState.fresh(Configuration.of(group)));
            cluster.run();
            fill(group);
        }
        cluster.node(4)
                .host
                .limitIncomingCopies(
                        new CopyRate(RATE, bytes -> {
                            paidUntilNanos = Math.max(paidUntilNanos, cluster.nanoTime) + bytes * 1_000_000_000 / RATE;
                            return (paidUntilNanos - cluster.nanoTime) / 1_000_000;
                        }),
                        moving::contains);
    }

    @Test
    void allLeadersTogetherKeepToTheRate() {
        addReplica(1);
        addReplica(2);
        for (int second = 1; second <= 6; second++) {
            passSeconds(1);
            assertThat(received(1) + received(2)).isBetween(8 * second, 10 * second + 2 * WINDOW);
        }
        passSeconds(4);
        assertThat(leader(1).group.core().configuration().voters()).isEqualTo(NodeSet.of(1, 4));
        assertThat(leader(2).group.core().configuration().voters()).isEqualTo(NodeSet.of(2, 4));
    }

    @Test
    void liftingTheRateFreesAMove() {
        addReplica(1);
        assertThat(received(1)).isLessThan(ENTRIES);

        cluster.node(4).host.limitIncomingCopies(CopyRate.UNLIMITED, moving::contains);
        passSeconds(1);

        assertThat(received(1)).isEqualTo(ENTRIES);
    }

    @Test
    void commitsWaitForNoDebt() {
        addReplica(1);
        passSeconds(6);
        assertThat(leader(1).group.core().configuration().voters()).isEqualTo(NodeSet.of(1, 4));
        addReplica(2);

        for (int i = 0; i < ENTRIES; i++) {
            leader(1).propose(ENTRY);
            leader(2).propose("small");
            cluster.run();
        }

        assertThat(received(2)).isLessThan(ENTRIES);
        assertThat(IntStream.of(1, 2).mapToObj(group -> leader(group).group.core()))
                .allSatisfy(core -> assertThat(core.commitIndex()).isEqualTo(core.lastIndex()));
    }

    @Test
    void aRebuiltVoterIsNotThrottled() {
        openWithLostVoter(false);
        assertThat(received(3)).isEqualTo(ENTRIES);
    }

    @Test
    void aMovingVoterIsThrottledOnlyUntilCommitsNeedIt() {
        openWithLostVoter(true);
        assertThat(received(3)).isBetween(1, 10 + WINDOW);

        leader(3).group.input(() -> leader(3).group.core().requireCopies(3));
        passSeconds(1);
        assertThat(received(3)).isEqualTo(ENTRIES);
    }

    private void openWithLostVoter(boolean isMoving) {
        Configuration voters = Configuration.of(1, 3, 4);
        cluster.node(3).open(3, STAND, DurableState.fresh(voters));
        cluster.node(1).open(3, DurableState.fresh(voters));
        cluster.run();
        fill(3);
        if (isMoving) {
            moving.add(leader(3).group.id());
        }
        cluster.node(4).open(3, HostCluster.lostState());
        passSeconds(1);
    }

    private void fill(int group) {
        for (int i = 0; i < ENTRIES; i++) {
            leader(group).propose(ENTRY);
            cluster.run();
        }
    }

    private HostCluster.Member leader(int group) {
        return cluster.node(group).members.get(group);
    }

    private void addReplica(int group) {
        moving.add(leader(group).group.id());
        cluster.node(4).open(group, HostCluster.lostState());
        leader(group).target = NodeSet.of(group, 4);
        leader(group).step();
        cluster.run();
    }

    private int received(int group) {
        return cluster.node(4).members.get(group).storage.records().size();
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < 50 * seconds; i++) {
            cluster.nanoTime += 20_000_000;
            cluster.tick(1);
        }
    }
}
