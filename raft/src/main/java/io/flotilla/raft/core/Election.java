package io.flotilla.raft.core;

import io.flotilla.raft.message.VoteRequest;
import io.flotilla.raft.message.VoteResponse;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.quorum.VoteResult;
import io.flotilla.raft.trust.Trust.Event;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** The election timer, the votes this replica collects, and the votes it gives. Who becomes what is the core's affair. */
final class Election {
    /**
     * Who is asked for a vote and has more of the log soon stands itself: the other cannot win without this replica or one like it. Not at
     * once, for there may be several like it.
     */
    private static final int MOST_TICKS_TO_STEP_IN = 3;

    /** How many times longer than usual votes are waited for at most. */
    private static final int MOST_PATIENCE = 8;

    /** A longer sync, in election timeouts, was a stall and says nothing about the other voters' disks. */
    private static final int MAX_SYNC_TIMEOUTS = 8;

    /**
     * The election timeouts that a replica leaves to a better leader. That one's timer takes up to two, and it may notice the loss of the
     * leader a heartbeat later.
     */
    private static final int TIMEOUTS_TO_YIELD = 3;

    private final Replica replica;
    private final Lease lease;
    private final RandomGenerator random;
    private int elapsedTicks;
    private int timeoutTicks;

    /** The ticks that this replica has waited for its own term and vote to be synced, since the timer started. */
    private int syncTicks;

    /** The latest poll, of votes or pre-votes; null unless this replica stands. */
    private Poll poll;

    /**
     * The poll of votes in this term, or null. It stays open while the candidate asks for the next term's pre-votes, so a slow voter can
     * still elect it. It closes when the replica leads or follows, before its log can change.
     */
    private Poll votes;

    /**
     * How many times longer than usual votes are waited for. Where messages take longer than an election timeout each poll would end before
     * they are there, and the next would ask for others (Raft 5.6).
     */
    private int patience = 1;

    /** Somebody who has less of the log has asked for this replica's vote since it last heard of a leader. */
    private boolean isNeeded;

    private BooleanSupplier isOutranked = () -> false;

    Election(Replica replica, Lease lease, RandomGenerator random) {
        this.lease = lease;
        this.replica = replica;
        this.random = random;
        restartTimer();
    }

    /** See {@link RaftCore#yieldWhile}. */
    void yieldWhile(BooleanSupplier outranked) {
        isOutranked = outranked;
    }

    /** A new random timeout in [T, 2T), so that candidates rarely collide (Raft 5.2). */
    void restartTimer() {
        int base = replica.options.electionTimeoutTicks();
        elapsedTicks = 0;
        syncTicks = 0;
        timeoutTicks = base + random.nextInt(base);
        isNeeded = false;
    }

    /**
     * True if time counts towards an election: this replica is a voter that remembers its votes, has no leader that lives, and
     * sees enough others that one could be elected.
     */
    boolean isTimerRunning() {
        return mayStand() && !replica.hasLiveLeader() && replica.isQuorumUp();
    }

    /**
     * True if this replica can be elected. Who votes no more may be needed until that is committed: if nobody else has the
     * entry that says so, nobody else can win (thesis 4.2.2). So may be a learner that is a voter by an entry which it does not
     * have: those who have it need its vote, and cannot get it while they lack what it has.
     */
    boolean mayStand() {
        return (isNeeded || replica.log.mayStillVote(replica.id())) && replica.remembers();
    }

    /** Counts a tick. Returns whether the time for an election has come. */
    boolean tick() {
        if (!isTimerRunning()) {
            elapsedTicks = 0;
            return false;
        }
        if (!replica.outbox.isPersisted(replica.hardState())) {
            // Its requests or its vote have not left yet, so nobody is late.
            syncTicks = Math.min(syncTicks + 1, MAX_SYNC_TIMEOUTS * replica.options.electionTimeoutTicks());
            return false;
        }
        int overdueTicks = ++elapsedTicks - timeoutTicks - ticksForOtherSyncs();
        boolean isOver = overdueTicks >= 0 && !yields(overdueTicks);
        if (isOver) {
            patience = isAwaitingVotes() ? Math.min(2 * patience, MOST_PATIENCE) : 1;
        }
        return isOver;
    }

    /** A replica that already stands does not yield, nor does one that has more of the log than a candidate. */
    private boolean yields(int overdueTicks) {
        return poll == null
                && !isNeeded
                && overdueTicks < TIMEOUTS_TO_YIELD * replica.options.electionTimeoutTicks()
                && isOutranked.getAsBoolean();
    }

    /** Other voters probably sync as slowly as this one, and may have to finish another sync first. */
    private int ticksForOtherSyncs() {
        boolean othersMaySync = poll == null ? !isNeeded : poll.awaitsAnswers();
        return othersMaySync ? 2 * syncTicks : 0;
    }

    /** True if this candidate has not heard from all whom it can reach. */
    private boolean isAwaitingVotes() {
        return poll != null && poll.awaitsAnswers();
    }

    /** Asks the voters whether they would vote for this replica in the next term (thesis 9.6). */
    VoteResult askPreVotes() {
        replica.become(Role.PRE_CANDIDATE, RaftCore.NO_NODE);
        openPoll();
        requestVotes(replica.configuration().allVoters(), replica.term() + 1, true, false);
        return recordOwn();
    }

    /**
     * Starts a term and asks for votes (Raft 5.2). The requests leave, and the candidate counts its own vote, once its term
     * and vote are durable. A leader that hands over is asked too: it may vote no more, and hears that its term is over.
     */
    void askVotes(boolean transfer) {
        int former = transfer ? replica.leaderId() : RaftCore.NO_NODE;
        replica.enterTerm(replica.nextTerm());
        replica.voteFor(replica.id());
        replica.become(Role.CANDIDATE, RaftCore.NO_NODE);
        openPoll();
        votes = poll;
        NodeSet voters = replica.configuration().allVoters();
        requestVotes(former == RaftCore.NO_NODE ? voters : voters.with(former), replica.term(), false, transfer);
    }

    private void openPoll() {
        poll = new Poll(replica);
        restartTimer();
        timeoutTicks *= patience;
    }

    private void requestVotes(NodeSet voters, int term, boolean preVote, boolean transfer) {
        voters.without(replica.id()).forEach(voter -> {
            if (replica.isUp(voter)) {
                long incarnation = replica.configuration().incarnation(voter);
                replica.send(
                        voter,
                        new VoteRequest(
                                term, replica.log.lastIndex(), replica.log.lastTerm(), preVote, transfer, incarnation));
            }
        });
    }

    /** Counts the candidate's vote for itself. */
    VoteResult recordOwn() {
        return record(replica.id(), true, replica.mayHaveLostMoreThan(replica.log.lastTerm(), replica.log.lastIndex()));
    }

    /** Counts an answer to the latest poll; see {@link Poll#record}. */
    VoteResult record(int voter, boolean grant, boolean mayLack) {
        return poll.record(voter, grant, mayLack);
    }

    /** Counts a vote of this term that arrives after the timeout. Returns whether it elects this replica. */
    boolean winsByLateVote(int voter, VoteResponse vote) {
        return votes != null
                && replica.remembers()
                && votes.record(voter, vote.granted(), vote.incomplete()) == VoteResult.WON;
    }

    /** This replica stands no more: it leads or follows. */
    void closePolls() {
        poll = null;
        votes = null;
    }

    /** Says whether this replica would vote for {@code candidate}. Promises nothing (thesis 9.6). */
    void answerPreVote(int candidate, VoteRequest request) {
        learnIncarnation(request);
        boolean mayVoteThen = request.term() > replica.term()
                || request.term() == replica.term()
                        && replica.rules.mayVote(replica.hardState().votedFor(), candidate);
        boolean isUpToDate = isUpToDate(request);
        boolean grant = mayVoteThen && mayElect(request) && isUpToDate;
        if (!isUpToDate) {
            isNeeded = true;
            timeoutTicks = Math.min(timeoutTicks, elapsedTicks + 1 + random.nextInt(MOST_TICKS_TO_STEP_IN));
        }
        replica.send(
                candidate, new VoteResponse(grant ? request.term() : replica.term(), true, grant, mayLack(request)));
    }

    /** Votes, or not. This replica's term is already at least the candidate's. */
    void answerVote(int candidate, VoteRequest request) {
        learnIncarnation(request);
        boolean grant = request.term() == replica.term()
                && replica.rules.mayVote(replica.hardState().votedFor(), candidate)
                && mayElect(request)
                && isUpToDate(request);
        if (grant) {
            replica.voteFor(candidate);
            restartTimer();
        }
        replica.send(candidate, new VoteResponse(replica.term(), false, grant, mayLack(request)));
    }

    /** Refuses whatever was asked: there is a leader, and it lives (thesis 4.2.3). */
    void refuse(int candidate, VoteRequest request) {
        replica.send(candidate, new VoteResponse(replica.term(), request.preVote(), false));
    }

    /** A replica that lost its memory may have voted already; one that vouched for a leader keeps to it (thesis 6.4.1). */
    private boolean mayElect(VoteRequest request) {
        return replica.remembers() && (request.transfer() || !lease.isPromised());
    }

    /** A candidate that has all of this replica's log may know of a later incarnation of it. Others may know but an earlier one. */
    private void learnIncarnation(VoteRequest request) {
        if (isUpToDate(request) && replica.isOutlivedBy(request.incarnation())) {
            replica.on(Event.OUTLIVED);
        }
    }

    private boolean isUpToDate(VoteRequest request) {
        return replica.rules.isUpToDate(
                request.lastTerm(), request.lastIndex(), replica.log.lastTerm(), replica.log.lastIndex());
    }

    private boolean mayLack(VoteRequest request) {
        return replica.mayHaveLostMoreThan(request.lastTerm(), request.lastIndex());
    }
}
