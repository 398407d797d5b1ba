package io.flotilla.broker.api.group;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.Repeats;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.StreamsGroupDescribeRequest;
import io.flotilla.wire.message.StreamsGroupDescribeResponse;
import io.flotilla.wire.message.StreamsGroupDescribeResponse.Group;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** StreamsGroupDescribe (KIP-1071). A group is described only to those who may describe all topics of its topology. */
@NullMarked
public final class StreamsGroupDescribeHandler
        implements Handler<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse> {
    private final StreamsGroupCalls calls;

    public StreamsGroupDescribeHandler(StreamsGroupCalls calls) {
        this.calls = calls;
    }

    @Override
    public CompletableFuture<StreamsGroupDescribeResponse> handle(
            RequestContext context, StreamsGroupDescribeRequest request) {
        return calls.copyEach(
                        context.loop(),
                        Repeats.limit(request.groupIds()),
                        id -> describe(context.permissions(), id, request))
                .thenApply(groups -> new StreamsGroupDescribeResponse(0, groups));
    }

    private CompletableFuture<Group> describe(Permissions permissions, String id, StreamsGroupDescribeRequest request) {
        if (id.isEmpty()) {
            return CompletableFuture.completedFuture(failed(id, ErrorCode.INVALID_GROUP_ID, "The group id is empty."));
        }
        return GroupCalls.part(
                calls.read(
                        id,
                        groups -> groups.describe(
                                id,
                                request.includeTopologyDescription(),
                                topic -> permissions.check(Operation.DESCRIBE, ResourceType.TOPIC, topic))),
                group -> (request.includeAuthorizedOperations()
                                ? group.authorizedOperations(permissions.operations(ResourceType.GROUP, id))
                                : group)
                        .build(),
                error -> failed(
                        id,
                        error,
                        error == ErrorCode.GROUP_ID_NOT_FOUND
                                ? "Streams group " + id + " not found."
                                : error.message()));
    }

    @Override
    public Access<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse> access() {
        return Access.each(
                StreamsGroupDescribeRequest::groupIds,
                Access.right(Operation.DESCRIBE, ResourceType.GROUP, id -> id),
                (request, part) -> new StreamsGroupDescribeRequest(
                        part, request.includeAuthorizedOperations(), request.includeTopologyDescription()),
                (a, b) -> new StreamsGroupDescribeResponse(0, Access.concat(a.groups(), b.groups())));
    }

    @Override
    public StreamsGroupDescribeResponse error(
            RequestContext context, StreamsGroupDescribeRequest request, ErrorCode error, String message) {
        return new StreamsGroupDescribeResponse(
                0,
                request.groupIds().stream()
                        .map(id -> failed(id, error, message))
                        .toList());
    }

    private static Group failed(String id, ErrorCode error, String message) {
        return Group.builder()
                .groupId(id)
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }
}
