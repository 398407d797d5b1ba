package io.flotilla.broker.group.streams;

import static io.flotilla.broker.group.streams.TaskCopy.Role.ACTIVE;
import static io.flotilla.broker.group.streams.TaskCopy.Role.STANDBY;
import static io.flotilla.broker.group.streams.TaskCopy.Role.WARMUP;

import io.flotilla.broker.config.GroupConfig;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.group.history.Trigger;
import io.flotilla.broker.group.membership.GroupLimits;
import io.flotilla.broker.group.membership.GroupRules;
import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.group.membership.TopicPartitions;
import io.flotilla.broker.group.streams.topology.Assignment;
import io.flotilla.broker.group.streams.topology.Layout;
import io.flotilla.broker.group.streams.topology.Member;
import io.flotilla.broker.group.streams.topology.StickyAssignor;
import io.flotilla.broker.group.streams.topology.TaskId;
import io.flotilla.broker.group.streams.topology.Topology;
import io.flotilla.broker.metadata.GroupConfigs;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.wire.message.StreamsGroupMemberMetadataValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
    private final Clock clock;

    StreamsRules(GroupConfigs configs, int maxSize, GroupNotes notes, Counter rebalances, Clock clock) {
        this.clock = clock;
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
        GroupConfig.TaskPlacement config = configs.of(image, group.id()).tasks();
        return before.withInputs(
                hash, ready ? topology.epoch() : Application.NOT_VALIDATED, config.standbys(), config.rackTags());
    }

    /** The assignor also looks at the process id, but that never changes. */
    @Override
    public Trigger.Client client(StreamsGroupMemberMetadataValue member) {
        return new Trigger.Client(member.clientId(), member.clientHost());
    }

    @Override
    public boolean affectsAssignment(StreamsGroupMemberMetadataValue before, StreamsGroupMemberMetadataValue after) {
        return before.topologyEpoch() != after.topologyEpoch()
                || !Set.copyOf(before.clientTags()).equals(Set.copyOf(after.clientTags()));
    }

    @Override
    public Map<String, SortedSet<TaskCopy>> assign(
            Roster<Application, StreamsGroupMemberMetadataValue, TaskCopy> group, MetadataImage image) {
        GroupConfig.TaskPlacement config = configs.of(image, group.id()).tasks();
        GroupNotes.Note note = notes.peek(group.id());
        List<Member> members = new ArrayList<>();
        Map<String, Set<TaskId>> storedState = new HashMap<>();
        note.leftState.byProcess().forEach((process, tasks) -> storedState.put(process, new HashSet<>(tasks)));
        group.members().forEach((id, member) -> {
            SortedSet<TaskCopy> target = group.target(id);
            var previous = new Assignment(
                    TaskCopy.tasks(target, ACTIVE), TaskCopy.tasks(target, STANDBY), TaskCopy.tasks(target, WARMUP));
            List<String> racks = group.state().rackTags().stream()
                    .map(key -> tag(member, key).orElse(""))
                    .toList();
            members.add(new Member(id, member.processId(), racks, previous));
            storedState
                    .computeIfAbsent(member.processId(), process -> new HashSet<>())
                    .addAll(note.lags.report(id).offsets().keySet());
        });
        Map<String, SortedSet<TaskCopy>> targets = new TreeMap<>();
        StickyAssignor.assign(
                        tasks(group.state(), image),
                        new StickyAssignor.Copies(group.state().standbys(), config.warmups()),
                        members,
                        storedState,
                        note.lags.table(clock.millis(), config.acceptableLag()))
                .forEach((id, assignment) -> targets.put(id, copies(assignment)));
        rebalances.increment();
        return targets;
    }

    /** Returns a member's value of a client tag. */
    static Optional<String> tag(StreamsGroupMemberMetadataValue member, String key) {
        return member.clientTags().stream()
                .filter(tag -> tag.key().equals(key))
                .map(StreamsGroupMemberMetadataValue.KeyValue::value)
                .findFirst();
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
        if (copy.role() == ACTIVE && !group.otherHolders(memberId, copy).isEmpty()) {
            return true;
        }
        String process = group.requireMember(memberId).processId();
        return Stream.of(TaskCopy.Role.values())
                .flatMap(role -> group.otherHolders(memberId, copy.as(role)).stream())
                .anyMatch(holder -> group.requireMember(holder).processId().equals(process));
    }

    /** A client that closed a standby or warm-up before its promotion would lose the state that it holds in memory. */
    @Override
    public Optional<TaskCopy> replacement(TaskCopy held, Set<TaskCopy> target) {
        return held.successor(target::contains);
    }

    @Override
    public int rebalanceTimeoutMs(StreamsGroupMemberMetadataValue member) {
        return member.rebalanceTimeoutMs();
    }

    private static List<Layout.Tasks> tasks(Application application, MetadataImage image) {
        return application.layout(image) instanceof Layout.Ready ready ? ready.subtopologies() : List.of();
    }

    private static SortedSet<TaskCopy> copies(Assignment assignment) {
        SortedSet<TaskCopy> copies = new TreeSet<>();
        assignment.active().forEach(task -> copies.add(new TaskCopy(task, ACTIVE)));
        assignment.standby().forEach(task -> copies.add(new TaskCopy(task, STANDBY)));
        assignment.warmup().forEach(task -> copies.add(new TaskCopy(task, WARMUP)));
        return copies;
    }
}
