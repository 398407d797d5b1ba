package io.flotilla.broker.group;

import io.flotilla.broker.config.PauseSetting;
import io.flotilla.broker.group.classic.ClassicPause;
import io.flotilla.broker.group.classic.Group;
import io.flotilla.broker.group.offsets.PendingOffsets;
import io.flotilla.wire.message.DescribeGroupPauseResponse;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** How far the groups of one machine have followed their {@link PauseSetting}. Members learn of a pause through their heartbeats. */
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

    DescribeGroupPauseResponse describe(String groupId) {
        PauseSetting setting = PauseSetting.of(context.metadata().get().groupConfigs(groupId));
        long now = context.clock().millis();
        return DescribeGroupPauseResponse.builder()
                .nowMs(now)
                .paused(setting.appliesAt(now))
                .indefinite(setting.indefinite())
                .obstacle(obstacle(groupId))
                .busyMembers(busyMembers(groupId))
                .pendingOffsets(!pending.keys(groupId).isEmpty())
                .build();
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
