package io.flotilla.broker.api.sharegroup;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.Repeats;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ShareGroupDescribeRequest;
import io.flotilla.wire.message.ShareGroupDescribeResponse;
import io.flotilla.wire.message.ShareGroupDescribeResponse.Group;
import java.util.concurrent.CompletableFuture;

/** ShareGroupDescribe (KIP-932). A group that is assigned a topic which the sender may not describe is refused whole (KAFKA-19147). */
public final class ShareGroupDescribeHandler implements Handler<ShareGroupDescribeRequest, ShareGroupDescribeResponse> {
    private final ShareGroupCalls groups;

    public ShareGroupDescribeHandler(ShareGroupCalls groups) {
        this.groups = groups;
    }

    @Override
    public Access<ShareGroupDescribeRequest, ShareGroupDescribeResponse> access() {
        return Access.each(
                ShareGroupDescribeRequest::groupIds,
                Access.right(Operation.DESCRIBE, ResourceType.GROUP, id -> id),
                (request, part) -> new ShareGroupDescribeRequest(part, request.includeAuthorizedOperations()),
                (a, b) -> new ShareGroupDescribeResponse(0, Access.concat(a.groups(), b.groups())));
    }

    @Override
    public CompletableFuture<ShareGroupDescribeResponse> handle(
            RequestContext context, ShareGroupDescribeRequest request) {
        return groups.copyEach(
                        context.loop(),
                        Repeats.limit(request.groupIds()),
                        id -> describe(id)
                                .thenApply(group ->
                                        authorized(group, context.permissions(), request.includeAuthorizedOperations()))
                                .exceptionally(
                                        ShareGroupCalls.refusal((error, message) -> refused(id, error, message))))
                .thenApply(described -> new ShareGroupDescribeResponse(0, described));
    }

    private CompletableFuture<Group> describe(String groupId) {
        return groupId.isEmpty()
                ? CompletableFuture.failedFuture(ShareGroupCalls.emptyGroupId())
                : groups.read(groupId, share -> share.describe(groupId));
    }

    private static Group authorized(Group group, Permissions permissions, boolean withOperations) {
        boolean visible = group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .allMatch(topic -> permissions.check(Operation.DESCRIBE, ResourceType.TOPIC, topic.topicName()));
        if (!visible) {
            return refused(
                    group.groupId(),
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    "The group reads a topic that you may not describe.");
        }
        return withOperations
                ? new Group(
                        group.errorCode(),
                        null,
                        group.groupId(),
                        group.groupState(),
                        group.groupEpoch(),
                        group.assignmentEpoch(),
                        group.assignorName(),
                        group.members(),
                        permissions.operations(ResourceType.GROUP, group.groupId()))
                : group;
    }

    @Override
    public ShareGroupDescribeResponse error(
            RequestContext context, ShareGroupDescribeRequest request, ErrorCode error, String message) {
        return new ShareGroupDescribeResponse(
                0,
                request.groupIds().stream()
                        .map(id -> refused(id, error, message))
                        .toList());
    }

    private static Group refused(String groupId, ErrorCode error, String message) {
        return Group.builder()
                .groupId(groupId)
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }
}
