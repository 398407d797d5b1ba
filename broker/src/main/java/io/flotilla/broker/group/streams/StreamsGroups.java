package io.flotilla.broker.group.streams;

import static io.flotilla.broker.group.streams.TaskCopy.Role.ACTIVE;
import static io.flotilla.broker.group.streams.TaskCopy.Role.STANDBY;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.CommitCommand;
import io.flotilla.broker.group.GroupContext;
import io.flotilla.broker.group.membership.Change;
import io.flotilla.broker.group.membership.Heartbeat;
import io.flotilla.broker.group.membership.MemberGroups;
import io.flotilla.broker.group.membership.Progress;
import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.group.membership.Standing;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.group.streams.topology.Layout;
import io.flotilla.broker.group.streams.topology.Status;
import io.flotilla.broker.group.streams.topology.TaskId;
import io.flotilla.broker.group.streams.topology.Topology;
import io.flotilla.broker.group.streams.topology.TopologyRules;
import io.flotilla.broker.metadata.GroupConfigs;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.StreamsGroupDescribeResponse;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatResponse;
import io.flotilla.wire.message.StreamsGroupHeartbeatResponse.TaskIds;
import io.flotilla.wire.message.StreamsGroupMemberMetadataValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The streams groups of one partition of {@code __consumer_offsets}. Refusals are {@link CoordinatorException}s and change nothing. Runs
 * on the partition's loop.
 */
public final class StreamsGroups extends MemberGroups<Application, StreamsGroupMemberMetadataValue, TaskCopy> {
    private final Supplier<MetadataImage> metadata;
    private final GroupConfigs configs;
    private final GroupNotes notes;

    /**
     * The sender of a heartbeat.
     *
     * @param mayDescribe whether it may describe a topic
     */
    public record Caller(String clientId, String clientHost, Predicate<String> mayDescribe) {}

    /** A group may have {@code maxSize} members; {@code rebalances} counts the computed assignments. */
    public StreamsGroups(GroupContext context, GroupConfigs configs, int maxSize, Counter rebalances) {
        this(context, configs, maxSize, rebalances, new GroupNotes());
    }

    private StreamsGroups(
            GroupContext context, GroupConfigs configs, int maxSize, Counter rebalances, GroupNotes notes) {
        super(context, new StreamsFormat(), new StreamsRules(configs, maxSize, notes, rebalances));
        this.metadata = context.metadata();
        this.configs = configs;
        this.notes = notes;
    }

    /** Lets a member join, stay or leave. */
    public Outcome<HeartbeatResult> heartbeat(StreamsGroupHeartbeatRequest request, Caller caller) {
        HeartbeatRequests.check(request);
        notes.prune(groupIds());
        if (request.memberEpoch() == HeartbeatRequests.LEAVE) {
            return leave(request);
        }
        Heartbeat<TaskCopy> heartbeat = HeartbeatRequests.heartbeat(request);
        var change = open(request.groupId(), heartbeat.joins());
        Topology topology = topology(change, request, caller);
        var member = HeartbeatRequests.member(
                request, caller, change.group().members().get(request.memberId()));
        Standing<TaskCopy> standing = heartbeat(change, heartbeat, member);

        GroupNotes.Note note = notes.of(request.groupId());
        if (heartbeat.joins()) {
            note.leftState = note.leftState.joined(member.processId());
        }
        noteShutdown(request);
        StreamsGroupHeartbeatResponse.Builder response = response(request, heartbeat, standing);
        Endpoints endpoints = endpoints(change.group(), topology);
        response.endpointInformationEpoch(endpoints.epoch());
        if (heartbeat.joins() || request.endpointInformationEpoch() != endpoints.epoch()) {
            response.partitionsByUserEndpoint(endpoints.list());
        }
        return change.finish(withStatuses(response, change.group(), member.topologyEpoch() < topology.epoch()));
    }

    /**
     * Describes a group.
     *
     * @throws CoordinatorException GROUP_ID_NOT_FOUND, or TOPIC_AUTHORIZATION_FAILED if the description would name a hidden topic
     */
    public Outcome<StreamsGroupDescribeResponse.Group.Builder> describe(String groupId, Predicate<String> mayDescribe) {
        var group = group(groupId);
        Optional.ofNullable(group.state().topology()).ifPresent(topology -> authorize(topology, mayDescribe));
        return Outcome.read(Descriptions.of(group, metadata.get()).groupState(state(groupId)));
    }

    private Outcome<HeartbeatResult> leave(StreamsGroupHeartbeatRequest request) {
        var change = open(request.groupId(), false);
        remove(change, List.of(request.memberId()), "left");
        if (!change.group().members().isEmpty()) {
            noteShutdown(request);
        }
        var response = StreamsGroupHeartbeatResponse.builder()
                .memberId(request.memberId())
                .memberEpoch(request.memberEpoch());
        return change.finish(new HeartbeatResult(response, List.of(), List.of()));
    }

    private void noteShutdown(StreamsGroupHeartbeatRequest request) {
        GroupNotes.Note note = notes.of(request.groupId());
        if (request.shutdownApplication() && note.shutdownRequester == null) {
            note.shutdownRequester = request.memberId();
        }
    }

    /** Returns the group's topology. The first member brings it, and later ones must have the same or one of an older epoch. */
    private static Topology topology(
            Change<Application, ?, ?> change, StreamsGroupHeartbeatRequest request, Caller caller) {
        Topology stored = change.group().state().topology();
        StreamsGroupHeartbeatRequest.Topology offered = request.topology();
        if (offered == null) {
            if (stored == null) {
                throw new CoordinatorException(ErrorCode.UNKNOWN_MEMBER_ID, "The group has no topology; join again.");
            }
            return stored;
        }
        Topology sent = Topology.of(offered);
        TopologyRules.problem(sent).ifPresent(problem -> {
            throw new CoordinatorException(ErrorCode.STREAMS_INVALID_TOPOLOGY, problem);
        });
        authorize(sent, caller.mayDescribe());
        if (stored == null) {
            change.put(StreamsFormat.TOPOLOGY, null, sent.stored());
            return sent;
        }
        if (sent.epoch() < stored.epoch()) {
            // Statuses and endpoints name the group's topics, not the member's.
            authorize(stored, caller.mayDescribe());
        } else if (!sent.stored().equals(stored.stored())) {
            throw new CoordinatorException(
                    ErrorCode.INVALID_REQUEST,
                    "The topology differs from the group's, and a streams group cannot change its topology."
                            + " Delete the group, or use another application.id.");
        }
        return stored;
    }

    private static void authorize(Topology topology, Predicate<String> mayDescribe) {
        if (!topology.topics().stream().allMatch(mayDescribe)) {
            throw new CoordinatorException(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED, "The topology has topics that the client may not describe.");
        }
    }

    private static StreamsGroupHeartbeatResponse.Builder response(
            StreamsGroupHeartbeatRequest request, Heartbeat<TaskCopy> heartbeat, Standing<TaskCopy> standing) {
        Progress<TaskCopy> progress = standing.progress();
        var response = StreamsGroupHeartbeatResponse.builder()
                .memberId(request.memberId())
                .memberEpoch(progress.epoch())
                .heartbeatIntervalMs(standing.heartbeatIntervalMs());
        Set<TaskCopy> assigned = progress.assigned().keySet();
        // A member that missed a response reports its tasks again, and they show what it missed.
        if (standing.assignmentChanged() || (heartbeat.owned() != null && !assigned.equals(heartbeat.owned()))) {
            response.activeTasks(TaskCopy.list(assigned, ACTIVE, TaskIds::new))
                    .standbyTasks(TaskCopy.list(assigned, STANDBY, TaskIds::new))
                    .warmupTasks(List.of());
        }
        return response;
    }

    @SuppressWarnings("ReferenceEquality") // A roster is immutable, and each change replaces it.
    private Endpoints endpoints(
            Roster<Application, StreamsGroupMemberMetadataValue, TaskCopy> group, Topology topology) {
        GroupNotes.Note note = notes.of(group.id());
        if (note.endpoints == null || note.endpoints.source() != group) {
            note.endpoints = Endpoints.of(group, topology, metadata.get());
        }
        return note.endpoints;
    }

    private HeartbeatResult withStatuses(
            StreamsGroupHeartbeatResponse.Builder response, Roster<Application, ?, ?> group, boolean staleTopology) {
        List<Status> statuses = new ArrayList<>();
        List<CreateTopicsRequest.Topic> toCreate = List.of();
        if (staleTopology) {
            statuses.add(new Status(Status.Code.STALE_TOPOLOGY, "The member's topology is older than the group's."));
        }
        if (group.epoch() > group.targetEpoch()) {
            statuses.add(new Status(Status.Code.ASSIGNMENT_DELAYED, "The next assignment waits for more changes."));
        }
        MetadataImage image = metadata.get();
        if (!group.state().isReady() && group.state().layout(image) instanceof Layout.Blocked blocked) {
            statuses.add(blocked.status());
            toCreate = blocked.toCreate();
            if (toCreate.isEmpty()) {
                // The client gives missing source topics two intervals to appear, so it gets no shortened one.
                response.heartbeatIntervalMs(
                        configs.of(image, group.id()).streams().heartbeatIntervalMs());
            }
        }
        String requester = notes.of(group.id()).shutdownRequester;
        if (requester != null) {
            statuses.add(new Status(
                    Status.Code.SHUTDOWN_APPLICATION,
                    "Member " + requester + " met a fatal error and asked the whole application to shut down."));
        }
        return new HeartbeatResult(response, statuses, toCreate);
    }

    @Override
    protected void membersRemoved(Change<Application, StreamsGroupMemberMetadataValue, TaskCopy> change) {
        var before = group(change.group().id());
        GroupNotes.Note note = notes.of(before.id());
        before.members().forEach((id, member) -> {
            if (!change.group().members().containsKey(id)) {
                List<TaskId> tasks = before.progress(id).assigned().keySet().stream()
                        .map(TaskCopy::task)
                        .toList();
                note.leftState = note.leftState.departed(member.processId(), tasks);
            }
        });
        if (change.group().members().isEmpty()) {
            note.shutdownRequester = null;
        }
        super.membersRemoved(change);
    }

    @Override
    public String name() {
        return "streams";
    }

    @Override
    public String state(String groupId) {
        var group = group(groupId);
        return group.members().isEmpty() || group.state().isReady() ? group.phase() : "NotReady";
    }

    @Override
    public boolean commitsOffsets() {
        return true;
    }

    @Override
    public Set<String> subscribedTopics(String groupId) {
        Topology topology = group(groupId).state().topology();
        return topology == null || !hasMembers(groupId) ? Set.of() : topology.inputs();
    }

    /** A commit may come from an earlier epoch, as long as the member has had each task since then. */
    @Override
    public ErrorCode checkCommit(CommitCommand command, boolean transactional) {
        var group = group(command.groupId());
        String memberId = command.member().memberId();
        if (!group.members().containsKey(memberId)) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        if (!transactional && !command.groupMustExist()) {
            // Such versions of the request carry a generation, not a member epoch.
            return ErrorCode.UNSUPPORTED_VERSION;
        }
        Progress<TaskCopy> progress = group.progress(memberId);
        int epoch = command.generation();
        boolean accepted = epoch == progress.epoch()
                || (epoch < progress.epoch()
                        && command.offsets().stream().allMatch(offset -> reader(group.state(), offset.partition())
                                .filter(task -> progress.holdsSince(task, epoch))
                                .isPresent()));
        return accepted ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH;
    }

    @Override
    public ErrorCode checkFetch(String groupId, String memberId, int memberEpoch) {
        var group = group(groupId);
        if (!group.members().containsKey(memberId)) {
            return ErrorCode.UNKNOWN_MEMBER_ID;
        }
        return group.progress(memberId).epoch() == memberEpoch ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH;
    }

    private static Optional<TaskCopy> reader(Application application, TopicPartition partition) {
        return Optional.ofNullable(application.topology())
                .flatMap(topology -> topology.readerOf(partition.topic()))
                .map(subtopology -> new TaskCopy(new TaskId(subtopology, partition.partition()), ACTIVE));
    }
}
