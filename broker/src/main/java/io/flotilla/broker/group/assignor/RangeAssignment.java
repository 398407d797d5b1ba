package io.flotilla.broker.group.assignor;

import io.flotilla.broker.model.PartitionId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** Computes {@link Assignor#RANGE}. */
final class RangeAssignment {
    /** Static members come first, by instance id, so that their ranges survive a restart under a new member id. */
    private static final Comparator<Subscriber> ORDER = Comparator.comparing(
                    (Subscriber member) -> member.instanceId() == null)
            .thenComparing(member -> Objects.requireNonNullElse(member.instanceId(), member.memberId()));

    private RangeAssignment() {}

    static Map<String, SortedSet<PartitionId>> compute(
            List<Subscriber> members, SortedMap<UUID, Integer> partitionCounts) {
        Map<String, SortedSet<PartitionId>> targets = new TreeMap<>();
        List<Subscriber> ordered = members.stream().sorted(ORDER).toList();
        partitionCounts.forEach((topic, count) -> {
            List<Subscriber> readers = ordered.stream()
                    .filter(member -> member.topics().contains(topic))
                    .toList();
            int next = 0;
            for (int i = 0; i < readers.size() && next < count; i++) {
                int end = next + count / readers.size() + (i < count % readers.size() ? 1 : 0);
                SortedSet<PartitionId> target =
                        targets.computeIfAbsent(readers.get(i).memberId(), id -> new TreeSet<>());
                while (next < end) {
                    target.add(new PartitionId(topic, next++));
                }
            }
        });
        members.forEach(member -> targets.putIfAbsent(member.memberId(), new TreeSet<>()));
        return targets;
    }
}
