package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.broker.group.offsets.StartRecords;
import io.flotilla.broker.group.offsets.TopicStart;
import io.flotilla.broker.memory.HeapSize;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.TopicStartKey;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The stored starts of one coordinator's groups. A change returns the records that make it. Until the cluster's format allows those, it
 * takes effect at once, only in memory. Lives on the coordinator's loop.
 */
@NullMarked
final class StartTable {
    /** A group's entry and its map. */
    private static final int GROUP_BYTES = 136;

    private final GroupContext context;
    private final SharedRuns sharedRuns;

    /** No entry is empty. */
    private final Map<String, Entry> groups = new LinkedHashMap<>();

    /** The log has such records, so the format allows them even while this broker's metadata is too old to say so. */
    private boolean hasRecords;

    private boolean hasUnwritten;

    private static final class Entry {
        final SortedMap<String, TopicStart> topics = new TreeMap<>();

        @Nullable
        Long lastJoin;
    }

    StartTable(GroupContext context) {
        this.context = context;
        this.sharedRuns = new SharedRuns(context.heap());
    }

    boolean isDurable() {
        return hasRecords || context.metadata().get().features().allows(FormatGate.GROUP_STARTS);
    }

    Set<String> groupIds() {
        return groups.keySet();
    }

    /** Returns a group's starts by topic name, for reading only. */
    SortedMap<String, TopicStart> topics(String groupId) {
        Entry entry = groups.get(groupId);
        return entry == null ? Collections.emptySortedMap() : entry.topics;
    }

    /** Returns the offset of the cluster metadata at which the group's newest member joined. */
    OptionalLong lastJoin(String groupId) {
        Entry entry = groups.get(groupId);
        return entry == null || entry.lastJoin == null ? OptionalLong.empty() : OptionalLong.of(entry.lastJoin);
    }

    /** Estimates the heap that {@link #put} would add. */
    long growth(String groupId, String topic, TopicStart start) {
        return sharedRuns.growth(start)
                + heapBytes(topic, start)
                - heapBytes(topic, topics(groupId).get(topic));
    }

    /** Stores a start, or removes it if that is null. */
    List<MachineRecord> put(String groupId, String topic, @Nullable TopicStart start) {
        if (start == null && !topics(groupId).containsKey(topic)) {
            return List.of();
        }
        return write(StartRecords.topicStart(groupId, topic, start), () -> apply(groupId, topic, start));
    }

    List<MachineRecord> putLastJoin(String groupId, @Nullable Long metadataOffset) {
        return write(
                StartRecords.lastJoin(groupId, metadataOffset),
                () -> change(groupId, entry -> entry.lastJoin = metadataOffset));
    }

    /** Removes all that a group has here. */
    List<MachineRecord> forget(String groupId) {
        List<MachineRecord> records = new ArrayList<>();
        List.copyOf(topics(groupId).keySet()).forEach(topic -> records.addAll(put(groupId, topic, null)));
        lastJoin(groupId).ifPresent(offset -> records.addAll(putLastJoin(groupId, null)));
        return records;
    }

    private List<MachineRecord> write(MachineRecord record, Runnable inMemory) {
        if (isDurable()) {
            return List.of(record);
        }
        hasUnwritten = true;
        inMemory.run();
        return List.of();
    }

    /** Writes what was only in memory, once the format allows it. */
    void catchUp(GroupWalks walks) {
        if (hasUnwritten && isDurable()) {
            hasUnwritten = false;
            walks.walk(group -> {
                List<MachineRecord> records = new ArrayList<>();
                topics(group.id).forEach((topic, start) -> records.addAll(put(group.id, topic, start)));
                lastJoin(group.id).ifPresent(offset -> records.addAll(putLastJoin(group.id, offset)));
                return records;
            });
        }
    }

    void replay(short recordType, ByteBuf key, @Nullable ByteBuf value) {
        hasRecords = true;
        if (recordType == StartRecords.TOPIC_START_TYPE) {
            TopicStartKey place = StartRecords.readTopicStartKey(key);
            apply(place.group(), place.topic(), value == null ? null : StartRecords.readTopicStart(value));
        } else {
            Long offset = value == null ? null : StartRecords.readLastJoin(value);
            change(GroupRecords.readGroupKey(key), entry -> entry.lastJoin = offset);
        }
    }

    private void apply(String groupId, String topic, @Nullable TopicStart start) {
        change(groupId, entry -> {
            TopicStart before = start == null
                    ? entry.topics.remove(topic)
                    : entry.topics.put(topic, sharedRuns.acquire(groupId, start));
            if (before != null) {
                sharedRuns.release(before);
            }
            context.heap().add(groupId, heapBytes(topic, start) - heapBytes(topic, before));
        });
    }

    private void change(String groupId, Consumer<Entry> change) {
        int groupsBefore = groups.size();
        Entry entry = groups.computeIfAbsent(groupId, id -> new Entry());
        change.accept(entry);
        if (entry.topics.isEmpty() && entry.lastJoin == null) {
            groups.remove(groupId);
        }
        context.heap().add(groupId, (GROUP_BYTES + HeapSize.of(groupId)) * (groups.size() - groupsBefore));
    }

    private static long heapBytes(String topic, @Nullable TopicStart start) {
        return start == null ? 0 : HeapSize.of(topic) + TopicStart.OWN_BYTES;
    }
}
