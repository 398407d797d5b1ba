package io.flotilla.broker.api.group;

import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.DescribeGroupHistoryRequest;
import io.flotilla.wire.message.DescribeGroupHistoryResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** DescribeGroupHistory (32190), for Flotilla's commands: a group's recent rebalances, and when it committed. */
@NullMarked
public final class DescribeGroupHistoryHandler
        implements Handler<DescribeGroupHistoryRequest, DescribeGroupHistoryResponse> {
    private final GroupCoordinators coordinators;

    public DescribeGroupHistoryHandler(GroupCoordinators coordinators) {
        this.coordinators = coordinators;
    }

    @Override
    public Access<DescribeGroupHistoryRequest, DescribeGroupHistoryResponse> access() {
        return Access.resource(Operation.DESCRIBE, ResourceType.GROUP, DescribeGroupHistoryRequest::groupId);
    }

    @Override
    public CompletableFuture<DescribeGroupHistoryResponse> handle(
            RequestContext context, DescribeGroupHistoryRequest request) {
        String id = request.groupId();
        Predicate<String> mayDescribe =
                topic -> context.permissions().has(Operation.DESCRIBE, ResourceType.TOPIC, topic);
        return GroupCalls.reply(
                coordinators.read(id, machine -> machine.describeHistory(id, mayDescribe)), response -> response);
    }
}
