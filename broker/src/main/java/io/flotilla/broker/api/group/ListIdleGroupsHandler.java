package io.flotilla.broker.api.group;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.ListIdleGroupsRequest;
import io.flotilla.wire.message.ListIdleGroupsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** ListIdleGroups (32096), for Flotilla's commands: how long each group without members has been unused. */
@NullMarked
public final class ListIdleGroupsHandler implements Handler<ListIdleGroupsRequest, ListIdleGroupsResponse> {
    private final GroupCoordinators coordinators;
    private final Clock clock;

    public ListIdleGroupsHandler(GroupCoordinators coordinators, Clock clock) {
        this.coordinators = coordinators;
        this.clock = clock;
    }

    @Override
    public Access<ListIdleGroupsRequest, ListIdleGroupsResponse> access() {
        return Access.checkedByHandler();
    }

    @Override
    public CompletableFuture<ListIdleGroupsResponse> handle(RequestContext context, ListIdleGroupsRequest request) {
        Permissions permissions = context.permissions();
        boolean seesAll = permissions.hasOnCluster(Operation.DESCRIBE);
        long now = clock.millis();
        return GroupCalls.reply(
                coordinators.readAll(GroupMachine::activity),
                lists -> ListIdleGroupsResponse.builder()
                        .groups(lists.stream()
                                .flatMap(List::stream)
                                .filter(group -> !group.isInUse() && group.lastUsedMs() > 0)
                                .filter(group -> seesAll
                                        || permissions.has(Operation.DESCRIBE, ResourceType.GROUP, group.groupId()))
                                .map(group -> new ListIdleGroupsResponse.Group(
                                        group.groupId(), Math.max(0, now - group.lastUsedMs()), group.isCopied()))
                                .toList())
                        .build());
    }
}
