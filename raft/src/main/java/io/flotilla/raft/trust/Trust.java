package io.flotilla.raft.trust;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How far its group can rely on a replica. Raft assumes that a replica keeps every vote and every acknowledged entry, but disks lose both.
 * {@link #after} and {@link #verdictOn} are the whole protocol; {@code docs/internals/replication.md} shows them as a table. Immutable.
 *
 * <p>The core stores a change of {@link #votes} in the vote journal before it sends a message, and a lost vote also before it takes an
 * entry. The other changes only relax a rule, so their marker files may go later.
 *
 * @param lostTail how far the acknowledged entries reach that may be missing from the log's end; null if none are missing
 */
@NullMarked
public record Trust(State state, @Nullable LostTail lostTail) {
    /** A replica that has lost nothing. */
    public static final Trust INTACT = new Trust(State.VOTING, null);

    /** Whether a replica votes, and whether its log came from a volume snapshot. */
    public enum State {
        VOTING,
        /** It may have lost a vote or an acknowledged entry, so it does not vote, stand, confirm a leader or count toward a commit. */
        ABSTAINING,
        /** It abstains only because its directory is an older copy of itself. A group may continue from such replicas without an operator. */
        ROLLED_BACK,
        /** It was rolled back and votes again, but has seen no commit since. */
        RESTORED
    }

    /** Something that changes how far a replica is trusted. */
    public enum Event {
        /** The disk has lost a vote or an acknowledged entry. A log from a snapshot may then hold less than that snapshot. */
        STATE_LOST,
        /** Another broker has seen a later state of the replica's directory, and the replica has lost nothing else. */
        ROLLBACK_FOUND,
        /** A candidate or a leader knows a later incarnation of the replica, whose promises are on another disk. */
        OUTLIVED,
        /** A term shows a forced recovery. With that term and the old members, the replica could depose the recovery's leader. */
        RECOVERY_MISSED,
        /** The leader has committed a configuration in which the replica has a new incarnation and no vote, and the replica holds it. */
        READMITTED,
        /** A forced recovery makes the replica the only voter. */
        FORCED,
        /** The replica leads, so its log has every entry that counts. */
        ELECTED,
        /** The replica holds all that its leader had when the replica asked. */
        CAUGHT_UP,
        /** The replica's commit index has risen. */
        COMMITTED
    }

    /** A reason why a follower's log may not continue with its leader's. */
    public enum Finding {
        /** The leader lacks entries that clients may have seen acknowledged. */
        SUPERSEDED,
        /** The same for a log that has followed no leader since it opened. It may be an original volume that returns to undo a restore. */
        DIVERGED,
        /** The same for entries of the cluster metadata that the broker has not acted on. */
        DIVERGED_METADATA,
        /** The leader has purged tombstones or transaction markers that the log lacks. */
        STALE,
        /** The entries cross a forced recovery. No entry would reconcile the log's manifest with the new leader's. */
        MANIFEST_DIFFERS,
        /** The entries add the replica back after a removal, during which the others kept no tombstones for its compacted log. */
        ADDED_BACK,
        /** The others have elected a leader, and may have purged tombstones since this compacted log lost its end. */
        OUTDATED
    }

    /** What a follower does about a {@link Finding}. */
    public enum Action {
        /** It continues as Raft prescribes. */
        FOLLOW,
        /** It keeps its log, and drops the messages of that leader's term until an operator chooses a history. */
        REFUSE,
        /** An empty replica replaces it. The old log stays on disk, because it may be the last copy of acknowledged records. */
        SET_ASIDE,
        /** An empty replica replaces it. The volume snapshot is a copy of the old log, so a restore needs no space for another. */
        DELETE
    }

    /** Returns the trust after an event. */
    public Trust after(Event event) {
        return switch (event) {
            case STATE_LOST -> in(State.ABSTAINING);
            case OUTLIVED, RECOVERY_MISSED -> in(isFromSnapshot() ? State.ROLLED_BACK : State.ABSTAINING);
            case ROLLBACK_FOUND -> in(State.ROLLED_BACK);
            case READMITTED, FORCED -> in(isFromSnapshot() ? State.RESTORED : State.VOTING);
            case ELECTED, CAUGHT_UP -> new Trust(state, null);
            case COMMITTED -> state == State.RESTORED ? in(State.VOTING) : this;
        };
    }

    /** Returns what a follower with this trust does about a finding. */
    public Verdict verdictOn(Finding finding) {
        Action action = switch (finding) {
            case SUPERSEDED -> Action.SET_ASIDE;
            case DIVERGED -> state == State.ROLLED_BACK ? Action.REFUSE : Action.SET_ASIDE;
            case DIVERGED_METADATA -> state == State.ROLLED_BACK ? Action.REFUSE : Action.FOLLOW;
            case STALE, MANIFEST_DIFFERS -> isFromSnapshot() ? Action.DELETE : Action.SET_ASIDE;
            // A new replica abstains, and copies the removals of its predecessors too.
            case ADDED_BACK -> votes() ? Action.SET_ASIDE : Action.FOLLOW;
            case OUTDATED -> votes() ? Action.FOLLOW : Action.SET_ASIDE;
        };
        return new Verdict(finding, action);
    }

    /** Whether the replica may vote, stand for election, confirm a leader and count toward a commit. */
    public boolean votes() {
        return state == State.VOTING || state == State.RESTORED;
    }

    /** Whether acknowledged entries may be missing. A vote for a candidate below the {@link #lostTail} then counts only if all agree. */
    public boolean isIncomplete() {
        return lostTail != null;
    }

    /** Whether the replica was rolled back, and has seen no commit with a vote since. */
    public boolean isFromSnapshot() {
        return state == State.ROLLED_BACK || state == State.RESTORED;
    }

    private Trust in(State next) {
        return new Trust(next, lostTail);
    }
}
