package io.flotilla.raft.core;

import io.flotilla.raft.message.Readmission;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.trust.Trust;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The leader's side of taking in followers that have lost their memory ({@link Trust#votes}). Such a follower first loses its
 * vote; a configuration names the incarnation in which it comes in again; once that is committed, it is told that it may promise anew.
 */
final class Readmissions {
    private final Replica replica;
    private final RaftLog log;
    private final Replication replication;

    Readmissions(Replica replica, Replication replication) {
        this.replica = replica;
        this.log = replica.log;
        this.replication = replication;
    }

    /** The followers that have lost their memory. */
    NodeSet forgetful() {
        NodeSet found = NodeSet.EMPTY;
        for (Progress peer : replication.peers()) {
            found = peer.isForgetful() ? found.with(peer.node) : found;
        }
        return found;
    }

    /** The incarnations that {@code next} is to name: forgetful members without a vote there come in again in a new one. */
    SortedMap<Integer, Long> incarnations(Configuration next) {
        SortedMap<Integer, Long> all = new TreeMap<>(replica.configuration().incarnations());
        for (Progress peer : replication.peers()) {
            if (peer.isForgetful() && !next.voters().contains(peer.node)) {
                all.put(peer.node, peer.incarnation());
            }
        }
        return all;
    }

    /** True if {@code node} has no vote and waits only for a configuration that names its incarnation. */
    boolean isNameless(int node) {
        Progress peer = replication.find(node);
        return peer != null && peer.isForgetful() && !peer.isVoter() && !isNamed(peer);
    }

    private boolean isNamed(Progress peer) {
        return replica.rules.isNamed(replica.configuration().incarnation(peer.node), peer.incarnation());
    }

    /**
     * Readmits a follower once it holds a committed configuration that names its incarnation and has no vote for it, and an entry of this
     * term. That configuration was agreed on since it lost its memory, by a majority of the voters before it who remember, so whatever was
     * decided, or is still being voted on, with the help of what it forgot overlaps in one of them; and what it holds of this term keeps
     * it from voting for a candidate of this term or an earlier one.
     */
    void readmit(int node) {
        Progress peer = replication.find(node);
        if (peer != null
                && peer.isForgetful()
                && isNamed(peer)
                && peer.matchIndex() >= log.latestConfiguration().index()
                && log.termAt(peer.matchIndex()) == replica.term()
                && replica.rules.mayReadmit(log.isConfigurationCommitted(), peer.isVoter())) {
            replica.send(node, new Readmission(replica.term(), peer.matchIndex(), peer.incarnation()));
        }
    }
}
