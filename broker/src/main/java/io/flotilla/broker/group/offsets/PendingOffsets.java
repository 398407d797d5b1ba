package io.flotilla.broker.group.offsets;

import io.flotilla.broker.heap.HeapSize;
import io.flotilla.wire.message.OffsetCommitKey;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * The offsets that open transactions have written (KIP-447). Among the commits to one partition the last in the log wins, whenever its
 * transaction ends, because that is the one that compaction keeps. So a commit that takes effect drops all earlier pending ones.
 */
@NullMarked
public final class PendingOffsets {
    /** The key of a pending offset without its strings, and its entries in both maps. */
    private static final int KEY_BYTES = 300;

    /** By group, then partition, then producer id in log order. No map in here is empty. */
    private final Map<String, Map<OffsetCommitKey, Map<Long, CommittedOffset>>> groups = new HashMap<>();

    /** What each producer has written since its last marker, including offsets that were dropped since. */
    private final Map<Long, Set<OffsetCommitKey>> producers = new HashMap<>();

    public void add(long producerId, OffsetCommitKey key, CommittedOffset offset) {
        Map<Long, CommittedOffset> writers = groups.computeIfAbsent(key.group(), group -> new LinkedHashMap<>())
                .computeIfAbsent(key, partition -> new LinkedHashMap<>());
        writers.remove(producerId);
        writers.put(producerId, offset);
        producers.computeIfAbsent(producerId, id -> new LinkedHashSet<>()).add(key);
    }

    public boolean contains(String groupId, String topic, int partition) {
        return keys(groupId).contains(new OffsetCommitKey(groupId, topic, partition));
    }

    /** Returns the partitions for which a group has pending offsets. */
    public Set<OffsetCommitKey> keys(String groupId) {
        return groups.getOrDefault(groupId, Collections.emptyMap()).keySet();
    }

    /** Estimates the heap that all pending offsets take. */
    public long heapBytes() {
        long bytes = 0;
        for (Set<OffsetCommitKey> keys : producers.values()) {
            for (OffsetCommitKey key : keys) {
                bytes += keyBytes(key.group(), key.topic());
            }
        }
        for (Map<OffsetCommitKey, Map<Long, CommittedOffset>> group : groups.values()) {
            for (Map<Long, CommittedOffset> writers : group.values()) {
                bytes += writers.values().stream()
                        .mapToLong(CommittedOffset::heapBytes)
                        .sum();
            }
        }
        return bytes;
    }

    /** Estimates the heap that {@link #add} adds at most. */
    public static long growth(String groupId, String topic, CommittedOffset offset) {
        return keyBytes(groupId, topic) + offset.heapBytes();
    }

    private static long keyBytes(String groupId, String topic) {
        return KEY_BYTES + HeapSize.of(groupId) + HeapSize.of(topic);
    }

    /** Drops the pending offsets of a partition, which a later record overrides. */
    public void drop(OffsetCommitKey key) {
        Map<OffsetCommitKey, Map<Long, CommittedOffset>> group = groups.get(key.group());
        if (group != null && group.remove(key) != null && group.isEmpty()) {
            groups.remove(key.group());
        }
    }

    /** Ends a producer's transaction and passes on the offsets that take effect. */
    public void end(long producerId, boolean commit, BiConsumer<OffsetCommitKey, CommittedOffset> committed) {
        Set<OffsetCommitKey> keys = producers.remove(producerId);
        if (keys == null) {
            return;
        }
        for (OffsetCommitKey key : keys) {
            Map<Long, CommittedOffset> writers =
                    groups.getOrDefault(key.group(), Collections.emptyMap()).get(key);
            CommittedOffset offset = writers == null ? null : writers.get(producerId);
            if (writers == null || offset == null) {
                continue;
            }
            if (commit) {
                committed.accept(key, offset);
                writers.keySet().stream()
                        .takeWhile(id -> id != producerId)
                        .toList()
                        .forEach(writers::remove);
            }
            writers.remove(producerId);
            if (writers.isEmpty()) {
                drop(key);
            }
        }
    }
}
