package io.flotilla.broker.api.txn;

import io.flotilla.broker.metadata.client.ProducerIds;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.AuditEvent;
import io.flotilla.broker.security.audit.AuditLog;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.broker.txn.ProducerEpoch;
import io.flotilla.broker.txn.Transaction;
import io.flotilla.broker.txn.TransactionCoordinators;
import io.flotilla.broker.txn.TransactionState;
import io.flotilla.broker.txn.TxnResult;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.InitProducerIdResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * InitProducerId (KIP-98): a fresh id with epoch 0 for an idempotent producer, whatever id it had (KIP-360, v3). With a
 * transactional id, the coordinator fences earlier producers and ends their transaction first. v4 knows PRODUCER_FENCED.
 */
public final class InitProducerIdHandler implements Handler<InitProducerIdRequest, InitProducerIdResponse> {
    private static final long NO_ID = -1;
    private static final short NO_EPOCH = -1;

    private static final int FENCED_SINCE = 4;

    private final ProducerIds ids;
    private final TransactionCoordinators coordinators;
    private final AuditLog audit;

    public InitProducerIdHandler(ProducerIds ids, TransactionCoordinators coordinators, AuditLog audit) {
        this.audit = audit;
        this.ids = ids;
        this.coordinators = coordinators;
    }

    @Override
    public CompletableFuture<InitProducerIdResponse> handle(RequestContext context, InitProducerIdRequest request) {
        if ((request.producerId() == NO_ID) != (request.producerEpoch() == NO_EPOCH)) {
            return CompletableFuture.failedFuture(
                    new ApiException(ErrorCode.INVALID_REQUEST, "Producer id and epoch are known both or neither"));
        }
        String transactionalId = request.transactionalId();
        if (transactionalId != null) {
            return initTransactional(context, request)
                    .thenApply(result -> InitProducerIdResponse.builder()
                            .errorCode(Fencing.code(result.error(), context, FENCED_SINCE))
                            .producerId(result.producer().id())
                            .producerEpoch(result.producer().epoch())
                            .build());
        }
        return ids.next().thenApply(id -> {
            if (id.isEmpty()) {
                return error(context, request, ErrorCode.COORDINATOR_NOT_AVAILABLE, null);
            }
            return InitProducerIdResponse.builder().producerId(id.getAsLong()).build();
        });
    }

    /** A tool aborts a transaction by fencing its producer. A producer that restarts does the same, which is no administrative change. */
    private CompletableFuture<TxnResult> initTransactional(RequestContext context, InitProducerIdRequest request) {
        String id = request.transactionalId();
        ProducerEpoch client = new ProducerEpoch(request.producerId(), request.producerEpoch());
        AtomicReference<Transaction> before = new AtomicReference<>();
        return coordinators
                .run(id, machine -> {
                    before.set(machine.find(id));
                    return machine.calledBy(id, context.principal())
                            .initProducer(id, request.transactionTimeoutMs(), client);
                })
                .thenApply(result -> {
                    Transaction found = before.get();
                    boolean aborts = found != null && found.state() == TransactionState.ONGOING;
                    if (aborts && client.equals(ProducerEpoch.NONE) && context.isFromTool()) {
                        Change abort = new Change(
                                ResourceType.TRANSACTIONAL_ID.name(),
                                id,
                                "abort for producer " + found.producerId(),
                                result.error().code());
                        audit.record(new AuditEvent.Changed(context.caller(api()), abort));
                    }
                    return result;
                });
    }

    @Override
    public Access<InitProducerIdRequest, InitProducerIdResponse> access() {
        return Access.require((permissions, request) -> {
            if (request.transactionalId() != null) {
                return permissions.check(Operation.WRITE, ResourceType.TRANSACTIONAL_ID, request.transactionalId())
                        ? ErrorCode.NONE
                        : ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
            }
            // KIP-679: whoever may write to some topic may do so idempotently.
            return permissions.hasOnAny(Operation.WRITE, ResourceType.TOPIC)
                            || permissions.checkCluster(Operation.IDEMPOTENT_WRITE)
                    ? ErrorCode.NONE
                    : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
        });
    }

    @Override
    public InitProducerIdResponse error(
            RequestContext context, InitProducerIdRequest request, ErrorCode error, String message) {
        return InitProducerIdResponse.builder()
                .errorCode(error.code())
                .producerEpoch(NO_EPOCH)
                .build();
    }
}
