package io.flotilla.raft.host;

import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Which nodes should lead a group. Ranks decide only who stands for election first, so nodes may disagree about them. */
@NullMarked
@FunctionalInterface
public interface LeaderRanks {
    LeaderRanks EQUAL = group -> node -> 0;

    /** Returns each node's rank in a group; lower is better. Called on the group's loop while it has no leader, and must not block. */
    IntUnaryOperator in(GroupId group);
}
