package io.flotilla.broker.group.offsets;

import io.flotilla.broker.heap.HeapSize;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The committed offsets of one group, by topic and partition. */
public final class OffsetTable {
    private final SortedMap<String, SortedMap<Integer, CommittedOffset>> topics = new TreeMap<>();

    /** The sum of {@link #topicBytes} and {@link CommittedOffset#heapBytes} over {@link #topics}. */
    private long heapBytes;

    private long lastCommitMs;

/** Returns the time of the latest commit, in milliseconds since the epoch; 0 if there was none. */
public long lastCommitMs() { return lastCommitMs; }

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

    public void put(String topic, int partition, CommittedOffset offset) {
        heapBytes += growth(topic, partition, offset);
        lastCommitMs = Math.max(lastCommitMs, offset.commitTimestamp());
topics.computeIfAbsent(topic, name -> new TreeMap<>()).put(partition, offset);
    }

    /** Estimates the heap that {@link #put} would add. */
    public long growth(String topic, int partition, CommittedOffset offset) {
        Map<Integer, CommittedOffset> partitions = topics.get(topic);
        if (partitions == null) {
            return topicBytes(topic) + offset.heapBytes();
        }
        CommittedOffset before = partitions.get(partition);
        return offset.heapBytes() - (before == null ? 0 : before.heapBytes());
    }

    /** Estimates the heap that the offsets take. */
    public long heapBytes() {
        return heapBytes;
    }

    private static long topicBytes(String topic) {
        return HeapSize.ofEntry(topic, Map.of());
    }

    public void remove(String topic, int partition) {
        Map<Integer, CommittedOffset> partitions = topics.get(topic);
        if (partitions != null) {
            CommittedOffset removed = partitions.remove(partition);
            heapBytes -= removed == null ? 0 : removed.heapBytes();
            if (partitions.isEmpty()) {
                heapBytes -= topicBytes(topic);
                topics.remove(topic);
            }
        }
    }

    /** A topic's offsets by partition; empty when there are none. */
    public SortedMap<Integer, CommittedOffset> partitions(String topic) {
        return topics.getOrDefault(topic, Collections.emptySortedMap());
    }

    /** Everything, for reading only. */
    public SortedMap<String, SortedMap<Integer, CommittedOffset>> topics() {
        return Collections.unmodifiableSortedMap(topics);
    }
}
