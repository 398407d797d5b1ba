package io.flotilla.broker.api.txn;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.txn.TransactionCoordinators;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.TransactionOutcomesRequest;
import io.flotilla.wire.message.TransactionOutcomesResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** TransactionOutcomes, between brokers: what this broker's coordinators know of transactions that are open in a partition. */
@NullMarked
public final class TransactionOutcomesHandler
        implements Handler<TransactionOutcomesRequest, TransactionOutcomesResponse> {
    private final TransactionCoordinators coordinators;

    public TransactionOutcomesHandler(TransactionCoordinators coordinators) {
        this.coordinators = coordinators;
    }

    @Override
    public ApiKey api() {
        return ApiKey.TRANSACTION_OUTCOMES;
    }

    @Override
    public CompletableFuture<TransactionOutcomesResponse> handle(
            RequestContext context, TransactionOutcomesRequest request) {
        return coordinators
                .outcomes(request)
                .exceptionally(failure -> error(context, request, CoordinatorException.errorOf(failure), ""));
    }

    @Override
    public Access<TransactionOutcomesRequest, TransactionOutcomesResponse> access() {
        return Access.cluster(Operation.CLUSTER_ACTION);
    }

    @Override
    public TransactionOutcomesResponse error(
            RequestContext context, TransactionOutcomesRequest request, ErrorCode error, String message) {
        return TransactionOutcomesResponse.builder().errorCode(error.code()).build();
    }
}
