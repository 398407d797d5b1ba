package io.flotilla.broker.api.txn;

import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.txn.ProducerEpoch;
import io.flotilla.broker.txn.TransactionCoordinators;
import io.flotilla.broker.txn.TxnPartition;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AddOffsetsToTxnRequest;
import io.flotilla.wire.message.AddOffsetsToTxnResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** AddOffsetsToTxn: adds a group's partition of the offsets topic to a transaction of the first protocol. v2 knows PRODUCER_FENCED. */
@NullMarked
public final class AddOffsetsToTxnHandler implements Handler<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse> {
    private static final int FENCED_SINCE = 2;

    private final TransactionCoordinators coordinators;
    private final GroupCoordinators groups;
    private final int offsetsPartitions;

    /** Creates the handler; {@code offsetsPartitions} is {@code offsets.topic.num.partitions}. */
    public AddOffsetsToTxnHandler(
            TransactionCoordinators coordinators, GroupCoordinators groups, int offsetsPartitions) {
        this.offsetsPartitions = offsetsPartitions;
        this.coordinators = coordinators;
        this.groups = groups;
    }

    @Override
    public CompletableFuture<AddOffsetsToTxnResponse> handle(RequestContext context, AddOffsetsToTxnRequest request) {
        String id = request.transactionalId();
        ProducerEpoch client = new ProducerEpoch(request.producerId(), request.producerEpoch());
        return coordinators
                .run(
                        id,
                        machine -> machine.addPartitions(
                                id, client, List.of(offsetsOf(request.groupId())), false, /* markerTerm= */ -1))
                .thenApply(result -> error(context, request, result.error(), ""));
    }

    /** Like Kafka, answers before the offsets topic exists, because kafkajs does not retry this request. */
    private TxnPartition offsetsOf(String groupId) {
        return new TxnPartition(GroupCoordinators.TOPIC, groups.partitionNumber(groupId, offsetsPartitions));
    }

    @Override
    public Access<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse> access() {
        return Access.both(
                Access.resource(
                        Operation.WRITE, ResourceType.TRANSACTIONAL_ID, AddOffsetsToTxnRequest::transactionalId),
                Access.resource(Operation.READ, ResourceType.GROUP, AddOffsetsToTxnRequest::groupId));
    }

    @Override
    public AddOffsetsToTxnResponse error(
            RequestContext context, AddOffsetsToTxnRequest request, ErrorCode error, String message) {
        return AddOffsetsToTxnResponse.builder()
                .errorCode(Fencing.code(error, context, FENCED_SINCE))
                .build();
    }
}
