package io.flotilla.broker.features.coordinators;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.properties.ShareCoordinatorProperties;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.internaltopic.CoordinatorClient;
import io.flotilla.broker.internaltopic.Coordinators;
import io.flotilla.broker.metadata.InternalTopic;
import io.flotilla.broker.metadata.client.InternalTopics;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.sharestate.CoordinatedStateStore;
import io.flotilla.broker.sharestate.QueueStarts;
import io.flotilla.broker.sharestate.ShareCoordinators;
import io.flotilla.broker.sharestate.ShareOffsets;
import io.flotilla.broker.sharestate.ShareStateStore;
import io.flotilla.log.model.LogId;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiRequest;
import io.flotilla.wire.message.DescribeQueueStartsRequest;
import io.flotilla.wire.message.ReadShareStateRequest;
import io.flotilla.wire.message.ShareOffsetsRequest;
import io.flotilla.wire.message.WriteShareStateRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** The durable state of share groups: the coordinators on {@code __share_group_state}, and this broker's clients of them. */
@NullMarked
public final class ShareStateComponent implements Component {
    private final BrokerParts parts;
    private final InternalTopics internalTopics;
    private final ShareCoordinators coordinators;
    private final GroupCoordinators groups;
    private final CoordinatorClient groupCoordinator;
    private final ShareStateStore store;
    private final ShareOffsets offsets;

    public ShareStateComponent(BrokerParts parts, GroupComponent groups) {
        Clock clock = parts.environment().clock();
        this.parts = parts;
        this.internalTopics = new InternalTopics(parts.metadata(), parts.topicCreator());
        this.coordinators = new ShareCoordinators(
                groups.heap(),
                groups.recoveries(),
                clock,
                parts.metadata(),
                parts.leaders(),
                parts.fitness(),
                this::createTopic);
        CoordinatorClient client = clientOf(coordinators, parts);
        Counter writes = parts.metrics()
                .counter("flotilla_share_state_writes", "Committed writes of the state of share partitions led here");
        this.groups = groups.coordinators();
        this.groupCoordinator = clientOf(groups.coordinators(), parts);
        QueueStarts starts = new QueueStarts(groupCoordinator, parts.metadata());
        this.store = new CoordinatedStateStore(client, starts, clock, writes);
        this.offsets = new ShareOffsets(client, starts, parts.assignments()::refreshed);
    }

    private static CoordinatorClient clientOf(Coordinators<?> coordinators, BrokerParts parts) {
        return new CoordinatorClient(
                coordinators,
                parts.controller()::askBroker,
                parts.metadataLoop(),
                parts.environment().clock(),
                parts.config().get(ShareCoordinatorProperties.WRITE_TIMEOUT_MS));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Never fails, and callers retry until the topic exists.
    private void createTopic() {
        internalTopics.ensure(ShareCoordinators.TOPIC);
    }

    public ShareStateStore store() {
        return parts.rules().serving().shareStore(store);
    }

    public ShareCoordinators coordinators() {
        return coordinators;
    }

    /** Returns this broker's client of the group coordinators. */
    public CoordinatorClient groupCoordinator() {
        return groupCoordinator;
    }

    public ShareOffsets offsets() {
        return offsets;
    }

    @Override
    public List<InternalTopic> internalTopics() {
        return List.of(ShareCoordinators.topic(parts.config()));
    }

    @Override
    public List<ReplicaListener> replicaListeners(LogId log) {
        return log.topic().equals(ShareCoordinators.TOPIC)
                ? List.of(coordinators.replicaOpened(new PartitionId(log.topicId(), log.partition())))
                : List.of();
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(
                betweenBrokers(ReadShareStateRequest.class, coordinators::read),
                betweenBrokers(WriteShareStateRequest.class, coordinators::write),
                betweenBrokers(ShareOffsetsRequest.class, coordinators::offsets),
                betweenBrokers(
                        DescribeQueueStartsRequest.class,
                        request -> groups.read(request.groupId(), machine -> machine.describeQueueStarts(request))));
    }

    private static <Q extends ApiRequest<R>, R extends ApiMessage> Handler<Q, R> betweenBrokers(
            Class<Q> requestType, Function<Q, CompletableFuture<R>> command) {
        return Handler.of(
                requestType,
                Access.cluster(Operation.CLUSTER_ACTION),
                (context, request) -> command.apply(request)
                        .exceptionally(failure -> request.errorResponse(
                                CoordinatorException.errorOf(failure).code(), null)));
    }

    @Override
    public void start() {
        coordinators.start();
    }
}
