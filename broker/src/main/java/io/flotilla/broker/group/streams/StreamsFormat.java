package io.flotilla.broker.group.streams;

import static io.flotilla.broker.group.streams.TaskCopy.Role.ACTIVE;
import static io.flotilla.broker.group.streams.TaskCopy.Role.STANDBY;
import static io.flotilla.broker.group.streams.TaskCopy.Role.WARMUP;

import io.flotilla.broker.group.membership.GroupFormat;
import io.flotilla.broker.group.membership.Progress;
import io.flotilla.broker.group.membership.RecordKey;
import io.flotilla.broker.group.membership.Trait;
import io.flotilla.broker.group.streams.topology.TaskId;
import io.flotilla.broker.group.streams.topology.Topology;
import io.flotilla.broker.memory.HeapSize;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.StreamsGroupCurrentMemberAssignmentValue;
import io.flotilla.wire.message.StreamsGroupCurrentMemberAssignmentValue.TaskIds;
import io.flotilla.wire.message.StreamsGroupMemberMetadataValue;
import io.flotilla.wire.message.StreamsGroupMetadataValue;
import io.flotilla.wire.message.StreamsGroupMetadataValue.Config;
import io.flotilla.wire.message.StreamsGroupTargetAssignmentMemberValue;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.flotilla.wire.message.StreamsGroupTopologyValue;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Kafka's records of streams groups in {@code __consumer_offsets}. */
final class StreamsFormat implements GroupFormat<Application, StreamsGroupMemberMetadataValue, TaskCopy> {
    static final int TOPOLOGY = 23;

    /** Flotilla's own type. Kafka leaves descriptions to a plug-in. */
    static final int DESCRIPTION = 10_000;

    private static final Types TYPES = new Types(17, 19, 20, 21, 22, List.of(TOPOLOGY, DESCRIPTION));
    private static final String STANDBYS = "num.standby.replicas";
    private static final String RACK_TAGS = "rack.aware.assignment.tags";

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
    public long stateBytes(Application state) {
        return state.heapBytes();
    }

    @Override
    public Collection<String> names(StreamsGroupMemberMetadataValue member, Trait trait) {
        return trait == Trait.ENDPOINT && member.userEndpoint() != null ? List.of(Trait.ANY) : List.of();
    }

    @Override
    public @Nullable String instanceId(StreamsGroupMemberMetadataValue member) {
        return member.instanceId();
    }

    @Override
    public long memberBytes(StreamsGroupMemberMetadataValue member) {
        return HeapSize.ofObject(
                        member.instanceId(),
                        member.rackId(),
                        member.clientId(),
                        member.clientHost(),
                        member.processId())
                + (member.userEndpoint() == null
                        ? 0
                        : HeapSize.ofObject(member.userEndpoint().host()))
                + HeapSize.of(member.clientTags(), tag -> HeapSize.ofObject(tag.key(), tag.value()));
    }

    @Override
    public long assignedBytes(TaskCopy copy) {
        return HeapSize.SMALL_OBJECT + HeapSize.ofObject(copy.task().subtopology());
    }

    @Override
    public Message groupValue(int epoch, Application state) {
        List<Config> configs = new ArrayList<>();
        configs.add(new Config(STANDBYS, Integer.toString(state.standbys())));
        if (!state.rackTags().isEmpty()) {
            configs.add(new Config(RACK_TAGS, String.join(",", state.rackTags())));
        }
        return StreamsGroupMetadataValue.builder()
                .epoch(epoch)
                .metadataHash(state.metadataHash())
                .validatedTopologyEpoch(state.validatedEpoch())
                .lastAssignmentConfigs(configs)
                .build();
    }

    @Override
    public GroupValue<Application> readGroup(Application before, ByteBuf in, short version) {
        StreamsGroupMetadataValue value = StreamsGroupMetadataValue.read(in, version);
        int standbys = 0;
        List<String> rackTags = List.of();
        for (Config config : Objects.requireNonNullElse(value.lastAssignmentConfigs(), List.<Config>of())) {
            if (config.key().equals(STANDBYS) && config.value().matches("\\d{1,9}")) {
                standbys = Integer.parseInt(config.value());
            } else if (config.key().equals(RACK_TAGS)) {
                rackTags = List.of(config.value().split(",", -1));
            }
        }
        return new GroupValue<>(
                value.epoch(),
                before.withInputs(value.metadataHash(), value.validatedTopologyEpoch(), standbys, rackTags));
    }

    @Override
    public Application replayOther(Application before, RecordKey key, @Nullable ByteBuf in, short version) {
        return key.type() == TOPOLOGY
                ? before.withTopology(in == null ? null : new Topology(StreamsGroupTopologyValue.read(in, version)))
                : before.withDescription(
                        in == null ? null : StreamsGroupTopologyDescriptionUpdateRequest.read(in, version));
    }

    /** The description comes first, so that a deletion that is cut short cannot leave it to another topology. */
    @Override
    public List<RecordKey> otherKeys(String groupId, Application state) {
        List<RecordKey> keys = new ArrayList<>();
        if (state.description() != null) {
            keys.add(new RecordKey(DESCRIPTION, groupId, null));
        }
        if (state.topology() != null) {
            keys.add(new RecordKey(TOPOLOGY, groupId, null));
        }
        return keys;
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
                TaskCopy.list(target, WARMUP, StreamsGroupTargetAssignmentMemberValue.TaskIds::new));
    }

    @Override
    public SortedSet<TaskCopy> readTarget(ByteBuf in, short version) {
        var value = StreamsGroupTargetAssignmentMemberValue.read(in, version);
        return TaskCopy.parse(
                value.activeTasks(),
                value.standbyTasks(),
                value.warmupTasks(),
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
                .standbyTasks(passives(progress.assigned(), STANDBY))
                .warmupTasks(passives(progress.assigned(), WARMUP))
                .activeTasksPendingRevocation(actives(progress.revoking()))
                .standbyTasksPendingRevocation(passives(progress.revoking(), STANDBY))
                .warmupTasksPendingRevocation(passives(progress.revoking(), WARMUP))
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
                held(value.activeTasks(), value.standbyTasks(), value.warmupTasks(), epoch),
                held(
                        value.activeTasksPendingRevocation(),
                        value.standbyTasksPendingRevocation(),
                        value.warmupTasksPendingRevocation(),
                        epoch));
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

    /** Only active tasks commit offsets, so Kafka stores no epochs for the others. */
    private static List<TaskIds> passives(SortedMap<TaskCopy, Integer> held, TaskCopy.Role role) {
        return TaskCopy.list(
                held.keySet(), role, (subtopology, partitions) -> new TaskIds(subtopology, partitions, List.of()));
    }

    private static SortedMap<TaskCopy, Integer> held(
            List<TaskIds> active, List<TaskIds> standby, List<TaskIds> warmup, int memberEpoch) {
        SortedMap<TaskCopy, Integer> held = new TreeMap<>();
        TaskCopy.parse(active, standby, warmup, TaskIds::subtopologyId, TaskIds::partitions)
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
