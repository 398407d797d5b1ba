package io.flotilla.broker.txnpartition;

import io.flotilla.broker.coordinator.VerificationGuard;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.produce.Acks;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.broker.txn.ProducerEpoch;
import io.flotilla.broker.txn.TransactionVerifier;
import io.flotilla.broker.txn.TxnPartition;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Appends transactional batches. The first batch of a transaction in a partition waits for the coordinator's consent, and the producer's
 * later batches queue behind it to keep their order. Their requests stay unanswered meanwhile, so the limits on requests bound the
 * queues. Thread-safe; each queue belongs to its replica's loop.
 */
public final class VerifiedAppends {
    /** From this Produce version on, the first batch adds its partition to the transaction. */
    private static final short V2_SINCE = 12;

    private static final short ABORTABLE_SINCE = 11;

    private final TransactionVerifier verifier;

    /** Has an entry exactly while the head of its queue is being verified. */
    private final Map<Key, Queue<Append>> queues = new ConcurrentHashMap<>();

    private record Key(ReplicaView replica, long producerId) {}

    /**
     * One partition's part of a Produce request.
     *
     * @param batch validated and transactional
     * @param version of the request
     */
    public record Append(
            String transactionalId,
            String topic,
            ByteBuf batch,
            short version,
            Acks acks,
            long deadlineNanos,
            Consumer<ProduceResult> done) {
        private TransactionVerifier.Writer writer() {
            RecordBatch view = new RecordBatch().wrap(batch, batch.readerIndex());
            return new TransactionVerifier.Writer(
                    transactionalId, new ProducerEpoch(view.producerId(), view.producerEpoch()), version >= V2_SINCE);
        }
    }

    public VerifiedAppends(TransactionVerifier verifier) {
        this.verifier = verifier;
    }

    /** Appends a batch as {@link io.flotilla.broker.replica.ReplicaWrites#produce} does, once it is verified. Call on the replica's loop; ownership passes. */
    public void produce(ReplicaView replica, Append append) {
        // Before the verification: a mirror drops markers, so it could not tell that one has overtaken the answer.
        ProduceResult refusal = replica.mirror().refusal();
        if (refusal != null) {
            append.batch().release();
            append.done().accept(refusal);
            return;
        }
        Key key = new Key(replica, append.writer().producer().id());
        Queue<Append> waiting = queues.get(key);
        if (waiting != null) {
            waiting.add(append);
            return;
        }
        Queue<Append> queue = new ArrayDeque<>(2);
        queue.add(append);
        queues.put(key, queue);
        drain(key, queue);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The verifier never fails.
    private void drain(Key key, Queue<Append> queue) {
        ReplicaView replica = key.replica();
        for (Append next = queue.peek(); next != null; next = queue.peek()) {
            TransactionVerifier.Writer writer = next.writer();
            VerificationGuard guard = replica.transactions()
                    .guard(key.producerId(), writer.producer().epoch(), writer.v2());
            ErrorCode leading = replica.checkLeading();
            // A follower refuses the batch anyway, and must not add the partition to the transaction.
            if (guard.needsVerification() && (leading == ErrorCode.NONE || leading == ErrorCode.OFFSET_NOT_AVAILABLE)) {
                verifier.verify(
                                writer,
                                new TxnPartition(next.topic(), replica.id().partition()),
                                guard)
                        .thenAcceptAsync(error -> verified(key, queue, guard, error), replica.appendLoop());
                return;
            }
            append(replica, queue.remove(), guard);
        }
        queues.remove(key);
    }

    private void verified(Key key, Queue<Append> queue, VerificationGuard guard, ErrorCode error) {
        if (error == ErrorCode.NONE) {
            append(key.replica(), queue.remove(), guard);
        } else {
            // The batches behind it would leave a gap in the producer's sequence.
            TransactionVerifier.Writer refused = queue.element().writer();
            while (!queue.isEmpty() && queue.element().writer().equals(refused)) {
                Append append = queue.remove();
                append.batch().release();
                append.done().accept(refusal(error, append.version()));
            }
        }
        drain(key, queue);
    }

    private static void append(ReplicaView replica, Append append, VerificationGuard guard) {
        replica.writes().produce(append.batch(), guard, append.acks(), append.deadlineNanos(), append.done());
    }

    /** Old clients treat errors that Produce never had as fatal (KAFKA-16386). All retry NOT_ENOUGH_REPLICAS. */
    private static ProduceResult refusal(ErrorCode error, short version) {
        return switch (error) {
            case COORDINATOR_NOT_AVAILABLE ->
                ProduceResult.failed(
                        ErrorCode.NOT_ENOUGH_REPLICAS, "the transaction coordinator cannot verify the partition now");
            case TRANSACTION_ABORTABLE ->
                ProduceResult.failed(
                        version >= ABORTABLE_SINCE ? error : ErrorCode.INVALID_TXN_STATE,
                        "the partition was not added to the transaction");
            default -> ProduceResult.failed(error, error.message());
        };
    }
}
