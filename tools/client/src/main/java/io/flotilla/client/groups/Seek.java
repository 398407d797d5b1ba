package io.flotilla.client.groups;

import io.flotilla.client.ClientException;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** New offsets for a group of any type: planned, but not yet set. Failures are {@link ClientException}s. For one thread. */
@NullMarked
public final class Seek {
    private final KafkaClient client;
    private final Group group;
    private final SortedMap<TopicPartition, Long> targets;

    /** Computes the targets from the group's state. */
    private final Function<Group, SortedMap<TopicPartition, Long>> planner;

    /** A partition's offset now, or null if the group has none, and afterwards. */
    public record Step(TopicPartition partition, @Nullable Long offset, long newOffset) {}

    private Seek(KafkaClient client, Group group, Function<Group, SortedMap<TopicPartition, Long>> planner) {
        this.client = client;
        this.group = group;
        this.planner = planner;
        this.targets = planner.apply(group);
    }

    /** Plans to move a group to the offsets that a function computes from its state, again once it is paused. */
    static Seek computed(KafkaClient client, Group group, Function<Group, SortedMap<TopicPartition, Long>> planner) {
        return new Seek(client, group, planner);
    }

    /** Plans to move a group in some partitions. Fails for an offset that one of them does not have. */
    public static Seek plan(KafkaClient client, Group group, Collection<TopicPartition> partitions, Position to) {
        Offsets offsets = new Offsets(client);
        if (to instanceof Position.Time) {
            // Looking again after a pause would skip the records with earlier times that arrive until then.
            return restore(client, group, offsets.at(partitions, to));
        }
        return new Seek(client, group, current -> {
            SortedMap<TopicPartition, Long> targets = offsets.at(partitions, to);
            if (to instanceof Position.Offset) {
                offsets.checkRange(targets);
            }
            return targets;
        });
    }

    /**
     * Plans to move a group to offsets that were saved. One whose record has been deleted since becomes the partition's start, which
     * skips nothing more. Fails for an offset beyond the end, which suggests another cluster or topic.
     */
    public static Seek restore(KafkaClient client, Group group, SortedMap<TopicPartition, Long> saved) {
        Offsets offsets = new Offsets(client);
        return new Seek(client, group, current -> {
            SortedMap<TopicPartition, Long> targets = new TreeMap<>(saved);
            offsets.at(saved.keySet(), new Position.Start())
                    .forEach((partition, start) -> targets.merge(partition, start, Math::max));
            offsets.checkRange(targets);
            return targets;
        });
    }

    /**
     * Plans to move a group by a number of offsets, backwards if it is negative, but not beyond the start or end of a partition. Fails for
     * a partition in which the group has no offset.
     */
    public static Seek shift(KafkaClient client, Group group, Collection<TopicPartition> partitions, long by) {
        Offsets offsets = new Offsets(client);
        return new Seek(client, group, current -> {
            SortedMap<TopicPartition, Long> targets = committed(current, partitions);
            SortedMap<TopicPartition, Long> starts = offsets.at(partitions, new Position.Start());
            SortedMap<TopicPartition, Long> ends = offsets.at(partitions, new Position.End());
            // Limits the distance and not the sum, which could overflow.
            targets.replaceAll((partition, offset) -> offset
                    + Math.max(
                            starts.getOrDefault(partition, offset) - offset,
                            Math.min(by, ends.getOrDefault(partition, offset) - offset)));
            return targets;
        });
    }

    private static SortedMap<TopicPartition, Long> committed(Group group, Collection<TopicPartition> partitions) {
        SortedSet<TopicPartition> missing = new TreeSet<>(partitions);
        SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
        for (Group.Progress progress : group.partitions()) {
            Long offset = progress.offset();
            if (offset != null && missing.remove(progress.partition())) {
                offsets.put(progress.partition(), offset);
            }
        }
        if (!missing.isEmpty()) {
            throw ClientException.fatal("group " + group.id() + " has no offset to shift in " + missing
                    + "; choose other partitions with --partition, or seek these to a time or an offset");
        }
        return offsets;
    }

    /**
     * Returns this seek without its forward moves, so that the group skips nothing. A partition without an offset stays without one,
     * because only the members know where they start there. A share group that is behind the target restarts at its own offset: it
     * may have acknowledged records after the target.
     */
    public Seek backwardOnly() {
        return new Seek(client, group, current -> {
            Map<TopicPartition, @Nullable Long> now = offsets(current);
            SortedMap<TopicPartition, Long> backward = new TreeMap<>();
            planner.apply(current).forEach((partition, target) -> {
                Long offset = now.get(partition);
                if (offset != null && (target < offset || current.type() == GroupType.SHARE)) {
                    backward.put(partition, Math.min(offset, target));
                }
            });
            return backward;
        });
    }

    private static Map<TopicPartition, @Nullable Long> offsets(Group group) {
        Map<TopicPartition, @Nullable Long> offsets = new HashMap<>();
        group.partitions().forEach(progress -> offsets.put(progress.partition(), progress.offset()));
        return offsets;
    }

    /** The group as it was when this seek was planned. */
    public Group group() {
        return group;
    }

    public List<Step> steps() {
        Map<TopicPartition, @Nullable Long> now = offsets(group);
        return targets.entrySet().stream()
                .map(target -> new Step(target.getKey(), now.get(target.getKey()), target.getValue()))
                .toList();
    }

    /**
     * Previews the records that the group skips, and the metadata that it loses. Reading records again is harmless, and so is a new group's first offset.
     *
     * @param live whether the seek pauses the members
     */
    public Preview preview(boolean live) {
        Map<TopicPartition, Long> starts = new Offsets(client).at(targets.keySet(), new Position.Start());
        SortedMap<String, Long> skipped = new TreeMap<>();
        SortedSet<String> uncommitted = new TreeSet<>();
        boolean isNew = group.protocol().isEmpty() && group.partitions().isEmpty();
        Map<TopicPartition, Long> firstUnread = firstUnread();
        for (Step step : isNew ? List.<Step>of() : steps()) {
            Long offset = step.offset();
            // Without a commit, the group may have yet to process the partition's first record.
            long next =
                    Math.max(firstUnread.getOrDefault(step.partition(), 0L), starts.getOrDefault(step.partition(), 0L));
            if (next < step.newOffset()) {
                skipped.merge(step.partition().topic(), step.newOffset() - next, Long::sum);
                if (offset == null) {
                    uncommitted.add(step.partition().topic());
                }
            }
        }
        List<Preview> parts = new ArrayList<>();
        skipped.forEach((topic, records) -> parts.add(Preview.of(
                Preview.Loss.Kind.UNREAD_RECORDS,
                "Group " + group.id() + (uncommitted.contains(topic) ? " may skip " : " skips ")
                        + Preview.records(records) + " of topic " + topic + ".")));
        parts.add(discardedMetadata());
        if (live) {
            parts.add(new GroupPause(client, group.id()).preview(group, targets.keySet()));
        }
        return Preview.all(parts);
    }

    /** In the partitions with an offset. The markers and aborted records that follow it are nothing to read. */
    private Map<TopicPartition, Long> firstUnread() {
        Map<TopicPartition, Long> first = new HashMap<>();
        for (Group.Progress progress : group.partitions()) {
            Long offset = progress.offset();
            if (offset != null) {
                first.put(progress.partition(), Objects.requireNonNullElse(progress.firstUnread(), offset));
            }
        }
        return first;
    }

    private Preview discardedMetadata() {
        if (group.type() == GroupType.SHARE || group.partitions().isEmpty() || targets.isEmpty()) {
            return Preview.HARMLESS;
        }
        long partitions = client
                .retrying(() -> new CommittedOffsets(client, client.coordinator(group.id()))
                        .withMetadata(
                                group.id(),
                                new TopicDirectory(client.metadata(null, false).topics())))
                .stream()
                .filter(partition -> targets.containsKey(partition))
                .count();
        return partitions == 0
                ? Preview.HARMLESS
                : Preview.of("The seek discards the metadata that group " + group.id()
                        + " committed with its offsets in " + Amounts.count(partitions, "partition") + ".");
    }

    /** Returns what a seek of running members cannot confirm. A share group's members have no position of their own. */
    public Optional<String> caution() {
        return group.type() == GroupType.SHARE || group.members().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "Only the committed offsets moved. An application that keeps offsets in its own store ignores them, so check where it reads.");
    }

    /** Sets the offsets. Fails if the group has members, which would overwrite them. */
    public void apply() {
        if (!group.members().isEmpty()) {
            throw ClientException.fatal("group " + group.id() + " has members; stop them first, or add --live");
        }
        commit();
    }

    /**
     * Pauses the group, sets the offsets and resumes it, unless it was paused before.
     *
     * @return the seek as applied: the group and the ends of its partitions may have moved since the plan
     */
    public Seek applyLive(GroupPause.Wait wait) {
        return new GroupPause(client, group.id()).during(wait, () -> {
            Seek current = new Seek(client, new Groups(client).describe(group.id()), planner);
            current.commit();
            return current;
        });
    }

    private void commit() {
        if (targets.isEmpty()) {
            return;
        }
        client.retry(() -> {
            int coordinator = client.coordinator(group.id());
            if (group.type() == GroupType.SHARE) {
                new ShareOffsets(client, coordinator).reset(group.id(), targets);
            } else {
                TopicDirectory directory = TopicDirectory.covering(client, targets.keySet());
                new CommittedOffsets(client, coordinator).commit(group.id(), -1, "", targets, directory);
            }
        });
    }
}
