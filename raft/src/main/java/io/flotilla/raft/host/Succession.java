package io.flotilla.raft.host;

import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Role;
import io.flotilla.raft.host.RaftGroup.FirstElection;
import io.flotilla.raft.message.VoteRequest;
import io.flotilla.raft.quorum.NodeSet;
import java.util.function.IntUnaryOperator;

/**
 * Who stands for election without waiting for a timeout: the preferred replica of a fresh or restarted group, and one of the best
 * {@linkplain LeaderRanks rank} when a leader's broker is gone.
 * Saves time, decides nothing: if it does not win, the timers go on as always.
 */
final class Succession {
    /** How long the other replicas of a fresh group leave the first election to the one that stands. */
    private static final int TICKS_TO_HOLD_BACK = 25;

    /** How long they leave it to a preferred replica whose broker is busy with the same for other groups. */
    private static final int MAX_TICKS_TO_HOLD_BACK = 500;

    /** The replica that stands first asks again in ticks 1, 2 and 4; later its election timer does. */
    private static final int LAST_EARLY_RETRY_TICK = 4;

    private final RaftCore core;
    private final GroupHost host;
    private final GroupId id;
    private final FirstElection first;
    private final int preferred;
    private int heldBackTicks;

    /** This replica leaves the election to the preferred one: it has heard of no leader since it was opened. */
    private boolean defers;

    /** The host's tick in which it first held back for that reason, or -1. */
    private long defersSince = -1;

    private int standingTicks;
    private boolean standNext;

    /** The leader's broker is gone, and another replica is its successor. */
    private boolean awaitsSuccessor;

    /** This is the preferred replica of a group that had a leader before, and it has heard of none since it was opened. */
    private boolean restarted;

    Succession(RaftCore core, GroupHost host, GroupId id, RaftGroup.Options options) {
        this.core = core;
        this.host = host;
        this.id = id;
        this.first = options.first();
        this.preferred = options.preferred();
        this.defers = first == FirstElection.HOLD_BACK && !options.internal();
        this.restarted = first == FirstElection.STAND && !isFresh();
    }

    /** True if this replica is to stand as soon as a majority can be reached. */
    boolean standsFirst() {
        return first == FirstElection.STAND && isFresh();
    }

    /** True if this tick is to pass unused, because another replica of a fresh or restarted group goes first. */
    boolean holdsBack() {
        return (first == FirstElection.HOLD_BACK && isFresh() && ++heldBackTicks <= TICKS_TO_HOLD_BACK)
                || awaitsPreferred();
    }

    /** With thousands of groups, the preferred replica's turn can be seconds away. Whoever won before it would have to hand over. */
    private boolean awaitsPreferred() {
        if (!defers || host.ticksSinceProgress(preferred) > TICKS_TO_HOLD_BACK) {
            return false;
        }
        defersSince = defersSince < 0 ? host.ticks() : defersSince;
        return host.ticks() - defersSince <= MAX_TICKS_TO_HOLD_BACK;
    }

    /** A candidate with less of the log may need this replica to stand instead. */
    void askedForVote(VoteRequest request) {
        if (request.lastIndex() < core.lastIndex() || request.lastTerm() < core.termAt(core.lastIndex())) {
            defers = false;
            standNext |= awaitsSuccessor && !host.unfit().contains(host.nodeId());
            awaitsSuccessor = false;
        }
    }

    /** True if this replica is to stand again in this tick: the others may have opened the fresh group only after it asked. */
    boolean standsAgain() {
        return standsFirst() && standingTicks < LAST_EARLY_RETRY_TICK && Integer.bitCount(++standingTicks) == 1;
    }

    /** Nothing was ever elected or appended here. */
    private boolean isFresh() {
        return core.term() == 0 && core.lastIndex() == 0;
    }

    /** The group has a leader, or an election is under way. */
    void roleChanged() {
        boolean waits = core.role() == Role.FOLLOWER && core.leaderId() == RaftCore.NO_NODE;
        if (defers && core.leaderId() == preferred && preferred != RaftCore.NO_NODE) {
            host.progressed(preferred);
        }
        restarted &= waits;
        defers &= waits;
        awaitsSuccessor &= waits;
    }

    /** A broker is gone. */
    void peerDown(int node) {
        standNext = node == core.leaderId() && isSuccessor(node);
        awaitsSuccessor = node == core.leaderId() && !standNext;
    }

    boolean hasTurn() {
        return standNext || restarted;
    }

    /** True once if this replica is to stand for election now, as successor of a leader that is gone or after a restart. */
    boolean takeTurn() {
        boolean turn = hasTurn();
        standNext = false;
        restarted = false;
        return turn;
    }

    /** One and the same on all that see the same brokers, and another for the next partition. */
    private boolean isSuccessor(int leader) {
        NodeSet candidates = NodeSet.EMPTY;
        NodeSet voters = core.configuration().allVoters();
        for (int i = 0; i < voters.size(); i++) {
            int node = voters.get(i);
            boolean isUp = node == host.nodeId() || host.isUp(node);
            candidates = node != leader && isUp ? candidates.with(node) : candidates;
        }
        if (!host.unfit().containsAll(candidates)) {
            candidates = candidates.minus(host.unfit());
        }
        if (!candidates.contains(host.nodeId())) {
            return false;
        }
        NodeSet best = bestOf(candidates);
        return best.get(Math.floorMod(id.partition(), best.size())) == host.nodeId();
    }

    /** Whether a voter of a better rank is fit and has its replica open. */
    boolean isOutranked() {
        NodeSet voters = core.configuration().allVoters();
        NodeSet down = voters.minus(core.peersUp());
        return !bestOf(voters.minus(down).minus(host.unfit()).with(host.nodeId()))
                .contains(host.nodeId());
    }

    private NodeSet bestOf(NodeSet nodes) {
        IntUnaryOperator ranks = host.leaderRanks().in(id);
        NodeSet best = NodeSet.EMPTY;
        int bestRank = Integer.MAX_VALUE;
        for (int i = 0; i < nodes.size(); i++) {
            int rank = ranks.applyAsInt(nodes.get(i));
            if (rank < bestRank) {
                bestRank = rank;
                best = NodeSet.EMPTY;
            }
            best = rank == bestRank ? best.with(nodes.get(i)) : best;
        }
        return best;
    }
}
