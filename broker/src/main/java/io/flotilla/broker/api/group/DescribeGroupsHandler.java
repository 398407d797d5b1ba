package io.flotilla.broker.api.group;

import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.GroupDescription;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.Repeats;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeGroupsResponse;
import java.util.concurrent.CompletableFuture;

/** DescribeGroups. Before v6 a group that does not exist is described as dead; from v6 it is an error (KIP-1043). */
public final class DescribeGroupsHandler implements Handler<DescribeGroupsRequest, DescribeGroupsResponse> {
    private static final int NOT_FOUND_SINCE = 6;
    private static final String DEAD = "Dead";

    private final GroupCoordinators coordinators;

    public DescribeGroupsHandler(GroupCoordinators coordinators) {
        this.coordinators = coordinators;
    }

    @Override
    public CompletableFuture<DescribeGroupsResponse> handle(RequestContext context, DescribeGroupsRequest request) {
        return coordinators
                .copyEach(
                        context.loop(),
                        Repeats.limit(request.groups()),
                        id -> GroupCalls.part(
                                coordinators.read(id, machine -> machine.describe(id)),
                                found -> found == null
                                        ? missing(context, request, id)
                                        : described(context, request, found),
                                error -> failed(id, error)))
                .thenApply(groups ->
                        DescribeGroupsResponse.builder().groups(groups).build());
    }

    @Override
    public Access<DescribeGroupsRequest, DescribeGroupsResponse> access() {
        return Access.each(
                DescribeGroupsRequest::groups,
                Access.right(Operation.DESCRIBE, ResourceType.GROUP, id -> id),
                (request, part) -> new DescribeGroupsRequest(part, request.includeAuthorizedOperations()),
                (a, b) -> new DescribeGroupsResponse(0, Access.concat(a.groups(), b.groups())));
    }

    @Override
    public DescribeGroupsResponse error(
            RequestContext context, DescribeGroupsRequest request, ErrorCode error, String message) {
        return DescribeGroupsResponse.builder()
                .groups(request.groups().stream().map(id -> failed(id, error)).toList())
                .build();
    }

    private static DescribeGroupsResponse.Group described(
            RequestContext context, DescribeGroupsRequest request, GroupDescription group) {
        DescribeGroupsResponse.Group.Builder described = DescribeGroupsResponse.Group.builder()
                .groupId(group.groupId())
                .groupState(group.state().label())
                .protocolType(group.protocolType())
                .protocolData(group.protocol())
                .members(group.members().stream()
                        .map(member -> DescribeGroupsResponse.Member.builder()
                                .memberId(member.memberId())
                                .groupInstanceId(member.instanceId())
                                .clientId(member.clientId())
                                .clientHost(member.clientHost())
                                .memberMetadata(member.metadata())
                                .memberAssignment(member.assignment())
                                .build())
                        .toList());
        if (request.includeAuthorizedOperations()) {
            described.authorizedOperations(context.permissions().operations(ResourceType.GROUP, group.groupId()));
        }
        return described.build();
    }

    private static DescribeGroupsResponse.Group missing(
            RequestContext context, DescribeGroupsRequest request, String id) {
        DescribeGroupsResponse.Group.Builder missing =
                DescribeGroupsResponse.Group.builder().groupId(id).groupState(DEAD);
        if (context.apiVersion() >= NOT_FOUND_SINCE) {
            missing.errorCode(ErrorCode.GROUP_ID_NOT_FOUND.code()).errorMessage("Group " + id + " not found.");
        } else if (request.includeAuthorizedOperations()) {
            // Without an error, clients expect them.
            missing.authorizedOperations(context.permissions().operations(ResourceType.GROUP, id));
        }
        return missing.build();
    }

    private static DescribeGroupsResponse.Group failed(String id, ErrorCode error) {
        return DescribeGroupsResponse.Group.builder()
                .groupId(id)
                .errorCode(error.code())
                .build();
    }
}
