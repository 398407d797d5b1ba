package io.flotilla.raft.core;

import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.trust.Trust;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Describes a Raft group as one replica sees it. Call it on the replica's loop. No method changes anything or fails. */
@NullMarked
public interface QuorumView {
    /** The id that stands for no node. */
    int NO_NODE = -1;

    /** A snapshot of the role, the positions and the followers. It allocates, so avoid it for each record. */
    RaftStatus status();

    /** The members in force. */
    Configuration configuration();

    /** The term of the entry at {@code index}, or -1 if the log does not reach there. */
    int termAt(long index);

    /** The forced recoveries in the log, oldest first. One gap stands for all those before the log's start. */
    List<TermGap> gaps();

    /**
     * True if this replica has a vote and remembers what it promised, and no change of the members is under way: then another one may begin
     * anew and leave it to this one, and the rest, to decide.
     */
    boolean isFullMember();

    /** How far the group can rely on this replica. */
    Trust trust();

    /** True if this replica lost what it had promised and has not been readmitted. */
    default boolean isForgetful() {
        return !trust().votes();
    }

    /** True if this replica may lack entries that it had acknowledged. */
    default boolean isIncomplete() {
        return trust().isIncomplete();
    }

    /** True if others have committed entries that this replica does not have on its own disk yet. */
    boolean isBehindCommit();

    /** True if this replica follows a leader and holds every entry that it knows that leader to have committed. */
    boolean hasReachedLeaderCommit();
}
