package io.flotilla.client.clustertest;

import io.flotilla.client.ClientException;
import io.flotilla.client.Right.Operation;
import io.flotilla.client.clustertest.Writer.Identity;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AddPartitionsToTxnRequest;
import io.flotilla.wire.message.AddPartitionsToTxnResponse;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.EndTxnRequest;
import io.flotilla.wire.message.EndTxnResponse;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.InitProducerIdResponse;
import java.util.List;

/** One transactional id's requests, in the first transaction protocol, which every cluster has. Each call is one attempt. For one thread. */
final class Coordinator {
    private static final int TRANSACTION_TIMEOUT_MS = 60_000;
    private static final int ADD_PARTITIONS_VERSION = 3;
    private static final int END_VERSION = 4;

    private final String transactionalId;
    private int broker = -1;

    Coordinator(String transactionalId) {
        this.transactionalId = transactionalId;
    }

    /** Aborts the open transaction, if any, and returns the next epoch. Naming the current one keeps a late request from raising it again. */
    Identity nextEpoch(KafkaClient kafka, Identity current) {
        var request = new InitProducerIdRequest(transactionalId, TRANSACTION_TIMEOUT_MS, current.id(), current.epoch());
        InitProducerIdResponse response = call(kafka, Short.MAX_VALUE, request, InitProducerIdResponse.class);
        check(kafka, response.errorCode(), "starting producer ");
        return Identity.of(response);
    }

    void add(KafkaClient kafka, Identity producer, String topic, List<Integer> partitions) {
        var request = new AddPartitionsToTxnRequest(
                List.of(),
                transactionalId,
                producer.id(),
                producer.epoch(),
                List.of(new AddPartitionsToTxnRequest.OldTopic(topic, partitions)));
        call(kafka, ADD_PARTITIONS_VERSION, request, AddPartitionsToTxnResponse.class)
                .resultsByTopicV3AndBelow()
                .stream()
                .flatMap(result -> result.resultsByPartition().stream())
                .map(AddPartitionsToTxnResponse.OldPartition::partitionErrorCode)
                .filter(code -> code != ErrorCode.OPERATION_NOT_ATTEMPTED.code())
                .forEach(code -> check(kafka, code, "beginning a transaction of "));
    }

    void end(KafkaClient kafka, Identity producer, boolean commit) {
        var request = new EndTxnRequest(transactionalId, producer.id(), producer.epoch(), commit);
        check(kafka, call(kafka, END_VERSION, request, EndTxnResponse.class).errorCode(), "ending a transaction of ");
    }

    private <R extends ApiMessage> R call(KafkaClient kafka, int maxVersion, ApiMessage request, Class<R> type) {
        int known = broker < 0 ? kafka.transactionCoordinator(transactionalId) : broker;
        broker = -1;
        R response = kafka.connection(known).callUpTo(maxVersion, request, type, Worker.TIMEOUT_MS);
        broker = known;
        return response;
    }

    private void check(KafkaClient kafka, short code, String doing) {
        try {
            kafka.check(code, doing + transactionalId, null, Operation.WRITE.onTransactionalId(transactionalId));
        } catch (ClientException e) {
            broker = -1;
            throw e;
        }
    }
}
