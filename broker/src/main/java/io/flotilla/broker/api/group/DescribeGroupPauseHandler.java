package io.flotilla.broker.api.group;

import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.DescribeGroupPauseRequest;
import io.flotilla.wire.message.DescribeGroupPauseResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** DescribeGroupPause (32160), for Flotilla's commands: whether a group is paused, and what its pause still waits for. */
@NullMarked
public final class DescribeGroupPauseHandler implements Handler<DescribeGroupPauseRequest, DescribeGroupPauseResponse> {
    private final GroupCoordinators coordinators;

    public DescribeGroupPauseHandler(GroupCoordinators coordinators) {
        this.coordinators = coordinators;
    }

    @Override
    public Access<DescribeGroupPauseRequest, DescribeGroupPauseResponse> access() {
        return Access.resource(Operation.DESCRIBE, ResourceType.GROUP, DescribeGroupPauseRequest::groupId);
    }

    @Override
    public CompletableFuture<DescribeGroupPauseResponse> handle(
            RequestContext context, DescribeGroupPauseRequest request) {
        String id = request.groupId();
        return GroupCalls.reply(coordinators.read(id, machine -> machine.describePause(id)), response -> response);
    }
}
