package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.broker.group.offsets.StartRecords;
import io.flotilla.broker.metadata.TopicInfo;
import io.netty.buffer.ByteBuf;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The starts that members have fetched, in groups that have committed nothing. Such a group gets a start only once: its consumers may never
 * commit, and would read the partition again after each restart. A fetch cannot write, so records follow the changes a moment later. Lives
 * on the coordinator's loop.
 */
@NullMarked
final class HandedStarts {
    private final Timers timers;
    private final StartTable table;

    /** Partition numbers by group id and topic name. A group's entry ends with its last member, or its first change after a commit. */
    private final Map<String, Map<String, BitSet>> groups = new HashMap<>();

    /** The groups whose records are behind. A write is scheduled while it has any. */
    private final Set<String> unwritten = new LinkedHashSet<>();

    HandedStarts(Timers timers, StartTable table) {
        this.timers = timers;
        this.table = table;
    }

    void add(String groupId, TopicInfo topic, int partition) {
        if (!contains(groupId, topic.name(), partition)) {
            partitions(groupId, topic.name()).set(partition);
            changed(groupId);
        }
    }

    boolean contains(String groupId, String topic, int partition) {
        BitSet partitions = groups.getOrDefault(groupId, Map.of()).get(topic);
        return partitions != null && partitions.get(partition);
    }

    boolean hasAny(String groupId) {
        return groups.containsKey(groupId);
    }

    void remove(String groupId, String topic, int partition) {
        if (contains(groupId, topic, partition)) {
            partitions(groupId, topic).clear(partition);
            changed(groupId);
        }
    }

    /** Returns whether the group had any in the topic. */
    boolean removeAll(String groupId, String topic) {
        Map<String, BitSet> topics = groups.get(groupId);
        if (topics == null || topics.remove(topic) == null) {
            return false;
        }
        changed(groupId);
        return true;
    }

    /** Removes and returns all of a group's, by topic name. */
    Map<String, BitSet> take(String groupId) {
        Map<String, BitSet> taken = groups.remove(groupId);
        if (taken == null) {
            return Map.of();
        }
        changed(groupId);
        return taken;
    }

    void replay(ByteBuf key, @Nullable ByteBuf value) {
        groups.compute(
                GroupRecords.readGroupKey(key),
                (groupId, before) -> value == null ? null : StartRecords.readHandedStarts(value));
    }

    private BitSet partitions(String groupId, String topic) {
        return groups.computeIfAbsent(groupId, id -> new TreeMap<>()).computeIfAbsent(topic, name -> new BitSet());
    }

    private void changed(String groupId) {
        if (table.isDurable() && unwritten.add(groupId) && unwritten.size() == 1) {
            timers.schedule(this, 0, this::write);
        }
    }

    private Outcome<?> write() {
        List<MachineRecord> records = unwritten.stream()
                .map(groupId -> StartRecords.handedStarts(groupId, groups.getOrDefault(groupId, Map.of())))
                .toList();
        unwritten.clear();
        return Outcome.ofMany(records, null);
    }
}
