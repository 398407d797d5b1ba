package io.flotilla.broker.txn;

import static io.flotilla.wire.frame.ErrorCode.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.MachineHost;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.coordinator.TestMemory;
import io.flotilla.broker.coordinator.TestPartition;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.TransactionOutcomesRequest;
import io.flotilla.wire.record.TransactionMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;

/** A transaction coordinator on a log in memory. */
abstract class CoordinatorFixture {
    static final String ID = "tx";
    static final int TIMEOUT_MS = 5_000;
    static final int EXPIRATION_MS = 100_000;
    static final short LAST_EPOCH = Short.MAX_VALUE - 1;
    static final TxnPartition A = new TxnPartition("a", 0);
    static final TxnPartition B = new TxnPartition("b", 0);

    final TestLoop loop = new TestLoop();
    final StateMemory heap = TestMemory.create(loop);
    private final Metrics metrics = new Metrics();
    private final Counter decisions = metrics.counter("decisions", "Commits and aborts");
    final List<Sent> sent = new ArrayList<>();
    TransactionRules rules = TransactionRules.TRANSACTIONS;
    boolean holdMarkers;
    long expirationMs = EXPIRATION_MS;
    private long nextId = 100;
    private MachineHost<TransactionMachine> host;
    TransactionServices services;
    TestPartition log;

    record Sent(TransactionMarker marker, List<TxnPartition> partitions, CompletableFuture<ErrorCode> written) {}

    @BeforeEach
    void lead() {
        host = newHost();
        log = new TestPartition(loop, host);
        log.lead();
    }

    private MachineHost<TransactionMachine> newHost() {
        services = new TransactionServices(
                new TransactionSettings(60_000, 1_000, () -> expirationMs, 10_000),
                rules,
                heap,
                loop,
                () -> CompletableFuture.completedFuture(OptionalLong.of(nextId++)),
                (marker, version, partitions) -> {
                    CompletableFuture<ErrorCode> written =
                            holdMarkers ? new CompletableFuture<>() : CompletableFuture.completedFuture(NONE);
                    sent.add(new Sent(marker, partitions, written));
                    return written;
                },
                decisions,
                decisions);
        return new MachineHost<>(
                "test-0",
                (term, timers, maxBatchBytes) -> new TransactionMachine(0, term, timers, maxBatchBytes, services),
                loop);
    }

    void failOver() {
        log.resign();
        host = newHost();
        log = log.inherit(host);
        log.lead();
    }

    Sent lastSent() {
        return sent.get(sent.size() - 1);
    }

    void writeMarkers() {
        lastSent().written().complete(NONE);
        loop.run();
    }

    /** Starts a new producer with a transaction in partition A. */
    ProducerEpoch begin(boolean v2) {
        ProducerEpoch producer = init(ProducerEpoch.NONE).producer();
        assertThat(add(producer, A, v2)).isEqualTo(NONE);
        return producer;
    }

    TxnResult init(ProducerEpoch client) {
        return ask(machine -> machine.initProducer(ID, TIMEOUT_MS, client));
    }

    ErrorCode add(ProducerEpoch client, TxnPartition partition, boolean v2) {
        return ask(machine -> machine.addPartitions(ID, client, List.of(partition), v2, -1))
                .error();
    }

    TxnResult end(ProducerEpoch client, boolean commit, boolean v2) {
        return ask(machine -> machine.end(ID, client, commit, v2));
    }

    TransactionOutcome outcome(ProducerEpoch writer, TxnPartition partition) {
        TransactionOutcomesRequest.Transaction open = new TransactionOutcomesRequest.Transaction(
                writer.id(), writer.epoch(), partition.topic(), partition.index());
        return TransactionOutcome.of(
                ask(machine -> machine.outcomes(List.of(open))).outcomes().get(0));
    }

    Transaction current() {
        return ask(machine -> Outcome.read(machine.find(ID)));
    }

    TransactionState state() {
        return current().state();
    }

    static ProducerEpoch next(ProducerEpoch producer) {
        return new ProducerEpoch(producer.id(), (short) (producer.epoch() + 1));
    }

    <R> R ask(Function<TransactionMachine, Outcome<R>> command) {
        CompletableFuture<R> answer = submit(command);
        assertThat(answer).isCompleted();
        return answer.join();
    }

    <R> CompletableFuture<R> submit(Function<TransactionMachine, Outcome<R>> command) {
        CompletableFuture<R> answer = host.submit(command);
        loop.advance(0);
        return answer;
    }
}
