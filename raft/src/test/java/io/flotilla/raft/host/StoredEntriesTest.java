package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.core.ConfigurationAt;
import io.flotilla.raft.core.DurableState;
import io.flotilla.raft.core.HardState;
import io.flotilla.raft.core.ProposeResult;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.raft.core.Role;
import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.trust.Trust;
import io.flotilla.raft.trust.Trust.Action;
import io.flotilla.raft.trust.Trust.Finding;
import io.flotilla.raft.trust.Verdict;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which bytes reach a replica's log, and when a verdict keeps them out. Node 1 leads first; node 3 is the subject. */
class StoredEntriesTest extends ThreeBrokers {
    private static final int RECOVERED = RecoveryTerms.next(1, 0);

    @Test
    void aRequestThatOverlapsTheLogAddsOnlyItsNewRecords() {
        open();
        commit("a");
        cluster.breakLinks(3);
        commit("bb");
        commit("ccc");

        sendFrom(1, 1, 2);
        assertThat(member(3).storage.records()).containsExactly("a", "bb", "ccc");
    }

    @Test
    void aRefusedProposalDoesNotTakeThePlaceOfTheNext() {
        open();
        assertThat(member(3).propose("refused")).isInstanceOf(ProposeResult.NotLeader.class);
        member(1).group.transferLeadership(3);
        cluster.run();

        member(3).propose("a");
        cluster.run();
        assertThat(member(2).storage.records()).containsExactly("a");
    }

    @Test
    void entriesThatWereKeptOutDoNotReturnWhenTheReplicaLeads() {
        open();
        cluster.breakLinks(3);
        commit("a");
        member(3).storage.staleAfter = 1;
        sendFrom(1, 1, 2);
        assertThat(member(3).storage.records()).isEmpty();

        cluster.cutOff(3);
        assertThat(member(3).group.forceSoleVoter(RECOVERED)).isNull();
        cluster.run();
        member(3).propose("b");
        cluster.run();
        assertThat(member(3).storage.records()).containsExactly("b");
    }

    @Test
    void aStaleLogTakesNoEntries() {
        open();
        member(3).storage.staleAfter = 2;
        commit("a");
        assertThat(member(3).verdict).isNull();

        commit("b");
        assertThat(member(3).verdict).isEqualTo(new Verdict(Finding.STALE, Action.SET_ASIDE));
        assertThat(member(3).storage.records()).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaThatIsAddedBackContinuesItsLogUnlessItIsCompacted(boolean keepsLog) {
        open();
        member(3).storage.hasTombstones = !keepsLog;
        commit("a");
        cluster.cutOff(3);
        member(1).target = NodeSet.of(1, 2);
        member(1).step();
        cluster.tick(3);
        assertThat(member(1).group.core().configuration()).isEqualTo(Configuration.of(1, 2));
        commit("b");
        member(1).target = NodeSet.of(1, 2, 3);
        member(1).step();

        cluster.connectAll();
        cluster.tick(HostCluster.ELECTION_TICKS);
        assertThat(member(3).storage.records()).isEqualTo(keepsLog ? List.of("a", "b") : List.of("a"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSupersededLogIsTruncatedOnlyIfItIsTheMetadata(boolean isMetadata) {
        diverge();
        member(3).storage.isMetadata = isMetadata;

        sendFrom(2, core(2).term(), 2);
        assertThat(member(3).storage.records()).isEqualTo(isMetadata ? List.of("new") : List.of("old"));
        assertThat(member(3).failure).isNull();
    }

    @Test
    void aReplicaThatRefusesItsLeaderTakesNothingInThatTerm() {
        List<ConfigurationAt> members = List.of(new ConfigurationAt(5, Configuration.of(1, 2, 3)));
        Trust rolledBack = Trust.INTACT.after(Trust.Event.ROLLBACK_FOUND);
        cluster.node(3).open(0, new DurableState(new HardState(1, 1), 5, 1, List.of(), 5, 5, members, rolledBack));
        cluster.run();
        member(3).group.receive(2, AppendRequest.probe(RECOVERED, 5, RECOVERED, 0), Unpooled.EMPTY_BUFFER);
        assertThat(member(3).verdict).isEqualTo(new Verdict(Finding.DIVERGED, Action.REFUSE));
        cluster.run();

        member(3).group.receive(2, AppendRequest.probe(RECOVERED, 5, 1, 0), Unpooled.EMPTY_BUFFER);
        assertThat(member(3).leader).isEqualTo(RaftCore.NO_NODE);
    }

    @Test
    void anOutdatedLogIsSetAsideOnceThereIsALeader() {
        open();
        member(3).storage.hasTombstones = true;
        member(3).storage.isOutdated = true;
        member(3).group.forget(Trust.Event.STATE_LOST);
        member(3).group.peerDown(1, ElectionCause.Kind.LEADER_DISCONNECTED);
        assertThat(member(3).verdict).isNull();

        member(3).group.peerUp(1);
        commit("a");
        assertThat(member(3).verdict).isEqualTo(new Verdict(Finding.OUTDATED, Action.SET_ASIDE));
    }

    /** Its notice would carry the new term, in which another node leads. */
    @Test
    void aDeposedLeaderSendsNoDeferredCommitNotice() {
        for (int node = 1; node <= 3; node++) {
            cluster.node(node).open(0, false);
        }
        cluster.run();
        cluster.sendDeferred();
        member(1).propose("a");
        cluster.run();
        member(1).group.transferLeadership(2);
        cluster.run();
        assertThat(member(2).role).isEqualTo(Role.LEADER);

        cluster.sendDeferred();
        assertThat(member(2).failure).isNull();
        assertThat(member(3).failure).isNull();
        assertThat(member(3).leader).isEqualTo(2);
    }

    @Test
    void aReplicaThatLostItsStateStopsCounting() {
        open();
        member(3).group.forget(Trust.Event.STATE_LOST);
        cluster.run();
        assertThat(core(1).forgetfulPeers()).isEqualTo(NodeSet.of(3));
    }

    @Test
    void aGroupsIdDiffersByTopicAndByPartition() {
        GroupId id = new GroupId(new UUID(1, 2), 0);
        assertThat(id).isEqualTo(new GroupId(new UUID(1, 2), 0));
        assertThat(id).isNotEqualTo(new GroupId(new UUID(2, 1), 0));
        assertThat(id).isNotEqualTo(new GroupId(new UUID(1, 2), 1));
    }

    /** Node 3 holds an uncommitted record that a recovery on node 2 has given up, and knows of that recovery. */
    private void diverge() {
        open();
        cluster.cutOff(2);
        member(1).storage.holdSyncs = true;
        member(1).propose("old");
        cluster.run();
        cluster.cutOff(1);

        assertThat(member(2).group.forceSoleVoter(RECOVERED)).isNull();
        cluster.run();
        member(2).propose("new");
        member(3).group.learnRecovery(core(2).term());
        cluster.run();
        assertThat(core(3).isForgetful()).isTrue();
    }

    private void commit(String record) {
        member(1).propose(record);
        cluster.run();
        cluster.tick(2);
    }

    private RaftCore core(int node) {
        return member(node).group.core();
    }

    /** Hands node 3 one request with a node's log from an index on. */
    private void sendFrom(int node, int term, long index) {
        AppendRequest request = AppendRequest.probe(term, index - 1, core(node).termAt(index - 1), 0);
        member(node).storage.read(index, Integer.MAX_VALUE, new GroupStorage.ReadCallback() {
            @Override
            public void read(long lastIndex, ByteBuf bytes) {
                member(3).group.receive(node, request, bytes);
                bytes.release();
            }

            @Override
            public void failed() {
                throw new AssertionError("node " + node + " has no index " + index);
            }
        });
        cluster.run();
    }
}
