package io.flotilla.sim.deposed;

import static io.flotilla.wire.frame.ErrorCode.INVALID_PRODUCER_ID_MAPPING;
import static io.flotilla.wire.frame.ErrorCode.NONE;
import static io.flotilla.wire.frame.ErrorCode.PRODUCER_FENCED;

import io.flotilla.broker.txn.TransactionOutcome;
import io.flotilla.wire.message.AddOffsetsToTxnRequest;
import io.flotilla.wire.message.AddPartitionsToTxnRequest;
import io.flotilla.wire.message.DescribeTransactionsRequest;
import io.flotilla.wire.message.EndTxnRequest;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.InitProducerIdResponse;
import io.flotilla.wire.message.ListTransactionsRequest;
import io.flotilla.wire.message.ListTransactionsResponse;
import io.flotilla.wire.message.TransactionOutcomesRequest;
import java.util.List;
import java.util.Map;

/** The transaction coordinator. A producer has a transaction open; at the successor, another producer fences it. */
final class Transactions implements Subject {
    private static final String ID = "payments";
    private static final String TOPIC = "ledger";
    private static final int TIMEOUT_MS = 600_000;

    private final DeposedCluster cluster;
    private final InitProducerIdResponse zombie;

    /** Made up until the change: the old leader knows neither. */
    private InitProducerIdResponse successor;

    Transactions(DeposedCluster cluster) {
        this.cluster = cluster;
        cluster.createTopic(TOPIC, Map.of());
        cluster.succeed(
                DeposedCluster.METADATA,
                FindCoordinatorRequest.builder()
                        .keyType((byte) 1)
                        .coordinatorKeys(List.of(ID))
                        .build());
        zombie = start();
        successor = new InitProducerIdResponse(0, NONE.code(), zombie.producerId() + 1, (short) 0);
        cluster.succeed(partition(), addPartition());
        cluster.succeed(partition(), addOffsets());
    }

    private InitProducerIdResponse start() {
        return cluster.succeed(partition(), new InitProducerIdRequest(ID, TIMEOUT_MS, -1, (short) -1));
    }

    private AddPartitionsToTxnRequest addPartition() {
        var topics = List.of(new AddPartitionsToTxnRequest.OldTopic(TOPIC, List.of(0)));
        return new AddPartitionsToTxnRequest(List.of(), ID, zombie.producerId(), zombie.producerEpoch(), topics);
    }

    private AddOffsetsToTxnRequest addOffsets() {
        return new AddOffsetsToTxnRequest(ID, zombie.producerId(), zombie.producerEpoch(), "group");
    }

    @Override
    public String partition() {
        return "__transaction_state-0";
    }

    @Override
    public void change() {
        successor = start();
    }

    @Override
    public List<Probe<?>> probes() {
        var open = new TransactionOutcomesRequest.Transaction(zombie.producerId(), zombie.producerEpoch(), TOPIC, 0);
        return List.of(
                new Probe<>(
                        () -> new DescribeTransactionsRequest(List.of(ID), false),
                        response -> response.transactionStates().get(0).transactionState(),
                        "Ongoing",
                        "Empty"),
                new Probe<>(
                        () -> ListTransactionsRequest.builder().build(),
                        response -> response.transactionStates().stream()
                                .map(ListTransactionsResponse.Transaction::transactionState)
                                .toList(),
                        List.of("Ongoing"),
                        List.of("Empty")),
                new Probe<>(
                        () -> new TransactionOutcomesRequest(List.of(open)),
                        response -> response.partitions().stream()
                                .map(covered -> TransactionOutcome.of(
                                        response.outcomes().get(0)))
                                .toList(),
                        List.of(TransactionOutcome.IN_PROGRESS),
                        List.of(TransactionOutcome.UNKNOWN)),
                Probe.ofErrors(this::addPartition, NONE, PRODUCER_FENCED),
                Probe.ofErrors(this::addOffsets, NONE, PRODUCER_FENCED),
                Probe.ofErrors(
                        () -> new InitProducerIdRequest(
                                ID, TIMEOUT_MS, successor.producerId(), successor.producerEpoch()),
                        PRODUCER_FENCED,
                        NONE),
                Probe.ofErrors(
                        () -> new EndTxnRequest(
                                ID, successor.producerId(), (short) (successor.producerEpoch() + 1), false),
                        INVALID_PRODUCER_ID_MAPPING,
                        NONE));
    }
}
