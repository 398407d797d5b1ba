package io.flotilla.raft.host;

import io.flotilla.raft.core.MembersNews;
import io.flotilla.raft.core.Role;
import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.quorum.NodeSet;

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
     * The group removed this replica, and a leader now sends the entry that adds it back. Nobody counts on its log yet.
     *
     * @return false to drop those entries and replace the replica with an empty one; until then, each resend asks again
     */
    default boolean keepsLogWhenAddedBack() {
        return true;
    }

    /**
     * A forced recovery or a restore of most replicas gave up entries of this log, or may have.
     *
     * @param committed whether this replica knows them to be committed; it cannot keep its log then
     * @return true to truncate them; false to drop the leader's message and replace the replica with an empty one
     */
    default boolean keepsLogWhenSuperseded(boolean committed) {
        return !committed;
    }

    /**
     * The log {@linkplain io.flotilla.raft.core.LogConflict#diverges diverges} from that of this term's leader.
     *
     * @return true to leave the log as it is and refuse the leader; only for a forgetful replica
     */
    default boolean refusesLeader(int term) {
        return false;
    }

    /** Whether the replica still {@linkplain #refusesLeader refuses} this term's leader. It then drops the term's messages. */
    default boolean ignoresTerm(int term) {
        return false;
    }

    /** Whether the log may continue with a request that has new entries. If not, the listener must have the replica replaced. */
    default boolean takesEntries(AppendRequest request) {
        return true;
    }

    /** The log is {@linkplain GroupStorage#continueFrom stale}. It refuses the leader's entries until an empty replica replaces it. */
    default void stale() {}

    /** Passes the leader's {@link GroupStorage#committedLogStart} to a full follower, whose log may end before it. */
    default void logStartCommitted(long logStart) {}

    /** This follower must send its consumers to the leader, or may serve them again. */
    default void redirectsConsumers(boolean redirects) {}

    /** A message of another node's was dropped because of what is in it. */
    void refused(int from, String reason);

    /** The group has stopped because of this; it takes no further part until it is opened again. */
    void failed(Throwable cause);
}
