package io.flotilla.raft.host;

import io.flotilla.raft.core.MembersNews;
import io.flotilla.raft.core.Role;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.raft.trust.Verdict;

/** Hears what becomes of one group, on its shard loop. May propose from within a call. */
public interface GroupListener {
    /**
     * Role, leader or term changed.
     *
     * @param leader node id, or -1 when unknown
     */
    void roleChanged(Role role, int leader, int term);

    /** Entries up to this index are committed. Rises only. */
    void committed(long commitIndex);

    /**
     * Something about the members is new: the configuration in force, whether it is committed, or, where this replica leads,
     * who has caught up, lost its memory or got it back ({@link RaftGroup#core()} tells). The moment to propose the next step.
     */
    default void membersChanged(MembersNews news) {}

    /** {@link io.flotilla.raft.core.RaftCore#inSyncReplicas} changed: it is empty when this replica stops leading. */
    default void inSyncChanged(NodeSet inSync) {}

    /** {@link io.flotilla.raft.core.RaftCore#copiedIndex} changed on a leader. */
    default void copied(long index) {}

    /**
     * The log cannot continue with its leader's. Unless the verdict is a refusal, the listener must have the replica replaced. Until
     * then, each message of the leader brings the verdict again.
     */
    void cannotFollow(Verdict verdict);

    /** Passes the leader's {@link GroupStorage#committedLogStart} to a full follower, whose log may end before it. */
    default void logStartCommitted(long logStart) {}

    /** This follower must send its consumers to the leader, or may serve them again. */
    default void redirectsConsumers(boolean redirects) {}

    /** A message of another node's was dropped because of what is in it. */
    void refused(int from, String reason);

    /** The group has stopped because of this; it takes no further part until it is opened again. */
    void failed(Throwable cause);
}
