package io.flotilla.broker.lifecycle;

import io.flotilla.broker.metadata.Assignment;
import io.flotilla.log.verdict.VoteVerdict;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a replica votes. The callers gather the facts and store the decision. Offsets are those of the cluster metadata.
 *
 * <ol>
 *   <li>A replica that may have forgotten a vote or an acknowledged entry abstains until a leader readmits it.
 *   <li>It keeps its vote only where abstaining protects nothing: no other replica exists, or every majority includes an intact one.
 *   <li>Only a replica that abstains for a rollback, and nothing else, is {@link Decision#ROLLED_BACK}. A group may continue from such
 *       replicas without an operator, so a lost or corrupt disk must never pass for one.
 * </ol>
 *
 * <pre>
 * Facts               Votes if                                                 Otherwise
 * NoLog               it is a founder, and no disk or snapshot can have        NEWCOMER, LOST_STATE, ROLLED_BACK
 *                     lost its log; or it is one of a founding pair
 * Returned            it is the only replica, and has not run elsewhere        OUTDATED, SUPERSEDED
 * RolledBack          it is one of a pair that the snapshot knew               ROLLED_BACK, OUTDATED
 * RolledBackMetadata  the metadata has at most two voters, and another one     ROLLED_BACK, OUTDATED, SUPERSEDED
 * Opened              its log is intact, or it is the only replica             LOST_STATE
 * </pre>
 */
@NullMarked
final class Voting {
    private Voting() {}

    /** Whether a replica votes, and why. */
    enum Decision {
        /** Nothing shows that it has lost a vote. An incomplete log limits what its vote proves. */
        INTACT(true),
        /** It has had the partition since its creation, and has never had data. */
        FOUNDER(true),
        /** It has lost state, but the other of two voters has every committed entry, and is in every majority. */
        ONE_OF_TWO(true),
        /** It has lost state, but no other replica could give it back. */
        ONLY_REPLICA(true),
        /** It joins a group that has a history. */
        NEWCOMER(false),
        /** A disk, a log or a journal is lost or corrupt. */
        LOST_STATE(false),
        /** It may have voted and acknowledged in another directory. */
        OUTDATED(false),
        /** It is the only voter, but its group has continued with another log. */
        SUPERSEDED(false),
        /** Its directory is an older copy of itself. */
        ROLLED_BACK(false);

        private final boolean votes;

        Decision(boolean votes) {
            this.votes = votes;
        }

        boolean votes() {
            return votes;
        }
    }

    /** What the broker knows of a replica at one moment of its start. */
    sealed interface Facts {}

    /**
     * No directory has the log.
     *
     * @param lostUntil before this offset, the broker may have had logs on a disk that is gone; -1 if it has lost none
     * @param rolledBackUntil the same for logs that a rollback has removed
     */
    record NoLog(Assignment assignment, long lostUntil, long rolledBackUntil) implements Facts {}

    /**
     * The broker ran without the log's directory, and cannot see every directory that it used meanwhile.
     *
     * @param inUseUntil the offset at which the directory left
     * @param isUnfinishedMove the log is a copy from a directory that is not here
     */
    record Returned(Assignment assignment, long inUseUntil, boolean isUnfinishedMove) implements Facts {}

    /**
     * A peer has seen a later state of the log's directory.
     *
     * @param followedUntil the offset that the directory's replicas had followed, or -1
     * @param hasOtherCopy another directory of this broker has the log too
     * @param hasOtherLoss the replica abstained before the broker found the rollback
     */
    record RolledBack(Assignment assignment, long followedUntil, boolean hasOtherCopy, boolean hasOtherLoss)
            implements Facts {}

    /**
     * The same for the cluster metadata, which has no assignment.
     *
     * @param voters as the log has them
     * @param configuredVoters how many brokers {@code controller.quorum.voters} names
     * @param isCorrupt recovery has found another loss in the log's files since the replica last voted
     */
    record RolledBackMetadata(NodeSet voters, int configuredVoters, int term, boolean isCorrupt) implements Facts {}

    /**
     * The log is open. Its files hold the verdict on the evidence inside it, and the earlier decisions.
     *
     * @param isAlone neither the assignment nor the log's files know of another replica
     * @param members as the log has them
     */
    record Opened(VoteVerdict verdict, boolean isAlone, Configuration members) implements Facts {}

    static Decision decide(int nodeId, Facts facts) {
        return switch (facts) {
            case NoLog noLog -> withoutLog(nodeId, noLog);
            case Returned returned -> afterReturn(nodeId, returned);
            case RolledBack rolledBack -> afterRollback(rolledBack);
            case RolledBackMetadata metadata -> afterRollback(nodeId, metadata);
            case Opened opened -> whenOpen(nodeId, opened);
        };
    }

    private static Decision withoutLog(int nodeId, NoLog facts) {
        Assignment assignment = facts.assignment();
        Assignment.Founding founding = assignment.founding();
        boolean isFounder = founding.faithful().contains(nodeId);
        long hostSince = isFounder ? founding.offset() : assignment.offset();
        if (founding.offset() <= facts.lostUntil()) {
            return Decision.LOST_STATE;
        } else if (hostSince > facts.rolledBackUntil()) {
            return isFounder ? Decision.FOUNDER : Decision.NEWCOMER;
        }
        return isFounder && assignment.isFoundingPair() ? Decision.ONE_OF_TWO : Decision.ROLLED_BACK;
    }

    /**
     * Brokers that were asked to join after the directory left cannot have done so, because only this log could lead. A sole replica
     * continues on another log only once the metadata has recorded that ({@link OpeningOwner#noteGoingOn}).
     */
    private static Decision afterReturn(int nodeId, Returned facts) {
        Assignment.Reached reached = facts.assignment().reached();
        if (!reached.replicas().equals(List.of(nodeId)) || facts.inUseUntil() > reached.until()) {
            return Decision.OUTDATED;
        }
        return facts.isUnfinishedMove() || reached.offset() > facts.inUseUntil()
                ? Decision.SUPERSEDED
                : Decision.INTACT;
    }

    private static Decision afterRollback(RolledBack facts) {
        Assignment assignment = facts.assignment();
        boolean knowsPair =
                assignment.isFoundingPair() || (assignment.isPair() && assignment.offset() <= facts.followedUntil());
        if (knowsPair && !facts.hasOtherCopy()) {
            return Decision.ONE_OF_TWO;
        }
        return facts.hasOtherLoss() ? Decision.OUTDATED : Decision.ROLLED_BACK;
    }

    /** A sole voter has elected itself already, so its old log would pass for the newest. After a forced recovery, it is. */
    private static Decision afterRollback(int nodeId, RolledBackMetadata facts) {
        boolean replacesLostLog = facts.voters().isEmpty() && facts.term() > 0;
        Decision abstention = facts.isCorrupt() || replacesLostLog ? Decision.OUTDATED : Decision.ROLLED_BACK;
        if (facts.voters().equals(NodeSet.of(nodeId))) {
            boolean mayBeForced = facts.configuredVoters() > 1 && RecoveryTerms.isRecoveryBetween(0, facts.term());
            return mayBeForced ? abstention : Decision.SUPERSEDED;
        }
        return facts.configuredVoters() <= 2 && facts.voters().size() <= 2 ? Decision.ONE_OF_TWO : abstention;
    }

    /** A log that names no members replaces an earlier one, or has lost its first snapshot. Readmission names them. */
    private static Decision whenOpen(int nodeId, Opened facts) {
        if (facts.members().equals(Configuration.NONE)) {
            return Decision.LOST_STATE;
        } else if (facts.verdict() != VoteVerdict.ABSTAIN) {
            return Decision.INTACT;
        }
        return facts.isAlone() && facts.members().allVoters().equals(NodeSet.of(nodeId))
                ? Decision.ONLY_REPLICA
                : Decision.LOST_STATE;
    }
}
