package io.flotilla.broker.lag;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.message.DescribeExpiredRequest;
import io.flotilla.wire.message.DescribeExpiredResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** DescribeExpired (32171), for Flotilla's commands: this broker's {@link ExpiredRecords} of one group. */
public final class DescribeExpiredHandler implements Handler<DescribeExpiredRequest, DescribeExpiredResponse> {
    private final ExpiredRecords expired;

    public DescribeExpiredHandler(ExpiredRecords expired) {
        this.expired = expired;
    }

    /** The handler checks the topics. */
    @Override
    public Access<DescribeExpiredRequest, DescribeExpiredResponse> access() {
        return Access.resource(Operation.DESCRIBE, ResourceType.GROUP, DescribeExpiredRequest::groupId);
    }

    @Override
    public CompletableFuture<DescribeExpiredResponse> handle(RequestContext context, DescribeExpiredRequest request) {
        List<DescribeExpiredResponse.Topic> topics = expired.losses().stream()
                .filter(loss -> loss.group().equals(request.groupId()))
                .filter(loss -> context.permissions().has(Operation.DESCRIBE, ResourceType.TOPIC, loss.topic()))
                .map(loss -> new DescribeExpiredResponse.Topic(loss.topic(), loss.records(), loss.ageMs()))
                .toList();
        return CompletableFuture.completedFuture(
                DescribeExpiredResponse.builder().topics(topics).build());
    }
}
