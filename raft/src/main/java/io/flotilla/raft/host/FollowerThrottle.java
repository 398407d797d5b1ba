package io.flotilla.raft.host;

import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.message.AppendRequest;
import io.flotilla.raft.message.AppendResponse;
import io.flotilla.raft.pacing.CopyQueue;
import io.flotilla.raft.pacing.ReadRank;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a new replica within the rate at which its broker receives copies. The replica pays for old entries when they arrive, and
 * acknowledges them in turns that wait until the broker's debt is paid. A leader sends only a window ahead of the acknowledgements, so
 * this slows any number of leaders. Acknowledging less or later cannot affect safety. Used on the group's loop only.
 */
@NullMarked
final class FollowerThrottle {
    private record Append(long prevIndex, int bytes) {}

    private final RaftGroup group;
    private final RaftCore core;
    private final GroupHost host;
    private final CopyQueue turns;

    /** The appends that the leader must not hear of yet, the oldest first. The leader's window bounds them. */
    private final Queue<Append> withheld = new ArrayDeque<>(0);

    /** The leader's commit index, by its last append. */
    private long leaderCommit;

    /** By its last append, the leader cannot commit without this replica. */
    private boolean needed;

    /** A call of {@link #takeTurn} is to come. */
    private boolean queued;

    /** The next acknowledgement may leave. */
    private boolean hasTurn;

    FollowerThrottle(RaftGroup group, GroupHost host) {
        this.group = group;
        this.core = group.core();
        this.host = host;
        this.turns = host.incomingCopies();
    }

    /** Call before the core steps the request. */
    void received(AppendRequest request, int bytes) {
        leaderCommit = request.commitIndex();
        needed = request.needed();
        if (!applies()) {
            withheld.clear();
        } else if (bytes > 0 && request.prevIndex() < leaderCommit) {
            withheld.add(new Append(request.prevIndex(), bytes));
            turns.pay(bytes);
        }
    }

    /** A snapshot is never delayed, because its leader would start over. The entries after it wait for its bytes. */
    void receivedSnapshotPart(int bytes) {
        if (applies()) {
            turns.pay(bytes);
        }
    }

    /** Returns false for an acknowledgement that has to wait. The core makes a new one when the turn comes. */
    boolean maySend(AppendResponse acknowledgement) {
        if (hasTurn || !acknowledgement.success() || !applies() || (withheld.isEmpty() && !lags())) {
            return true;
        }
        awaitTurn();
        return false;
    }

    /** Returns what the leader may hear of a response that is leaving. */
    AppendResponse send(AppendResponse response) {
        if (!response.success()) {
            return response;
        }
        hasTurn = false;
        if (withheld.isEmpty() || !applies()) {
            return response;
        }
        awaitTurn();
        return response.durableUpTo(withheld.element().prevIndex());
    }

    /**
     * A replica that is rebuilt never waits, because its partition survives no further failure meanwhile. A new one is forgetful while it
     * copies old configurations, in which its broker may have been a voter.
     */
    private boolean applies() {
        return turns.isLimited()
                && !needed
                && !group.options().internal()
                && host.isMovingHere(group.id())
                && (core.isForgetful() || !core.configuration().isVoter(host.nodeId()));
    }

    private boolean lags() {
        return core.lastIndex() < leaderCommit;
    }

    private void awaitTurn() {
        if (!queued) {
            queued = true;
            turns.add(ReadRank.OTHER, () -> host.loop().execute(this::takeTurn));
        }
    }

    /** A replica that has caught up acknowledges everything, so that it never becomes a voter with a full window. */
    private void takeTurn() {
        queued = false;
        long room = lags() ? turns.readBytes(Integer.MAX_VALUE) : Long.MAX_VALUE;
        while (room > 0 && !withheld.isEmpty()) {
            room -= withheld.remove().bytes();
        }
        hasTurn = true;
        if (!group.isClosed()) {
            group.input(core::acknowledge);
        }
    }
}
