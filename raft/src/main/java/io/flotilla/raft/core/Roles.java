package io.flotilla.raft.core;

import io.flotilla.raft.message.LeaderResigned;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.VoteResult;
import io.flotilla.raft.trust.Trust.Event;

/** Who this replica is, and every way from one role to another (Raft figure 4, with pre-vote between). */
final class Roles {
    /** How long a leader that stepped down leaves the election to the others, once their promises to it have ended. */
    private static final long ABSTAIN_NANOS = 10_000_000_000L;

    private final Replica replica;
    private final Election election;
    private final Following following;
    private final Leading leading;
    private final Reads reads;
    private final Lease lease;

    /** The last term that this replica has led and resigned from; 0 if none. */
    private int resignedTerm;

    private int ticksSinceResigned;

    /** This replica stepped down and has heard of no leader since. It does not stand before {@link #abstainsUntilNanos}. */
    private boolean abstains;

    private long abstainsUntilNanos;

    Roles(Replica replica, Election election, Following following, Leading leading, Reads reads, Lease lease) {
        this.reads = reads;
        this.lease = lease;
        this.replica = replica;
        this.election = election;
        this.following = following;
        this.leading = leading;
    }

    /** Raft 5.1: whoever sees a later term enters it as a follower. */
    void adopt(int term) {
        if (term > replica.term()) {
            becomeFollower(term, RaftCore.NO_NODE);
        }
    }

    /** See {@link RaftCore#learnRecovery}. */
    void learnRecovery(int term) {
        if (replica.missedRecoveryBefore(term)) {
            adopt(term);
        }
    }

    /** Follows {@code leaderId}, or nobody yet, in the current or a later term. */
    void becomeFollower(int term, int leaderId) {
        if (term > replica.term()) {
            if (replica.isLeader()) {
                // Others may trust this leader still, and without a vote it will not stand, which would tell them too.
                resign();
            }
            replica.enterTerm(term);
            following.enterTerm();
        }
        reads.stop();
        replica.force(null);
        replica.become(Role.FOLLOWER, leaderId);
        abstains &= leaderId == RaftCore.NO_NODE;
        leading.stop();
        election.closePolls();
        election.restartTimer();
    }

    /** Stands for election if this replica is a voter and has no leader that lives. Pre-vote comes first (thesis 9.6). */
    void campaign() {
        abstains &= abstainsUntilNanos - replica.nowNanos() > 0;
        if (election.isTimerRunning() && !lease.isPromised() && !abstains) {
            conclude(election.askPreVotes());
        }
    }

    /** See {@link RaftCore#stepDown}. */
    boolean stepDown() {
        if (!replica.isLeader() || !leading.hasQuorumWithoutSelf()) {
            return false;
        }
        resign();
        becomeFollower(replica.term(), RaftCore.NO_NODE);
        abstains = true;
        abstainsUntilNanos = replica.nowNanos() + replica.options.leaseNanos() + ABSTAIN_NANOS;
        return true;
    }

    /** See {@link RaftCore#forget}. */
    void forget(Event cause) {
        if (replica.isLeader()) {
            resign();
        }
        if (replica.role() != Role.FOLLOWER) {
            becomeFollower(replica.term(), RaftCore.NO_NODE);
        }
        election.closePolls();
        replica.on(cause);
        following.acknowledge();
    }

    /** Starts a term with this replica as candidate (Raft 5.2). */
    void startTerm(boolean isTransfer) {
        reads.stop();
        election.askVotes(isTransfer);
        following.enterTerm();
    }

    /** See {@link RaftCore#forceSoleVoter} and {@link RaftCore#foundAnew}. The election is as any other, with one voter. */
    void force(int term) {
        becomeFollower(term, RaftCore.NO_NODE);
        replica.on(Event.FORCED);
        replica.force(Configuration.of(replica.id()).in(replica.configuration().incarnations()));
        startTerm(false);
    }

    /** Acts on what a poll has come to. */
    void conclude(VoteResult result) {
        // A rival's request can reveal during the poll that this replica runs on an earlier disk.
        if (result == VoteResult.LOST || !replica.remembers()) {
            becomeFollower(replica.term(), RaftCore.NO_NODE);
        } else if (result == VoteResult.WON && replica.role() == Role.PRE_CANDIDATE) {
            startTerm(false);
        } else if (result == VoteResult.WON) {
            becomeLeader();
        }
    }

    /** A quorum has voted for this replica in its term. */
    void becomeLeader() {
        election.closePolls();
        replica.become(Role.LEADER, replica.id());
        leading.start();
    }

    private void resign() {
        resignedTerm = replica.term();
        tellOfResignation();
    }

    /** Tells the others that their leader is gone: while its node lives, they would trust it. */
    private void tellOfResignation() {
        ticksSinceResigned = 0;
        LeaderResigned message = new LeaderResigned(resignedTerm);
        replica.configuration().members().without(replica.id()).forEach(member -> replica.send(member, message));
    }

    /**
     * True if others may wait in vain for this replica to lead, because they never heard that it has resigned. If it stands for
     * election itself, they hear it by that.
     */
    boolean mayBeTrusted() {
        return resignedTerm > 0
                && replica.leaderId() == RaftCore.NO_NODE
                && !election.isTimerRunning()
                && !replica.peersUp().isDisjointFrom(replica.configuration().members());
    }

    void tick() {
        reads.tick();
        if (!replica.isLeader()) {
            if (election.tick()) {
                campaign();
            } else if (mayBeTrusted() && ++ticksSinceResigned >= replica.options.electionTimeoutTicks()) {
                tellOfResignation();
            }
        } else if (!leading.tick()) {
            resign();
            becomeFollower(replica.term(), RaftCore.NO_NODE);
        }
    }
}
