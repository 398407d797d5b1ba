package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.PartitionStart;
import io.flotilla.broker.group.offsets.TopicStart;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.wire.message.StartRuns;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Derives where groups start in the partitions in which they have no offset. If a partition had no record when a group began to read its
 * topic, the group starts at that partition's first record. {@link Beginnings} records that moment. Lives on the coordinator's loop.
 */
@NullMarked
public final class Starts {
    private final GroupContext context;
    private final GroupFacts facts;
    private final StartTable table;

    Starts(GroupContext context, GroupFacts facts, StartTable table) {
        this.context = context;
        this.facts = facts;
        this.table = table;
    }

    /** Returns a group's start in a topic, or null if the reset policy decides in all of its present and future partitions. */
    public @Nullable TopicStart of(String groupId, TopicInfo topic) {
        TopicStart stored = stored(groupId, topic);
        return stored == null ? implied(groupId, topic) : stored;
    }

    @Nullable
    TopicStart stored(String groupId, TopicInfo topic) {
        TopicStart start = table.topics(groupId).get(topic.name());
        return start != null
                        && (start.awaitsTopic()
                                ? !arrivedWithHistory(topic)
                                : start.topicId().equals(topic.id()))
                ? start
                : null;
    }

    /**
     * A group can get offsets without a member: from consumers that choose their partitions, an operator, a link or a restore. Those tell
     * which partitions came later. Such consumers may leave partitions to other groups, unless they have committed in all.
     */
    private @Nullable TopicStart implied(String groupId, TopicInfo topic) {
        OptionalInt known = facts.offsets(groupId).knownPartitions(topic.name(), topic.id());
        if (known.isEmpty()) {
            return null;
        }
        SortedMap<Integer, CommittedOffset> offsets = facts.offsets(groupId).partitions(topic.name());
        boolean readsAll = facts.isManaged(groupId)
                || offsets.firstEntry().getValue().copied()
                || IntStream.range(0, known.getAsInt())
                        .allMatch(partition -> facts.offset(groupId, topic, partition) != null);
        return readsAll ? TopicStart.addedFrom(topic.id(), 0, known.getAsInt()) : null;
    }

    /** A mirror or a restored topic is new here, but its records are not. */
    boolean arrivedWithHistory(TopicInfo topic) {
        MetadataImage image = context.metadata().get();
        return image.restoreOf(topic.id()) != null || image.mirrors().topic(topic.id()) != null;
    }

    /** Returns the existing topics in which a group may have a start, in the order of their names. */
    public List<TopicInfo> topics(String groupId) {
        Set<String> names = new TreeSet<>(table.topics(groupId).keySet());
        names.addAll(facts.offsets(groupId).topics().keySet());
        MetadataImage image = context.metadata().get();
        return names.stream()
                .filter(name -> image.topic(name) != null)
                .map(image::topic)
                .toList();
    }

    /** Returns a group's known starts in a topic, also those that its offsets override, and those that tools do not list. */
    public StartRuns runs(String groupId, TopicInfo topic) {
        TopicStart start = of(groupId, topic);
        return start == null ? StartRuns.NONE : start.known();
    }

    /** Returns a group's starts in the partitions of a topic in which it has no offset, by their numbers. */
    public SortedMap<Integer, CommittedOffset> offsets(String groupId, TopicInfo topic) {
        SortedMap<Integer, CommittedOffset> offsets = new TreeMap<>();
        TopicStart start = of(groupId, topic);
        if (start != null) {
            CommittedOffset first = CommittedOffset.at(0, topic.id());
            start.forEach(
                    PartitionStart.At.class,
                    topic.partitions(),
                    (at, partition) -> offsets.put(
                            partition, at.offset() == 0 ? first : CommittedOffset.at(at.offset(), topic.id())));
            facts.offsets(groupId).partitions(topic.name()).forEach((partition, offset) -> {
                if (offset.isFor(topic.id())) {
                    offsets.remove(partition);
                }
            });
        }
        return offsets;
    }

    /** Whether tools see a group's starts as its offsets. Consumers that never commit would seem to fall behind for ever. */
    public boolean areListed(String groupId) {
        return facts.hasCommitted(groupId);
    }

    /** Removes a group's starts in some topics, so that it begins there again. */
    public Outcome<Boolean> forgetTopics(String groupId, Collection<UUID> topicIds) {
        List<MachineRecord> records = new ArrayList<>();
        topics(groupId).stream()
                .filter(topic -> topicIds.contains(topic.id()))
                .forEach(topic -> records.addAll(table.put(groupId, topic.name(), null)));
        return Outcome.ofMany(records, true);
    }

    /** Returns the records that keep starts from taking the place of offsets which are about to go. They must precede the tombstones. */
    List<MachineRecord> withoutOffsets(String groupId, String name, Collection<Integer> partitions) {
        TopicInfo topic = context.metadata().get().topic(name);
        TopicStart start = topic == null ? null : of(groupId, topic);
        if (topic == null || start == null) {
            return List.of();
        }
        if (Set.copyOf(partitions)
                .containsAll(facts.offsets(groupId).partitions(name).keySet())) {
            return table.put(groupId, name, null);
        }
        Map<Integer, PartitionStart> resets = new HashMap<>();
        partitions.stream()
                .filter(topic::hasPartition)
                .forEach(partition -> resets.put(partition, PartitionStart.RESET));
        TopicStart next = start.with(resets, start.changedMs());
        return next.equals(start) ? List.of() : table.put(groupId, name, next);
    }
}
