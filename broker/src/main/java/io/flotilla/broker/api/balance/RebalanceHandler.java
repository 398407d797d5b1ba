package io.flotilla.broker.api.balance;

import io.flotilla.broker.balance.BalanceQueries;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.RebalanceRequest;
import io.flotilla.wire.message.RebalanceResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Rebalance (32052): plans a rebalance, and starts it unless the request is a dry run. */
public final class RebalanceHandler implements Handler<RebalanceRequest, RebalanceResponse> {
    private final BalanceQueries queries;

    public RebalanceHandler(BalanceQueries queries) {
        this.queries = queries;
    }

    @Override
    public ApiKey api() {
        return ApiKey.REBALANCE;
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
    public Access<RebalanceRequest, RebalanceResponse> access() {
        return Access.cluster(Operation.ALTER);
    }

    @Override
    public List<Change> changes(RebalanceRequest request, RebalanceResponse response) {
        return request.dryRun()
                ? List.of()
                : List.of(
                        Change.ofCluster(request.unpin() ? "unpin and rebalance" : "rebalance", response.errorCode()));
    }

    @Override
    public CompletableFuture<RebalanceResponse> handle(RequestContext context, RebalanceRequest request) {
        return queries.rebalance(
                request, topic -> context.permissions().has(Operation.DESCRIBE, ResourceType.TOPIC, topic));
    }

    @Override
    public RebalanceResponse error(RequestContext context, RebalanceRequest request, ErrorCode error, String message) {
        return RebalanceResponse.builder()
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }
}
