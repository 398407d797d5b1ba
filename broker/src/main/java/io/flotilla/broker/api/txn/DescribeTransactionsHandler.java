package io.flotilla.broker.api.txn;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.Repeats;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.txn.Transaction;
import io.flotilla.broker.txn.TransactionCoordinators;
import io.flotilla.broker.txn.TxnPartition;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeTransactionsRequest;
import io.flotilla.wire.message.DescribeTransactionsResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** DescribeTransactions: the state of transactional ids that this broker coordinates (KIP-664). */
@NullMarked
public final class DescribeTransactionsHandler
        implements Handler<DescribeTransactionsRequest, DescribeTransactionsResponse> {
    private final TransactionCoordinators coordinators;

    public DescribeTransactionsHandler(TransactionCoordinators coordinators) {
        this.coordinators = coordinators;
    }

    @Override
    public CompletableFuture<DescribeTransactionsResponse> handle(
            RequestContext context, DescribeTransactionsRequest request) {
        return Futures.gatherInSlices(
                        context.loop(),
                        Repeats.limit(request.transactionalIds()),
                        id -> coordinators.run(
                                id,
                                machine -> Outcome.read(describe(
                                        id,
                                        machine.find(id),
                                        context.permissions(),
                                        request.includeAuthorizedOperations())),
                                error -> failed(id, error)))
                .thenApply(states -> DescribeTransactionsResponse.builder()
                        .transactionStates(states)
                        .build());
    }

    @Override
    public Access<DescribeTransactionsRequest, DescribeTransactionsResponse> access() {
        return Access.each(
                DescribeTransactionsRequest::transactionalIds,
                Access.right(Operation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, id -> id),
                (request, part) -> new DescribeTransactionsRequest(part, request.includeAuthorizedOperations()),
                (a, b) -> new DescribeTransactionsResponse(
                        0, Access.concat(a.transactionStates(), b.transactionStates())));
    }

    @Override
    public DescribeTransactionsResponse error(
            RequestContext context, DescribeTransactionsRequest request, ErrorCode error, String message) {
        return DescribeTransactionsResponse.builder()
                .transactionStates(request.transactionalIds().stream()
                        .map(id -> failed(id, error))
                        .toList())
                .build();
    }

    private static DescribeTransactionsResponse.Transaction describe(
            String id, @Nullable Transaction transaction, Permissions permissions, boolean withOperations) {
        if (transaction == null) {
            return failed(id, ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
        }
        List<TxnPartition> partitions = transaction.state().isInProgress()
                ? transaction.partitions().stream()
                        .filter(partition -> permissions.has(Operation.DESCRIBE, ResourceType.TOPIC, partition.topic()))
                        .toList()
                : List.of();
        DescribeTransactionsResponse.Transaction.Builder answer = DescribeTransactionsResponse.Transaction.builder();
        if (withOperations) {
            answer.authorizedOperations(permissions.operations(ResourceType.TRANSACTIONAL_ID, id));
        }
        return answer.transactionalId(id)
                .transactionState(transaction.state().title())
                .transactionTimeoutMs(transaction.timeoutMs())
                .transactionStartTimeMs(transaction.startedMs())
                .producerId(transaction.producerId())
                .producerEpoch(transaction.epoch())
                .topics(TxnPartition.byTopic(partitions, DescribeTransactionsResponse.Topic::new))
                .build();
    }

    private static DescribeTransactionsResponse.Transaction failed(String id, ErrorCode error) {
        return DescribeTransactionsResponse.Transaction.builder()
                .transactionalId(id)
                .errorCode(error.code())
                .build();
    }
}
