package io.flotilla.broker.api.txn;

import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.txn.ProducerEpoch;
import io.flotilla.broker.txn.TransactionCoordinators;
import io.flotilla.wire.message.EndTxnRequest;
import io.flotilla.wire.message.EndTxnResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** EndTxn: commits or aborts a transaction. v2 knows PRODUCER_FENCED; v5 raises the epoch and returns it (KIP-890). */
@NullMarked
public final class EndTxnHandler implements Handler<EndTxnRequest, EndTxnResponse> {
    private static final int FENCED_SINCE = 2;
    private static final int V2_SINCE = 5;

    private final TransactionCoordinators coordinators;

    public EndTxnHandler(TransactionCoordinators coordinators) {
        this.coordinators = coordinators;
    }

    @Override
    public CompletableFuture<EndTxnResponse> handle(RequestContext context, EndTxnRequest request) {
        String id = request.transactionalId();
        ProducerEpoch client = new ProducerEpoch(request.producerId(), request.producerEpoch());
        boolean v2 = context.apiVersion() >= V2_SINCE;
        return coordinators
                .run(id, machine -> machine.end(id, client, request.committed(), v2))
                .thenApply(result -> EndTxnResponse.builder()
                        .errorCode(Fencing.code(result.error(), context, FENCED_SINCE))
                        .producerId(result.producer().id())
                        .producerEpoch(result.producer().epoch())
                        .build());
    }

    @Override
    public Access<EndTxnRequest, EndTxnResponse> access() {
        return Access.resource(Operation.WRITE, ResourceType.TRANSACTIONAL_ID, EndTxnRequest::transactionalId);
    }
}
