package io.flotilla.broker.api.group;

import io.flotilla.broker.group.streams.HeartbeatResult;
import io.flotilla.broker.group.streams.StreamsGroups;
import io.flotilla.broker.group.streams.topology.Status;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatResponse;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** StreamsGroupHeartbeat (KIP-1071). It also creates the application's missing internal topics. */
@NullMarked
public final class StreamsGroupHeartbeatHandler
        implements Handler<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse> {
    private final StreamsGroupCalls calls;
    private final StreamsTopicCreator topics;

    public StreamsGroupHeartbeatHandler(StreamsGroupCalls calls, StreamsTopicCreator topics) {
        this.calls = calls;
        this.topics = topics;
    }

    @Override
    public CompletableFuture<StreamsGroupHeartbeatResponse> handle(
            RequestContext context, StreamsGroupHeartbeatRequest request) {
        StreamsGroups.Caller caller = new StreamsGroups.Caller(
                Objects.requireNonNullElse(context.clientId(), ""),
                "/" + context.clientAddress(),
                context.apiVersion(),
                topic -> context.permissions().check(Operation.DESCRIBE, ResourceType.TOPIC, topic));
        return GroupCalls.reply(
                calls.submit(context.principal(), request.groupId(), groups -> groups.heartbeat(request, caller)),
                result -> response(context, request.groupId(), result));
    }

    private StreamsGroupHeartbeatResponse response(RequestContext context, String groupId, HeartbeatResult result) {
        Optional<String> obstacle =
                result.toCreate().isEmpty() ? Optional.empty() : topics.create(context, groupId, result.toCreate());
        return result.response()
                .status(result.statuses().stream()
                        .map(status -> new StreamsGroupHeartbeatResponse.Status(
                                status.code().number(),
                                status.code() == Status.Code.MISSING_INTERNAL_TOPICS && obstacle.isPresent()
                                        ? status.detail() + "; " + obstacle.get()
                                        : status.detail()))
                        .toList())
                .build();
    }

    /** The coordinator checks the topology's topics. */
    @Override
    public Access<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse> access() {
        return Access.resource(Operation.READ, ResourceType.GROUP, StreamsGroupHeartbeatRequest::groupId);
    }

    @Override
    public StreamsGroupHeartbeatResponse error(
            RequestContext context, StreamsGroupHeartbeatRequest request, ErrorCode error, String message) {
        return StreamsGroupHeartbeatResponse.builder()
                .errorCode(error.code())
                .errorMessage(message)
                .status(List.of())
                .build();
    }
}
