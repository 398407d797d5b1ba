package io.flotilla.broker.txn;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.TransactionLogKey;
import io.flotilla.wire.message.TransactionLogValue;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/** Reads and writes the records of {@code __transaction_state}, in Kafka's format. Readers throw {@link MalformedMessageException}. */
final class TransactionRecords {
    private static final short KEY_TYPE = 0;
    private static final short KEY_VERSION = 0;
    private static final short VALUE_VERSION = 1;

    private TransactionRecords() {}

    static MachineRecord of(String transactionalId, Transaction transaction) {
        TransactionLogValue value = TransactionLogValue.builder()
                .producerId(transaction.producerId())
                .producerEpoch(transaction.epoch())
                .previousProducerId(transaction.previousProducerId())
                .nextProducerId(transaction.nextProducerId())
                .transactionTimeoutMs(transaction.timeoutMs())
                .transactionStatus(transaction.state().id())
                .transactionPartitions(
                        transaction.state() == TransactionState.EMPTY
                                ? null
                                : TxnPartition.byTopic(transaction.partitions(), TransactionLogValue.Topic::new))
                .reservedPartitions(TxnPartition.byTopic(transaction.reserved(), TransactionLogValue.Reserved::new))
                .transactionStartTimestampMs(transaction.startedMs())
                .transactionLastUpdateTimestampMs(transaction.updatedMs())
                .clientTransactionVersion(transaction.version())
                .build();
        return new MachineRecord(key(transactionalId), MachineRecord.encode(VALUE_VERSION, value, VALUE_VERSION));
    }

    static MachineRecord tombstone(String transactionalId) {
        return new MachineRecord(key(transactionalId), null);
    }

    static String readKey(ByteBuf in) {
        short type = in.readShort();
        if (type != KEY_TYPE) {
            throw new MalformedMessageException("unknown key type " + type);
        }
        return TransactionLogKey.read(in, KEY_VERSION).transactionalId();
    }

    static Transaction readValue(ByteBuf in) {
        TransactionLogValue value = TransactionLogValue.read(in, in.readShort());
        List<TxnPartition> partitions = new ArrayList<>();
        if (value.transactionPartitions() != null) {
            for (TransactionLogValue.Topic topic : value.transactionPartitions()) {
                topic.partitionIds().forEach(index -> partitions.add(new TxnPartition(topic.topic(), index)));
            }
        }
        Collections.sort(partitions);
        return new Transaction(
                value.producerId(),
                value.producerEpoch(),
                value.previousProducerId(),
                value.nextProducerId(),
                value.transactionTimeoutMs(),
                TransactionState.of(value.transactionStatus()),
                List.copyOf(partitions),
                value.reservedPartitions().stream()
                        .flatMap(topic ->
                                topic.partitionIds().stream().map(index -> new TxnPartition(topic.topic(), index)))
                        .sorted()
                        .collect(Collectors.toUnmodifiableList()),
                value.transactionStartTimestampMs(),
                value.transactionLastUpdateTimestampMs(),
                value.clientTransactionVersion() >= 2);
    }

    private static byte[] key(String transactionalId) {
        return MachineRecord.encode(KEY_TYPE, new TransactionLogKey(transactionalId), KEY_VERSION);
    }
}
