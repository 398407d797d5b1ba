package io.flotilla.broker.group;

import io.flotilla.broker.metadata.TopicInfo;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The starts that members have fetched, in groups that have committed nothing. Such a group gets a start only once: its consumers may never
 * commit, and would read the partition again after each restart. Only in memory; lives on the coordinator's loop.
 */
@NullMarked
final class HandedStarts {
    /** Partition numbers by group id and topic name. A group's entry ends with its last member, or its first change after a commit. */
    private final Map<String, Map<String, BitSet>> groups = new HashMap<>();

    void add(String groupId, TopicInfo topic, int partition) {
        groups.computeIfAbsent(groupId, id -> new TreeMap<>())
                .computeIfAbsent(topic.name(), name -> new BitSet())
                .set(partition);
    }

    boolean contains(String groupId, String topic, int partition) {
        BitSet partitions = groups.getOrDefault(groupId, Map.of()).get(topic);
        return partitions != null && partitions.get(partition);
    }

    void remove(String groupId, String topic, int partition) {
        if (contains(groupId, topic, partition)) {
            groups.getOrDefault(groupId, Map.of())
                    .getOrDefault(topic, new BitSet())
                    .clear(partition);
        }
    }

    /** Removes and returns all of a group's, by topic name. */
    Map<String, BitSet> take(String groupId) {
        Map<String, BitSet> taken = groups.remove(groupId);
        return taken == null ? Map.of() : taken;
    }
}
