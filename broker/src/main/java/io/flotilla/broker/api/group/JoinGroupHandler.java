package io.flotilla.broker.api.group;

import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.classic.JoinCommand;
import io.flotilla.broker.group.classic.JoinResult;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.classic.Protocol;
import io.flotilla.broker.memory.HeapSize;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.JoinGroupRequest;
import io.flotilla.wire.message.JoinGroupResponse;
import java.util.concurrent.CompletableFuture;

/**
 * JoinGroup. v1 brings the rebalance timeout, v4 requires a member id (KIP-394), v5 knows static members (KIP-345), v7 names the
 * protocol type (KIP-559), v8 gives a reason (KIP-800), v9 lets a leader skip the assignment (KIP-814).
 */
public final class JoinGroupHandler implements Handler<JoinGroupRequest, JoinGroupResponse> {
    private static final int MEMBER_ID_REQUIRED_SINCE = 4;
    private static final int PROTOCOL_NULLABLE_SINCE = 7;
    private static final int SKIP_ASSIGNMENT_SINCE = 9;

    private final GroupCoordinators coordinators;

    public JoinGroupHandler(GroupCoordinators coordinators) {
        this.coordinators = coordinators;
    }

    @Override
    public CompletableFuture<JoinGroupResponse> handle(RequestContext context, JoinGroupRequest request) {
        JoinCommand command = new JoinCommand(
                request.groupId(),
                new MemberIdentity(request.memberId(), request.groupInstanceId()),
                context.clientId() == null ? "" : context.clientId(),
                "/" + context.clientAddress(), // the form that Kafka's tools show
                request.sessionTimeoutMs(),
                request.rebalanceTimeoutMs() < 0 ? request.sessionTimeoutMs() : request.rebalanceTimeoutMs(),
                request.protocolType(),
                request.protocols().stream()
                        .map(protocol -> new Protocol(protocol.name(), protocol.metadata()))
                        .toList(),
                context.apiVersion() >= MEMBER_ID_REQUIRED_SINCE,
                context.apiVersion() >= SKIP_ASSIGNMENT_SINCE,
                request.reason());
        long requestBytes = HeapSize.ofObject(
                request.groupId(),
                request.memberId(),
                request.groupInstanceId(),
                request.protocolType(),
                request.reason());
        return GroupCalls.reply(
                coordinators.submitWaiting(
                        request.groupId(),
                        requestBytes,
                        machine -> machine.calledBy(request.groupId(), context.principal())
                                .join(command)),
                result -> response(context, result));
    }

    @Override
    public Access<JoinGroupRequest, JoinGroupResponse> access() {
        return Access.resource(Operation.READ, ResourceType.GROUP, JoinGroupRequest::groupId);
    }

    @Override
    public JoinGroupResponse error(RequestContext context, JoinGroupRequest request, ErrorCode error, String message) {
        return JoinGroupResponse.builder()
                .errorCode(error.code())
                .protocolName(protocolName(context, null))
                .build();
    }

    private static JoinGroupResponse response(RequestContext context, JoinResult result) {
        return JoinGroupResponse.builder()
                .errorCode(result.error().code())
                .generationId(result.generation())
                .protocolType(result.protocolType())
                .protocolName(protocolName(context, result.protocol()))
                .leader(result.leader())
                .skipAssignment(result.skipAssignment())
                .memberId(result.memberId())
                .members(result.members().stream()
                        .map(member -> JoinGroupResponse.Member.builder()
                                .memberId(member.memberId())
                                .groupInstanceId(member.instanceId())
                                .metadata(member.metadata())
                                .build())
                        .toList())
                .build();
    }

    private static String protocolName(RequestContext context, String name) {
        return name == null && context.apiVersion() < PROTOCOL_NULLABLE_SINCE ? "" : name;
    }
}
