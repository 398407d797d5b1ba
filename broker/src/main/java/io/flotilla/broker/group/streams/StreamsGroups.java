package io.flotilla.broker.group.streams;

import static io.flotilla.broker.group.streams.TaskCopy.Role.ACTIVE;
import static io.flotilla.broker.group.streams.TaskCopy.Role.STANDBY;
import static io.flotilla.broker.group.streams.TaskCopy.Role.WARMUP;

import io.flotilla.broker.config.GroupConfig;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.group.CommitCommand;
import io.flotilla.broker.group.GroupContext;
import io.flotilla.broker.group.membership.Change;
import io.flotilla.broker.group.membership.Heartbeat;
import io.flotilla.broker.group.membership.MemberGroups;
import io.flotilla.broker.group.membership.Progress;
import io.flotilla.broker.group.membership.Roster;
import io.flotilla.broker.group.membership.Standing;
import io.flotilla.broker.group.membership.StaticMembers;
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
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import java.util.ArrayList;
import java.util.Collection;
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
    private final Clock clock;
    private final WarmupWatch warmups;
    private final StaticMembers<Application, StreamsGroupMemberMetadataValue, TaskCopy> statics =
            new StaticMembers<>(this);

    /**
     * The sender of a heartbeat.
     *
     * @param version of its request
     * @param mayDescribe whether it may describe a topic
     */
    public record Caller(String clientId, String clientHost, int version, Predicate<String> mayDescribe) {}

    /** A group may have {@code maxSize} members; {@code rebalances} counts the computed assignments. */
    public StreamsGroups(
            GroupContext context, GroupConfigs configs, int maxSize, Counter rebalances, ChangelogEnds changelogs) {
        this(
                context,
                configs,
                maxSize,
                rebalances,
                new WarmupWatch(new GroupNotes(context.heap()), changelogs, context.clock()));
    }

    private StreamsGroups(
            GroupContext context, GroupConfigs configs, int maxSize, Counter rebalances, WarmupWatch warmups) {
        super(
                context,
                new StreamsFormat(),
                new StreamsRules(configs, maxSize, warmups.notes(), rebalances, context.clock()));
        this.metadata = context.metadata();
        this.configs = configs;
        this.notes = warmups.notes();
        this.clock = context.clock();
        this.warmups = warmups;
    }

    /** Lets a member join, stay or leave. */
    public Outcome<HeartbeatResult> heartbeat(StreamsGroupHeartbeatRequest request, Caller caller) {
        MetadataImage image = metadata.get();
        HeartbeatRequests.check(request);
        notes.prune(groupIds());
        boolean joins = request.memberEpoch() == HeartbeatRequests.JOIN;
        var change = open(request.groupId(), joins);
        if (request.instanceId() != null && !joins) {
            statics.require(change.group(), request.instanceId(), request.memberId());
        }
        if (request.memberEpoch() < 0) {
            return leave(change, request);
        }
        boolean first = change.group().members().isEmpty();
        Topology topology = topology(change, request, caller);
        if (request.instanceId() != null && joins) {
            takeOver(change, request, request.instanceId());
        }
        var member = HeartbeatRequests.member(
                request, caller, change.group().members().get(request.memberId()));
        StreamsGroupHeartbeatResponse.Builder response = reconcile(change, request, caller, member, image);

        var group = change.group();
        GroupNotes.Note note = notes.of(group.id());
        if (joins) {
            note.leftState = note.leftState.joined(member.processId());
        }
        if (first) {
            note.uploads.restarted();
        }
        noteShutdown(request);
        if (caller.version() > 0) {
            warmups.measure(group, request.memberId(), topology, image);
            response.topologyDescriptionRequired(
                    member.topologyEpoch() == topology.epoch() && note.uploads.ask(group.state(), clock.millis()));
        }
        Endpoints endpoints = note.endpoints;
        if (endpoints == null || !endpoints.describes(group)) {
            endpoints = Endpoints.of(group, topology, image);
            note.endpoints = endpoints;
        }
        response.endpointInformationEpoch(endpoints.epoch());
        if (joins || request.endpointInformationEpoch() != endpoints.epoch()) {
            response.partitionsByUserEndpoint(endpoints.list());
        }
        return change.finish(withStatuses(response, group, memberStatuses(member, caller, group.state(), topology)));
    }

    /** Stores the description of a group's topology that a member uploads. */
    public Outcome<Boolean> describeTopology(StreamsGroupTopologyDescriptionUpdateRequest request) {
        TopologyUploads.check(request);
        var change = open(request.groupId(), false);
        notes.of(request.groupId()).uploads.store(change, request);
        return change.finish(true);
    }

    /**
     * Describes a group.
     *
     * @param withGraph whether to add the uploaded description of its topology
     * @throws CoordinatorException GROUP_ID_NOT_FOUND, or TOPIC_AUTHORIZATION_FAILED if the topology has a hidden topic
     */
    public Outcome<StreamsGroupDescribeResponse.Group.Builder> describe(
            String groupId, boolean withGraph, Predicate<String> mayDescribe) {
        var group = group(groupId);
        MetadataImage image = metadata.get();
        Optional.ofNullable(group.state().topology()).ifPresent(topology -> authorize(topology, mayDescribe));
        var description =
                Descriptions.of(group, notes.peek(groupId).lags, image).groupState(state(groupId));
        if (withGraph) {
            Descriptions.addGraph(description, group.state(), mayDescribe.negate());
        }
        return Outcome.read(description);
    }

    private Outcome<HeartbeatResult> leave(
            Change<Application, StreamsGroupMemberMetadataValue, TaskCopy> change,
            StreamsGroupHeartbeatRequest request) {
        if (request.memberEpoch() == HeartbeatRequests.LEAVE) {
            remove(change, List.of(request.memberId()));
        } else {
            statics.park(change, request.memberId());
        }
        if (!change.group().members().isEmpty()) {
            noteShutdown(request);
        }
        var response = StreamsGroupHeartbeatResponse.builder()
                .memberId(request.memberId())
                .memberEpoch(request.memberEpoch());
        return change.finish(new HeartbeatResult(response, List.of(), List.of()));
    }

    /** Gives a static member its predecessor's tasks. One in another process has none of their state, and joins as a new member. */
    private void takeOver(
            Change<Application, StreamsGroupMemberMetadataValue, TaskCopy> change,
            StreamsGroupHeartbeatRequest request,
            String instanceId) {
        String formerId = change.group().staticMember(instanceId);
        if (formerId == null) {
            return;
        }
        statics.requireReleased(change.group(), instanceId, formerId, request.memberId());
        if (change.group().requireMember(formerId).processId().equals(request.processId())) {
            statics.replace(change, formerId, request.memberId());
        } else {
            drop(change, formerId);
            change.requireAssignment();
        }
        if (!change.group().members().containsKey(formerId)) {
            notes.of(request.groupId()).lags.remove(formerId);
        }
    }

    /** Moves the member toward its target, and starts the response. */
    private StreamsGroupHeartbeatResponse.Builder reconcile(
            Change<Application, StreamsGroupMemberMetadataValue, TaskCopy> change,
            StreamsGroupHeartbeatRequest request,
            Caller caller,
            StreamsGroupMemberMetadataValue member,
            MetadataImage image) {
        GroupConfig.TaskPlacement config = configs.of(image, request.groupId()).tasks();
        Set<TaskCopy> owned = HeartbeatRequests.owned(request);
        Heartbeat<TaskCopy> heartbeat =
                HeartbeatRequests.heartbeat(request, owned, change.group().progress(request.memberId()));
        admit(change.group(), heartbeat, image); // A refused member must leave no report.
        if (request.memberEpoch() == HeartbeatRequests.JOIN) {
            notes.of(request.groupId()).lags.prune(change.group().members().keySet());
        }
        warmups.report(change, request, caller.version(), config, image);
        Standing<TaskCopy> standing = heartbeat(change, heartbeat, member);
        var response = StreamsGroupHeartbeatResponse.builder()
                .memberId(request.memberId())
                .memberEpoch(standing.progress().epoch())
                .heartbeatIntervalMs(standing.heartbeatIntervalMs(/* mayHurry= */ true))
                .taskOffsetIntervalMs(config.offsetIntervalMs())
                .acceptableRecoveryLag(config.acceptableLag());
        Set<TaskCopy> assigned = standing.progress().assigned().keySet();
        // A member that missed a response reports its tasks again, and they show what it missed.
        if (standing.assignmentChanged() || (owned != null && !assigned.equals(owned))) {
            response.activeTasks(TaskCopy.list(assigned, ACTIVE, TaskIds::new))
                    .standbyTasks(TaskCopy.list(assigned, STANDBY, TaskIds::new))
                    .warmupTasks(TaskCopy.list(assigned, WARMUP, TaskIds::new));
        }
        return response;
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

    private static List<Status> memberStatuses(
            StreamsGroupMemberMetadataValue member, Caller caller, Application application, Topology topology) {
        List<Status> statuses = new ArrayList<>();
        if (member.topologyEpoch() < topology.epoch()) {
            statuses.add(new Status(Status.Code.STALE_TOPOLOGY, "The member's topology is older than the group's."));
        }
        List<String> missing = application.rackTags().stream()
                .filter(key -> StreamsRules.tag(member, key).isEmpty())
                .toList();
        if (caller.version() > 0 && !missing.isEmpty()) {
            statuses.add(new Status(
                    Status.Code.MISSING_CLIENT_TAGS,
                    "The group spreads standbys over client tags that this member lacks: " + Status.summary(missing)
                            + ". Set client.tag.NAME in the application."));
        }
        return statuses;
    }

    private HeartbeatResult withStatuses(
            StreamsGroupHeartbeatResponse.Builder response, Roster<Application, ?, ?> group, List<Status> ofMember) {
        List<Status> statuses = new ArrayList<>(ofMember);
        List<CreateTopicsRequest.Topic> toCreate = List.of();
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
    protected void membersRemoved(
            Change<Application, StreamsGroupMemberMetadataValue, TaskCopy> change, Collection<String> memberIds) {
        var before = group(change.group().id());
        GroupNotes.Note note = notes.of(before.id());
        for (String id : memberIds) {
            List<TaskId> tasks = before.progress(id).assigned().keySet().stream()
                    .map(TaskCopy::task)
                    .toList();
            note.leftState = note.leftState.departed(before.requireMember(id).processId(), tasks);
            note.lags.remove(id);
        }
        note.lags.prune(change.group().members().keySet());
        if (change.group().members().isEmpty()) {
            note.shutdownRequester = null;
        }
        super.membersRemoved(change, memberIds);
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
                        && command.offsets().stream()
                                .allMatch(offset -> reader(group.state(), offset.partition())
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
