package io.flotilla.broker.group.streams;

import static io.flotilla.broker.coordinator.CoordinatorException.require;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.group.membership.Heartbeat;
import io.flotilla.broker.group.membership.Progress;
import io.flotilla.broker.group.membership.StaticMembers;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest.TaskIds;
import io.flotilla.wire.message.StreamsGroupMemberMetadataValue;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks and reads heartbeat requests. Refusals are {@link CoordinatorException}s with INVALID_REQUEST. */
final class HeartbeatRequests {
    static final int JOIN = 0;
    static final int LEAVE = -1;

    private HeartbeatRequests() {}

    /** Checks all that does not depend on the group. */
    static void check(StreamsGroupHeartbeatRequest request) {
        require(!request.groupId().isBlank(), "The group id must not be empty.");
        require(!request.memberId().isBlank(), "The member id must not be empty.");
        require(request.rackId() == null || !request.rackId().isBlank(), "The rack id must not be empty.");
        require(request.instanceId() == null || !request.instanceId().isBlank(), "The instance id must not be empty.");
        require(request.memberEpoch() >= StaticMembers.AWAY, "The member epoch must be -2 or more.");
        require(
                request.memberEpoch() != StaticMembers.AWAY || request.instanceId() != null,
                "Only a static member may leave with epoch -2.");
        require(
                (request.activeTasks() == null) == (request.standbyTasks() == null)
                        && (request.activeTasks() == null) == (request.warmupTasks() == null),
                "A heartbeat must list tasks of all three roles or of none.");
        StreamsGroupHeartbeatRequest.Topology topology = request.topology();
        require(
                (topology != null) == (request.memberEpoch() == JOIN),
                "A member sends its topology exactly when it joins.");
        if (topology != null) {
            require(topology.epoch() >= 0, "The topology epoch must not be negative.");
            require(request.rebalanceTimeoutMs() >= 0, "A joining member must send its rebalance timeout.");
            require(request.processId() != null, "A joining member must send its process id.");
            require(
                    List.of().equals(request.activeTasks())
                            && List.of().equals(request.standbyTasks())
                            && List.of().equals(request.warmupTasks()),
                    "A joining member must send empty lists of tasks.");
            require(
                    topology.subtopologies().stream()
                            .allMatch(subtopology ->
                                    subtopology.sourceTopicRegex().isEmpty()),
                    "Streams groups cannot read topics by pattern; name the topics, or set group.protocol=classic.");
        }
    }

    /** Returns the tasks that the member says it has, or null if it does not say. */
    static @Nullable Set<TaskCopy> owned(StreamsGroupHeartbeatRequest request) {
        List<TaskIds> active = request.activeTasks();
        List<TaskIds> standby = request.standbyTasks();
        List<TaskIds> warmup = request.warmupTasks();
        return active == null || standby == null || warmup == null
                ? null
                : TaskCopy.parse(active, standby, warmup, TaskIds::subtopologyId, TaskIds::partitions);
    }

    /**
     * A standby or warm-up changes its role without a revocation. A member that has yet to follow still has the task's state open, so
     * it counts as having the task in the new role.
     */
    static Heartbeat<TaskCopy> heartbeat(
            StreamsGroupHeartbeatRequest request, @Nullable Set<TaskCopy> owned, Progress<TaskCopy> progress) {
        return new Heartbeat<>(
                request.memberId(),
                request.memberEpoch(),
                owned == null
                        ? null
                        : owned.stream()
                                .map(copy -> copy.successor(progress::holds).orElse(copy))
                                .collect(Collectors.toSet()));
    }

    /** Returns the member with what the request says about it. A join says everything; later, null means unchanged. */
    static StreamsGroupMemberMetadataValue member(
            StreamsGroupHeartbeatRequest request,
            StreamsGroups.Caller caller,
            @Nullable StreamsGroupMemberMetadataValue known) {
        // Its tasks would move along, perhaps into a process that has copies of them.
        require(
                known == null
                        || request.processId() == null
                        || known.processId().equals(request.processId()),
                "A member cannot change its process id; leave the group first.");
        StreamsGroupMemberMetadataValue base = known == null || request.memberEpoch() == JOIN
                ? StreamsGroupMemberMetadataValue.builder()
                        .instanceId(null)
                        .rackId(null)
                        .build()
                : known;
        StreamsGroupHeartbeatRequest.Topology topology = request.topology();
        StreamsGroupHeartbeatRequest.Endpoint endpoint = request.userEndpoint();
        List<StreamsGroupHeartbeatRequest.KeyValue> tags = request.clientTags();
        return new StreamsGroupMemberMetadataValue(
                request.instanceId() == null ? base.instanceId() : request.instanceId(),
                request.rackId() == null ? base.rackId() : request.rackId(),
                caller.clientId(),
                caller.clientHost(),
                request.rebalanceTimeoutMs() < 0 ? base.rebalanceTimeoutMs() : request.rebalanceTimeoutMs(),
                topology == null ? base.topologyEpoch() : topology.epoch(),
                request.processId() == null ? base.processId() : request.processId(),
                endpoint == null
                        ? base.userEndpoint()
                        : new StreamsGroupMemberMetadataValue.Endpoint(endpoint.host(), endpoint.port()),
                tags == null
                        ? base.clientTags()
                        : tags.stream()
                                .map(tag -> new StreamsGroupMemberMetadataValue.KeyValue(tag.key(), tag.value()))
                                .toList());
    }
}
