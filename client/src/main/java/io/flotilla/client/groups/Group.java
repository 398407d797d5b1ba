package io.flotilla.client.groups;

import io.flotilla.client.TopicPartition;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A group of any type, with its members and its progress.
 *
 * @param state as Kafka names it, such as Empty or Stable
 * @param protocol the protocol type of its members, such as consumer or connect; empty if it never had any
 * @param partitions those that it has an offset for or a member is assigned, in order
 */
@NullMarked
public record Group(
        String id, GroupType type, String state, String protocol, List<Member> members, List<Progress> partitions) {
    /**
     * A member.
     *
     * @param instanceId its {@code group.instance.id}, if it is static
     * @param assignment its partitions; for a streams group, the inputs of its active tasks
     * @param warmups the tasks of a streams group that will move to it once it has their state
     */
    public record Member(
            String id,
            @Nullable String instanceId,
            String clientId,
            String host,
            List<TopicPartition> assignment,
            List<Warmup> warmups) {
        Member(String id, @Nullable String instanceId, String clientId, String host, List<TopicPartition> assignment) {
            this(id, instanceId, clientId, host, assignment, List.of());
        }
    }

    /**
     * A warm-up task.
     *
     * @param task as Kafka Streams names it, such as {@code 1_0}
     * @param lag the offsets of its changelogs that the member lacked at its last report; null if it has not said
     */
    public record Warmup(String task, @Nullable Long lag) {}

    /**
     * How far the group is in one partition. A figure is null where it is unknown.
     *
     * @param offset the committed offset; for a share group, the first offset that is not finished
     * @param lag the offsets that the group has yet to process
     * @param members those that the partition is assigned to; more than one only in a share group
     */
    public record Progress(
            TopicPartition partition,
            @Nullable Long offset,
            @Nullable Long end,
            @Nullable Long lag,
            List<Member> members) {}

    /** A group that does not exist yet. A {@link Seek} creates it. */
    public static Group empty(String id, GroupType type) {
        return new Group(id, type, "Empty", "", List.of(), List.of());
    }

    /** Whether its members read partitions, unlike the workers of Kafka Connect. */
    public boolean readsPartitions() {
        return type != GroupType.CLASSIC || protocol.isEmpty() || protocol.equals(ConsumerProtocol.TYPE);
    }

    /** Whether the end of a partition is unknown, so that {@link #lag} may be too low. */
    public boolean lacksEnds() {
        return partitions.stream().anyMatch(progress -> progress.end() == null);
    }

    /** Returns a warning if the group lacks offsets in some of these partitions, so that its members may skip records after a pause. */
    public Optional<String> missingOffsets(List<Progress> assigned) {
        Set<TopicPartition> missing = new TreeSet<>();
        assigned.forEach(progress -> missing.add(progress.partition()));
        partitions.stream()
                .filter(progress -> progress.offset() != null)
                .forEach(progress -> missing.remove(progress.partition()));
        return missing.isEmpty() || type == GroupType.SHARE
                ? Optional.empty()
                : Optional.of(
                        "The group has no offset in " + missing
                                + ". With auto.offset.reset=latest, it skips what arrives there during a pause, unless you seek those partitions before you resume.");
    }

    /** The topics of its partitions, in order. */
    public List<String> topics() {
        return partitions.stream()
                .map(progress -> progress.partition().topic())
                .distinct()
                .toList();
    }

    /** The sum of the lags that are known; null if none is. */
    public @Nullable Long lag() {
        return partitions.stream()
                .map(Progress::lag)
                .filter(Objects::nonNull)
                .reduce(Long::sum)
                .orElse(null);
    }
}
