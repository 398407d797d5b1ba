package io.flotilla.broker.group;

import io.flotilla.broker.config.PauseSetting;
import io.flotilla.broker.group.classic.ClassicPause;
import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.LiveSeek;
import io.flotilla.broker.group.offsets.OffsetTable;
import io.flotilla.broker.group.offsets.PendingOffsets;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.wire.message.DescribeGroupPauseResponse;
import io.flotilla.wire.message.FirstOffsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How far the groups of one machine have followed their {@link PauseSetting}. Members learn of a pause through their heartbeats.
 *
 * <p>Many applications commit the positions that they remember, whether or not they hold the partitions. An error would make them rejoin
 * or fail, so a commit that brings nothing new, or that a {@link LiveSeek} supersedes, succeeds without effect.
 */
@NullMarked
final class Pauses {
    private final Map<String, Group> groups;
    private final GroupContext context;
    private final PendingOffsets pending;

    Pauses(Map<String, Group> groups, GroupContext context, PendingOffsets pending) {
        this.groups = groups;
        this.context = context;
        this.pending = pending;
    }

    boolean isRequested(String groupId) {
        return context.isPaused(groupId);
    }

    /** Returns whether the group is paused, and neither a member nor an open transaction can still move its offsets. */
    boolean isComplete(String groupId) {
        return isRequested(groupId)
                && obstacle(groupId).isEmpty()
                && busyMembers(groupId).isEmpty()
                && pending.keys(groupId).isEmpty();
    }

    DescribeGroupPauseResponse describe(String groupId, StartRequests starts) {
        PauseSetting setting = PauseSetting.of(context.metadata().get().groupConfigs(groupId));
        long now = context.clock().millis();
        return DescribeGroupPauseResponse.builder()
                .nowMs(now)
                .paused(setting.appliesAt(now))
                .indefinite(setting.indefinite())
                .obstacle(obstacle(groupId))
                .busyMembers(busyMembers(groupId))
                .pendingOffsets(!pending.keys(groupId).isEmpty())
                .withoutPosition(
                        obstacle(groupId).isEmpty()
                                ? starts.assignedWithoutPosition(groupId).orElse("")
                                : "")
                .build();
    }

    /** Returns whether the commit comes from a member whose partitions a pause has taken. */
    boolean isIdle(CommitCommand command) {
        GroupType type = context.ids().typeOf(command.groupId());
        if (type != null) {
            return type.commitsInPause(command);
        }
        Group group = groups.get(command.groupId());
        return group != null && ClassicPause.hasRevoked(group, command.member().memberId());
    }

    /** Returns whether the commit only asks for {@link FirstOffsets}. */
    static boolean setsFirstOffsets(CommitCommand command) {
        return command.generation() < 0
                && FirstOffsets.MEMBER_ID.equals(command.member().memberId());
    }

    /** Returns whether the group has an offset in a partition, or an open transaction has one for it. */
    boolean hasOffset(String groupId, OffsetTable table, TopicPartition partition) {
        return table.get(partition) != null || pending.contains(groupId, partition.topic(), partition.partition());
    }

    /** Returns whether an idle member's commit only repeats stored or superseded offsets. */
    boolean repeats(OffsetTable table, CommitCommand command) {
        return command.offsets().stream().allMatch(each -> isSuperseded(table, each) || isStored(table, each));
    }

    /** Tells a group's live seeks whether a member's commit shows work in other partitions. */
    void noteProgress(OffsetTable table, CommitCommand command) {
        if (!table.seeks().isEmpty() && command.offsets().stream().anyMatch(each -> isNew(table, each))) {
            table.seeks().forEach(seek -> seek.markBusy(context.clock().millis()));
        }
    }

    /** Returns whether a member's commit of an offset must have no effect. */
    boolean ignores(
            String groupId,
            OffsetTable table,
            CommitCommand.OffsetToCommit commit,
            boolean idle,
            boolean transactional) {
        LiveSeek seek = seek(table, commit.partition());
        if (seek == null) {
            return idle && isStored(table, commit);
        }
        // Only in a later pause can an idle member have read since the seek.
        if (idle && !(seek.isFetched() && isRequested(groupId))) {
            seek.addOldPosition(commit.offset());
        } else if (!seek.supersedes(commit.offset())) {
            // A transaction's output would commit without its offsets, so doubt does not suffice there.
            return idle
                    ? isStored(table, commit)
                    : !transactional
                            && seek.mayRepeat(commit.offset(), context.clock().millis());
        }
        seek.markRepeated();
        return true;
    }

    /** Returns the {@link LiveSeek#replaced} to store with a live seek. */
    long replacedBy(OffsetTable table, CommitCommand.OffsetToCommit commit) {
        LiveSeek earlier = seek(table, commit.partition());
        if (earlier != null) {
            return earlier.replaced();
        }
        CommittedOffset before = table.get(commit.partition());
        return Math.max(0, before == null ? commit.offset() : before.offset());
    }

    /** Notes that somebody has fetched these offsets. It was no member if none has an assignment. */
    void fetched(Group group, List<TopicPartition> partitions) {
        if (!group.offsets.seeks().isEmpty() && isAssigned(group)) {
            partitions.stream()
                    .map(partition -> seek(group.offsets, partition))
                    .filter(Objects::nonNull)
                    .forEach(seek -> seek.markFetched(context.clock().millis()));
        }
    }

    /** Members with an assignment may have fetched their offsets from the previous coordinator. */
    void loaded() {
        groups.values().stream()
                .filter(group -> !group.offsets.seeks().isEmpty() && isAssigned(group))
                .forEach(group -> group.offsets
                        .seeks()
                        .forEach(seek -> seek.markFetched(context.clock().millis())));
    }

    private boolean isAssigned(Group group) {
        GroupType type = context.ids().typeOf(group.id);
        return type == null
                ? ClassicPause.isAssigned(group)
                : !type.canPause() || !type.busyMembers(group.id).isEmpty();
    }

    private static boolean isSuperseded(OffsetTable table, CommitCommand.OffsetToCommit commit) {
        LiveSeek seek = seek(table, commit.partition());
        return seek != null && seek.supersedes(commit.offset());
    }

    private static boolean isNew(OffsetTable table, CommitCommand.OffsetToCommit commit) {
        LiveSeek seek = seek(table, commit.partition());
        return !isStored(table, commit) && (seek == null || !seek.isOldPosition(commit.offset()));
    }

    private static boolean isStored(OffsetTable table, CommitCommand.OffsetToCommit commit) {
        CommittedOffset stored = table.get(commit.partition());
        return stored != null && stored.offset() == commit.offset();
    }

    private static @Nullable LiveSeek seek(OffsetTable table, TopicPartition partition) {
        LiveSeek seek = table.seek(partition.topic(), partition.partition());
        return seek != null && table.get(partition) != null ? seek : null;
    }

    private List<String> busyMembers(String groupId) {
        GroupType type = context.ids().typeOf(groupId);
        if (type != null) {
            return type.busyMembers(groupId);
        }
        Group group = groups.get(groupId);
        return group == null ? List.of() : ClassicPause.busyMembers(group);
    }

    private String obstacle(String groupId) {
        GroupType type = context.ids().typeOf(groupId);
        Group group = groups.get(groupId);
        if (type == null && (group == null || group.protocolType == null)) {
            return "no member has joined it, and a pause does not reach consumers that assign their own partitions, such as Flink's";
        }
        boolean possible = type != null ? type.canPause() : group != null && ClassicPause.isPossible(group);
        return possible
                ? ""
                : "its members are not plain consumers, and Kafka Streams and Connect's workers need their own assignments";
    }
}
