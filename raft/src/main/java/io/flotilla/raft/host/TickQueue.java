package io.flotilla.raft.host;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The groups of a shard that need a tick, longest waiting first. One turn ticks a bounded number, so that an election storm is spread
 * out, and costs no more however many groups wait. Used on the shard's loop only.
 */
@NullMarked
final class TickQueue {
    /** The most groups of each kind that one turn ticks. */
    private static final int TICKS_PER_TURN = 500;

    // A group is in at most one of these.
    private final Set<RaftGroup> internal = new LinkedHashSet<>();
    private final Set<RaftGroup> active = new LinkedHashSet<>();

    // The others may start an election. They wait while no slot is free, without holding up those above.
    // A group with a turn stands at once; a leaderless one when its timer expires.
    private final Set<RaftGroup> turnsInUse = new LinkedHashSet<>();
    private final Set<RaftGroup> leaderlessInUse = new LinkedHashSet<>();
    private final Set<RaftGroup> turns = new LinkedHashSet<>();
    private final Set<RaftGroup> leaderless = new LinkedHashSet<>();

    /** In the order of their ticks. */
    private final List<Set<RaftGroup>> queues =
            List.of(internal, active, turnsInUse, leaderlessInUse, turns, leaderless);

    void add(RaftGroup group) {
        Set<RaftGroup> queue = queueOf(group);
        if (!queue.contains(group)) {
            remove(group);
            queue.add(group);
        }
    }

    private Set<RaftGroup> queueOf(RaftGroup group) {
        if (group.options().internal()) {
            return internal;
        }
        if (!group.waitsForLeader()) {
            return active;
        }
        if (group.isInUse()) {
            return group.hasTurn() ? turnsInUse : leaderlessInUse;
        }
        return group.hasTurn() ? turns : leaderless;
    }

    void remove(RaftGroup group) {
        for (int i = 0; i < queues.size(); i++) {
            if (queues.get(i).remove(group)) {
                return;
            }
        }
    }

    boolean isEmpty() {
        for (int i = 0; i < queues.size(); i++) {
            if (!queues.get(i).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** Whether a group waits for nothing but a free slot. */
    boolean hasTurns() {
        return !turnsInUse.isEmpty() || !turns.isEmpty();
    }

    /** Ticks the groups whose turn it is, internal ones first. A group that needs another tick adds itself again. */
    void tick(ElectionSlots elections) {
        // All are taken first, for a tick can move its group to another set.
        List<RaftGroup> due = new ArrayList<>();
        for (int i = 0; i < queues.size(); i++) {
            addOldest(queues.get(i), due);
        }
        for (RaftGroup group : due) {
            if (!group.waitsForLeader() || elections.isFree(group.options().internal() || group.isInUse())) {
                remove(group);
                group.tick();
            }
        }
    }

    /** Fills the free slots between two ticks. No election timer advances. */
    void startTurns(ElectionSlots elections) {
        startTurns(turnsInUse, true, elections);
        startTurns(turns, false, elections);
    }

    private static void startTurns(Set<RaftGroup> queue, boolean urgent, ElectionSlots elections) {
        for (int i = 0; i < TICKS_PER_TURN && !queue.isEmpty() && elections.isFree(urgent); i++) {
            RaftGroup group = queue.iterator().next();
            queue.remove(group);
            group.takeTurn();
        }
    }

    private static void addOldest(Set<RaftGroup> queue, List<RaftGroup> due) {
        Iterator<RaftGroup> groups = queue.iterator();
        for (int left = Math.min(queue.size(), TICKS_PER_TURN); left > 0; left--) {
            due.add(groups.next());
        }
    }
}
