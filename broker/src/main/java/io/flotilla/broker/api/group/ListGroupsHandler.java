package io.flotilla.broker.api.group;

import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.ListedGroup;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.ListGroupsRequest;
import io.flotilla.wire.message.ListGroupsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** ListGroups: the groups this broker coordinates. v4 filters by state (KIP-518), v5 by type (KIP-848). */
public final class ListGroupsHandler implements Handler<ListGroupsRequest, ListGroupsResponse> {
    private final GroupCoordinators coordinators;

    public ListGroupsHandler(GroupCoordinators coordinators) {
        this.coordinators = coordinators;
    }

    @Override
    public CompletableFuture<ListGroupsResponse> handle(RequestContext context, ListGroupsRequest request) {
        Permissions permissions = context.permissions();
        List<String> states = request.statesFilter().stream().map(String::trim).toList();
        boolean seesAll = permissions.hasOnCluster(Operation.DESCRIBE);
        return GroupCalls.reply(coordinators.readAll(GroupMachine::list), lists -> {
            List<ListGroupsResponse.Group> groups = new ArrayList<>();
            for (List<ListedGroup> list : lists) {
                for (ListedGroup group : list) {
                    if (passes(group.type(), request.typesFilter())
                            && passes(group.state(), states)
                            && (seesAll || permissions.has(Operation.DESCRIBE, ResourceType.GROUP, group.groupId()))) {
                        groups.add(listed(group));
                    }
                }
            }
            return ListGroupsResponse.builder().groups(groups).build();
        });
    }

    @Override
    public Access<ListGroupsRequest, ListGroupsResponse> access() {
        return Access.checkedByHandler();
    }

    private static ListGroupsResponse.Group listed(ListedGroup group) {
        return ListGroupsResponse.Group.builder()
                .groupId(group.groupId())
                .protocolType(group.protocolType())
                .groupState(group.state())
                .groupType(group.type())
                .build();
    }

    private static boolean passes(String value, List<String> filter) {
        return filter.isEmpty() || filter.stream().anyMatch(value::equalsIgnoreCase);
    }
}
