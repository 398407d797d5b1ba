package io.flotilla.raft.core;

import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import org.jspecify.annotations.NullMarked;

/**
 * The voters that a leader knows to be caught up, itself included. Commits never depend on this set: it tells operators which
 * replicas could stand in for another one now.
 *
 * <p>A follower joins when it durably holds everything that was committed a moment ago. It leaves when it becomes unreachable,
 * loses its state or its vote, or lags for too long. Only a follower that lacks committed entries needs ticks.
 */
@NullMarked
final class InSyncReplicas {
    /** A follower that joins holds everything that was committed this long ago. */
    private static final long MAX_JOIN_LAG_NANOS = 1_000_000_000L;

    private final Replica replica;
    private final Replication replication;
    private long maxLagNanos = 30_000_000_000L;

    /** Empty unless this replica leads. A new object whenever the members or the term change. */
    private NodeSet members = NodeSet.EMPTY;

    /** The end of the log at the election. Earlier leaders may have committed all of it, whatever the commit index says. */
    private long inheritedIndex;

    InSyncReplicas(Replica replica, Replication replication) {
        this.replica = replica;
        this.replication = replication;
    }

    void setMaxLag(long nanos) {
        maxLagNanos = nanos;
    }

    NodeSet members() {
        return members;
    }

    /** See {@link RaftCore#lagNanos}. */
    long lagOf(int node) {
        Progress peer = replication.find(node);
        return peer != null && members.contains(node) ? peer.lag.last() : Lag.UNKNOWN;
    }

    /** Begins a term; call before its first entry is appended. */
    void start() {
        inheritedIndex = replica.log.lastIndex();
        members = NodeSet.of(replica.id());
    }

    void stop() {
        members = NodeSet.EMPTY;
    }

    /** Re-evaluates every follower. Allocates only when the set changes. */
    void update() {
        long committed = Math.max(replica.log.commitIndex(), inheritedIndex);
        int count = 1;
        for (Progress peer : replication.peers()) {
            if (isInSync(peer, committed)) {
                members = members.with(peer.node);
                count++;
            } else {
                members = members.without(peer.node);
            }
        }
        if (count != members.size()) {
            members = members.intersection(replica.configuration().members()).with(replica.id());
        }
    }

    private boolean isInSync(Progress peer, long committed) {
        boolean wasInSync = members.contains(peer.node);
        // Until a follower answers a probe, its match index may be that of an earlier process.
        boolean isMatchKnown = wasInSync || peer.state() == ReplicationState.REPLICATE;
        if (!peer.isUp() || peer.isForgetful() || !hasVote(peer.node) || !isMatchKnown) {
            peer.lag.reset();
            return false;
        }
        long lag = peer.lag.measure(peer.matchIndex(), committed, replica.nowNanos());
        if (wasInSync) {
            return lag <= maxLagNanos;
        }
        // A new voter can replace the leader only if it holds the entry that gave it the vote.
        return replica.rules.mayJoinInSync(lag <= Math.min(MAX_JOIN_LAG_NANOS, maxLagNanos / 2)
                && peer.matchIndex() >= replica.log.latestConfiguration().index());
    }

    /** An incoming voter of a joint configuration cannot stand in for an outgoing one yet. */
    private boolean hasVote(int node) {
        Configuration configuration = replica.configuration();
        return (configuration.isJoint() ? configuration.outgoing() : configuration.voters()).contains(node);
    }

    /** True if a member leaves the set unless it acknowledges more. */
    boolean needsTicks() {
        for (Progress peer : replication.peers()) {
            if (peer.lag.isGrowing() && members.contains(peer.node)) {
                return true;
            }
        }
        return false;
    }
}
