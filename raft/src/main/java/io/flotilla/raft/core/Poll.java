package io.flotilla.raft.core;

import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.quorum.Quorum;
import io.flotilla.raft.quorum.VoteResult;
import org.jspecify.annotations.NullMarked;

/** The answers to one request for votes, or for pre-votes. */
@NullMarked
final class Poll {
    private final Replica replica;
    private NodeSet granted = NodeSet.EMPTY;
    private NodeSet refused = NodeSet.EMPTY;

    /** The voters that answered and may lack entries which they had acknowledged. */
    private NodeSet incomplete = NodeSet.EMPTY;

    Poll(Replica replica) {
        this.replica = replica;
    }

    /**
     * Counts a vote, and returns the result so far.
     *
     * <p>A majority holds every committed entry, so a majority of votes includes one from a holder, which votes for nobody without that
     * entry (Raft 5.4.1). A voter that may have lost entries cannot be that holder. Its vote therefore counts only if all voters agree.
     *
     * @param mayLack the voter may lack entries that it had acknowledged
     */
    VoteResult record(int voter, boolean grant, boolean mayLack) {
        granted = grant ? granted.with(voter) : granted;
        refused = grant ? refused : refused.with(voter);
        incomplete = replica.rules.vouches(mayLack) ? incomplete : incomplete.with(voter);
        Configuration deciding = replica.rules.deciding(replica.configuration());
        boolean isUnanimous = granted.containsAll(deciding.allVoters());
        return Quorum.tally(deciding, isUnanimous ? granted : granted.minus(incomplete), refused);
    }

    /** True if a reachable voter has not answered. */
    boolean awaitsAnswers() {
        NodeSet answered = granted.union(refused).with(replica.id());
        return !replica.configuration().allVoters().minus(answered).isDisjointFrom(replica.peersUp());
    }
}
