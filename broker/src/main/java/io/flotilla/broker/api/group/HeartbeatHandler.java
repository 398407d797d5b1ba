package io.flotilla.broker.api.group;

import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.HeartbeatRequest;
import io.flotilla.wire.message.HeartbeatResponse;
import java.util.concurrent.CompletableFuture;

/** Heartbeat. v3 knows static members (KIP-345). */
public final class HeartbeatHandler implements Handler<HeartbeatRequest, HeartbeatResponse> {
    private final GroupCoordinators coordinators;

    public HeartbeatHandler(GroupCoordinators coordinators) {
        this.coordinators = coordinators;
    }

    @Override
    public CompletableFuture<HeartbeatResponse> handle(RequestContext context, HeartbeatRequest request) {
        MemberIdentity member = new MemberIdentity(request.memberId(), request.groupInstanceId());
        return GroupCalls.reply(
                coordinators.submit(
                        request.groupId(),
                        machine -> machine.heartbeat(request.groupId(), member, request.generationId())),
                HeartbeatHandler::response);
    }

    /** While the coordinator is loading nobody's session runs: all is well, and clients expect no other word for it. */
    @Override
    public Access<HeartbeatRequest, HeartbeatResponse> access() {
        return Access.resource(Operation.READ, ResourceType.GROUP, HeartbeatRequest::groupId);
    }

    @Override
    public HeartbeatResponse error(RequestContext context, HeartbeatRequest request, ErrorCode error, String message) {
        return response(error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ? ErrorCode.NONE : error);
    }

    private static HeartbeatResponse response(ErrorCode error) {
        return HeartbeatResponse.builder().errorCode(error.code()).build();
    }
}
