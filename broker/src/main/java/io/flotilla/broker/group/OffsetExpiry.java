package io.flotilla.broker.group;

import io.flotilla.broker.config.properties.RetentionHold;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.broker.group.classic.GroupSettings;
import io.flotilla.broker.group.classic.GroupState;
import io.flotilla.broker.group.classic.Subscription;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.PositionEvent;
import io.flotilla.broker.group.offsets.Positions;
import io.flotilla.broker.group.offsets.TopicStart;
import io.flotilla.broker.internaltopic.LogBounds.Bounds;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.message.RedriveGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds a group's positions whose time is over (KIP-211): those of a group without members, counted from when the last one left, and those
 * of topics that a stable group no longer reads. None goes sooner after its commit, because operators and consumers that choose their own
 * partitions commit to groups that have long been empty. Lives on the coordinator's loop.
 */
@NullMarked
record OffsetExpiry(
        GroupContext context,
        GroupSettings settings,
        GroupFacts facts,
        StartTable table,
        Starts starts,
        CopiedOffsets copied) {
    /** What one check knows of the partitions' logs. */
    interface Logs {
        /** Returns null if the leader has not told them. */
        @Nullable
        Bounds bounds(PartitionId partition);
    }

    /** @param leavesNothing whether the records remove the group's last offset and start */
    record Expired(List<MachineRecord> records, boolean leavesNothing) {}

    /** @param sinceMs since when the group has not read any other topic than {@code subscribed}, since the epoch; negative if unknown */
    private record Idle(Set<String> subscribed, long sinceMs) {}

    Expired of(Group group, Logs logs) {
        Set<String> topics = new TreeSet<>(group.offsets.topics().keySet());
        topics.addAll(table.topics(group.id).keySet());
        Idle idle = idle(group);
        List<MachineRecord> records = new ArrayList<>();
        boolean leavesNothing = true;
        for (String topic : topics) {
            leavesNothing &= idle != null
                    && !idle.subscribed().contains(topic)
                    && expire(group, topic, idle.sinceMs(), logs, records);
        }
        return new Expired(records, leavesNothing);
    }

    /** Returns null if nothing of the group may expire. */
    private @Nullable Idle idle(Group group) {
        if (RedriveGroups.includes(group.id) || context.isPaused(group.id)) {
            return null;
        }
        GroupType type = context.ids().typeOf(group.id);
        if (type != null) {
            return type.hasMembers(group.id)
                    ? new Idle(type.subscribedTopics(group.id), Group.NO_TIMESTAMP)
                    : new Idle(Set.of(), type.assignedAt(group.id));
        }
        if (group.state() == GroupState.EMPTY) {
            return new Idle(Set.of(), group.protocolType == null ? Group.NO_TIMESTAMP : group.stateTimestamp());
        }
        Set<String> subscribed = group.state() == GroupState.STABLE ? Subscription.topics(group) : null;
        return subscribed == null ? null : new Idle(subscribed, Group.NO_TIMESTAMP);
    }

    /** Adds the records that remove what has expired in one topic, and returns whether that is all. */
    private boolean expire(Group group, String name, long idleSinceMs, Logs logs, List<MachineRecord> records) {
        TopicInfo topic = context.metadata().get().topic(name);
        SortedMap<Integer, CommittedOffset> offsets = group.offsets.partitions(name);
        List<Integer> due = offsets.entrySet().stream()
                .filter(each ->
                        isDue(each.getValue(), idleSinceMs) && !facts.pending().contains(group.id, name, each.getKey()))
                .map(Map.Entry::getKey)
                .toList();
        boolean anyDue = offsets.isEmpty() ? isStartDue(group.id, name, topic, idleSinceMs) : !due.isEmpty();
        if (!anyDue || (topic != null && (holdsRetention(group.id, topic) || awaitsReader(group.id, topic, logs)))) {
            return false;
        }
        boolean all = due.size() == offsets.size();
        records.addAll(all ? table.put(group.id, name, null) : starts.withoutOffsets(group.id, name, due));
        due.forEach(partition -> records.add(GroupRecords.offsetTombstone(group.id, name, partition)));
        return all;
    }

    private boolean isDue(CommittedOffset offset, long idleSinceMs) {
        boolean isOver = offset.expireTimestamp() == CommittedOffset.NO_EXPIRY
                ? isOver(Math.max(idleSinceMs, offset.commitTimestamp()))
                : context.clock().millis() >= offset.expireTimestamp();
        return isOver && !copied.isKept(offset);
    }

    /** A group that has committed nothing may be a visitor. It ends at once, as on Kafka, unless it was waiting for a first record. */
    private boolean isStartDue(String groupId, String name, @Nullable TopicInfo topic, long idleSinceMs) {
        TopicStart start = table.topics(groupId).get(name);
        if (start == null || (topic != null && facts.isQueue(groupId))) {
            return false;
        }
        boolean waits = topic == null
                ? start.awaitsTopic()
                : !starts.offsets(groupId, topic).isEmpty() || !start.pending().isEmpty();
        return isOver(Math.max(idleSinceMs, start.changedMs()))
                || (!facts.hasCommitted(groupId) && (!waits || context.heap().isShort()));
    }

    private boolean isOver(long sinceMs) {
        return context.clock().millis() - sinceMs
                >= settings.offsetsRetentionMs().getAsLong();
    }

    /** Without its offsets, a holder could restart at the topic's end and skip the records that were kept for it. */
    private static boolean holdsRetention(String groupId, TopicInfo topic) {
        return RetentionHold.of(topic.configs()).groups().contains(groupId);
    }

    /** Whether the topic may still keep the group's next record in some partition. The group then keeps all of its positions there. */
    private boolean awaitsReader(String groupId, TopicInfo topic, Logs logs) {
        if (!settings.keepsUnread().getAsBoolean() || context.heap().isShort() || !facts.hasCommitted(groupId)) {
            return false;
        }
        SortedMap<Integer, CommittedOffset> positions =
                new TreeMap<>(facts.offsets(groupId).partitions(topic.name()));
        positions.putAll(starts.offsets(groupId, topic));
        boolean awaits = false;
        // No early exit, so that one check asks for all of the topic's logs.
        for (var each : positions.entrySet()) {
            CommittedOffset position = each.getValue();
            if (position.isFor(topic.id())
                    && position.expireTimestamp() == CommittedOffset.NO_EXPIRY
                    && topic.hasPartition(each.getKey())) {
                Bounds log = logs.bounds(new PartitionId(topic.id(), each.getKey()));
                awaits |= log == null || Positions.after(position, new PositionEvent.Expiry(log)) != null;
            }
        }
        return awaits;
    }
}
