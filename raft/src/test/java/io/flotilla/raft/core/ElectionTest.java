package io.flotilla.raft.core;

import static io.flotilla.raft.core.LoneCore.THREE;
import static io.flotilla.raft.core.LoneCore.append;
import static io.flotilla.raft.core.LoneCore.core;
import static io.flotilla.raft.core.LoneCore.drain;
import static io.flotilla.raft.core.LoneCore.follower;
import static io.flotilla.raft.core.LoneCore.leader;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.message.CommitNotice;
import io.flotilla.raft.message.ConfirmRequest;
import io.flotilla.raft.message.EntryRef;
import io.flotilla.raft.message.LeaderResigned;
import io.flotilla.raft.message.TimeoutNow;
import io.flotilla.raft.message.VoteRequest;
import io.flotilla.raft.message.VoteResponse;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.trust.LostTail;
import io.flotilla.raft.trust.Trust;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may lead, and who may not. */
class ElectionTest {
    @Test
    void onlyVotersStandForElection() {
        for (Configuration without : List.of(
                Configuration.NONE,
                Configuration.of(2, 3),
                new Configuration(NodeSet.of(2, 3), NodeSet.of(1), NodeSet.EMPTY))) {
            RaftCore core = core(DurableState.fresh(without));
            core.campaign();
            assertThat(core.needsTicks()).isFalse();
            for (int i = 0; i < 50; i++) {
                core.tick();
            }
            assertThat(core.hasReady()).isFalse();

            core.step(2, append(1, 0, 0, 0));
            drain(core);
            core.step(2, new TimeoutNow(1));
            assertThat(core.role()).isEqualTo(Role.FOLLOWER);
        }
    }

    @Test
    void whoHasLostItsMemoryDoesNotStand() {
        RaftCore core = core(found(THREE, true, false));
        core.nodeUp(2);
        core.nodeUp(3);
        drain(core);
        core.campaign();
        assertThat(core.role()).isEqualTo(Role.FOLLOWER);
    }

    /** A majority is not enough: whoever is left out may be the one that has what is missing. */
    @Test
    void whoMayLackEntriesNeedsAllVotes() {
        RaftCore core =
                core(found(new Configuration(NodeSet.of(1, 2), NodeSet.EMPTY, NodeSet.of(1, 2, 3)), false, true));
        core.nodeUp(2);
        core.nodeUp(3);
        core.campaign();
        core.step(2, new VoteResponse(1, true, true));
        assertThat(core.role()).isEqualTo(Role.PRE_CANDIDATE);
        core.step(3, new VoteResponse(1, true, true));
        assertThat(core.role()).isEqualTo(Role.CANDIDATE);
    }

    private static DurableState found(Configuration members, boolean forgetful, boolean incomplete) {
        DurableState fresh = DurableState.fresh(members);
        Trust trust = new Trust(
                forgetful ? Trust.State.ABSTAINING : Trust.State.VOTING, incomplete ? LostTail.UNBOUNDED : null);
        return new DurableState(fresh.hardState(), 0, 0, List.of(), 0, 0, fresh.configurations(), trust);
    }

    @Test
    void aCandidateOfAnEarlierTermGetsNoVote() {
        RaftCore core = core(DurableState.fresh(THREE));
        core.step(2, AppendResponse.rejected(5, 0, 0, 0));
        core.step(3, new VoteRequest(4, 0, 0, false, false, 0));
        assertThat(drain(core)).isEqualTo(new VoteResponse(5, false, false));
    }

    /** It would have voted when it was asked whether it would; then something came that the last leader had sent. */
    @Test
    void whoHasGotMoreOfTheLogThanTheCandidateSinceItWasAskedDoesNotVote() {
        RaftCore core = follower();
        core.nodeDown(2);
        core.step(3, new VoteRequest(2, 1, 1, true, false, 0));
        assertThat(drain(core)).isEqualTo(new VoteResponse(2, true, true));
        core.step(2, append(1, 1, 1, 1, EntryRef.records(2, 2, 1, 1)));
        drain(core);
        core.step(3, new VoteRequest(2, 1, 1, false, false, 0));
        assertThat(drain(core)).isEqualTo(new VoteResponse(2, false, false));
    }

    @Test
    void aVoteIsNotToldWhenAnEarlierTermIsOnTheDisk() {
        RaftCore core = core(DurableState.fresh(THREE));
        core.step(2, AppendResponse.rejected(5, 0, 0, 0));
        HardState term = core.ready().hardState();
        core.step(3, new VoteRequest(6, 0, 0, false, false, 0));
        HardState vote = core.ready().hardState();
        core.hardStatePersisted(term);
        assertThat(core.hasReady()).isFalse();
        core.hardStatePersisted(vote);
        assertThat(core.ready().messages()).containsExactly(new Envelope(3, new VoteResponse(6, false, true)));
    }

    /** The leader may answer reads for as long without asking anybody. */
    @Test
    void whoHasPromisedToElectNobodyElseKeepsToItWhenTheLeaderIsGone() {
        RaftCore core = follower();
        long start = -1_000; // Only differences count.
        core.time(start);
        core.step(2, new ConfirmRequest(1, 1, 100, Configuration.FIRST_INCARNATION));
        core.step(2, new ConfirmRequest(1, 2, 10, Configuration.FIRST_INCARNATION));
        core.nodeDown(2);
        core.time(start + 99);
        core.step(3, new VoteRequest(2, 1, 1, false, false, Configuration.FIRST_INCARNATION));
        assertThat(drain(core)).isEqualTo(new VoteResponse(2, false, false));
        core.time(start + 100);
        core.step(3, new VoteRequest(2, 1, 1, false, false, Configuration.FIRST_INCARNATION));
        assertThat(drain(core)).isEqualTo(new VoteResponse(2, false, true));
    }

    @Test
    void aPreVoteCountsOnlyForTheTermItWasAskedAbout() {
        RaftCore core = core(DurableState.fresh(THREE));
        core.nodeUp(3);
        core.step(2, append(4, 0, 0, 0));
        core.nodeDown(2);
        core.campaign();
        drain(core);
        core.step(3, new VoteResponse(4, true, true));
        assertThat(core.role()).isEqualTo(Role.PRE_CANDIDATE);

        core.step(3, new VoteResponse(5, true, true));
        assertThat(core.role()).isEqualTo(Role.CANDIDATE);
    }

    @Test
    void votesThatTakeLongAreWaitedFor() {
        RaftCore core = core(DurableState.fresh(THREE));
        core.nodeUp(2);
        core.campaign();
        drain(core);
        int timeout = LoneCore.OPTIONS.electionTimeoutTicks();
        assertThat(ticksUntilItAsksAgain(core)).isEqualTo(timeout);
        assertThat(ticksUntilItAsksAgain(core)).isEqualTo(2 * timeout);
        for (int i = 0; i < 5; i++) {
            assertThat(ticksUntilItAsksAgain(core)).isLessThanOrEqualTo(8 * timeout);
        }
        core.step(2, new VoteResponse(1, true, true));
        drain(core);
        core.step(2, new VoteResponse(1, false, true));
        assertThat(core.role()).isEqualTo(Role.LEADER);
    }

    private static int ticksUntilItAsksAgain(RaftCore core) {
        int ticks = 0;
        do {
            core.tick();
            ticks++;
        } while (drain(core) == null);
        return ticks;
    }

    @Test
    void aVoteIsGivenTimeToMatter() {
        RaftCore core = core(DurableState.fresh(THREE));
        core.nodeUp(2);
        core.nodeUp(3);
        core.step(2, AppendResponse.rejected(1, 0, 0, 0));
        for (int i = 0; i < 9; i++) {
            core.tick();
        }
        core.step(3, new VoteRequest(1, 0, 0, false, false, 0));
        drain(core);
        core.tick();
        assertThat(core.role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void whoIsAskedForAVoteAndHasMoreOfTheLogSoonStandsItself() {
        RaftCore core = follower();
        core.nodeDown(2);
        core.tick();
        core.step(3, new VoteRequest(2, 0, 0, true, false, 0));
        assertThat(drain(core)).isEqualTo(new VoteResponse(1, true, false));
        assertThat(core.role()).isEqualTo(Role.FOLLOWER);
        core.tick();
        assertThat(core.role()).isEqualTo(Role.PRE_CANDIDATE);
    }

    @Test
    void aVoteOverridesALiveLeaderOnlyWhenTheLeaderAskedForIt() {
        RaftCore core = follower();
        core.step(3, new VoteRequest(2, 9, 1, false, false, 0));
        assertThat(drain(core)).isEqualTo(new VoteResponse(1, false, false));

        core.step(3, new VoteRequest(2, 9, 1, false, true, 0));
        assertThat(drain(core)).isEqualTo(new VoteResponse(2, false, true));
    }

    @Test
    void aLeaderOfThePastIsToldSo() {
        RaftCore core = follower();
        core.step(3, append(0, 0, 0, 0));
        assertThat(drain(core)).isEqualTo(AppendResponse.rejected(1, 0, 0, 0));

        RaftCore old = leader();
        old.step(2, AppendResponse.rejected(5, 0, 0, 0));
        assertThat(old.role()).isEqualTo(Role.FOLLOWER);
        assertThat(old.term()).isEqualTo(5);
    }

    @Test
    void aLeaderThatStepsDownStandsAgainOnlyIfNobodyWinsInTime() {
        RaftCore core = leader();
        assertThat(core.stepDown()).isTrue();
        assertThat(drain(core)).isEqualTo(new LeaderResigned(1));

        core.time(TimeUnit.SECONDS.toNanos(9));
        tickPastElectionTimeout(core);
        assertThat(core.role()).isEqualTo(Role.FOLLOWER);

        core.time(TimeUnit.SECONDS.toNanos(10));
        core.tick();
        assertThat(core.role()).isEqualTo(Role.PRE_CANDIDATE);
    }

    @Test
    void aLeaderThatSteppedDownCanReplaceItsSuccessorAtOnce() {
        RaftCore core = leader();
        core.stepDown();
        core.step(2, append(2, 1, 1, 1));

        core.nodeDown(2);
        core.campaign();

        assertThat(core.role()).isEqualTo(Role.PRE_CANDIDATE);
    }

    @Test
    void aLeaderThatSteppedDownRefusesACandidateThatLacksItsEntries() {
        RaftCore core = leader();
        core.stepDown();
        drain(core);

        core.step(3, new VoteRequest(2, 0, 0, false, false, 0));

        assertThat(drain(core)).isEqualTo(new VoteResponse(2, false, false));
    }

    @Test
    void onlyALeaderWhoseFollowersAreAMajorityStepsDown() {
        RaftCore core = leader();
        core.nodeDown(3);
        assertThat(core.stepDown()).isFalse();

        core.nodeUp(3);
        core.step(3, AppendResponse.accepted(1, 0, 0).ofForgetful(7));
        assertThat(core.stepDown()).isFalse();
        assertThat(core.role()).isEqualTo(Role.LEADER);

        assertThat(follower().stepDown()).isFalse();
    }

    private static void tickPastElectionTimeout(RaftCore core) {
        for (int tick = 0; tick < 2 * LoneCore.OPTIONS.electionTimeoutTicks(); tick++) {
            core.tick();
        }
    }

    @Test
    void twoLeadersOfOneTermAreImpossible() {
        assertThatThrownBy(() -> follower().step(3, append(1, 0, 0, 0))).isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> leader().step(3, append(1, 0, 0, 0))).isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> follower().step(3, new CommitNotice(1, 1, 1))).isInstanceOf(InvariantViolation.class);
    }

    @Test
    void twoReplicasOfOneIdentityAreNoticed() {
        assertThatThrownBy(() -> leader().step(1, append(1, 0, 0, 0))).isInstanceOf(InvariantViolation.class);
    }

    @Test
    void aVoteInATermThatWasEnteredBeforeWaitsForTheDiskToo() {
        RaftCore core = core(DurableState.fresh(THREE));
        core.step(2, new VoteResponse(5, false, false));
        drain(core);
        core.step(3, new VoteRequest(5, 0, 0, false, false, 0));
        Ready ready = core.ready();
        assertThat(ready.messages()).isEmpty();
        core.hardStatePersisted(ready.hardState());
        assertThat(core.ready().messages()).containsExactly(new Envelope(3, new VoteResponse(5, false, true)));
    }

    /** Its log may have changed since it asked, and its followers know that it resigned. */
    @Test
    void aLateVoteDoesNotElectALeaderAgainThatHasResigned() {
        RaftCore core = LoneCore.leader();
        assertThat(core.stepDown()).isTrue();
        core.step(3, new VoteResponse(1, false, true));
        assertThat(core.role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void aLeaderThatLearnsOfItsLostStateResignsAndDoesNotVote() {
        RaftCore core = leader();
        core.forget(Trust.Event.STATE_LOST);

        Ready ready = core.ready();
        assertThat(ready.hardState()).isEqualTo(new HardState(1, HardState.FORGOTTEN));
        assertThat(ready.messages())
                .containsExactly(new Envelope(2, new LeaderResigned(1)), new Envelope(3, new LeaderResigned(1)));
        assertThat(core.role()).isEqualTo(Role.FOLLOWER);
        core.hardStatePersisted(ready.hardState());

        core.step(2, new VoteRequest(2, 9, 1, false, false, Configuration.FIRST_INCARNATION));
        assertThat(drain(core)).isEqualTo(new VoteResponse(2, false, false));
    }

    /** Its own vote may be its second in that term. */
    @Test
    void aCandidateThatLearnsOfItsLostStateDoesNotWin() {
        RaftCore core = follower();
        core.nodeDown(2);
        core.campaign();
        core.step(3, new VoteResponse(2, true, true));
        drain(core);
        assertThat(core.role()).isEqualTo(Role.CANDIDATE);

        core.forget(Trust.Event.STATE_LOST);
        drain(core);
        core.step(3, new VoteResponse(2, false, true));
        assertThat(core.role()).isEqualTo(Role.FOLLOWER);
    }

    /** Node 2 knows a later incarnation of this replica, so it runs on an earlier disk. */
    private static void revealLaterIncarnation(RaftCore core) {
        core.step(2, new VoteRequest(core.term() + 1, 9, 1, true, false, 7));
        drain(core);
        assertThat(core.isForgetful()).isTrue();
    }

    private static RaftCore preCandidate() {
        RaftCore core = follower();
        core.nodeDown(2);
        core.campaign();
        drain(core);
        return core;
    }

    private static RaftCore candidate() {
        RaftCore core = preCandidate();
        core.step(3, new VoteResponse(2, true, true));
        drain(core);
        assertThat(core.role()).isEqualTo(Role.CANDIDATE);
        return core;
    }

    /** Its vote for itself would overwrite the mark that it lost its state. */
    @Test
    void aPreCandidateOnAnEarlierDiskStartsNoTerm() {
        RaftCore core = preCandidate();
        revealLaterIncarnation(core);
        core.step(3, new VoteResponse(2, true, true));

        assertThat(core.isForgetful()).isTrue();
        assertThat(core.term()).isEqualTo(1);
    }

    @Test
    void aCandidateOnAnEarlierDiskDoesNotWin() {
        RaftCore core = candidate();
        revealLaterIncarnation(core);
        core.step(3, new VoteResponse(2, false, true));

        assertThat(core.role()).isNotEqualTo(Role.LEADER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLateVoteElectsACandidateUnlessItIsOnAnEarlierDisk(boolean earlierDisk) {
        RaftCore core = candidate();
        core.campaign();
        assertThat(core.role()).isEqualTo(Role.PRE_CANDIDATE);
        if (earlierDisk) {
            revealLaterIncarnation(core);
        }
        core.step(3, new VoteResponse(2, false, true));

        assertThat(core.role() == Role.LEADER).isEqualTo(!earlierDisk);
    }

    /** After a crash it would lead that term again, with other entries. */
    @Test
    void aSoleVoterLeadsOnlyOnceItsOwnVoteIsDurable() {
        RaftCore core = core(DurableState.fresh(Configuration.of(1)));
        core.step(2, new VoteResponse(5, false, false));
        HardState earlier = core.ready().hardState();
        core.campaign();
        HardState vote = core.ready().hardState();

        core.hardStatePersisted(earlier);
        assertThat(core.role()).isEqualTo(Role.CANDIDATE);
        core.hardStatePersisted(vote);
        assertThat(core.role()).isEqualTo(Role.LEADER);
    }

    /** Restored from an old snapshot, it would otherwise write other entries under a term that the group has used. */
    @Test
    void aRestartedReplicaSkipsTermsUntilItHasMetALeader() {
        RaftCore restored = restarted(THREE);
        int term = nextTermOf(restored);
        assertThat(term).isBetween(1 + 16, 1 + 1 + 64);
        assertThat(nextTermOf(restored)).as("it skips once").isEqualTo(term + 1);

        RaftCore led = restarted(THREE);
        led.step(2, append(1, 1, 1, 1));
        led.nodeDown(2);
        assertThat(nextTermOf(led)).isEqualTo(2);

        RaftCore oneOfTwo = restarted(Configuration.of(1, 3));
        oneOfTwo.step(3, new VoteResponse(2, false, false));
        assertThat(nextTermOf(oneOfTwo)).as("a later term is no leader").isGreaterThan(2 + 16);
    }

    private static RaftCore restarted(Configuration members) {
        DurableState found = new DurableState(
                new HardState(1, 2), 1, 1, List.of(), 1, 1, List.of(new ConfigurationAt(0, members)), Trust.INTACT);
        RaftCore core = new RaftCore(new RaftOptions(1, 10, 2, 1000, 100, 0, 64), found, () -> 0L);
        core.nodeUp(3);
        return core;
    }

    private static int nextTermOf(RaftCore core) {
        core.campaign();
        core.step(3, new VoteResponse(core.term() + 1, true, true));
        assertThat(core.role()).isEqualTo(Role.CANDIDATE);
        return core.term();
    }

    @Test
    void aSecondVoteForACandidateWaitsUntilItsTermIsDurable() {
        RaftCore core = core(DurableState.fresh(THREE));
        core.step(3, new VoteRequest(1, 0, 0, false, false, 0));
        assertThat(drain(core)).isEqualTo(new VoteResponse(1, false, true));

        core.step(3, new VoteRequest(2, 0, 0, false, false, 0));
        Ready ready = core.ready();
        assertThat(ready.messages()).isEmpty();
        core.hardStatePersisted(ready.hardState());
        assertThat(drain(core)).isEqualTo(new VoteResponse(2, false, true));
    }
}
