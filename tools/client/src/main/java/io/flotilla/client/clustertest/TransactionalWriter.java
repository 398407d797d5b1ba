package io.flotilla.client.clustertest;

import io.flotilla.check.live.Ledger;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.ProducerIdentity;
import io.flotilla.client.records.TransactionRequests;
import io.flotilla.wire.frame.ErrorCode;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Writes transactions over all partitions of a topic, and aborts every fifth. It retries a commit until the coordinator accepts or
 * refuses it, so it learns every outcome. After an abort it writes the same records again.
 */
final class TransactionalWriter extends Writer {
    private static final long INTERVAL_MS = 200;
    private static final int ABORT_EVERY = 5;
    /** After these the transaction cannot commit. The last two mean that a leader lacks earlier batches. */
    private static final Set<ErrorCode> REFUSALS = EnumSet.of(
            ErrorCode.PRODUCER_FENCED,
            ErrorCode.INVALID_PRODUCER_EPOCH,
            ErrorCode.INVALID_PRODUCER_ID_MAPPING,
            ErrorCode.INVALID_TXN_STATE,
            ErrorCode.TRANSACTION_ABORTABLE,
            ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
            ErrorCode.UNKNOWN_PRODUCER_ID);

    private final TransactionRequests coordinator;
    private final String topic;
    private final List<PartitionSender> senders;
    private final AtomicLong committed = new AtomicLong();
    private final AtomicLong aborted = new AtomicLong();
    private ProducerIdentity identity = ProducerIdentity.NONE;
    /** Also after an unanswered request, which could otherwise arrive late and end the next transaction (KAFKA-17754). */
    private boolean needsEpoch = true;

    private int records;
    private long transaction = 1;
    /** How many partitions have the transaction's records; -1 until the coordinator knows of it. */
    private int sent = -1;

    /** @param ledgers of the topic's partitions, in order */
    TransactionalWriter(Supplier<KafkaClient> connections, TestPlan plan, List<Ledger> ledgers) {
        super(connections, "transactions", plan.ratePerPartition(), INTERVAL_MS);
        this.coordinator = new TransactionRequests(plan.name());
        this.topic = plan.transactionalTopic();
        this.senders = ledgers.stream()
                .map(ledger -> new PartitionSender(ledger, plan.name()))
                .toList();
    }

    @Override
    void begin(int count) {
        records = count;
    }

    @Override
    void write(KafkaClient kafka) {
        boolean commit;
        do {
            commit = transaction % ABORT_EVERY != 0;
            if (needsEpoch && sent < 0) {
                raiseEpoch(kafka);
            }
            try {
                transact(kafka, commit);
            } catch (ClientException e) {
                failed(e);
                throw e;
            }
            ended(commit);
        } while (!commit);
    }

    private void raiseEpoch(KafkaClient kafka) {
        try {
            identity = coordinator.nextEpoch(kafka, identity);
            needsEpoch = false;
        } catch (ClientException e) {
            identity = REFUSALS.contains(e.error()) ? ProducerIdentity.NONE : identity;
            throw e;
        }
    }

    /** Goes on where the last attempt failed. */
    private void transact(KafkaClient kafka, boolean commit) {
        if (sent < 0) {
            coordinator.add(
                    kafka,
                    identity,
                    topic,
                    IntStream.range(0, senders.size()).boxed().toList());
            sent = 0;
        }
        for (; sent < senders.size(); sent++) {
            senders.get(sent).send(kafka, identity, records, transaction, !commit);
        }
        if (commit) {
            senders.forEach(sender -> sender.ledger().offer(sender.ledger().acknowledged() + records));
        }
        coordinator.end(kafka, identity, commit);
    }

    private void failed(ClientException e) {
        needsEpoch |= e.error() == ErrorCode.NETWORK_EXCEPTION;
        if (REFUSALS.contains(e.error())) {
            needsEpoch = true;
            senders.forEach(sender -> sender.ledger().fail(transaction));
            ended(false);
        }
    }

    private void ended(boolean commit) {
        if (commit) {
            senders.forEach(
                    sender -> sender.ledger().acknowledge(sender.ledger().acknowledged() + records));
        }
        (commit ? committed : aborted).incrementAndGet();
        transaction++;
        sent = -1;
    }

    long committed() {
        return committed.get();
    }

    long aborted() {
        return aborted.get();
    }
}
