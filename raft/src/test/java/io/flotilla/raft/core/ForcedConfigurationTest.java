package io.flotilla.raft.core;

import static io.flotilla.raft.core.LoneCore.append;
import static io.flotilla.raft.core.LoneCore.drain;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.message.CommitNotice;
import io.flotilla.raft.message.EntryKind;
import io.flotilla.raft.message.EntryRef;
import io.flotilla.raft.message.RaftMessage;
import io.flotilla.raft.message.ReadIndexRequest;
import io.flotilla.raft.message.ReadIndexResponse;
import io.flotilla.raft.message.SnapshotRequest;
import io.flotilla.raft.message.VoteRequest;
import io.flotilla.raft.message.VoteResponse;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.trust.Trust;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The one way to go on without a majority: unsafe by definition, and never taken unasked. */
class ForcedConfigurationTest {
    private static final Configuration ALONE = Configuration.of(1);
    private static final int TERM = 2_000;

    /** A follower of node 2 whose last entry is not known to be committed, and whose peers are gone. */
    private static RaftCore survivor() {
        RaftCore core = LoneCore.follower();
        core.step(2, append(1, 1, 1, 1, EntryRef.single(2, 1, EntryKind.RECORDS, 10)));
        drain(core);
        core.nodeDown(2);
        core.nodeDown(3);
        drain(core);
        return core;
    }

    @Test
    void aSurvivorLeadsAloneAndKeepsWhatItHas() {
        RaftCore core = survivor();
        assertThat(core.commitIndex()).isEqualTo(1);
        assertThat(core.forceSoleVoter(TERM)).isNull();
        drain(core);
        assertThat(core.role()).isEqualTo(Role.LEADER);
        assertThat(core.term()).as("ahead of what others may have begun").isGreaterThan(TERM);
        assertThat(core.configuration()).isEqualTo(ALONE);
        assertThat(core.termAt(2)).isEqualTo(1);
        assertThat(core.commitIndex())
                .as("its log, the new term's entry, the configuration")
                .isEqualTo(4);
        assertThat(core.propose(EntryKind.RECORDS, 1, 1)).isInstanceOf(ProposeResult.Accepted.class);
        drain(core);
        assertThat(core.commitIndex()).isEqualTo(5);
    }

    @Test
    void whoHasSeenALaterTermGoesFarBeyondIt() {
        RaftCore core = survivor();
        int before = core.term();
        assertThat(core.forceSoleVoter(before)).isNull();
        drain(core);
        assertThat(core.role()).isEqualTo(Role.LEADER);
        assertThat(core.term()).as("ahead of what others may have begun").isGreaterThan(before + 999);
    }

    @Test
    void theConfigurationIsAnEntryBehindTheFirstOfTheTerm() {
        RaftCore core = survivor();
        core.forceSoleVoter(TERM);
        List<EntryRef> entries = new ArrayList<>();
        while (core.hasReady()) {
            Ready ready = core.ready();
            entries.addAll(ready.entries());
            if (ready.hardState() != null) {
                assertThat(entries)
                        .as("nothing before term and vote are durable")
                        .isEmpty();
                core.hardStatePersisted(ready.hardState());
            }
            core.appended(ready.mark());
        }
        assertThat(entries)
                .extracting(EntryRef::kind)
                .containsExactly(EntryKind.LEADER_CHANGE, EntryKind.CONFIGURATION);
        assertThat(entries.get(1).configuration()).isEqualTo(ALONE);
    }

    @Test
    void othersCanBeAddedAgainAndTheirVotesCount() {
        RaftCore core = survivor();
        core.forceSoleVoter(TERM);
        drain(core);
        core.nodeUp(2);
        Configuration learning = new Configuration(NodeSet.of(1), NodeSet.of(2), NodeSet.EMPTY);
        assertThat(core.proposeConfiguration(learning)).isInstanceOf(ChangeResult.Accepted.class);
        drain(core);
        core.step(2, AppendResponse.accepted(core.term(), 5, 5));
        Configuration joint = new Configuration(NodeSet.of(1, 2), NodeSet.EMPTY, NodeSet.of(1));
        assertThat(core.proposeConfiguration(joint)).isEqualTo(new ChangeResult.Accepted(6));
        drain(core);
        assertThat(core.commitIndex()).isEqualTo(5);
        core.step(2, AppendResponse.accepted(core.term(), 6, 6));
        assertThat(core.commitIndex()).isEqualTo(6);
    }

    @Test
    void aReplicaThatLostItsMemoryCanBeTheSurvivor() {
        RaftCore core = LoneCore.core(forgetful());
        drain(core);
        assertThat(core.isForgetful()).isTrue();
        assertThat(core.forceSoleVoter(TERM)).isNull();
        drain(core);
        assertThat(core.role()).isEqualTo(Role.LEADER);
        assertThat(core.isForgetful()).isFalse();
    }

    private static DurableState forgetful() {
        DurableState fresh = DurableState.fresh(LoneCore.THREE);
        return new DurableState(
                fresh.hardState(),
                fresh.baseIndex(),
                fresh.baseTerm(),
                fresh.termStarts(),
                fresh.lastIndex(),
                fresh.commitIndex(),
                fresh.configurations(),
                Trust.INTACT.after(Trust.Event.STATE_LOST));
    }

    @Test
    void nobodyIsForcedWhileALeaderLives() {
        RaftCore follower = LoneCore.follower();
        assertThat(follower.forceSoleVoter(TERM)).isEqualTo("node 2 leads, and lives");
        RaftCore leader = LoneCore.leader();
        assertThat(leader.forceSoleVoter(TERM)).isEqualTo("this replica leads");
        assertThat(leader.configuration()).isEqualTo(LoneCore.THREE);
    }

    /** Else the snapshot would take what it appends as the leader. */
    @Test
    void nobodyIsForcedWhileASnapshotIsInstalled() {
        RaftCore core = LoneCore.follower();
        core.step(2, LoneCore.snapshot(1, 9, 1, LoneCore.THREE));
        core.partTaken(core.ready().part(), 0);
        InstallSnapshot install = core.ready().install();
        core.nodeDown(2);
        assertThat(core.forceSoleVoter(TERM)).isEqualTo("a snapshot is about to take the place of its log");
        core.snapshotInstalled(install);
        assertThat(core.forceSoleVoter(TERM)).isNull();
    }

    private static RaftCore ignorant(int term) {
        DurableState fresh = DurableState.fresh(Configuration.NONE);
        return LoneCore.core(new DurableState(
                new HardState(term, HardState.FORGOTTEN),
                fresh.baseIndex(),
                fresh.baseTerm(),
                fresh.termStarts(),
                fresh.lastIndex(),
                fresh.commitIndex(),
                fresh.configurations(),
                Trust.INTACT.after(Trust.Event.STATE_LOST)));
    }

    @Test
    void whoHasNothingAndKnowsNobodyCanFoundTheGroupAnew() {
        RaftCore core = ignorant(3);
        drain(core);
        assertThat(core.forceSoleVoter(TERM)).isEqualTo("this replica is not a member of its group");
        assertThat(core.foundAnew(3)).isEqualTo("the group has come to term 3");
        assertThat(core.foundAnew(5_000)).isNull();
        drain(core);
        assertThat(core.role()).isEqualTo(Role.LEADER);
        assertThat(core.term()).isGreaterThanOrEqualTo(5_000);
        assertThat(core.configuration()).isEqualTo(ALONE);
        assertThat(core.isForgetful()).isFalse();
    }

    @Test
    void whoKnowsItsGroupDoesNotFoundItAnew() {
        assertThat(survivor().foundAnew(5_000)).isEqualTo("this replica knows its group");
        assertThat(LoneCore.core(DurableState.fresh(LoneCore.THREE)).foundAnew(5_000))
                .isEqualTo("this replica knows its group");
        assertThat(LoneCore.follower().foundAnew(5_000)).isEqualTo("node 2 leads, and lives");
    }

    @Test
    void aReplicaOutsideItsGroupIsNotForced() {
        RaftCore core = LoneCore.core(DurableState.fresh(Configuration.of(2, 3, 4)));
        assertThat(core.forceSoleVoter(TERM)).isEqualTo("this replica is not a member of its group");
    }

    @Test
    void aLaterTermThatShowsUpFirstEndsIt() {
        RaftCore core = survivor();
        core.forceSoleVoter(TERM);
        Ready ready = core.ready();
        core.nodeUp(2);
        core.step(2, new VoteRequest(5_000, 9, 4_000, false, false, 0));
        core.hardStatePersisted(ready.hardState());
        drain(core);
        assertThat(core.role()).isEqualTo(Role.FOLLOWER);
        assertThat(core.configuration()).isEqualTo(LoneCore.THREE);
    }

    @Test
    void anEarlierDiskOfALostReplicaIsStillToldFromItsLast() {
        Configuration members = LoneCore.THREE.in(new TreeMap<>(Map.of(2, 7L)));
        RaftCore core = LoneCore.core(DurableState.fresh(members));
        assertThat(core.forceSoleVoter(TERM)).isNull();
        drain(core);
        assertThat(core.configuration().voters()).isEqualTo(NodeSet.of(1));
        assertThat(core.configuration().incarnation(2)).isEqualTo(7);
    }

    /** Any message can bring the term: here, the new leader's refusal of a pre-vote. */
    @Test
    void aReplicaThatMissedARecoveryLosesItsVoteWithTheTerm() {
        RaftCore old = survivor();
        old.step(3, new VoteResponse(RecoveryTerms.next(1, 0), true, false));
        assertThat(old.ready().hardState()).isEqualTo(new HardState(RecoveryTerms.next(1, 0), HardState.FORGOTTEN));
    }

    @Test
    void manyElectionsAreNoRecovery() {
        RaftCore core = survivor();
        core.step(3, new VoteResponse(1_000_000, true, false));
        assertThat(core.isForgetful()).isFalse();
    }

    @Test
    void anOldLogIsSupersededOnlyIfItMayReachPastTheRecovery() {
        RaftCore old = survivor();
        int term = RecoveryTerms.next(1, 0);
        old.step(2, AppendRequest.probe(1, 2, 1, 2));
        old.learnRecovery(term);
        drain(old);
        assertThat(conflictIndex(old, AppendRequest.probe(term, 2, 1, 0))).isZero();
        assertThat(conflictIndex(old, AppendRequest.probe(term, 3, term, 0))).isZero();
        assertThat(conflictIndex(old, AppendRequest.probe(term, 2, term, 0))).isEqualTo(2);
        assertThat(conflictIndex(old, new SnapshotRequest(term, 9, 1, old.configuration(), 0, 1, 0, 0)))
                .isZero();
        assertThat(conflictIndex(old, new SnapshotRequest(term, 9, term, old.configuration(), 0, 1, 0, 0)))
                .as("a snapshot from after the recovery hides where the histories split")
                .isPositive();
        old.compacted(3);
        assertThat(conflictIndex(old, AppendRequest.probe(term, 1, term, 0)))
                .as("before the log's start")
                .isEqualTo(1);
    }

    @Test
    void aSnapshotThatContradictsAnUncommittedEntryMayHideACommittedOne() {
        RaftCore old = survivor();
        int term = RecoveryTerms.next(1, 0);
        old.learnRecovery(term);
        drain(old);
        long last = old.lastIndex();
        assertThat(last).isGreaterThan(old.commitIndex());

        assertThat(conflictIndex(old, new SnapshotRequest(term, last, term, old.configuration(), 0, 1, 0, 0)))
                .isEqualTo(old.commitIndex());
        assertThat(conflictIndex(old, new SnapshotRequest(term, last, 1, old.configuration(), 0, 1, 0, 0)))
                .as("a snapshot of the same history")
                .isZero();
    }

    @Test
    void onlyALogThatReachesPastTheRecoveryDiverges() {
        RaftCore old = survivor();
        int term = RecoveryTerms.next(1, 0);
        old.learnRecovery(term);
        drain(old);
        long last = old.lastIndex();
        assertThat(old.checks().conflictWith(AppendRequest.probe(term, last, term, 0)))
                .isEqualTo(new LogConflict(last, false, true));
        assertThat(old.checks().conflictWith(AppendRequest.probe(term, last, 2, 0)))
                .as("a former leader's tail, which an election before the recovery gave up")
                .isEqualTo(new LogConflict(last, false, false));
    }

    @Test
    void withoutARecoveryOnlyCommittedEntriesConflict() {
        RaftCore core = survivor();
        assertThat(core.checks().conflictWith(AppendRequest.probe(2, 2, 2, 0))).isNull();
        core.step(2, AppendRequest.probe(1, 2, 1, 2));
        drain(core);
        assertThat(core.checks().conflictWith(AppendRequest.probe(2, 2, 1, 0))).isNull();
        assertThat(core.checks().conflictWith(AppendRequest.probe(2, 2, 2, 0)))
                .isEqualTo(new LogConflict(2, true, true));
    }

    private static long conflictIndex(RaftCore core, RaftMessage message) {
        LogConflict conflict = core.checks().conflictWith(message);
        return conflict == null ? 0 : conflict.index();
    }

    @Test
    void aReplicaWithEntriesDoesNotFoundTheGroupThoughItKnowsNoMembers() {
        RaftCore core = LoneCore.core(DurableState.fresh(Configuration.NONE));
        core.step(2, append(1, 0, 0, 1, EntryRef.records(1, 1, 1, 1)));
        assertThat(core.foundAnew(5_000)).isEqualTo("this replica knows its group");
    }

    /** Its host must first see whether the recovery superseded the log. */
    @Test
    void anOldLogIgnoresTheFirstAppendAfterARecovery() {
        RaftCore old = LoneCore.follower();
        old.step(2, append(1, 1, 1, 1, EntryRef.records(2, 2, 1, 1)));
        old.forget(Trust.Event.STATE_LOST);
        drain(old);
        int term = RecoveryTerms.next(1, 0);
        AppendRequest request = append(term, 1, 1, 0, EntryRef.records(2, 2, term, 1));

        old.step(3, request);
        assertThat(old.termAt(2)).isEqualTo(1);
        assertThat(old.checks().conflictWith(request)).isEqualTo(new LogConflict(2, false, true));
    }

    /** Its leader is of the old history, and would otherwise keep committing with it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCandidateFromAfterARecoveryTakesTheVoteOfAReplicaWithALiveLeader(boolean preVote) {
        RaftCore old = LoneCore.follower();
        int term = RecoveryTerms.next(1, 0);
        old.step(3, new VoteRequest(preVote ? term + 1 : term, 9, term, preVote, false, 0));
        assertThat(old.ready().hardState()).isEqualTo(new HardState(term, HardState.FORGOTTEN));
    }

    @Test
    void aRefusedLeaderLearnsThatTheReplicaDoesNotCount() {
        RaftCore old = survivor();
        int term = RecoveryTerms.next(1, 0);
        old.forget(Trust.Event.ROLLBACK_FOUND);
        old.checks().checkMessage(3, AppendRequest.probe(term, 2, term, 0), KindOfLog.PLAIN);

        AppendResponse answer = (AppendResponse) drain(old);
        assertThat(answer.term()).isEqualTo(term);
        assertThat(answer.forgetful()).isTrue();
        assertThat(answer.durableIndex()).isZero();
        assertThat(old.leaderId()).isEqualTo(RaftCore.NO_NODE);
    }

    @Test
    void aCommitIndexThatARecoveryGaveUpCommitsNothingNew() {
        RaftCore old = LoneCore.follower();
        old.step(2, new CommitNotice(1, 100, 1));
        int term = followRecovery(old);

        old.step(3, append(term, 1, 1, 1, EntryRef.records(2, 2, term, 1)));
        assertThat(old.commitIndex()).isEqualTo(1);
        old.step(3, new CommitNotice(term, 2, term));
        assertThat(old.commitIndex()).isEqualTo(2);
        assertThat(old.hasReachedLeaderCommit()).isTrue();
    }

    @Test
    void aLogThatARecoveryGaveUpServesNoLinearizableRead() {
        RaftCore old = LoneCore.follower();
        old.step(2, append(1, 1, 1, 9, EntryRef.records(2, 9, 1, 1)));
        int term = followRecovery(old);

        old.readIndex(7);
        ReadIndexRequest request = (ReadIndexRequest) drain(old);
        old.step(3, new ReadIndexResponse(term, request.number(), true, 3, term));
        assertThat(old.ready().reads()).isEmpty();
    }

    @Test
    void aSnapshotThatARecoveryGaveUpIsNotAcknowledgedToTheNewLeader() {
        RaftCore old = LoneCore.follower();
        old.step(2, LoneCore.snapshot(1, 9, 1, LoneCore.THREE));
        old.partTaken(old.ready().part(), 0);
        InstallSnapshot install = old.ready().install();
        followRecovery(old);

        old.snapshotInstalled(install);
        old.acknowledge();
        assertThat(((AppendResponse) drain(old)).durableIndex()).isZero();
    }

    /** Has a follower learn that node 3 leads after a recovery, and returns that term. */
    private static int followRecovery(RaftCore old) {
        int term = RecoveryTerms.next(1, 0);
        old.learnRecovery(term);
        drain(old);
        old.nodeUp(3);
        old.step(3, new CommitNotice(term, 0, 0));
        drain(old);
        return term;
    }

    /** A later recovery compares copies by these gaps to choose the log that survives. */
    @Test
    void theLogShowsWhereARecoveryContinuedIt() {
        RaftCore core = survivor();
        assertThat(core.gaps()).isEmpty();
        core.forceSoleVoter(RecoveryTerms.next(1, 0));
        drain(core);
        assertThat(core.gaps()).containsExactly(new TermGap(core.term(), 1, 2));

        core.compacted(core.commitIndex() + 1);
        assertThat(core.gaps()).singleElement().satisfies(gap -> {
            assertThat(gap.term()).isBetween(2, core.term());
            assertThat(gap.keptIndex()).isZero();
        });
    }

    /** The survivor may have missed the first recovery, and must still outrank its history. */
    @Test
    void aLaterRecoveryOutranksAnEarlierOneAndElectionsDoNot() {
        for (long nowMs : new long[] {0, 1_800_000_000_000L}) {
            int first = RecoveryTerms.next(1, nowMs);
            assertThat(RecoveryTerms.isRecoveryBetween(1, first)).isTrue();
            assertThat(RecoveryTerms.isRecoveryBetween(first, RecoveryTerms.next(1, nowMs + 3_600_000)))
                    .isTrue();
            assertThat(RecoveryTerms.isRecoveryBetween(first, RecoveryTerms.next(first, nowMs)))
                    .isTrue();
            assertThat(RecoveryTerms.isRecoveryBetween(first, first + 100)).isFalse();
        }
    }

    @Test
    void withoutARecoveryASnapshotOrAnAppendReplacesAnUncommittedTail() {
        RaftCore core = survivor();
        core.forget(Trust.Event.STATE_LOST);
        assertThat(core.checks().conflictWith(LoneCore.snapshot(2, 2, 2, LoneCore.THREE)))
                .isNull();
        assertThat(core.checks().conflictWith(AppendRequest.probe(2, 2, 2, 0))).isNull();
    }

    @Test
    void aSnapshotOfAnEarlierTermConflictsOnlyIfItEndsBeyondTheOldLog() {
        RaftCore old = survivor();
        old.step(3, append(2, 2, 1, 3, EntryRef.records(3, 3, 2, 1)));
        int term = RecoveryTerms.next(2, 0);
        old.learnRecovery(term);

        assertThat(conflictIndex(old, LoneCore.snapshot(term, 2, 1, LoneCore.THREE)))
                .isZero();
        assertThat(conflictIndex(old, LoneCore.snapshot(term, 9, 1, LoneCore.THREE)))
                .isEqualTo(3);
    }
}
