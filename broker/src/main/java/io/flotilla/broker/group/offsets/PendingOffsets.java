package io.flotilla.broker.group.offsets;

import io.flotilla.broker.memory.HeapSize;
import io.flotilla.wire.message.OffsetCommitKey;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * The offsets that open transactions have written (KIP-447). Among the commits to one partition the last in the log wins, whenever its
 * transaction ends, because that is the one that compaction keeps. So a commit that takes effect drops all earlier pending ones.
 */
@NullMarked
public final class PendingOffsets {
    /** The key of a pending offset without its strings, and its entries in both maps. */
    private static final int KEY_BYTES = 360;

    /** By group, then partition, then producer id in log order. No map in here is empty. */
    private final Map<String, Map<OffsetCommitKey, Map<Long, CommittedOffset>>> groups = new HashMap<>();

    /** What each producer has written since its last marker, including offsets that were dropped since, with the bytes counted for each. */
    private final Map<Long, Map<OffsetCommitKey, Long>> producers = new HashMap<>();

    private final ObjLongConsumer<String> heap;

    /** Creates an empty set, which tells {@code heap} by how many bytes a group's pending offsets grow or shrink. */
    public PendingOffsets(ObjLongConsumer<String> heap) {
        this.heap = heap;
    }

    public void add(long producerId, OffsetCommitKey key, CommittedOffset offset) {
        Map<Long, CommittedOffset> writers = groups.computeIfAbsent(key.group(), group -> new LinkedHashMap<>())
                .computeIfAbsent(key, partition -> new LinkedHashMap<>());
        writers.remove(producerId);
        writers.put(producerId, offset);
        long bytes = growth(key.group(), key.topic(), offset);
        Long before = producers
                .computeIfAbsent(producerId, id -> new LinkedHashMap<>())
                .put(key, bytes);
        heap.accept(key.group(), bytes - (before == null ? 0 : before));
    }

    public boolean contains(String groupId, String topic, int partition) {
        return keys(groupId).contains(new OffsetCommitKey(groupId, topic, partition));
    }

    /** Returns the partitions for which a group has pending offsets. */
    public Set<OffsetCommitKey> keys(String groupId) {
        return groups.getOrDefault(groupId, Collections.emptyMap()).keySet();
    }

    /** Estimates the heap that {@link #add} adds at most. */
    public static long growth(String groupId, String topic, CommittedOffset offset) {
        return KEY_BYTES + HeapSize.of(groupId) + HeapSize.of(topic) + offset.heapBytes();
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
        Map<OffsetCommitKey, Long> keys = producers.remove(producerId);
        if (keys == null) {
            return;
        }
        keys.forEach((key, bytes) -> heap.accept(key.group(), -bytes));
        for (OffsetCommitKey key : keys.keySet()) {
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
