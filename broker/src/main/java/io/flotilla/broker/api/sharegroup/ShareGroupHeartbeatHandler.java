package io.flotilla.broker.api.sharegroup;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import io.flotilla.wire.message.ShareGroupHeartbeatResponse;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** ShareGroupHeartbeat (KIP-932). A member must be allowed to describe every topic that it subscribes to. */
public final class ShareGroupHeartbeatHandler
        implements Handler<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse> {
    private final ShareGroupCalls groups;

    public ShareGroupHeartbeatHandler(ShareGroupCalls groups) {
        this.groups = groups;
    }

    @Override
    public Access<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse> access() {
        return Access.both(
                Access.resource(Operation.READ, ResourceType.GROUP, ShareGroupHeartbeatRequest::groupId),
                Access.require(ShareGroupHeartbeatHandler::checkTopics));
    }

    private static ErrorCode checkTopics(Permissions permissions, ShareGroupHeartbeatRequest request) {
        List<String> topics = request.subscribedTopicNames();
        return topics == null
                        || topics.stream()
                                .allMatch(topic -> permissions.check(Operation.DESCRIBE, ResourceType.TOPIC, topic))
                ? ErrorCode.NONE
                : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    }

    @Override
    public CompletableFuture<ShareGroupHeartbeatResponse> handle(
            RequestContext context, ShareGroupHeartbeatRequest request) {
        String clientId = Objects.requireNonNullElse(context.clientId(), "");
        return groups.submit(
                        context.principal(),
                        request.groupId(),
                        share -> share.heartbeat(
                                request, clientId, "/" + context.clientAddress(), context.isFromJavaClient()))
                .exceptionally(ShareGroupCalls.refusal((error, message) -> error(context, request, error, message)));
    }
}
