package io.flotilla.raft.host;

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

    /** Those that may start an election. They wait while no slot is free, without holding up the others. */
    private final Set<RaftGroup> leaderless = new LinkedHashSet<>();

    void add(RaftGroup group) {
        if (group.options().internal()) {
            internal.add(group);
        } else if (group.waitsForLeader()) {
            move(group, active, leaderless);
        } else {
            move(group, leaderless, active);
        }
    }

    private static void move(RaftGroup group, Set<RaftGroup> from, Set<RaftGroup> to) {
        if (to.add(group)) {
            from.remove(group);
        }
    }

    void remove(RaftGroup group) {
        internal.remove(group);
        active.remove(group);
        leaderless.remove(group);
    }

    boolean isEmpty() {
        return internal.isEmpty() && active.isEmpty() && leaderless.isEmpty();
    }

    /** Ticks the groups whose turn it is, internal ones first. A group that needs another tick adds itself again. */
    void tick(ElectionSlots elections) {
        // All are taken first, for a tick can move its group to another set.
        for (List<RaftGroup> due : List.of(oldest(internal), oldest(active), oldest(leaderless))) {
            for (RaftGroup group : due) {
                if (elections.isFree() || !group.waitsForLeader()) {
                    remove(group);
                    group.tick();
                }
            }
        }
    }

    private static List<RaftGroup> oldest(Set<RaftGroup> groups) {
        return groups.isEmpty()
                ? List.of()
                : groups.stream().limit(TICKS_PER_TURN).toList();
    }
}
