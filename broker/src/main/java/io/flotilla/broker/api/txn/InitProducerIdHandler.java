package io.flotilla.broker.api.txn;

import io.flotilla.broker.metadata.client.ProducerIds;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.txn.ProducerEpoch;
import io.flotilla.broker.txn.TransactionCoordinators;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.InitProducerIdResponse;
import java.util.concurrent.CompletableFuture;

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

    public InitProducerIdHandler(ProducerIds ids, TransactionCoordinators coordinators) {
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
            ProducerEpoch client = new ProducerEpoch(request.producerId(), request.producerEpoch());
            return coordinators
                    .run(transactionalId, machine -> machine.calledBy(transactionalId, context.principal())
                            .initProducer(transactionalId, request.transactionTimeoutMs(), client))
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
