package io.flotilla.broker.features.coordinators;

import io.flotilla.broker.api.group.FindCoordinatorHandler;
import io.flotilla.broker.api.txn.AddOffsetsToTxnHandler;
import io.flotilla.broker.api.txn.AddPartitionsToTxnHandler;
import io.flotilla.broker.api.txn.DescribeTransactionsHandler;
import io.flotilla.broker.api.txn.EndTxnHandler;
import io.flotilla.broker.api.txn.InitProducerIdHandler;
import io.flotilla.broker.api.txn.ListTransactionsHandler;
import io.flotilla.broker.api.txn.TxnOffsetCommitHandler;
import io.flotilla.broker.api.txn.WriteTxnMarkersHandler;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.properties.GroupProperties;
import io.flotilla.broker.config.properties.TransactionProperties;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.internaltopic.BrokerChannel;
import io.flotilla.broker.internaltopic.ExpiryTime;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.InternalTopic;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.client.InternalTopics;
import io.flotilla.broker.metadata.client.ProducerIds;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.UpToDateHandler;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.txn.MarkerSender;
import io.flotilla.broker.txn.TransactionCoordinators;
import io.flotilla.broker.txn.TransactionServices;
import io.flotilla.broker.txn.TransactionSettings;
import io.flotilla.broker.txn.TransactionVerifier;
import io.flotilla.broker.txnpartition.HangingTransactions;
import io.flotilla.broker.txnpartition.MarkerWriter;
import io.flotilla.broker.txnpartition.VerifiedAppends;
import io.flotilla.log.model.LogId;
import io.flotilla.wire.message.TransactionOutcomesRequest;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Producer ids and transactions: the coordinators on {@code __transaction_state}, and the part of partition leaders. */
@NullMarked
public final class TransactionComponent implements Component {
    private static final long ID_REFILL_MS = 1_000;

    private final BrokerParts parts;
    private final GroupComponent groups;
    private final InternalTopics internalTopics;
    private final ProducerIds producerIds;
    private final PeriodicTask idRefills;
    private final StateMemory heap;
    private final TransactionCoordinators coordinators;
    private final TransactionVerifier verifier;
    private final VerifiedAppends appends;
    private final MarkerWriter markers;
    private final PeriodicTask hangingCheck;
    private final ExpiryTime idExpiration = new ExpiryTime();

    public TransactionComponent(BrokerParts parts, GroupComponent groups) {
        Clock clock = parts.environment().clock();
        EventLoop loop = parts.metadataLoop();
        int nodeId = parts.config().nodeId();
        BrokerChannel channel = parts.controller()::askBroker;
        TransactionSettings settings = TransactionSettings.of(parts.config(), idExpiration);
        this.parts = parts;
        this.groups = groups;
        this.heap = stateMemory(parts);
        this.internalTopics = new InternalTopics(parts.metadata(), parts.topicCreator());
        this.producerIds = new ProducerIds(loop, nodeId, parts.controller());
        this.idRefills = PeriodicTask.every(loop, ID_REFILL_MS, producerIds::refill);
        TransactionServices services = new TransactionServices(
                settings,
                parts.rules().transactions(),
                heap,
                clock,
                producerIds::next,
                new MarkerSender(
                        loop, clock, parts.metadata(), parts.leaders(), parts.assignments()::refreshed, channel),
                parts.metrics()
                        .counter(
                                "flotilla_transactions_committed",
                                "Transactions that this broker committed as coordinator"),
                parts.metrics()
                        .counter(
                                "flotilla_transactions_aborted",
                                "Transactions that this broker aborted as coordinator"));
        this.coordinators = new TransactionCoordinators(
                services, parts.metadata(), parts.leaders(), parts.fitness(), this::createTopic);
        this.verifier = new TransactionVerifier(loop, coordinators, channel);
        this.appends = new VerifiedAppends(verifier);
        this.markers = new MarkerWriter(parts.metadata(), parts.replicas(), groups.coordinators(), clock);
        HangingTransactions hanging = new HangingTransactions(
                parts.view(),
                parts.replicas(),
                coordinators,
                channel,
                markers,
                clock,
                parts.metrics()
                        .counter(
                                "flotilla_transactions_hanging_ended",
                                "Hanging transactions that this broker ended as partition leader"));
        long intervalMs = settings.timeoutCheckIntervalMs();
        this.hangingCheck = PeriodicTask.everyAsync(loop, intervalMs, () -> hanging.check(intervalMs));
    }

    private static StateMemory stateMemory(BrokerParts parts) {
        StateMemory heap = new StateMemory(parts.memory(), Pool.TRANSACTIONAL_IDS);
        parts.metrics()
                .gauge(
                        "flotilla_transaction_coordinator_heap_bytes",
                        "Estimated heap of the transactional ids that this broker coordinates")
                .follow(heap::usedBytes);
        parts.metrics()
                .gauge(
                        "flotilla_transaction_coordinator_heap_limit_bytes",
                        "The heap at which this broker refuses new transactional ids")
                .follow(heap::limitBytes);
        return heap;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Never fails, and clients retry until the topic exists.
    private void createTopic() {
        internalTopics.ensure(TransactionCoordinators.TOPIC);
    }

    public StateMemory heap() {
        return heap;
    }

    public TransactionCoordinators coordinators() {
        return coordinators;
    }

    public VerifiedAppends appends() {
        return appends;
    }

    @Override
    public List<InternalTopic> internalTopics() {
        return List.of(TransactionCoordinators.topic(parts.config()));
    }

    @Override
    public List<ReplicaListener> replicaListeners(LogId log) {
        return log.topic().equals(TransactionCoordinators.TOPIC)
                ? List.of(coordinators.replicaOpened(new PartitionId(log.topicId(), log.partition())))
                : List.of();
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        AddPartitionsToTxnHandler addPartitions = new AddPartitionsToTxnHandler(coordinators, parts.metadata());
        TxnOffsetCommitHandler commitOffsets = new TxnOffsetCommitHandler(
                groups.coordinators(), verifier, parts.metadata(), parts.leaders(), groups::caughtUp);
        return List.of(
                new FindCoordinatorHandler(groups.coordinators(), coordinators),
                new InitProducerIdHandler(producerIds, coordinators, parts.audit()),
                new UpToDateHandler<>(
                        addPartitions,
                        parts.assignments()::refreshed,
                        addPartitions::namesUnknownPartition,
                        addPartitions::tellsProducerOfUnknownPartition),
                new AddOffsetsToTxnHandler(
                        coordinators, groups.coordinators(), parts.config().get(GroupProperties.OFFSETS_PARTITIONS)),
                new UpToDateHandler<>(
                        commitOffsets,
                        parts.assignments()::refreshed,
                        commitOffsets::namesNoKnownPartition,
                        commitOffsets::namesNoKnownPartition),
                new EndTxnHandler(coordinators),
                new WriteTxnMarkersHandler(markers),
                new DescribeTransactionsHandler(coordinators),
                new ListTransactionsHandler(
                        coordinators,
                        parts.environment().clock(),
                        parts.environment().scheduler().pool("patterns", 1)),
                Handler.of(
                        TransactionOutcomesRequest.class,
                        Access.cluster(Operation.CLUSTER_ACTION),
                        (context, request) -> coordinators
                                .outcomes(request)
                                .exceptionally(failure -> request.errorResponse(
                                        CoordinatorException.errorOf(failure).code(), null))));
    }

    @Override
    public void start() {
        coordinators.start();
        hangingCheck.start();
    }

    @Override
    public void metadataLoaded() {
        idRefills.start(0);
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        idExpiration.update(parts.layers(image).value(TransactionProperties.ID_EXPIRATION_MS), coordinators);
    }

    @Override
    public List<PeriodicTask> tasks() {
        return List.of(hangingCheck, idRefills);
    }
}
