package io.flotilla.broker.group.offsets;

import io.flotilla.broker.memory.HeapSize;
import io.flotilla.broker.resume.SafeOffset;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** The committed offsets of one group, by topic and partition. */
public final class OffsetTable {
    /** A topic's entry, its map and its id. */
    private static final int TOPIC_BYTES = 144;

    /** A partition number that the JVM does not cache. */
    private static final int BOXED_BYTES = 16;

    private final SortedMap<String, Topic> topics = new TreeMap<>();

    @SuppressWarnings("serial")
    private static final class Topic extends TreeMap<Integer, CommittedOffset> {
        /** The earliest time at which the group is known to have read the topic. Not stored: a replay finds the oldest commit. */
        long readSinceMs = Long.MAX_VALUE;

        /** The last offset with the highest {@link CommittedOffset#topicPartitions} among those of the newest topic id. */
        CommittedOffset widest;
    }

    /** The offsets that a live seek wrote. Null while there are none, as in nearly all groups. */
    private Map<Place, LiveSeek> seeks;

    /** Of the copied offsets that are not safe themselves. Null while there are none. */
    private Map<Place, SafeOffset> safeOffsets;

    private record Place(String topic, int partition) {}

    private long lastCommitMs;
    private long commitIntervalMs;
    private long lastSeekMs = -1;

    /** Returns the time between the last two commits of the partition that was committed last; 0 if it had only one, or a seek came last. */
    public long commitIntervalMs() {
        return lastSeekMs >= lastCommitMs ? 0 : commitIntervalMs;
    }

    /** Notes, only in memory, that the commits up to now end with an operator's, which says nothing about the consumers' pace. */
    public void noteSeek(long nowMs) {
        lastSeekMs = nowMs;
    }

    /** Returns the time of the latest commit, in milliseconds since the epoch; 0 if there was none. */
    public long lastCommitMs() {
        return lastCommitMs;
    }

    public boolean isEmpty() {
        return topics.isEmpty();
    }

    public int size() {
        int size = 0;
        for (Map<Integer, CommittedOffset> partitions : topics.values()) {
            size += partitions.size();
        }
        return size;
    }

    /** The offset, or null. */
    public CommittedOffset get(String topic, int partition) {
        return partitions(topic).get(partition);
    }

    /** The offset, or null, also if it belongs to an earlier topic of that name. */
    public CommittedOffset get(TopicPartition partition) {
        CommittedOffset offset = get(partition.topic(), partition.partition());
        return offset != null && offset.isFor(partition.topicId()) ? offset : null;
    }

    /** Returns the heap that it added, in bytes. */
    public long put(String topic, int partition, CommittedOffset offset) {
        lastCommitMs = Math.max(lastCommitMs, offset.commitTimestamp());
        Topic partitions = topics.computeIfAbsent(topic, name -> new Topic());
        CommittedOffset before = partitions.get(partition);
        long growth = (partitions.isEmpty() ? topicBytes(topic) : 0)
                + entryBytes(partition, offset)
                - entryBytes(partition, before);
        partitions.readSinceMs = Math.min(partitions.readSinceMs, offset.commitTimestamp());
        CommittedOffset sibling =
                partitions.isEmpty() ? offset : partitions.firstEntry().getValue();
        CommittedOffset stored = offset.after(before, sibling);
        partitions.put(partition, stored);
        CommittedOffset widest = partitions.widest;
        if (widest == null || !widest.isFor(stored.topicId()) || widest.topicPartitions() <= stored.topicPartitions()) {
            partitions.widest = stored;
        }
        commitIntervalMs = stored.intervalMs();
        return growth - endSeek(topic, partition) - dropSafeOffset(topic, partition);
    }

    /** Replaces an offset by one of the same size, without the effects of a commit. */
    public void replace(String topic, int partition, CommittedOffset offset) {
        topics.get(topic).replace(partition, offset);
    }

    /** Returns the highest {@link CommittedOffset#knownPartitions} that the group has stored in a topic. */
    public OptionalInt knownPartitions(String topic, UUID topicId) {
        Topic known = topics.get(topic);
        return known == null || !known.widest.isFor(topicId) ? OptionalInt.empty() : known.widest.knownPartitions();
    }

    /** Notes a time at which the group read a topic, and returns the earliest such time. Only a topic with offsets remembers it. */
    public long readSince(String topic, long readMs) {
        Topic known = topics.get(topic);
        if (known == null) {
            return readMs;
        }
        known.readSinceMs = Math.min(known.readSinceMs, readMs);
        return known.readSinceMs;
    }

    /** Notes that a live seek wrote the offset that was just put. Returns the heap that it added, in bytes. */
    public long markSeek(String topic, int partition, long replaced) {
        if (seeks == null) {
            seeks = new HashMap<>();
        }
        seeks.put(
                new Place(topic, partition), new LiveSeek(get(topic, partition).offset(), replaced));
        return LiveSeek.HEAP_BYTES;
    }

    /** Returns the live seek that wrote a partition's offset, or null. */
    public LiveSeek seek(String topic, int partition) {
        return seeks == null ? null : seeks.get(new Place(topic, partition));
    }

    public Collection<LiveSeek> seeks() {
        return seeks == null ? List.of() : seeks.values();
    }

    private long endSeek(String topic, int partition) {
        if (seeks == null || seeks.remove(new Place(topic, partition)) == null) {
            return 0;
        }
        if (seeks.isEmpty()) {
            seeks = null;
        }
        return LiveSeek.HEAP_BYTES;
    }

    /** Adds an earlier safe offset to the offset that was just put. Returns the heap that it added, in bytes. */
    public long putSafeOffset(String topic, int partition, SafeOffset safe) {
        if (safeOffsets == null) {
            safeOffsets = new HashMap<>();
        }
        safeOffsets.put(new Place(topic, partition), safe);
        return safe.heapBytes();
    }

    /** Returns the safe offset of a partition that has an offset. It is that offset, unless an earlier one was added. */
    public SafeOffset safeOffset(String topic, int partition) {
        SafeOffset earlier = safeOffsets == null ? null : safeOffsets.get(new Place(topic, partition));
        CommittedOffset newest = get(topic, partition);
        return earlier != null ? earlier : new SafeOffset(newest.offset(), newest.metadata());
    }

    private long dropSafeOffset(String topic, int partition) {
        SafeOffset dropped = safeOffsets == null ? null : safeOffsets.remove(new Place(topic, partition));
        if (dropped == null) {
            return 0;
        }
        if (safeOffsets.isEmpty()) {
            safeOffsets = null;
        }
        return dropped.heapBytes();
    }

    /** Estimates the heap that {@link #put} would add. */
    public long growth(String topic, int partition, CommittedOffset offset) {
        Map<Integer, CommittedOffset> partitions = topics.get(topic);
        if (partitions == null) {
            return topicBytes(topic) + entryBytes(partition, offset);
        }
        CommittedOffset before = partitions.get(partition);
        return entryBytes(partition, offset) - entryBytes(partition, before);
    }

    private static long entryBytes(int partition, CommittedOffset offset) {
        return offset == null ? 0 : offset.heapBytes() + (partition > Byte.MAX_VALUE ? BOXED_BYTES : 0);
    }

    private static long topicBytes(String topic) {
        return TOPIC_BYTES + HeapSize.of(topic);
    }

    /** Returns the heap that it freed, in bytes. */
    public long remove(String topic, int partition) {
        Map<Integer, CommittedOffset> partitions = topics.get(topic);
        if (partitions == null) {
            return 0;
        }
        long freed = entryBytes(partition, partitions.remove(partition))
                + endSeek(topic, partition)
                + dropSafeOffset(topic, partition);
        if (partitions.isEmpty()) {
            freed += topicBytes(topic);
            topics.remove(topic);
        }
        return freed;
    }

    /** A topic's offsets by partition; empty when there are none. */
    public SortedMap<Integer, CommittedOffset> partitions(String topic) {
        Topic partitions = topics.get(topic);
        return partitions == null ? Collections.emptySortedMap() : partitions;
    }

    /** Everything, for reading only. */
    public SortedMap<String, SortedMap<Integer, CommittedOffset>> topics() {
        return Collections.unmodifiableSortedMap(topics);
    }
}
