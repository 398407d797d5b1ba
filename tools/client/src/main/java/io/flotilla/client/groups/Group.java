package io.flotilla.client.groups;

import io.flotilla.client.TopicPartition;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A group of any type, with its members and its progress.
 *
 * @param state as Kafka names it, such as Empty or Stable
 * @param protocol the protocol type of its members, such as consumer or connect; empty if it never had any
 * @param partitions those that it has an offset for, has assigned or may have left unread, in order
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

        /** Names its client for people, such as {@code billing-7 (10.0.0.4)}. */
        public String name() {
            return name(clientId, host);
        }

        /** Like {@link #name()}. The protocol puts a slash before the host. */
        public static String name(String clientId, String host) {
            return clientId + " (" + host.replaceFirst("^/", "") + ")";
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
     * @param firstUnread the offset of the first record that the group has yet to read, or the end
     * @param start the log start offset
     * @param stable the last stable offset; null also if {@code lag} is an estimate
     * @param end the high watermark; null if no leader answered
     * @param lag the offsets from the first unread record to the end. Without a commit, only records since the group began to read count; if there
     *     are only older ones, the lag is unknown
     * @param ageMs of the first unread record; null also if there is none
     * @param members those that the partition is assigned to; more than one only in a share group
     */
    public record Progress(
            TopicPartition partition,
            @Nullable Long offset,
            @Nullable Long firstUnread,
            @Nullable Long start,
            @Nullable Long stable,
            @Nullable Long end,
            @Nullable Long lag,
            @Nullable Long ageMs,
            List<Member> members) {
        /** Whether the group has an offset or a member here, and does not merely read the topic's other partitions. */
        public boolean isClaimed() {
            return offset != null || !members.isEmpty();
        }

        /** The offsets from the group's to the log start, which retention or a trim has deleted; 0 if unknown. Markers count. */
        public long deletedUnread() {
            return offset == null || start == null || end == null ? 0 : Math.max(0, start - offset);
        }
    }

    /** A group that does not exist yet. A {@link Seek} creates it. */
    public static Group empty(String id, GroupType type) {
        return new Group(id, type, "Empty", "", List.of(), List.of());
    }

    /** Returns this group without its progress in other topics. */
    Group in(Set<String> topics) {
        List<Progress> kept = partitions.stream()
                .filter(progress -> topics.contains(progress.partition().topic()))
                .toList();
        return new Group(id, type, state, protocol, members, kept);
    }

    /** Whether its members read partitions, unlike the workers of Kafka Connect. */
    public boolean readsPartitions() {
        return type != GroupType.CLASSIC || protocol.isEmpty() || protocol.equals(ConsumerProtocol.TYPE);
    }

    /** Whether the end of a partition is unknown, so that {@link #lag} may be too low. */
    public boolean lacksEnds() {
        return partitions.stream().anyMatch(progress -> progress.end() == null);
    }

    /** Whether the lag of a partition is unknown, so that {@link #lag} may be too low. */
    public boolean lacksLags() {
        return partitions.stream().anyMatch(progress -> progress.lag() == null);
    }

    /** Says where the lag is unknown or may mislead, and why. */
    public List<String> lagNotes() {
        return LagNotes.of(this);
    }

    /** The partitions in which it has an offset or a member, in order. */
    public List<TopicPartition> claimed() {
        return partitions.stream()
                .filter(Progress::isClaimed)
                .map(Progress::partition)
                .toList();
    }

    /** The topics of its partitions, in order. */
    public List<String> topics() {
        return partitions.stream()
                .map(progress -> progress.partition().topic())
                .distinct()
                .toList();
    }

    /** The sum of the lags that are known. Null instead of 0 if a leader did not answer, or if a group without any offset may have records to read. */
    public @Nullable Long lag() {
        long sum =
                partitions.stream().map(Progress::lag).filter(Objects::nonNull).reduce(0L, Long::sum);
        boolean commits = partitions.stream().anyMatch(progress -> progress.offset() != null);
        return sum == 0 && (partitions.isEmpty() || (commits ? lacksEnds() : lacksLags())) ? null : sum;
    }

    /** The age of the oldest unread record; null if there is none or its age is unknown. */
    public @Nullable Long ageMs() {
        return partitions.stream()
                .map(Progress::ageMs)
                .filter(Objects::nonNull)
                .reduce(Long::max)
                .orElse(null);
    }
}
