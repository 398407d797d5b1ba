package io.flotilla.broker.group;

import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.classic.GroupState;
import io.flotilla.broker.group.classic.Subscription;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.OffsetTable;
import io.flotilla.broker.group.offsets.PendingOffsets;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Answers questions about a group of any type. An unused id counts as a group that has nothing. Lives on the coordinator's loop. */
@NullMarked
record GroupFacts(Map<String, Group> groups, GroupIds ids, PendingOffsets pending) {
    OffsetTable offsets(String groupId) {
        Group group = groups.get(groupId);
        return group == null ? new OffsetTable() : group.offsets;
    }

    @Nullable
    CommittedOffset offset(String groupId, TopicInfo topic, int partition) {
        CommittedOffset offset = offsets(groupId).get(topic.name(), partition);
        return offset != null && offset.isFor(topic.id()) ? offset : null;
    }

    /** Whether the group has committed in any topic, if only in an open transaction. */
    boolean hasCommitted(String groupId) {
        return !offsets(groupId).isEmpty() || !pending.keys(groupId).isEmpty();
    }

    /** Whether the partitions' leaders keep the group's progress, as they do for share groups. */
    boolean isQueue(String groupId) {
        GroupType type = ids.typeOf(groupId);
        return type != null && !type.commitsOffsets();
    }

    /** Whether the group has ever had members. The others only hold the offsets of consumers that choose their own partitions. */
    boolean isManaged(String groupId) {
        Group group = groups.get(groupId);
        return ids.typeOf(groupId) != null || (group != null && group.protocolType != null);
    }

    boolean hasMembers(String groupId) {
        GroupType type = ids.typeOf(groupId);
        Group group = groups.get(groupId);
        return type == null ? group != null && !group.members().isEmpty() : type.hasMembers(groupId);
    }

    /** Whether a classic group is about to have its members join again, if only for a newcomer that has just got its id. They commit before they do. */
    boolean awaitsRejoins(String groupId) {
        Group group = groups.get(groupId);
        return group != null
                && (group.state() == GroupState.PREPARING_REBALANCE
                        || !group.pending().isEmpty());
    }

    /** Whether members keep their partitions while others come and go. In a classic group, each may have to fetch its offsets again. */
    boolean keepsAssignments(String groupId) {
        return ids.typeOf(groupId) != null;
    }

    /** Returns the topics that the members want. Those of a large classic group show only once its rebalance is over. */
    Set<String> subscribedTopics(String groupId) {
        GroupType type = ids.typeOf(groupId);
        Group group = groups.get(groupId);
        if (type != null) {
            return type.hasMembers(groupId) ? type.subscribedTopics(groupId) : Set.of();
        }
        return group == null ? Set.of() : Subscription.knownTopics(group);
    }

    /** Returns a test for whether a member holds a topic's partition. It is valid until the group changes. */
    BiPredicate<TopicInfo, Integer> assignment(String groupId) {
        GroupType type = ids.typeOf(groupId);
        if (type != null) {
            return (topic, partition) -> type.isAssigned(groupId, new PartitionId(topic.id(), partition));
        }
        Group group = groups.get(groupId);
        Map<String, Set<Integer>> assigned = group == null ? Map.of() : Subscription.assignedPartitions(group);
        return (topic, partition) ->
                assigned.getOrDefault(topic.name(), Set.of()).contains(partition);
    }
}
