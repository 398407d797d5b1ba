package io.flotilla.client.clustertest;

import io.flotilla.check.live.Ledger;
import io.flotilla.check.live.Stamp;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.ProducerIdentity;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends one producer's batches to one partition, one at a time and with {@code acks=all}. For one thread. */
final class PartitionSender {
    /** Later versions mean the second transaction protocol, which a cluster may have turned off. */
    private static final int MAX_VERSION = 11;

    private final Ledger ledger;
    private final TopicPartition partition;
    private final @Nullable String transactionalId;
    private ProducerIdentity identity = ProducerIdentity.NONE;
    /** The producer's next sequence number, which starts at 0 with each identity. */
    private int sequence;

    PartitionSender(Ledger ledger, @Nullable String transactionalId) {
        this.ledger = ledger;
        this.partition = new TopicPartition(
                ledger.partition().topic(), ledger.partition().number());
        this.transactionalId = transactionalId;
    }

    Ledger ledger() {
        return ledger;
    }

    /** Makes one attempt to write the records that follow the acknowledged ones. Repeating it writes nothing twice. */
    void send(KafkaClient kafka, ProducerIdentity producer, int records, long transaction, boolean doomed) {
        if (!producer.equals(identity)) {
            identity = producer;
            sequence = 0;
        }
        ByteBuf batch = batch(records, transaction, doomed);
        try {
            kafka.brokers().askLeader(partition, Operation.WRITE, (leader, topicId) -> produce(kafka, leader, batch));
            sequence = RecordBatch.addToSequence(sequence, records);
        } finally {
            batch.release();
        }
    }

    private ByteBuf batch(int records, long transaction, boolean doomed) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            builder.producer(identity.id(), identity.epoch(), sequence);
            if (transactionalId != null) {
                builder.transactional();
            }
            long first = ledger.acknowledged();
            for (int i = 0; i < records; i++) {
                builder.append(System.currentTimeMillis(), null, new Stamp(first + i, transaction, doomed).text());
            }
            return builder.build();
        }
    }

    private ProduceResponse.Partition produce(KafkaClient kafka, int leader, ByteBuf batch) {
        ProduceRequest request = ProduceRequest.builder()
                .transactionalId(transactionalId)
                .acks((short) -1)
                .timeoutMs(Worker.TIMEOUT_MS)
                .topicData(List.of(ProduceRequest.Topic.builder()
                        .name(partition.topic())
                        .partitionData(List.of(new ProduceRequest.Partition(partition.partition(), batch)))
                        .build()))
                .build();
        ProduceResponse.Partition answer = kafka.connection(leader)
                .callUpTo(MAX_VERSION, request, ProduceResponse.class, Worker.TIMEOUT_MS)
                .responses()
                .get(0)
                .partitionResponses()
                .get(0);
        if (answer.errorCode() != ErrorCode.DUPLICATE_SEQUENCE_NUMBER.code()) {
            kafka.check(
                    answer.errorCode(),
                    "writing to " + partition,
                    answer.errorMessage(),
                    Operation.WRITE.onTopic(partition.topic()));
        }
        return answer;
    }
}
