package io.flotilla.broker.api.group;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.consumer.ConsumerGroups;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.Repeats;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ConsumerGroupDescribeRequest;
import io.flotilla.wire.message.ConsumerGroupDescribeResponse;
import io.flotilla.wire.message.ConsumerGroupDescribeResponse.Group;
import io.flotilla.wire.message.ConsumerGroupDescribeResponse.Topic;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * ConsumerGroupDescribe (KIP-848). v1 adds each member's protocol (KIP-1099). A classic group is GROUP_ID_NOT_FOUND, after which clients
 * ask with DescribeGroups.
 */
@NullMarked
public final class ConsumerGroupDescribeHandler
        implements Handler<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse> {
    private final GroupCoordinators coordinators;
    private final MetadataCache metadata;

    public ConsumerGroupDescribeHandler(GroupCoordinators coordinators, MetadataCache metadata) {
        this.coordinators = coordinators;
        this.metadata = metadata;
    }

    @Override
    public CompletableFuture<ConsumerGroupDescribeResponse> handle(
            RequestContext context, ConsumerGroupDescribeRequest request) {
        if (!ConsumerGroupHeartbeatHandler.isEnabled(metadata)) {
            return CompletableFuture.failedFuture(ConsumerGroupHeartbeatHandler.disabled(metadata));
        }
        return coordinators
                .copyEach(
                        context.loop(),
                        Repeats.limit(request.groupIds()),
                        id -> describe(id, context.permissions(), request.includeAuthorizedOperations()))
                .thenApply(groups -> new ConsumerGroupDescribeResponse(0, groups));
    }

    private CompletableFuture<Group> describe(String groupId, Permissions permissions, boolean withOperations) {
        if (groupId.isEmpty()) {
            return CompletableFuture.completedFuture(failed(groupId, ErrorCode.INVALID_GROUP_ID, null));
        }
        return coordinators
                .read(groupId, machine -> machine.type(ConsumerGroups.class).describe(groupId))
                .thenApply(group -> authorized(group, permissions, withOperations))
                .exceptionally(failure -> failed(
                        groupId,
                        CoordinatorException.errorOf(failure),
                        Futures.cause(failure).getMessage()));
    }

    private static Group authorized(Group group, Permissions permissions, boolean withOperations) {
        boolean hidesTopics = group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .map(Topic::topicName)
                .distinct()
                .anyMatch(topic -> !permissions.check(Operation.DESCRIBE, ResourceType.TOPIC, topic));
        if (hidesTopics) {
            return failed(
                    group.groupId(),
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    "The group reads topics that the client is not authorized to describe.");
        }
        if (!withOperations) {
            return group;
        }
        return new Group(
                group.errorCode(),
                group.errorMessage(),
                group.groupId(),
                group.groupState(),
                group.groupEpoch(),
                group.assignmentEpoch(),
                group.assignorName(),
                group.members(),
                permissions.operations(ResourceType.GROUP, group.groupId()));
    }

    /** The handler checks the assigned topics. */
    @Override
    public Access<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse> access() {
        return Access.each(
                ConsumerGroupDescribeRequest::groupIds,
                Access.right(Operation.DESCRIBE, ResourceType.GROUP, id -> id),
                (request, part) -> new ConsumerGroupDescribeRequest(part, request.includeAuthorizedOperations()),
                (a, b) -> new ConsumerGroupDescribeResponse(0, Access.concat(a.groups(), b.groups())));
    }

    @Override
    public ConsumerGroupDescribeResponse error(
            RequestContext context, ConsumerGroupDescribeRequest request, ErrorCode error, String message) {
        return new ConsumerGroupDescribeResponse(
                0,
                request.groupIds().stream()
                        .map(id -> failed(id, error, message))
                        .toList());
    }

    private static Group failed(String groupId, ErrorCode error, @Nullable String message) {
        return Group.builder()
                .groupId(groupId)
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }
}
