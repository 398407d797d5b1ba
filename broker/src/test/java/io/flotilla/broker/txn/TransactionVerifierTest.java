package io.flotilla.broker.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.VerificationGuard;
import io.flotilla.broker.metadata.TestLiveness;
import io.flotilla.broker.metadata.TestMetadata;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AddPartitionsToTxnRequest;
import io.flotilla.wire.message.AddPartitionsToTxnResponse;
import io.flotilla.wire.message.ApiMessage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Partitions that share a request to a deposed coordinator, which admits them unconfirmed only if none has its successor's marker. */
class TransactionVerifierTest extends CoordinatorFixture {
    private final TestMetadata metadata = new TestMetadata();

    @ParameterizedTest
    @CsvSource({"1, 1, NONE", "1, 2, COORDINATOR_NOT_AVAILABLE", "1, -1, COORDINATOR_NOT_AVAILABLE"})
    void onePartitionDoesNotVouchForAnother(int termInA, int termInB, ErrorCode expected) {
        ProducerEpoch producer = begin(false);
        add(producer, B, false);
        log.depose();

        TransactionVerifier verifier = newVerifier();
        var writer = new TransactionVerifier.Writer(ID, producer, false);
        var _ = verifier.verify(writer, A, guard(termInA));
        CompletableFuture<ErrorCode> answer = verifier.verify(writer, B, guard(termInB));
        loop.run();
        assertThat(answer).isCompletedWithValue(expected);
    }

    private static VerificationGuard guard(int markerTerm) {
        return new VerificationGuard(true, false, 1, 0, markerTerm);
    }

    private TransactionVerifier newVerifier() {
        metadata.addBroker(1);
        metadata.addTopic(TransactionCoordinators.TOPIC, 1);
        var coordinators = new TransactionCoordinators(
                services, metadata, partition -> new LeaderTable.Leader(1, 1), new TestLiveness(1, 1), () -> {});
        return new TransactionVerifier(loop, coordinators, this::call);
    }

    /** Passes the request to the fixture's coordinator. */
    @SuppressWarnings("unchecked") // The verifier calls only AddPartitionsToTxn.
    private <R extends ApiMessage> CompletableFuture<R> call(int broker, ApiKey api, ApiMessage request) {
        AddPartitionsToTxnRequest.Transaction asked =
                ((AddPartitionsToTxnRequest) request).transactions().get(0);
        ProducerEpoch producer = new ProducerEpoch(asked.producerId(), asked.producerEpoch());
        return submit(machine -> machine.verifyPartitions(ID, producer, List.of(B), asked.markerTerm()))
                .thenApply(errors -> {
                    var result = new AddPartitionsToTxnResponse.Partition(
                            B.index(), errors.get(0).code());
                    var topics = List.of(new AddPartitionsToTxnResponse.Topic(B.topic(), List.of(result)));
                    return (R) AddPartitionsToTxnResponse.builder()
                            .resultsByTransaction(List.of(new AddPartitionsToTxnResponse.Transaction(ID, topics)))
                            .build();
                });
    }
}
