package io.flotilla.broker.api.balance;

import io.flotilla.broker.balance.BalanceQueries;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeBalanceRequest;
import io.flotilla.wire.message.DescribeBalanceResponse;
import java.util.concurrent.CompletableFuture;

/** DescribeBalance (32051): the brokers with their load, and the moves in progress. */
public final class DescribeBalanceHandler implements Handler<DescribeBalanceRequest, DescribeBalanceResponse> {
    private final BalanceQueries queries;

    public DescribeBalanceHandler(BalanceQueries queries) {
        this.queries = queries;
    }

    @Override
    public ApiKey api() {
        return ApiKey.DESCRIBE_BALANCE;
    }

    @Override
    public boolean forCommands() {
        return true;
    }

    @Override
    public boolean onController() {
        return true;
    }

    @Override
    public Access<DescribeBalanceRequest, DescribeBalanceResponse> access() {
        return Access.cluster(Operation.DESCRIBE);
    }

    @Override
    public CompletableFuture<DescribeBalanceResponse> handle(RequestContext context, DescribeBalanceRequest request) {
        return queries.describe(
                request, topic -> context.permissions().has(Operation.DESCRIBE, ResourceType.TOPIC, topic));
    }

    @Override
    public DescribeBalanceResponse error(
            RequestContext context, DescribeBalanceRequest request, ErrorCode error, String message) {
        return DescribeBalanceResponse.builder()
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }
}
