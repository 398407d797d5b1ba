package io.flotilla.client.clustertest;

import io.flotilla.check.live.Ledger;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.ProducerIdentity;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.InitProducerIdResponse;
import java.util.function.Supplier;

/** Writes to one partition, so that it stalls only with that one, and retries each batch until it is acknowledged. */
final class IdempotentWriter extends Writer {
    private static final long INTERVAL_MS = 50;

    private final Ledger ledger;
    private final PartitionSender sender;
    private ProducerIdentity identity = ProducerIdentity.NONE;
    private int records;

    IdempotentWriter(Supplier<KafkaClient> connections, TestPlan plan, Ledger ledger) {
        super(connections, "writes to partition " + ledger.partition().number(), plan.ratePerPartition(), INTERVAL_MS);
        this.ledger = ledger;
        this.sender = new PartitionSender(ledger, null);
    }

    @Override
    void begin(int count) {
        records = count;
        ledger.offer(ledger.acknowledged() + records);
    }

    @Override
    void write(KafkaClient kafka) {
        if (identity.equals(ProducerIdentity.NONE)) {
            InitProducerIdResponse response = kafka.call(
                    InitProducerIdRequest.builder().transactionalId(null).build());
            kafka.checkProducerId(response.errorCode(), ledger.partition().topic());
            identity = ProducerIdentity.of(response);
        }
        try {
            sender.send(kafka, identity, records, 0, false);
        } catch (ClientException e) {
            // The leader lacks earlier batches. Writing on lets the readers see the gap.
            if (e.error() == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER || e.error() == ErrorCode.UNKNOWN_PRODUCER_ID) {
                identity = ProducerIdentity.NONE;
            }
            throw e;
        }
        ledger.acknowledge(ledger.acknowledged() + records);
    }
}
