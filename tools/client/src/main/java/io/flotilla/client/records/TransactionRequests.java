package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AddOffsetsToTxnRequest;
import io.flotilla.wire.message.AddOffsetsToTxnResponse;
import io.flotilla.wire.message.AddPartitionsToTxnRequest;
import io.flotilla.wire.message.AddPartitionsToTxnResponse;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.EndTxnRequest;
import io.flotilla.wire.message.EndTxnResponse;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.InitProducerIdResponse;
import io.flotilla.wire.message.TxnOffsetCommitRequest;
import io.flotilla.wire.message.TxnOffsetCommitResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** One transactional id's requests, in the first transaction protocol, which every cluster has. Each call is one attempt. For one thread. */
@NullMarked
public final class TransactionRequests {
    /** Later versions of Produce belong to the second protocol. */
    static final int PRODUCE_VERSION = 11;

    private static final int TRANSACTION_TIMEOUT_MS = 60_000;
    private static final int ADD_PARTITIONS_VERSION = 3;
    private static final int OFFSET_COMMIT_VERSION = 3;
    private static final int END_VERSION = 4;

    private final String transactionalId;
    private int broker = -1;

    public TransactionRequests(String transactionalId) {
        this.transactionalId = transactionalId;
    }

    /** Aborts the open transaction, if any, and returns the next epoch. Naming the current one keeps a late request from raising it again. */
    public ProducerIdentity nextEpoch(KafkaClient kafka, ProducerIdentity current) {
        var request = new InitProducerIdRequest(transactionalId, TRANSACTION_TIMEOUT_MS, current.id(), current.epoch());
        InitProducerIdResponse response = call(kafka, Short.MAX_VALUE, request, InitProducerIdResponse.class);
        check(kafka, response.errorCode(), "starting producer ");
        return ProducerIdentity.of(response);
    }

    public void add(KafkaClient kafka, ProducerIdentity producer, String topic, List<Integer> partitions) {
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
                .forEach(code -> {
                    if (code == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()) {
                        throw ClientException.denied(
                                "writing to " + topic, kafka.user(), Operation.WRITE.onTopic(topic));
                    }
                    check(kafka, code, "beginning a transaction of ");
                });
    }

    /** Adds the offsets of a group without members to the transaction. */
    void addOffsets(
            KafkaClient kafka,
            ProducerIdentity producer,
            String group,
            Map<TopicPartition, TransactionalProducer.Offset> offsets) {
        String doing = "committing offsets of group " + group;
        var add = new AddOffsetsToTxnRequest(transactionalId, producer.id(), producer.epoch(), group);
        short code =
                call(kafka, Short.MAX_VALUE, add, AddOffsetsToTxnResponse.class).errorCode();
        if (code == ErrorCode.GROUP_AUTHORIZATION_FAILED.code()) {
            throw ClientException.denied(doing, kafka.user(), Operation.READ.onGroup(group));
        }
        check(kafka, code, "adding offsets to a transaction of ");
        TxnOffsetCommitRequest commit = TxnOffsetCommitRequest.builder()
                .transactionalId(transactionalId)
                .groupId(group)
                .producerId(producer.id())
                .producerEpoch(producer.epoch())
                .topics(TopicPartition.nest(
                        offsets.keySet(),
                        partition -> {
                            var offset = Objects.requireNonNull(offsets.get(partition));
                            return new TxnOffsetCommitRequest.Partition(
                                    partition.partition(), offset.offset(), -1, offset.metadata());
                        },
                        (topic, partitions) -> TxnOffsetCommitRequest.Topic.builder()
                                .name(topic)
                                .partitions(partitions)
                                .build()))
                .build();
        TxnOffsetCommitResponse response = kafka.connection(kafka.coordinator(group))
                .callUpTo(OFFSET_COMMIT_VERSION, commit, TxnOffsetCommitResponse.class, kafka.timeoutMs());
        for (var topic : response.topics()) {
            topic.partitions()
                    .forEach(partition ->
                            kafka.check(partition.errorCode(), doing, null, Operation.READ.onTopic(topic.name())));
        }
    }

    public void end(KafkaClient kafka, ProducerIdentity producer, boolean commit) {
        var request = new EndTxnRequest(transactionalId, producer.id(), producer.epoch(), commit);
        check(kafka, call(kafka, END_VERSION, request, EndTxnResponse.class).errorCode(), "ending a transaction of ");
    }

    private <R extends ApiMessage> R call(KafkaClient kafka, int maxVersion, ApiMessage request, Class<R> type) {
        int known = broker < 0 ? kafka.transactionCoordinator(transactionalId) : broker;
        broker = -1;
        R response = kafka.connection(known).callUpTo(maxVersion, request, type, kafka.timeoutMs());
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
