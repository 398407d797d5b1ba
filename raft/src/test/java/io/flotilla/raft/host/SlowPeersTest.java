package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.core.Role;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Syncs and round trips that take longer than an election timeout. */
class SlowPeersTest extends ThreeBrokers {
    @AfterEach
    void deliverTheRest() {
        cluster.tick(500);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "25, 25", "25, 50", "0, 60", "60, 0", "200, 200"})
    void failoverTakesOneTermAndOneSyncOnEachVoter(int candidateSyncTicks, int voterSyncTicks) {
        open();
        member(2).storage.voteDisk = cluster.after(candidateSyncTicks);
        member(3).storage.voteDisk = cluster.after(voterSyncTicks);
        cluster.cutOff(1);
        cluster.tick(1 + candidateSyncTicks + voterSyncTicks);
        assertThat(member(2).role).isEqualTo(Role.LEADER);
        cluster.tick(500);
        assertThat(member(2).group.core().term()).isEqualTo(2);
    }

    @Test
    void aTransferAllowsForTheTargetsResponseTime() {
        startTransferOverSlowLink();
        cluster.tick(59);
        assertThat(member(1).group.core().isTransferring()).isTrue();
        cluster.tick(40);
        assertThat(member(3).role).isEqualTo(Role.LEADER);
    }

    @Test
    void aTransferDoesNotWaitForATargetThatIsDown() {
        startTransferOverSlowLink();
        cluster.cutOff(3);
        cluster.tick(HostCluster.ELECTION_TICKS);
        assertThat(member(1).group.core().isTransferring()).isFalse();
    }

    @Test
    void readsLearnToWaitForLateAnswers() {
        open();
        cluster.node(1).inbound = cluster.after(30);
        List<Boolean> confirmed = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            member(1).group.readIndex(new ReadIndexCallback() {
                @Override
                public void confirmed(long index) {
                    confirmed.add(true);
                }

                @Override
                public void failed() {
                    confirmed.add(false);
                }
            });
            cluster.tick(60);
        }
        assertThat(confirmed).containsExactly(false, true, true);
    }

    private void startTransferOverSlowLink() {
        open();
        cluster.node(3).inbound = cluster.after(30);
        member(1).propose("measured");
        cluster.tick(100);
        member(1).propose("on its way");
        member(1).group.transferLeadership(3);
    }
}
