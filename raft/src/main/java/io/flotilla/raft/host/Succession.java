package io.flotilla.raft.host;

import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Role;
import io.flotilla.raft.host.RaftGroup.FirstElection;
import io.flotilla.raft.quorum.NodeSet;

/**
 * Who stands for election without waiting for a timeout: the preferred replica of a fresh or restarted group, and one of those left when a
 * leader's broker is gone. Saves time, decides nothing: if it does not win, the timers go on as always.
 */
final class Succession {
    /** How long the other replicas of a fresh group leave the first election to the one that stands. */
    private static final int TICKS_TO_HOLD_BACK = 25;

    /** The replica that stands first asks again in ticks 1, 2 and 4; later its election timer does. */
    private static final int LAST_EARLY_RETRY_TICK = 4;

    private final RaftCore core;
    private final GroupHost host;
    private final GroupId id;
    private final FirstElection first;
    private int heldBackTicks;
    private int standingTicks;
    private boolean standNext;

    /** This is the preferred replica of a group that had a leader before, and it has heard of none since it was opened. */
    private boolean restarted;

    Succession(RaftCore core, GroupHost host, GroupId id, FirstElection first) {
        this.core = core;
        this.host = host;
        this.id = id;
        this.first = first;
        this.restarted = first == FirstElection.STAND && !isFresh();
    }

    /** True if this replica is to stand as soon as a majority can be reached. */
    boolean standsFirst() {
        return first == FirstElection.STAND && isFresh();
    }

    /** True if this tick is to pass unused, because another replica of a fresh group goes first. */
    boolean holdsBack() {
        return first == FirstElection.HOLD_BACK && isFresh() && ++heldBackTicks <= TICKS_TO_HOLD_BACK;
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
        restarted &= core.role() == Role.FOLLOWER && core.leaderId() == RaftCore.NO_NODE;
    }

    /** A broker is gone. */
    void peerDown(int node) {
        standNext = node == core.leaderId() && isSuccessor(node);
    }

    /** True once if this replica is to stand for election now, as successor of a leader that is gone or after a restart. */
    boolean takeTurn() {
        boolean turn = standNext || restarted;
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
        return !candidates.isEmpty()
                && candidates.get(Math.floorMod(id.partition(), candidates.size())) == host.nodeId();
    }
}
