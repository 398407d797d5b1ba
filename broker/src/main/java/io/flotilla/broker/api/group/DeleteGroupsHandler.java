package io.flotilla.broker.api.group;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteGroupsRequest;
import io.flotilla.wire.message.DeleteGroupsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** DeleteGroups (KIP-229): groups without members, and their offsets. */
public final class DeleteGroupsHandler implements Handler<DeleteGroupsRequest, DeleteGroupsResponse> {
    private final GroupCoordinators coordinators;

    public DeleteGroupsHandler(GroupCoordinators coordinators) {
        this.coordinators = coordinators;
    }

    @Override
    public CompletableFuture<DeleteGroupsResponse> handle(RequestContext context, DeleteGroupsRequest request) {
        return Futures.gatherInSlices(
                        context.loop(),
                        request.groupsNames().stream().distinct().toList(),
                        id -> GroupCalls.part(
                                coordinators.submitConfirmed(id, machine -> machine.delete(id)),
                                error -> result(id, error),
                                error -> result(id, error)))
                .thenApply(results ->
                        DeleteGroupsResponse.builder().results(results).build());
    }

    @Override
    public Access<DeleteGroupsRequest, DeleteGroupsResponse> access() {
        return Access.each(
                DeleteGroupsRequest::groupsNames,
                Access.right(Operation.DELETE, ResourceType.GROUP, id -> id),
                (request, part) -> new DeleteGroupsRequest(part),
                (a, b) -> new DeleteGroupsResponse(0, Access.concat(a.results(), b.results())));
    }

    @Override
    public List<Change> changes(DeleteGroupsRequest request, DeleteGroupsResponse response) {
        return response.results().stream()
                .map(group -> new Change(ResourceType.GROUP.name(), group.groupId(), "", group.errorCode()))
                .toList();
    }

    @Override
    public DeleteGroupsResponse error(
            RequestContext context, DeleteGroupsRequest request, ErrorCode error, String message) {
        return DeleteGroupsResponse.builder()
                .results(request.groupsNames().stream()
                        .distinct()
                        .map(id -> result(id, error))
                        .toList())
                .build();
    }

    private static DeleteGroupsResponse.Group result(String id, ErrorCode error) {
        return DeleteGroupsResponse.Group.builder()
                .groupId(id)
                .errorCode(error.code())
                .build();
    }
}
