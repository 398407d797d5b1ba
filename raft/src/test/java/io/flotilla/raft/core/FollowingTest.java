package io.flotilla.raft.core;

import static io.flotilla.raft.core.LoneCore.THREE;
import static io.flotilla.raft.core.LoneCore.append;
import static io.flotilla.raft.core.LoneCore.core;
import static io.flotilla.raft.core.LoneCore.drain;
import static io.flotilla.raft.core.LoneCore.follower;
import static io.flotilla.raft.core.LoneCore.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.message.CommitNotice;
import io.flotilla.raft.message.ConfirmRequest;
import io.flotilla.raft.message.EntryKind;
import io.flotilla.raft.message.EntryRef;
import io.flotilla.raft.message.LeaderResigned;
import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.message.Readmission;
import io.flotilla.raft.message.SnapshotResponse;
import io.flotilla.raft.message.TimeoutNow;
import io.flotilla.raft.message.VoteRequest;
import io.flotilla.raft.message.VoteResponse;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.trust.Trust;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What a follower does with what leaders send. */
class FollowingTest {
    @Test
    void manyAppendsAreAcknowledgedByOneResponse() {
        RaftCore core = follower();
        core.step(2, append(1, 1, 1, 1, EntryRef.records(2, 3, 1, 1)));
        core.step(2, append(1, 3, 1, 1, EntryRef.records(4, 4, 1, 1)));
        Ready ready = core.ready();

        assertThat(ready.entries()).hasSize(2);
        assertThat(ready.messages()).isEmpty();
        core.appended(ready.mark());
        assertThat(core.ready().messages()).containsExactly(new Envelope(2, AppendResponse.accepted(1, 4, 4)));
        assertThat(core.hasReady()).isFalse();
    }

    @Test
    void entriesThatAreThereAlreadyAreSkipped() {
        RaftCore core = follower();
        core.step(2, append(1, 1, 1, 1, EntryRef.records(2, 3, 1, 1)));
        drain(core);
        core.step(
                2, append(1, 0, 0, 1, EntryRef.single(1, 1, EntryKind.LEADER_CHANGE, 0), EntryRef.records(2, 3, 1, 1)));

        assertThat(drain(core)).isEqualTo(AppendResponse.accepted(1, 3, 3));
    }

    /** A follower whose log begins behind index 3, and ends at 4. */
    private static RaftCore compacted() {
        return core(new DurableState(
                new HardState(1, 2), 3, 1, List.of(), 4, 4, List.of(new ConfigurationAt(3, THREE)), Trust.INTACT));
    }

    @Test
    void entriesFromBeforeTheLogBeginsAreSkippedToo() {
        RaftCore core = compacted();
        core.step(2, append(1, 1, 1, 4, EntryRef.records(2, 3, 1, 1), EntryRef.records(4, 4, 1, 1)));
        assertThat(drain(core)).isEqualTo(AppendResponse.accepted(1, 4, 4));
    }

    @Test
    void aSnapshotFromBeforeTheLogBeginsDoesNotTakeItsPlace() {
        RaftCore core = compacted();
        core.step(2, snapshot(1, 2, 1, THREE));
        assertThat(core.ready().part()).isNull();
        assertThat(core.lastIndex()).isEqualTo(4);
    }

    @Test
    void theCommittedPrefixIsNeverCut() {
        RaftCore core = follower();
        core.step(2, append(1, 1, 1, 3, EntryRef.records(2, 3, 1, 1)));
        assertThat(core.commitIndex()).isEqualTo(3);

        assertThatThrownBy(() -> core.step(3, append(2, 1, 1, 3, EntryRef.records(2, 2, 2, 1))))
                .isInstanceOf(InvariantViolation.class);
    }

    /** It and the winner were candidates of one term: what it knew of the log of the last leader says nothing about that of the next. */
    @Test
    void whoStoodInVainLearnsAnewWhereTheLogsAgree() {
        RaftCore core = follower();
        core.step(2, append(1, 1, 1, 1, EntryRef.records(2, 3, 1, 1)));
        drain(core);
        core.nodeDown(2);
        core.campaign();
        core.step(3, new VoteResponse(2, true, true));
        drain(core);
        assertThat(core.role()).isEqualTo(Role.CANDIDATE);

        core.step(3, append(2, 1, 1, 3));
        assertThat(drain(core)).isEqualTo(AppendResponse.accepted(2, 1, 1));
        assertThat(core.commitIndex()).isEqualTo(1);
    }

    @Test
    void whatTakesThePlaceOfEntriesOnTheDiskIsNotOnTheDiskForThat() {
        RaftCore core = follower();
        core.step(2, append(1, 1, 1, 1, EntryRef.records(2, 3, 1, 1)));
        drain(core);
        core.step(3, append(2, 1, 1, 1, EntryRef.records(2, 3, 2, 1)));
        core.hardStatePersisted(core.ready().hardState());
        core.step(3, append(2, 3, 2, 1));
        assertThat(core.ready().messages()).containsExactly(new Envelope(3, AppendResponse.accepted(2, 3, 1)));
    }

    @Test
    void cutsThatWereNotDrainedBecomeOne() {
        RaftCore core = follower();
        core.step(2, append(1, 1, 1, 1, EntryRef.records(2, 3, 1, 1), EntryRef.records(4, 6, 1, 1)));
        drain(core);
        EntryRef first = EntryRef.single(4, 2, EntryKind.LEADER_CHANGE, 0);
        core.step(3, append(2, 3, 1, 1, first, EntryRef.records(5, 5, 2, 1)));
        core.step(2, append(3, 4, 2, 1, EntryRef.single(5, 3, EntryKind.LEADER_CHANGE, 0)));
        Ready ready = core.ready();

        assertThat(ready.truncateFrom()).isEqualTo(4);
        assertThat(ready.entries()).containsExactly(first, EntryRef.single(5, 3, EntryKind.LEADER_CHANGE, 0));
        assertThat(ready.mark()).isEqualTo(new LogMark(5, 1));
    }

    @Test
    void aConfigurationIsInForceFromItsAppendUntilItIsCut() {
        RaftCore core = follower();
        Configuration joint = new Configuration(NodeSet.of(1, 4), NodeSet.EMPTY, NodeSet.of(1, 2, 3));
        core.step(2, append(1, 1, 1, 1, EntryRef.configuration(2, 1, joint, 20)));
        assertThat(core.configuration()).isEqualTo(joint);

        core.step(3, append(2, 1, 1, 1, EntryRef.single(2, 2, EntryKind.LEADER_CHANGE, 0)));
        assertThat(core.configuration()).isEqualTo(THREE);
        assertThat(core.ready().truncateFrom()).isZero(); // The host had not been told to write it yet.
    }

    @Test
    void aSnapshotIsNotInstalledOverALogThatHasIt() {
        RaftCore core = follower();
        core.step(2, append(1, 1, 1, 0, EntryRef.records(2, 3, 1, 1)));
        Ready ready = core.ready();

        core.step(2, snapshot(1, 3, 1, THREE));
        assertThat(core.commitIndex()).isEqualTo(3);
        Ready kept = core.ready();
        assertThat(kept.install()).isNull();
        assertThat(kept.messages()).containsExactly(new Envelope(2, AppendResponse.accepted(1, 3, 1)));

        core.appended(ready.mark());
        drain(core);
        core.step(2, snapshot(1, 3, 1, THREE));
        assertThat(drain(core)).isEqualTo(SnapshotResponse.installed(1, 3));
    }

    @Test
    void anInstalledSnapshotReplacesTheLog() {
        RaftCore core = follower();
        core.step(2, append(1, 1, 1, 0, EntryRef.records(2, 3, 1, 1)));
        drain(core);
        Configuration later = Configuration.of(1, 2);
        core.step(3, snapshot(4, 3, 4, later));
        core.partTaken(core.ready().part(), 0);
        InstallSnapshot install = core.ready().install();
        assertThat(install).isEqualTo(new InstallSnapshot(3, 3, 4, later));
        core.hardStatePersisted(new HardState(4, RaftCore.NO_NODE));

        core.step(3, append(4, 3, 4, 9, EntryRef.records(4, 4, 4, 1)));
        assertThat(core.lastIndex()).isEqualTo(3);
        assertThat(core.termAt(3)).isEqualTo(1);

        core.snapshotInstalled(install);
        assertThat(core.ready().messages()).containsExactly(new Envelope(3, SnapshotResponse.installed(4, 3)));
        assertThat(core.termAt(3)).isEqualTo(4);
        assertThat(core.commitIndex()).isEqualTo(3);
        assertThat(core.configuration()).isEqualTo(later);
        assertThatThrownBy(() -> core.snapshotInstalled(install)).isInstanceOf(InvariantViolation.class);
    }

    @Test
    void aSyncFromBeforeASnapshotSaysNothingOfWhatFollowsIt() {
        RaftCore core = follower();
        core.step(2, append(1, 1, 1, 1, EntryRef.records(2, 9, 1, 1)));
        LogMark before = core.ready().mark();
        core.step(3, snapshot(4, 3, 4, THREE));
        core.partTaken(core.ready().part(), 0);
        core.snapshotInstalled(core.ready().install());
        core.step(3, append(4, 3, 4, 3, EntryRef.records(4, 9, 4, 1)));
        core.hardStatePersisted(new HardState(4, RaftCore.NO_NODE));
        core.ready();

        core.appended(before);
        assertThat(core.hasReady()).isFalse();
    }

    @Test
    void nothingIsInstalledOfALeaderWhoseTimeIsOver() {
        RaftCore core = follower();
        core.step(2, snapshot(1, 9, 1, THREE));
        TakePart part = core.ready().part();
        core.nodeDown(2);
        core.partTaken(part, 0);
        assertThat(core.ready().install()).as("nobody leads").isNull();

        core.step(2, append(2, 1, 1, 0));
        core.partTaken(part, 0);
        assertThat(core.ready().install()).as("it leads in another term").isNull();
    }

    @Test
    void aReadmissionCountsOnlyForThisIncarnationAndADurableConfiguration() {
        assertThat(isReadmitted(new Readmission(1, 1, LoneCore.NEW_INCARNATION)))
                .isTrue();
        assertThat(isReadmitted(new Readmission(1, 1, 4))).as("meant another").isFalse();
        assertThat(isReadmitted(new Readmission(1, 2, LoneCore.NEW_INCARNATION)))
                .as("not on its disk yet")
                .isFalse();
    }

    /** Another may be behind, and not know who has a vote by now. */
    @Test
    void onlyTheLeaderOfTheTermTakesInWhoLostItsMemory() {
        assertThat(isReadmitted(3, new Readmission(1, 1, LoneCore.NEW_INCARNATION)))
                .isFalse();
        assertThat(isReadmitted(2, new Readmission(0, 1, LoneCore.NEW_INCARNATION)))
                .isFalse();
    }

    private static boolean isReadmitted(Readmission message) {
        return isReadmitted(2, message);
    }

    private static boolean isReadmitted(int from, Readmission message) {
        Configuration learning = new Configuration(NodeSet.of(2, 3), NodeSet.of(1), NodeSet.EMPTY);
        RaftCore core = core(new DurableState(
                HardState.INITIAL,
                0,
                0,
                List.of(),
                0,
                0,
                List.of(new ConfigurationAt(0, learning)),
                Trust.INTACT.after(Trust.Event.STATE_LOST)));
        drain(core);
        core.step(2, append(1, 0, 0, 0, EntryRef.single(1, 1, EntryKind.LEADER_CHANGE, 0)));
        drain(core);
        core.step(2, append(1, 1, 1, 0, EntryRef.records(2, 2, 1, 1)));
        core.step(from, message);
        return !core.isForgetful();
    }

    /** The journal writes several states at once, and where the disk was full it may tell of the earlier ones last. */
    @Test
    void whoHasLostItsMemoryTakesEntriesInThoughItHearsLateOfAnEarlierState() {
        RaftCore core = follower();
        core.step(2, AppendResponse.rejected(2, 0, 0, 0));
        HardState before = core.ready().hardState();
        core.step(3, new VoteRequest(2, 1, 1, false, false, 7));
        assertThat(core.isForgetful()).isTrue();
        core.hardStatePersisted(core.ready().hardState());
        core.hardStatePersisted(before);

        core.step(3, append(2, 1, 1, 1, EntryRef.records(2, 2, 2, 1)));
        assertThat(core.ready().entries()).hasSize(1);
    }

    /** The leader sends again what got no answer, and with it what this replica was called before it last lost its memory. */
    @Test
    void anEntryThatIsThereSaysNothingNewAboutWhoThisReplicaIs() {
        Configuration before = THREE.in(new TreeMap<>(Map.of(1, 7L)));
        Configuration now = THREE.in(new TreeMap<>(Map.of(1, 8L)));
        RaftCore core = core(new DurableState(
                new HardState(1, 2),
                0,
                0,
                List.of(new TermStart(1, 1)),
                2,
                0,
                List.of(new ConfigurationAt(0, THREE), new ConfigurationAt(1, before), new ConfigurationAt(2, now)),
                Trust.INTACT));
        core.step(2, append(1, 0, 0, 0, EntryRef.configuration(1, 1, before, 0), EntryRef.configuration(2, 1, now, 0)));
        assertThat(core.isForgetful()).isFalse();
    }

    @Test
    void onlyTheLeaderIsBelieved() {
        RaftCore core = follower();
        core.step(2, new CommitNotice(0, 1, 1));
        core.step(3, new LeaderResigned(1));
        core.step(2, new LeaderResigned(0));
        core.step(3, new TimeoutNow(1));
        assertThat(core.commitIndex()).isZero();
        assertThat(core.leaderId()).isEqualTo(2);

        core.step(2, new CommitNotice(1, 9, 1));
        assertThat(core.commitIndex()).isEqualTo(1);
        core.step(2, new LeaderResigned(1));
        assertThat(core.leaderId()).isEqualTo(RaftCore.NO_NODE);
        assertThat(core.needsTicks()).isTrue();
    }

    @Test
    void recoveryContinuesWhereTheDiskLeftOff() {
        DurableState found = new DurableState(
                new HardState(7, 3),
                10,
                2,
                List.of(new TermStart(4, 15)),
                20,
                12,
                List.of(new ConfigurationAt(10, THREE), new ConfigurationAt(18, Configuration.of(1, 2))),
                Trust.INTACT);
        RaftCore core = core(found);

        assertThat(core.status())
                .isEqualTo(new RaftStatus(
                        1,
                        Role.FOLLOWER,
                        7,
                        3,
                        RaftCore.NO_NODE,
                        11,
                        12,
                        20,
                        20,
                        4,
                        Configuration.of(1, 2),
                        RaftCore.NO_NODE,
                        List.of()));
        assertThat(core.termAt(14)).isEqualTo(2);
        assertThat(core.hasReady()).isFalse();
        assertThatThrownBy(() -> new DurableState(HardState.INITIAL, 5, 1, List.of(), 4, 5, List.of(), Trust.INTACT))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** On anybody else another replica must not rely that begins anew. */
    @Test
    void aFullMemberVotesAndRemembersAndNobodyComesOrGoes() {
        NodeSet others = NodeSet.of(2, 3);
        assertThat(core(DurableState.fresh(THREE)).isFullMember()).isTrue();
        Configuration learning = new Configuration(others, NodeSet.of(1), NodeSet.EMPTY);
        assertThat(core(DurableState.fresh(learning)).isFullMember()).isFalse();
        Configuration joint = new Configuration(THREE.voters(), NodeSet.EMPTY, others);
        assertThat(core(DurableState.fresh(joint)).isFullMember()).isFalse();
        DurableState fresh = DurableState.fresh(THREE);
        DurableState forgetful = new DurableState(
                fresh.hardState(),
                0,
                0,
                List.of(),
                0,
                0,
                fresh.configurations(),
                Trust.INTACT.after(Trust.Event.STATE_LOST));
        assertThat(core(forgetful).isFullMember()).isFalse();
    }

    @Test
    void aSnapshotIsNotAcknowledgedWhileAnotherIsBeingInstalled() {
        RaftCore core = follower();
        core.step(2, snapshot(1, 9, 1, THREE));
        core.partTaken(core.ready().part(), 0);
        InstallSnapshot install = core.ready().install();

        core.step(2, snapshot(1, 1, 1, THREE));
        core.step(2, snapshot(1, 12, 1, THREE));
        assertThat(core.hasReady()).isFalse();

        core.snapshotInstalled(install);
        assertThat(drain(core)).isEqualTo(SnapshotResponse.installed(1, 9));
    }

    @Test
    void anEntryThatContradictsACommittedOneIsAConflict() {
        RaftCore core = follower();
        core.step(2, append(1, 1, 1, 2, EntryRef.records(2, 2, 1, 1), EntryRef.records(3, 3, 1, 1)));
        drain(core);

        assertThat(core.checks().conflictWith(append(2, 1, 1, 1, EntryRef.records(2, 2, 2, 1))))
                .isEqualTo(new LogConflict(2, true, true));
        assertThat(core.checks()
                        .conflictWith(append(2, 1, 1, 1, EntryRef.records(2, 2, 1, 1), EntryRef.records(3, 3, 2, 1))))
                .as("Raft truncates an uncommitted entry")
                .isNull();
    }

    @Test
    void anEntryThatStartsAtTheCommitIndexAndEndsBeyondTheLogCutsNothing() {
        RaftCore core = follower();
        core.step(2, append(1, 1, 1, 2, EntryRef.records(2, 2, 1, 1)));

        assertThatThrownBy(() -> core.step(3, append(2, 1, 1, 2, EntryRef.records(2, 5, 2, 1))))
                .isInstanceOf(InvariantViolation.class);
        assertThat(core.termAt(2)).isEqualTo(1);
    }

    @Test
    void aDeposedLeaderGetsOnlyTheNewTermForItsSnapshotOrItsRead() {
        RaftCore core = follower();
        core.step(3, append(2, 1, 1, 0));
        drain(core);
        for (RaftMessage stale : List.of(snapshot(1, 9, 1, THREE), new ConfirmRequest(1, 5, 0, 0))) {
            core.step(2, stale);
            Ready ready = core.ready();
            assertThat(ready.part()).isNull();
            assertThat(ready.messages()).containsExactly(new Envelope(2, AppendResponse.rejected(2, 0, 0, 0)));
        }
    }

    /** The host prepares its log for the entries from that index on. */
    @Test
    void theFirstNewIndexIsWhereAStepWouldAppend() {
        RaftCore core = follower();
        EntryRef held = EntryRef.records(2, 3, 1, 1);
        EntryRef next = EntryRef.records(4, 4, 2, 1);
        core.step(3, append(2, 1, 1, 0, held));

        assertThat(core.firstNewIndex(append(2, 1, 1, 0, held, next))).isEqualTo(4);
        assertThat(core.firstNewIndex(append(2, 1, 1, 0, held))).isZero();
        assertThat(core.firstNewIndex(append(2, 3, 2, 0, next)))
                .as("the logs differ before it")
                .isZero();
        assertThat(core.firstNewIndex(append(1, 3, 1, 0, EntryRef.records(4, 4, 1, 1))))
                .as("a deposed leader")
                .isZero();
        assertThat(core.firstNewIndex(append(RecoveryTerms.next(2, 0), 3, 1, 0, next)))
                .as("after a recovery")
                .isZero();
        startInstalling(core, 3);
        assertThat(core.firstNewIndex(append(2, 3, 1, 0, next)))
                .as("a snapshot replaces the log")
                .isZero();
    }

    private static void startInstalling(RaftCore core, int leader) {
        core.step(leader, snapshot(core.term(), 9, core.term(), THREE));
        core.partTaken(core.ready().part(), 0);
    }

    private static boolean isAddedBack(RaftCore core, AppendRequest request) {
        return core.checks().checkEntries(request, KindOfLog.COMPACTED) != null;
    }

    /** The host may discard the log for it. */
    @Test
    void onlyANewEntryThatEndsARemovalAddsAReplicaBack() {
        EntryRef removal = EntryRef.configuration(2, 1, Configuration.of(2, 3), 0);
        EntryRef back = EntryRef.configuration(3, 1, THREE, 0);
        RaftCore core = follower();
        assertThat(isAddedBack(core, append(1, 1, 1, 0, removal, back))).isTrue();
        assertThat(isAddedBack(core, append(1, 1, 1, 0, removal))).isFalse();
        assertThat(isAddedBack(core, append(1, 1, 1, 0, EntryRef.configuration(2, 1, THREE, 0))))
                .as("it never left")
                .isFalse();

        core.step(3, append(2, 1, 1, 0, removal));
        assertThat(isAddedBack(core, append(2, 1, 1, 0, removal, back))).isTrue();
        assertThat(isAddedBack(core, append(2, 2, 1, 0, EntryRef.configuration(3, 1, Configuration.of(2), 0))))
                .as("it stays out")
                .isFalse();
        assertThat(isAddedBack(core, append(1, 2, 1, 0, back)))
                .as("a deposed leader")
                .isFalse();
        assertThat(isAddedBack(core, append(2, 2, 2, 0, EntryRef.configuration(3, 2, THREE, 0))))
                .as("the logs differ before it")
                .isFalse();

        core.step(3, append(2, 2, 1, 0, back));
        assertThat(isAddedBack(core, append(2, 1, 1, 0, removal, back)))
                .as("a repeated request")
                .isFalse();
    }

    @Test
    void aReplicaWithoutAnOldLogToKeepIsNotAddedBack() {
        AppendRequest request = append(
                1,
                1,
                1,
                0,
                EntryRef.configuration(2, 1, Configuration.of(2, 3), 0),
                EntryRef.configuration(3, 1, THREE, 0));
        RaftCore forgetful = follower();
        forgetful.forget(Trust.Event.STATE_LOST);
        assertThat(isAddedBack(forgetful, request)).isFalse();

        RaftCore installing = follower();
        startInstalling(installing, 2);
        assertThat(isAddedBack(installing, request)).isFalse();

        RaftCore fresh = core(DurableState.fresh(Configuration.NONE));
        assertThat(isAddedBack(fresh, append(1, 0, 0, 0, EntryRef.configuration(1, 1, THREE, 0))))
                .isFalse();
    }

    @Test
    void aForgetfulReplicaIsNotReadmittedWhileItsLogGivesItAVote() {
        RaftCore core = follower();
        core.forget(Trust.Event.STATE_LOST);
        drain(core);
        core.step(2, new Readmission(1, 1, LoneCore.NEW_INCARNATION));
        assertThat(core.isForgetful()).isTrue();
    }

    /** Only such an entry keeps it from voting again in a term in which it may have voted. */
    @Test
    void aForgetfulReplicaIsReadmittedOnlyWithAnEntryOfTheLeadersTerm() {
        Configuration learning = new Configuration(NodeSet.of(2, 3), NodeSet.of(1), NodeSet.EMPTY);
        RaftCore core = follower();
        core.forget(Trust.Event.STATE_LOST);
        drain(core);
        core.step(3, append(2, 1, 1, 0, EntryRef.configuration(2, 1, learning, 0), EntryRef.records(3, 3, 2, 1)));
        drain(core);

        core.step(3, new Readmission(2, 2, LoneCore.NEW_INCARNATION));
        assertThat(core.isForgetful()).isTrue();
        core.step(3, new Readmission(2, 3, LoneCore.NEW_INCARNATION));
        assertThat(core.isForgetful()).isFalse();
    }

    @Test
    void aFollowerHasReachedItsLeadersCommitOnlyWithAllOfItInThisTerm() {
        RaftCore core = follower();
        assertThat(core.hasReachedLeaderCommit()).as("it has heard of none").isFalse();
        core.step(2, append(1, 1, 1, 2));
        assertThat(core.hasReachedLeaderCommit()).isFalse();
        core.step(2, append(1, 1, 1, 2, EntryRef.records(2, 2, 1, 1)));
        assertThat(core.hasReachedLeaderCommit()).isTrue();
        core.nodeDown(2);
        assertThat(core.hasReachedLeaderCommit()).as("without a leader").isFalse();
        core.step(3, append(2, 2, 1, 2));
        assertThat(core.hasReachedLeaderCommit())
                .as("a new leader's commit index may be old")
                .isFalse();
    }

    /** The host discards a log that conflicts. */
    @Test
    void aDeposedLeadersEntriesAreNoConflict() {
        RaftCore core = follower();
        core.step(3, append(2, 1, 1, 2, EntryRef.records(2, 2, 2, 1)));
        assertThat(core.checks().conflictWith(append(1, 1, 1, 1, EntryRef.records(2, 2, 1, 1))))
                .isNull();
    }

    @Test
    void beforeTheLogsStartOnlyALaterTermIsAConflict() {
        RaftCore core = core(new DurableState(
                new HardState(3, 2), 3, 2, List.of(), 4, 4, List.of(new ConfigurationAt(3, THREE)), Trust.INTACT));
        assertThat(core.checks().conflictWith(append(3, 2, 1, 0))).isNull();
        assertThat(core.checks().conflictWith(append(3, 2, 2, 0))).isNull();
        assertThat(core.checks().conflictWith(append(3, 2, 3, 0))).isEqualTo(new LogConflict(2, true, true));
        assertThat(core.checks().conflictWith(append(3, 3, 1, 0)))
                .as("the term just before the start is known")
                .isEqualTo(new LogConflict(3, true, true));
    }

    /** The old voters can elect a leader without this replica. It would lose its log and its vote for an ordinary election. */
    @Test
    void aChangeToTwoVotersIsTruncatedLikeAnyUncommittedEntry() {
        RaftCore core = follower();
        Configuration joint = new Configuration(NodeSet.of(1, 2), NodeSet.EMPTY, THREE.voters());
        core.step(2, append(1, 1, 1, 1, EntryRef.configuration(2, 1, joint, 0)));

        assertThat(core.checks().checkMessage(3, append(2, 2, 2, 1), KindOfLog.PLAIN))
                .isNull();
    }

    /** A leader of two voters had this one's vote, so it lacks entries only after a restore. */
    @Test
    void oneOfTwoVotersReportsAnUncommittedConflictAndStopsAtACommittedOne() {
        RaftCore core = core(DurableState.fresh(Configuration.of(1, 2)));
        core.step(2, append(1, 0, 0, 1, EntryRef.records(1, 1, 1, 1), EntryRef.records(2, 2, 1, 1)));
        assertThat(core.checks().conflictWith(append(2, 2, 2, 0))).isEqualTo(new LogConflict(2, false, false));

        assertThat(core.checks().conflictWith(append(2, 1, 2, 0))).isNull();
        assertThatThrownBy(() -> core.step(2, append(2, 1, 2, 0))).isInstanceOf(InvariantViolation.class);
    }

    /** A snapshot names the members at its index, and a truncation brings back earlier ones. */
    @Test
    void configurationsStayWhileASnapshotOrATruncationMayNeedThem() {
        RaftCore core = follower();
        for (int index = 2; index <= 5; index++) {
            EntryRef entry = EntryRef.configuration(index, 1, Configuration.of(1, 2, 10 + index), 0);
            core.step(2, append(1, index - 1, 1, 4, entry));
        }
        core.retainConfigurations(index -> index == 2);

        assertThat(core.configurationAt(1)).isEqualTo(THREE);
        assertThat(core.configurationAt(2)).isEqualTo(Configuration.of(1, 2, 12));
        core.step(3, append(2, 4, 1, 4, EntryRef.records(5, 5, 2, 1)));
        assertThat(core.configuration()).isEqualTo(Configuration.of(1, 2, 14));
    }

    @Test
    void anEarlierLogStartDoesNotBringBackEntries() {
        RaftCore core = compacted();
        core.compacted(2);
        assertThat(core.status().firstIndex()).isEqualTo(4);
    }
}
