package io.flotilla.broker.txn;

import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.VerificationGuard;
import io.flotilla.broker.env.ClientLoop;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.internaltopic.BrokerChannel;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AddPartitionsToTxnRequest;
import io.flotilla.wire.message.AddPartitionsToTxnResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Asks a producer's coordinator whether a write may open the transaction in a partition (KIP-890). In the first protocol the client must
 * have added the partition; in the second this request adds it. The partitions that a producer names in one turn of the loop share a
 * request. Producers never share one, since the coordinator may hold it until markers are written. Thread-safe.
 */
public final class TransactionVerifier {
    private final ClientLoop loop;
    private final TransactionCoordinators coordinators;
    private final BrokerChannel channel;
    private Map<Writer, List<Question>> queued = new LinkedHashMap<>();

    /** A producer that writes in a transaction; {@code v2} if its request's version means the second protocol. */
    public record Writer(String transactionalId, ProducerEpoch producer, boolean v2) {}

    private record Question(TxnPartition partition, int markerTerm, CompletableFuture<ErrorCode> answer) {}

    public TransactionVerifier(EventLoop loop, TransactionCoordinators coordinators, BrokerChannel channel) {
        this.loop = loop.forClients(TransactionVerifier.class);
        this.coordinators = coordinators;
        this.channel = channel;
    }

    /**
     * Returns NONE if the write may proceed. Never fails. Refusals are INVALID_PRODUCER_EPOCH, INVALID_PRODUCER_ID_MAPPING,
     * TRANSACTION_ABORTABLE and INVALID_REQUEST; COORDINATOR_NOT_AVAILABLE and, in the second protocol,
     * CONCURRENT_TRANSACTIONS ask for a retry.
     */
    public CompletableFuture<ErrorCode> verify(Writer writer, TxnPartition partition, VerificationGuard guard) {
        Question question = new Question(partition, guard.markerTerm(), new CompletableFuture<>());
        loop.execute(() -> {
            if (queued.isEmpty()) {
                loop.execute(this::flush);
            }
            queued.computeIfAbsent(writer, key -> new ArrayList<>()).add(question);
        });
        return question.answer();
    }

    private void flush() {
        Map<Writer, List<Question>> all = queued;
        queued = new LinkedHashMap<>();
        all.forEach(this::ask);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles failures.
    private void ask(Writer writer, List<Question> questions) {
        int coordinator;
        try {
            coordinator = coordinators.coordinator(writer.transactionalId()).id();
        } catch (CoordinatorException e) {
            questions.forEach(question -> question.answer().complete(e.error()));
            return;
        }
        AddPartitionsToTxnRequest.Transaction transaction = new AddPartitionsToTxnRequest.Transaction(
                writer.transactionalId(),
                writer.producer().id(),
                writer.producer().epoch(),
                !writer.v2(),
                TxnPartition.byTopic(
                        questions.stream().map(Question::partition).toList(), AddPartitionsToTxnRequest.Topic::new),
                markerTerm(questions));
        AddPartitionsToTxnRequest request = AddPartitionsToTxnRequest.builder()
                .transactions(List.of(transaction))
                .build();
        channel.<AddPartitionsToTxnResponse>call(coordinator, ApiKey.ADD_PARTITIONS_TO_TXN, request)
                .whenComplete((response, failure) -> {
                    Map<TxnPartition, ErrorCode> errors = failure == null ? errors(response) : Map.of();
                    for (Question question : questions) {
                        ErrorCode error =
                                errors.getOrDefault(question.partition(), ErrorCode.COORDINATOR_NOT_AVAILABLE);
                        question.answer().complete(forWriter(error, writer));
                    }
                });
    }

    /** Returns the latest term of the partitions' markers, or -1 if one has none; see {@link Admissions#isTrustedBy}. */
    private static int markerTerm(List<Question> questions) {
        IntSummaryStatistics terms =
                questions.stream().mapToInt(Question::markerTerm).summaryStatistics();
        return terms.getMin() >= 0 ? terms.getMax() : -1;
    }

    private static Map<TxnPartition, ErrorCode> errors(AddPartitionsToTxnResponse response) {
        Map<TxnPartition, ErrorCode> errors = new HashMap<>();
        for (AddPartitionsToTxnResponse.Transaction transaction : response.resultsByTransaction()) {
            for (AddPartitionsToTxnResponse.Topic topic : transaction.topicResults()) {
                for (AddPartitionsToTxnResponse.Partition partition : topic.resultsByPartition()) {
                    errors.put(
                            new TxnPartition(topic.name(), partition.partitionIndex()),
                            ErrorCode.of(partition.partitionErrorCode()));
                }
            }
        }
        return errors;
    }

    private static ErrorCode forWriter(ErrorCode error, Writer writer) {
        return switch (error) {
            case NONE, INVALID_PRODUCER_ID_MAPPING, TRANSACTION_ABORTABLE, INVALID_REQUEST -> error;
            case PRODUCER_FENCED -> ErrorCode.INVALID_PRODUCER_EPOCH;
            case CONCURRENT_TRANSACTIONS -> writer.v2() ? error : ErrorCode.COORDINATOR_NOT_AVAILABLE;
            default -> ErrorCode.COORDINATOR_NOT_AVAILABLE;
        };
    }
}
