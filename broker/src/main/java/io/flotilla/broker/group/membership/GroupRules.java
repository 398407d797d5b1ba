package io.flotilla.broker.group.membership;

import io.flotilla.broker.group.history.Trigger;
import io.flotilla.broker.metadata.MetadataImage;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;

/** The decisions in which group types differ. All are functions of their arguments; {@link #assign} may run on any thread. */
public interface GroupRules<G, M, T extends Comparable<T>> {
    GroupLimits limits(String groupId, MetadataImage image);

    /**
     * Returns the group's state with the fields of its main record brought up to date. The group epoch rises if they differ. Called
     * after the group or the metadata changed.
     */
    G refresh(Roster<G, M, T> group, MetadataImage image);

    /**
     * Returns the state that stands in for {@link #refresh} during a pause, and differs from all its results. Empty if a pause leaves this
     * type's assignments alone.
     */
    default Optional<G> pausedState(G state) {
        return Optional.empty();
    }

    /** Returns the client that a member runs in. */
    Trigger.Client client(M member);

    /** Returns whether this change of a member calls for a new target assignment. */
    boolean affectsAssignment(M before, M after);

    /** Returns each member's target; a member left out gets nothing. Earlier targets may overlap and name things that are gone. */
    Map<String, SortedSet<T>> assign(Roster<G, M, T> group, MetadataImage image);

    /** Returns about how many things {@link #assign} will distribute, and 0 only if none. Large groups are assigned off the event loop. */
    int assignmentSize(Roster<G, M, T> group, MetadataImage image);

    /** Returns what a member may have at all. It loses the rest without waiting for the next target. */
    default Predicate<T> eligible(Roster<G, M, T> group, M member, MetadataImage image) {
        return thing -> true;
    }

    /** Returns whether a member must confirm that it has given up a thing. If not, it moves to its target at once. */
    default boolean confirmsRevocation() {
        return true;
    }

    /** Returns whether the member must wait for other members to give something up before it gets this thing. */
    default boolean isBlocked(Roster<G, M, T> group, String memberId, T thing) {
        return confirmsRevocation() && !group.otherHolders(memberId, thing).isEmpty();
    }

    /** Returns the thing in the target, if any, that replaces a held one in a single step. The member keeps the old one until then. */
    default Optional<T> replacement(T held, Set<T> target) {
        return Optional.empty();
    }

    /** Returns how long the member may take to confirm a revocation, in milliseconds; 0 for no limit. */
    default int rebalanceTimeoutMs(M member) {
        return 0;
    }

    default int sessionTimeoutMs(M member, GroupLimits limits) {
        return limits.sessionTimeoutMs();
    }

    /** Whether a joining member may want topics to which the group has not subscribed before. */
    default boolean mayWantOtherTopics(Roster<G, M, T> group, M joiner) {
        return true;
    }
}
