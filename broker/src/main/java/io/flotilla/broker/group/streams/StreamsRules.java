package io.flotilla.broker.group.streams;

import static io.flotilla.broker.group.streams.TaskCopy.Role.ACTIVE;
import static io.flotilla.broker.group.streams.TaskCopy.Role.STANDBY;

import io.flotilla.broker.config.GroupConfig;
import io.flotilla.broker.group.membership.GroupLimits;
import io.flotilla.broker.group.membership.GroupRules;
import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.group.membership.TopicPartitions;
import io.flotilla.broker.group.streams.topology.Layout;
import io.flotilla.broker.group.streams.topology.StickyAssignor;
import io.flotilla.broker.group.streams.topology.Topology;
import io.flotilla.broker.metadata.GroupConfigs;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.wire.message.StreamsGroupMemberMetadataValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The decisions in which streams groups differ from other types. */
final class StreamsRules implements GroupRules<Application, StreamsGroupMemberMetadataValue, TaskCopy> {
    private final GroupConfigs configs;
    private final int maxSize;
    private final GroupNotes notes;
    private final Counter rebalances;

    StreamsRules(GroupConfigs configs, int maxSize, GroupNotes notes, Counter rebalances) {
        this.configs = configs;
        this.maxSize = maxSize;
        this.notes = notes;
        this.rebalances = rebalances;
    }

    @Override
    public GroupLimits limits(String groupId, MetadataImage image) {
        GroupConfig config = configs.of(image, groupId);
        GroupConfig.Timing timing = config.streams();
        return new GroupLimits(
                timing.sessionTimeoutMs(),
                timing.heartbeatIntervalMs(),
                maxSize,
                timing.assignmentIntervalMs(),
                config.streamsInitialDelayMs());
    }

    @Override
    public Application refresh(
            Roster<Application, StreamsGroupMemberMetadataValue, TaskCopy> group, MetadataImage image) {
        Application before = group.state();
        Topology topology = before.topology();
        if (topology == null) {
            return before;
        }
        long hash = TopicPartitions.hash(topology.topics(), image);
        boolean ready =
                (hash == before.metadataHash() && before.isReady()) || before.layout(image) instanceof Layout.Ready;
        return new Application(
                topology,
                hash,
                ready ? topology.epoch() : Application.NOT_VALIDATED,
                configs.of(image, group.id()).streamsStandbyReplicas());
    }

    /** The assignor looks only at the process id, and that never changes. */
    @Override
    public boolean affectsAssignment(StreamsGroupMemberMetadataValue before, StreamsGroupMemberMetadataValue after) {
        return false;
    }

    @Override
    public Map<String, SortedSet<TaskCopy>> assign(
            Roster<Application, StreamsGroupMemberMetadataValue, TaskCopy> group, MetadataImage image) {
        List<StickyAssignor.Member> members = new ArrayList<>();
        group.members().forEach((id, member) -> {
            SortedSet<TaskCopy> target = group.target(id);
            var previous =
                    new StickyAssignor.Assignment(TaskCopy.tasks(target, ACTIVE), TaskCopy.tasks(target, STANDBY));
            members.add(new StickyAssignor.Member(id, member.processId(), previous));
        });
        Map<String, SortedSet<TaskCopy>> targets = new TreeMap<>();
        StickyAssignor.assign(
                        tasks(group.state(), image),
                        group.state().standbys(),
                        members,
                        notes.leftState(group.id()).byProcess())
                .forEach((id, assignment) -> targets.put(id, copies(assignment)));
        rebalances.increment();
        return targets;
    }

    @Override
    public int assignmentSize(
            Roster<Application, StreamsGroupMemberMetadataValue, TaskCopy> group, MetadataImage image) {
        int copies = 1 + Math.min(group.state().standbys(), group.members().size());
        return tasks(group.state(), image).stream()
                .mapToInt(tasks -> tasks.count() * (tasks.stateful() ? copies : 1))
                .sum();
    }

    /** A task is active in one member at a time, and a process has one directory for a task's state, whatever the role. */
    @Override
    public boolean isBlocked(
            Roster<Application, StreamsGroupMemberMetadataValue, TaskCopy> group, String memberId, TaskCopy copy) {
        List<String> actives = group.otherHolders(memberId, new TaskCopy(copy.task(), ACTIVE));
        if (copy.role() == ACTIVE && !actives.isEmpty()) {
            return true;
        }
        String process = group.requireMember(memberId).processId();
        return Stream.concat(
                        actives.stream(), group.otherHolders(memberId, new TaskCopy(copy.task(), STANDBY)).stream())
                .anyMatch(holder -> group.requireMember(holder).processId().equals(process));
    }

    @Override
    public int rebalanceTimeoutMs(StreamsGroupMemberMetadataValue member) {
        return member.rebalanceTimeoutMs();
    }

    private static List<Layout.Tasks> tasks(Application application, MetadataImage image) {
        return application.layout(image) instanceof Layout.Ready ready ? ready.subtopologies() : List.of();
    }

    private static SortedSet<TaskCopy> copies(StickyAssignor.Assignment assignment) {
        SortedSet<TaskCopy> copies = new TreeSet<>();
        assignment.active().forEach(task -> copies.add(new TaskCopy(task, ACTIVE)));
        assignment.standby().forEach(task -> copies.add(new TaskCopy(task, STANDBY)));
        return copies;
    }
}
