package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.broker.group.classic.Subscription;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.OffsetTable;
import io.flotilla.broker.group.offsets.PendingOffsets;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Starts a group at the first record of each partition that is added to a topic which it reads. Producers find such a partition first, and
 * consumers would start at its end. The start is an ordinary committed offset, so lags, retention holds, mirrors and backups see it too.
 *
 * <p>Each offset stores {@linkplain CommittedOffset#topicPartitions how many partitions} its group knew, so that a new coordinator finds the
 * growth that its predecessor missed. Lives on the coordinator's loop.
 */
@NullMarked
final class AddedPartitions {
    /** By default, clients find a new partition within ten minutes. */
    private static final long UNUSED_START_MS = 3_600_000;

    private final GroupContext context;
    private final PendingOffsets pending;
    private final Recoveries recoveries;

    AddedPartitions(GroupContext context, PendingOffsets pending, Recoveries recoveries) {
        this.context = context;
        this.pending = pending;
        this.recoveries = recoveries;
    }

    /** Returns the {@link CommittedOffset#topicPartitions} for a commit. It rises only once every added partition has an offset. */
    int topicPartitions(OffsetTable table, TopicPartition partition) {
        TopicInfo topic = context.metadata().get().topic(partition.topicId());
        if (topic == null) {
            return 0;
        }
        int known = table.topicPartitions(topic.name(), topic.id());
        boolean awaitsStarts =
                known > 0 && known < topic.partitions() && !hasOffsets(table, topic, known, topic.partitions());
        return awaitsStarts ? known : topic.partitions();
    }

    /** Returns the start of an added partition whose record is not written yet, or null for any other partition without an offset. */
    @Nullable
    CommittedOffset unwrittenStart(Group group, TopicPartition partition) {
        TopicInfo topic = context.metadata().get().topic(partition.topicId());
        if (topic == null || !topic.hasPartition(partition.partition())) {
            return null;
        }
        int known = group.offsets.topicPartitions(topic.name(), topic.id());
        return known > 0 && known <= partition.partition() && readsWholeTopic(group, topic, known)
                ? start(newestCommit(group, topic), topic, partition.partition(), known)
                : null;
    }

    /** Returns the missing starts after a growth. {@code before} has the grown topics' earlier partition counts, by name. */
    List<MachineRecord> startsAfterGrowth(Group group, Map<String, Integer> before) {
        Set<String> topics = new TreeSet<>(group.offsets.topics().keySet());
        topics.addAll(subscribedTopics(group));
        List<MachineRecord> records = new ArrayList<>();
        topics.stream()
                .filter(before::containsKey)
                .forEach(name -> addStarts(group, name, before.getOrDefault(name, 0), records));
        return records;
    }

    /** Returns the starts that the previous coordinator has not written. Where a group has no commit, its assignment shows what it knew. */
    List<MachineRecord> startsAfterLoad(Group group) {
        GroupType type = context.ids().typeOf(group.id);
        Map<String, Integer> assigned =
                type == null ? Subscription.assignedPartitions(group) : type.assignedPartitions(group.id);
        Set<String> topics = new TreeSet<>(group.offsets.topics().keySet());
        topics.addAll(assigned.keySet());
        List<MachineRecord> records = new ArrayList<>();
        topics.forEach(name -> addStarts(group, name, assigned.getOrDefault(name, 0), records));
        return records;
    }

    /**
     * Returns whether a group's offsets in a topic are only starts, all an hour old. Such consumers never commit, so they would reread the
     * added partitions at every restart.
     */
    boolean areUnusedStarts(Map<Integer, CommittedOffset> offsets) {
        long oldMs = context.clock().millis() - UNUSED_START_MS;
        return offsets.entrySet().stream()
                .allMatch(each -> isStart(each) && each.getValue().commitTimestamp() <= oldMs);
    }

    /** @param seen how many partitions the group knew, for a topic in which no offset says so; 0 if unknown */
    private void addStarts(Group group, String name, int seen, List<MachineRecord> records) {
        TopicInfo topic = context.metadata().get().topic(name);
        if (topic == null) {
            return;
        }
        int stored = group.offsets.topicPartitions(name, topic.id());
        int known = stored > 0 ? stored : seen;
        if (known == 0 || known >= topic.partitions() || !readsWholeTopic(group, topic, known)) {
            return;
        }
        CommittedOffset newest = newestCommit(group, topic);
        List<Integer> missing = IntStream.range(known, topic.partitions())
                .filter(partition -> topic.wasAdded(partition)
                        && !hasOffset(group.offsets, topic, partition)
                        && !pending.contains(group.id, name, partition))
                .boxed()
                .toList();
        if (fitsHeap(group, missing.size())) {
            missing.forEach(partition -> records.add(
                    GroupRecords.offset(group.id, name, partition, start(newest, topic, partition, known))));
        }
    }

    /** Without the records, {@link #unwrittenStart} still answers the group's consumers. */
    private boolean fitsHeap(Group group, int starts) {
        try {
            context.ids().requireHeap(group.id, (long) starts * CommittedOffset.OWN_BYTES);
            return true;
        } catch (CoordinatorException full) {
            return false;
        }
    }

    /** The start follows the group's newest commit: it expires with that, and a mirror link replaces it if the link wrote that. */
    private CommittedOffset start(@Nullable CommittedOffset newest, TopicInfo topic, int partition, int known) {
        return new CommittedOffset(
                0,
                -1,
                "",
                newest == null ? context.clock().millis() : newest.commitTimestamp(),
                newest == null ? CommittedOffset.NO_EXPIRY : newest.expireTimestamp(),
                topic.id(),
                CommittedOffset.origin(newest == null ? 0 : newest.copyRound(), CommittedOffset.NO_HANDOVER),
                recoveries.term(new PartitionId(topic.id(), partition)),
                known,
                0,
                0);
    }

    /** Consumers that choose their own partitions may leave some to other groups, unless they have committed in all. */
    private boolean readsWholeTopic(Group group, TopicInfo topic, int known) {
        CommittedOffset newest = newestCommit(group, topic);
        if (newest == null) {
            return subscribedTopics(group).contains(topic.name());
        }
        return context.ids().typeOf(group.id) != null
                || group.protocolType != null
                || newest.copied()
                || hasOffsets(group.offsets, topic, 0, known);
    }

    private Set<String> subscribedTopics(Group group) {
        GroupType type = context.ids().typeOf(group.id);
        if (type == null) {
            return Objects.requireNonNullElse(Subscription.topics(group), Set.of());
        }
        return type.commitsOffsets() && type.hasMembers(group.id) ? type.subscribedTopics(group.id) : Set.of();
    }

    private static @Nullable CommittedOffset newestCommit(Group group, TopicInfo topic) {
        SortedMap<Integer, CommittedOffset> offsets = group.offsets.partitions(topic.name());
        return offsets.entrySet().stream()
                .filter(each -> !isStart(each))
                .map(Map.Entry::getValue)
                .filter(offset -> offset.isFor(topic.id()))
                .max(Comparator.comparingLong(CommittedOffset::commitTimestamp))
                .orElse(null);
    }

    private static boolean isStart(Map.Entry<Integer, CommittedOffset> stored) {
        int known = stored.getValue().topicPartitions();
        return stored.getValue().offset() == 0 && known > 0 && known <= stored.getKey();
    }

    private static boolean hasOffsets(OffsetTable table, TopicInfo topic, int from, int until) {
        return IntStream.range(from, until).allMatch(partition -> hasOffset(table, topic, partition));
    }

    private static boolean hasOffset(OffsetTable table, TopicInfo topic, int partition) {
        CommittedOffset offset = table.get(topic.name(), partition);
        return offset != null && offset.isFor(topic.id());
    }
}
