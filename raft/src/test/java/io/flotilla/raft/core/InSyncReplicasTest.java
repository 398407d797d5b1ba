package io.flotilla.raft.core;

import static io.flotilla.raft.core.LoneCore.drain;
import static io.flotilla.raft.core.LoneCore.leader;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.message.EntryKind;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import org.junit.jupiter.api.Test;

/** Which voters a leader reports as in sync, and how far the required number of them holds the log. */
class InSyncReplicasTest {
    private static final long SECOND = 1_000_000_000L;

    /** Node 1 leads, node 2 holds its one entry, node 3 has not answered. */
    private final RaftCore core = leader();

    private void acknowledge(int node, long index) {
        core.step(node, AppendResponse.accepted(1, index, index));
        drain(core);
    }

    /** Commits one more entry with the help of node 2, and returns its index. */
    private long commit() {
        core.propose(EntryKind.RECORDS, 1, 1);
        drain(core);
        acknowledge(2, core.lastIndex());
        return core.commitIndex();
    }

    private void assertInSync(int... nodes) {
        assertThat(core.inSyncReplicas()).isEqualTo(NodeSet.of(nodes));
    }

    @Test
    void aFollowerJoinsOnlyWhenItHoldsWhatIsCommitted() {
        long end = commit();
        assertInSync(1, 2);
        acknowledge(3, 1);
        assertInSync(1, 2);
        acknowledge(3, end);
        assertInSync(1, 2, 3);
        assertThat(core.needsTicks()).as("an idle group").isFalse();
    }

    @Test
    void aFollowerThatTrailsSteadyLoadJoinsAndStays() {
        long previous = commit();
        acknowledge(3, 1);
        for (int i = 1; i <= 200; i++) {
            core.time(i * SECOND / 2);
            long next = commit();
            acknowledge(3, previous);
            previous = next;
            assertInSync(1, 2, 3);
        }
    }

    @Test
    void aFollowerThatTakesSecondsForWhatIsCommittedDoesNotJoin() {
        long previous = commit();
        acknowledge(3, 1);
        core.time(5 * SECOND);
        commit();
        acknowledge(3, previous);
        assertInSync(1, 2);
    }

    @Test
    void lagCountsFromTheFirstMissingCommitAndNotFromTheLastAnswer() {
        core.setMaxLag(10 * SECOND);
        acknowledge(3, 1);
        core.time(3600 * SECOND);
        commit();
        core.time(3609 * SECOND);
        core.tick();
        assertInSync(1, 2, 3);
        assertThat(core.needsTicks()).isTrue();
        core.time(3611 * SECOND);
        core.tick();
        assertInSync(1, 2);
    }

    @Test
    void aFollowerThatRestartsMustProveWhatItHolds() {
        acknowledge(3, 1);
        core.nodeDown(3);
        assertInSync(1, 2);
        core.nodeUp(3);
        core.tick();
        assertInSync(1, 2);
        acknowledge(3, 1);
        assertInSync(1, 2, 3);
    }

    @Test
    void aFollowerThatLostItsStateIsNotInSyncWhateverItHolds() {
        acknowledge(3, 1);
        core.step(3, AppendResponse.accepted(1, 1, 1).ofForgetful(7));
        assertInSync(1, 2);
    }

    @Test
    void aLeaderWhoseMajorityLostItsStateStepsDown() {
        core.step(3, AppendResponse.accepted(1, 1, 1).ofForgetful(7));
        core.nodeDown(2);
        for (int i = 0; i < LoneCore.OPTIONS.electionTimeoutTicks(); i++) {
            assertThat(core.needsTicks()).isTrue();
            core.tick();
        }
        assertThat(core.role()).isEqualTo(Role.FOLLOWER);
        assertInSync();
    }

    @Test
    void aNewReplicaJoinsWhenItHoldsTheEntryThatEndsTheChange() {
        core.proposeConfiguration(new Configuration(NodeSet.of(1, 2, 3), NodeSet.of(4), NodeSet.EMPTY));
        core.nodeUp(4);
        drain(core);
        acknowledge(2, 2);
        acknowledge(4, 2);
        assertInSync(1, 2);

        core.proposeConfiguration(new Configuration(NodeSet.of(1, 3, 4), NodeSet.EMPTY, NodeSet.of(1, 2, 3)));
        drain(core);
        acknowledge(2, 3);
        acknowledge(4, 3);
        assertInSync(1, 2);

        core.proposeConfiguration(Configuration.of(1, 3, 4));
        drain(core);
        assertInSync(1);
        acknowledge(4, 4);
        assertInSync(1, 4);
    }

    @Test
    void copiesAreCountedBeyondAMajorityOnlyWhereRequired() {
        acknowledge(3, 1);
        long end = commit();
        core.requireCopies(2);
        assertThat(core.copiedIndex()).isEqualTo(end);
        core.requireCopies(3);
        assertThat(core.copiedIndex()).isEqualTo(1);
        acknowledge(3, end);
        assertThat(core.copiedIndex()).isEqualTo(end);
    }
}
