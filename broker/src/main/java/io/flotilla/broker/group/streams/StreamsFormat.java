package io.flotilla.broker.group.streams;

import static io.flotilla.broker.group.streams.TaskCopy.Role.ACTIVE;
import static io.flotilla.broker.group.streams.TaskCopy.Role.STANDBY;

import io.flotilla.broker.group.membership.GroupFormat;
import io.flotilla.broker.group.membership.Progress;
import io.flotilla.broker.group.membership.RecordKey;
import io.flotilla.broker.group.streams.topology.TaskId;
import io.flotilla.broker.group.streams.topology.Topology;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.StreamsGroupCurrentMemberAssignmentValue;
import io.flotilla.wire.message.StreamsGroupCurrentMemberAssignmentValue.TaskIds;
import io.flotilla.wire.message.StreamsGroupMemberMetadataValue;
import io.flotilla.wire.message.StreamsGroupMetadataValue;
import io.flotilla.wire.message.StreamsGroupTargetAssignmentMemberValue;
import io.flotilla.wire.message.StreamsGroupTopologyValue;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Kafka's records of streams groups in {@code __consumer_offsets}. */
final class StreamsFormat implements GroupFormat<Application, StreamsGroupMemberMetadataValue, TaskCopy> {
    static final int TOPOLOGY = 23;

    private static final Types TYPES = new Types(17, 19, 20, 21, 22, List.of(TOPOLOGY));
    private static final String STANDBYS = "num.standby.replicas";

    /** In the order of Kafka's codes, which start at 1 for these members. */
    private static final List<Progress.Phase> STATES =
            List.of(Progress.Phase.STABLE, Progress.Phase.UNREVOKED, Progress.Phase.UNRELEASED);

    @Override
    public Types types() {
        return TYPES;
    }

    @Override
    public Application initialState() {
        return Application.NONE;
    }

    @Override
    public Message groupValue(int epoch, Application state) {
        return new StreamsGroupMetadataValue(
                epoch,
                state.metadataHash(),
                state.validatedEpoch(),
                List.of(new StreamsGroupMetadataValue.Config(STANDBYS, Integer.toString(state.standbys()))),
                -1,
                -1);
    }

    @Override
    public GroupValue<Application> readGroup(Application before, ByteBuf in, short version) {
        StreamsGroupMetadataValue value = StreamsGroupMetadataValue.read(in, version);
        int standbys =
                Objects.requireNonNullElse(value.lastAssignmentConfigs(), List.<StreamsGroupMetadataValue.Config>of())
                        .stream()
                        .filter(config ->
                                config.key().equals(STANDBYS) && config.value().matches("\\d{1,9}"))
                        .mapToInt(config -> Integer.parseInt(config.value()))
                        .findFirst()
                        .orElse(0);
        return new GroupValue<>(
                value.epoch(),
                new Application(before.topology(), value.metadataHash(), value.validatedTopologyEpoch(), standbys));
    }

    @Override
    public Application replayOther(Application before, RecordKey key, @Nullable ByteBuf in, short version) {
        Topology topology = in == null ? null : new Topology(StreamsGroupTopologyValue.read(in, version));
        return new Application(topology, before.metadataHash(), before.validatedEpoch(), before.standbys());
    }

    @Override
    public List<RecordKey> otherKeys(String groupId, Application state) {
        return state.topology() == null ? List.of() : List.of(new RecordKey(TOPOLOGY, groupId, null));
    }

    @Override
    public Message memberValue(StreamsGroupMemberMetadataValue member) {
        return member;
    }

    @Override
    public StreamsGroupMemberMetadataValue readMember(ByteBuf in, short version) {
        return StreamsGroupMemberMetadataValue.read(in, version);
    }

    @Override
    public Message targetValue(SortedSet<TaskCopy> target) {
        return new StreamsGroupTargetAssignmentMemberValue(
                TaskCopy.list(target, ACTIVE, StreamsGroupTargetAssignmentMemberValue.TaskIds::new),
                TaskCopy.list(target, STANDBY, StreamsGroupTargetAssignmentMemberValue.TaskIds::new),
                List.of());
    }

    @Override
    public SortedSet<TaskCopy> readTarget(ByteBuf in, short version) {
        var value = StreamsGroupTargetAssignmentMemberValue.read(in, version);
        return TaskCopy.parse(
                value.activeTasks(),
                value.standbyTasks(),
                StreamsGroupTargetAssignmentMemberValue.TaskIds::subtopologyId,
                StreamsGroupTargetAssignmentMemberValue.TaskIds::partitions);
    }

    @Override
    public Message progressValue(Progress<TaskCopy> progress) {
        return StreamsGroupCurrentMemberAssignmentValue.builder()
                .memberEpoch(progress.epoch())
                .previousMemberEpoch(progress.previousEpoch())
                .state((byte) (1 + STATES.indexOf(progress.phase())))
                .activeTasks(actives(progress.assigned()))
                .standbyTasks(standbys(progress.assigned()))
                .activeTasksPendingRevocation(actives(progress.revoking()))
                .standbyTasksPendingRevocation(standbys(progress.revoking()))
                .build();
    }

    @Override
    public Progress<TaskCopy> readProgress(ByteBuf in, short version) {
        var value = StreamsGroupCurrentMemberAssignmentValue.read(in, version);
        int epoch = value.memberEpoch();
        return new Progress<>(
                epoch,
                value.previousMemberEpoch(),
                Progress.Phase.of(value.state() - 1),
                held(value.activeTasks(), value.standbyTasks(), epoch),
                held(value.activeTasksPendingRevocation(), value.standbyTasksPendingRevocation(), epoch));
    }

    private static List<TaskIds> actives(SortedMap<TaskCopy, Integer> held) {
        return TaskCopy.list(
                held.keySet(),
                ACTIVE,
                (subtopology, partitions) -> new TaskIds(
                        subtopology,
                        partitions,
                        partitions.stream()
                                .map(partition -> held.get(new TaskCopy(new TaskId(subtopology, partition), ACTIVE)))
                                .toList()));
    }

    /** Standbys commit no offsets, so Kafka stores no epochs for them. */
    private static List<TaskIds> standbys(SortedMap<TaskCopy, Integer> held) {
        return TaskCopy.list(
                held.keySet(), STANDBY, (subtopology, partitions) -> new TaskIds(subtopology, partitions, List.of()));
    }

    private static SortedMap<TaskCopy, Integer> held(List<TaskIds> active, List<TaskIds> standby, int memberEpoch) {
        SortedMap<TaskCopy, Integer> held = new TreeMap<>();
        TaskCopy.parse(active, standby, TaskIds::subtopologyId, TaskIds::partitions)
                .forEach(copy -> held.put(copy, memberEpoch));
        for (TaskIds tasks : active) {
            List<Integer> epochs = Objects.requireNonNullElse(tasks.assignmentEpochs(), List.of());
            for (int i = 0; i < Math.min(epochs.size(), tasks.partitions().size()); i++) {
                TaskId task =
                        new TaskId(tasks.subtopologyId(), tasks.partitions().get(i));
                held.put(new TaskCopy(task, ACTIVE), epochs.get(i));
            }
        }
        return held;
    }
}
