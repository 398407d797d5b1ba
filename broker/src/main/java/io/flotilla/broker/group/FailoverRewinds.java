package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.classic.GroupRecords;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.PositionEvent;
import io.flotilla.broker.group.offsets.Positions;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.resume.SafeOffset;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Moves one coordinator's groups back to their {@linkplain SafeOffset safe offsets}. Belongs to the coordinator's loop. */
@NullMarked
public final class FailoverRewinds {
    private final Map<String, Group> groups;
    private final CopiedOffsets copied;
    private final CopiedStarts starts;

    private record Entry(String topic, int partition, CommittedOffset newest, SafeOffset safe) {}

    FailoverRewinds(Map<String, Group> groups, CopiedOffsets copied, CopiedStarts starts) {
        this.groups = groups;
        this.copied = copied;
        this.starts = starts;
    }

    /** Returns the ids of the groups with offsets or starts in these topics. */
    public List<String> groupsIn(Set<UUID> topics) {
        return groups.keySet().stream()
                .filter(id -> starts.hasPositionIn(id, topics))
                .toList();
    }

    /** Returns the groups that a failover of these topics would rewind, and those that it could not, because this cluster uses them. */
    public List<DescribeMirrorsResponse.Group> describe(Set<UUID> topics) {
        List<DescribeMirrorsResponse.Group> described = new ArrayList<>();
        for (String id : groups.keySet()) {
            List<DescribeMirrorsResponse.Rewind> rewinds = entries(id, topics)
                    .filter(entry -> !entry.newest().copied()
                            || entry.safe().offset() < entry.newest().offset())
                    .map(entry -> new DescribeMirrorsResponse.Rewind(
                            entry.topic(),
                            entry.partition(),
                            entry.newest().offset(),
                            entry.newest().copied() ? entry.safe().offset() : -1))
                    .toList();
            if (!rewinds.isEmpty()) {
                described.add(new DescribeMirrorsResponse.Group(id, copied.isUsedHere(id), rewinds));
            }
        }
        return described;
    }

    /**
     * Rewinds a group, unless this cluster uses it. Rewrites safe offsets too, so that no delayed request of an earlier round can follow.
     *
     * @param logStarts by topic and partition. Below them, a consumer would follow its reset policy, which may skip all records.
     */
    public Outcome<Integer> rewind(String groupId, long round, Map<UUID, List<Long>> logStarts) {
        List<MachineRecord> records = copied.isUsedHere(groupId)
                ? List.of()
                : Stream.concat(
                                entries(groupId, logStarts.keySet())
                                        .flatMap(entry -> rewound(groupId, entry, round, logStarts).stream()),
                                starts.raise(groupId, logStarts).stream())
                        .toList();
        return Outcome.ofMany(records, records.size());
    }

    private Optional<MachineRecord> rewound(String groupId, Entry entry, long round, Map<UUID, List<Long>> logStarts) {
        UUID topicId = entry.newest().topicId();
        List<Long> kept = logStarts.getOrDefault(topicId, List.of());
        long start = entry.partition() < kept.size() ? kept.get(entry.partition()) : 0;
        PositionEvent failover = copied.failover(
                new TopicPartition(entry.topic(), topicId, entry.partition()), entry.safe(), start, round);
        return Optional.ofNullable(Positions.after(entry.newest(), failover))
                .filter(resumed -> !resumed.equals(entry.newest()))
                .map(resumed -> GroupRecords.offset(groupId, entry.topic(), entry.partition(), resumed));
    }

    private Stream<Entry> entries(String groupId, Set<UUID> topics) {
        return Stream.ofNullable(groups.get(groupId))
                .flatMap(group -> group.offsets.topics().entrySet().stream()
                        .flatMap(topic -> topic.getValue().entrySet().stream()
                                .filter(partition ->
                                        topics.contains(partition.getValue().topicId()))
                                .map(partition -> new Entry(
                                        topic.getKey(),
                                        partition.getKey(),
                                        partition.getValue(),
                                        group.offsets.safeOffset(topic.getKey(), partition.getKey())))));
    }
}
