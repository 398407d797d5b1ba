package io.flotilla.broker.api.group;

import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.classic.SyncCommand;
import io.flotilla.broker.memory.HeapSize;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.SyncGroupRequest;
import io.flotilla.wire.message.SyncGroupResponse;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** SyncGroup. v3 knows static members (KIP-345), v5 names protocol type and protocol on both sides (KIP-559). */
public final class SyncGroupHandler implements Handler<SyncGroupRequest, SyncGroupResponse> {
    private static final int PROTOCOL_REQUIRED_SINCE = 5;

    private final GroupCoordinators coordinators;

    public SyncGroupHandler(GroupCoordinators coordinators) {
        this.coordinators = coordinators;
    }

    @Override
    public CompletableFuture<SyncGroupResponse> handle(RequestContext context, SyncGroupRequest request) {
        if (context.apiVersion() >= PROTOCOL_REQUIRED_SINCE
                && (request.protocolType() == null || request.protocolName() == null)) {
            return CompletableFuture.completedFuture(
                    error(context, request, ErrorCode.INCONSISTENT_GROUP_PROTOCOL, ""));
        }
        Map<String, byte[]> assignments = new LinkedHashMap<>();
        request.assignments().forEach(each -> assignments.put(each.memberId(), each.assignment()));
        SyncCommand command = new SyncCommand(
                request.groupId(),
                new MemberIdentity(request.memberId(), request.groupInstanceId()),
                request.generationId(),
                request.protocolType(),
                request.protocolName(),
                assignments);
        long requestBytes = HeapSize.ofObject(
                        request.groupId(),
                        request.memberId(),
                        request.groupInstanceId(),
                        request.protocolType(),
                        request.protocolName())
                + HeapSize.of(
                        request.assignments(),
                        each -> HeapSize.ofObject(each.memberId()) + HeapSize.of(each.assignment()));
        return GroupCalls.reply(
                coordinators.submitWaiting(request.groupId(), requestBytes, machine -> machine.sync(command)),
                result -> SyncGroupResponse.builder()
                        .errorCode(result.error().code())
                        .protocolType(result.protocolType())
                        .protocolName(result.protocol())
                        .assignment(result.assignment())
                        .build());
    }

    /**
     * A coordinator that is loading knows nothing of the rebalance: the member has to join again. Clients do not expect to be
     * told of the loading here, and give up.
     */
    @Override
    public Access<SyncGroupRequest, SyncGroupResponse> access() {
        return Access.resource(Operation.READ, ResourceType.GROUP, SyncGroupRequest::groupId);
    }

    @Override
    public SyncGroupResponse error(RequestContext context, SyncGroupRequest request, ErrorCode error, String message) {
        ErrorCode told = error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ? ErrorCode.REBALANCE_IN_PROGRESS : error;
        return SyncGroupResponse.builder().errorCode(told.code()).build();
    }
}
