package io.flotilla.broker.lag;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.DescribeExpiredRequest;
import io.flotilla.wire.message.DescribeExpiredResponse;
import io.flotilla.wire.message.DescribeExpiredResponse.Loss;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** DescribeExpired (32171), for Flotilla's commands: this broker's {@link ExpiredRecords} of one group. For the health check, those of all groups, and its {@link OvertakenGroups}. */
public final class DescribeExpiredHandler implements Handler<DescribeExpiredRequest, DescribeExpiredResponse> {
    private final ExpiredRecords expired;
    private final OvertakenGroups overtaken;

    public DescribeExpiredHandler(ExpiredRecords expired, OvertakenGroups overtaken) {
        this.overtaken = overtaken;
        this.expired = expired;
    }

    /** The handler checks the topics. */
    @Override
    public Access<DescribeExpiredRequest, DescribeExpiredResponse> access() {
        Access.Rule<DescribeExpiredRequest> onGroup =
                Access.right(Operation.DESCRIBE, ResourceType.GROUP, DescribeExpiredRequest::groupId);
        Access.Rule<DescribeExpiredRequest> onCluster =
                Access.right(Operation.DESCRIBE, ResourceType.CLUSTER, request -> ResourceType.CLUSTER_NAME);
        return Access.require(
                (permissions, request) -> (request.allGroups() ? onCluster : onGroup).check(permissions, request));
    }

    @Override
    public CompletableFuture<DescribeExpiredResponse> handle(RequestContext context, DescribeExpiredRequest request) {
        if (request.allGroups()) {
            return overtaken.find().thenApply(found -> describeAll(context, found));
        }
        List<DescribeExpiredResponse.Topic> topics = expired.losses().stream()
                .filter(loss -> loss.group().equals(request.groupId()))
                .filter(loss -> context.permissions().has(Operation.DESCRIBE, ResourceType.TOPIC, loss.topic()))
                .map(loss -> new DescribeExpiredResponse.Topic(loss.topic(), loss.records(), loss.ageMs()))
                .toList();
        return CompletableFuture.completedFuture(
                DescribeExpiredResponse.builder().topics(topics).build());
    }

    private DescribeExpiredResponse describeAll(RequestContext context, List<Loss> found) {
        Stream<Loss> counted =
                expired.losses().stream().map(loss -> new Loss(loss.group(), loss.topic(), loss.records(), 0, 0));
        return DescribeExpiredResponse.builder()
                .losses(Stream.concat(found.stream(), counted)
                        .filter(loss -> context.permissions().has(Operation.DESCRIBE, ResourceType.TOPIC, loss.topic()))
                        .toList())
                .build();
    }
}
