package io.flotilla.broker.features.coordinators;

import io.flotilla.broker.api.group.ConsumerGroupDescribeHandler;
import io.flotilla.broker.api.group.ConsumerGroupHeartbeatHandler;
import io.flotilla.broker.api.group.DeleteGroupsHandler;
import io.flotilla.broker.api.group.DescribeGroupHistoryHandler;
import io.flotilla.broker.api.group.DescribeGroupPauseHandler;
import io.flotilla.broker.api.group.DescribeGroupsHandler;
import io.flotilla.broker.api.group.HeartbeatHandler;
import io.flotilla.broker.api.group.JoinGroupHandler;
import io.flotilla.broker.api.group.LeaveGroupHandler;
import io.flotilla.broker.api.group.ListGroupsHandler;
import io.flotilla.broker.api.group.ListIdleGroupsHandler;
import io.flotilla.broker.api.group.OffsetCommitHandler;
import io.flotilla.broker.api.group.OffsetDeleteHandler;
import io.flotilla.broker.api.group.OffsetFetchHandler;
import io.flotilla.broker.api.group.SyncGroupHandler;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.PauseSetting;
import io.flotilla.broker.config.properties.GroupProperties;
import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.coordinator.StateMemory;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.group.GroupContext;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.GroupPlugins;
import io.flotilla.broker.group.GroupType;
import io.flotilla.broker.group.classic.GroupSettings;
import io.flotilla.broker.group.consumer.ConsumerGroups;
import io.flotilla.broker.group.consumer.ConsumerSettings;
import io.flotilla.broker.internaltopic.ExpiryTime;
import io.flotilla.broker.internaltopic.LogBounds;
import io.flotilla.broker.internaltopic.Recoveries;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.InternalTopic;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.client.InternalTopics;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.request.UpToDateHandler;
import io.flotilla.log.model.LogId;
import io.flotilla.wire.message.ApiMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Consumer groups and their committed offsets, coordinated on the partitions of {@code __consumer_offsets}. */
@NullMarked
public final class GroupComponent implements Component {
    private static final CompletableFuture<Void> CAUGHT_UP = CompletableFuture.completedFuture(null);

    private final BrokerParts parts;
    private final InternalTopics internalTopics;
    private final List<Function<GroupContext, GroupType>> types;
    private final StateMemory heap;
    private final Recoveries recoveries;
    private final LogBounds logs;
    private final GroupCoordinators groups;
    private final ExpiryTime retention = new ExpiryTime();
    private volatile boolean keepsUnread = true;

    public GroupComponent(BrokerParts parts) {
        this.parts = parts;
        this.internalTopics = new InternalTopics(parts.metadata(), parts.topicCreator());
        this.types = groupTypes();
        this.heap = new StateMemory(parts.memory(), Pool.GROUPS);
        parts.metrics()
                .gauge(
                        "flotilla_group_coordinator_heap_bytes",
                        "Estimated heap of the groups that this broker coordinates")
                .follow(heap::usedBytes);
        parts.metrics()
                .gauge(
                        "flotilla_group_coordinator_heap_limit_bytes",
                        "The heap at which this broker refuses new groups")
                .follow(heap::limitBytes);
        this.recoveries = new Recoveries(
                parts.metadata()::image,
                parts.leaders(),
                parts.fitness()::isAlive,
                parts.controller()::askBroker,
                Recoveries.precedesNow(parts.environment().clock()));
        this.logs = new LogBounds(
                parts.metadata()::image, parts.leaders(), parts.fitness()::isAlive, parts.controller()::askBroker);
        this.groups = new GroupCoordinators(
                GroupSettings.of(parts.config(), retention, () -> keepsUnread),
                heap,
                new GroupPlugins(
                        parts.metadata()::image,
                        () -> parts.assignments().refreshed(),
                        parts.environment().scheduler().blocking(),
                        recoveries,
                        logs,
                        types),
                parts.environment().clock(),
                parts.environment().random(),
                parts.metadata(),
                parts.leaders(),
                parts.fitness(),
                this::createTopic);
    }

    private List<Function<GroupContext, GroupType>> groupTypes() {
        List<Function<GroupContext, GroupType>> types = new ArrayList<>();
        ConsumerSettings consumers = ConsumerSettings.of(parts.config());
        types.add(context -> new ConsumerGroups(context, consumers));
        return types;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Never fails, and clients retry until the topic exists.
    private void createTopic() {
        internalTopics.ensure(GroupCoordinators.TOPIC);
    }

    /** Adds a type that another component brings. Call it before the broker starts. */
    void addType(Function<GroupContext, GroupType> type) {
        types.add(type);
    }

    /** Returns the memory of groups, which the state of share partitions uses too. */
    public StateMemory heap() {
        return heap;
    }

    Recoveries recoveries() {
        return recoveries;
    }

    LogBounds logs() {
        return logs;
    }

    public GroupCoordinators coordinators() {
        return groups;
    }

    @Override
    public List<InternalTopic> internalTopics() {
        return List.of(GroupCoordinators.topic(parts.config()));
    }

    @Override
    public List<ReplicaListener> replicaListeners(LogId log) {
        return log.topic().equals(GroupCoordinators.TOPIC)
                ? List.of(groups.replicaOpened(new PartitionId(log.topicId(), log.partition())))
                : List.of();
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        MetadataCache metadata = parts.metadata();
        var heartbeats = new ConsumerGroupHeartbeatHandler(
                groups,
                metadata,
                parts.environment().random(),
                parts.environment().scheduler().blocking());
        return List.of(
                upToDateForNewMembers(
                        new JoinGroupHandler(groups), join -> join.memberId().isEmpty()),
                new SyncGroupHandler(groups),
                new HeartbeatHandler(groups),
                new LeaveGroupHandler(groups),
                consumerProtocol(upToDateForNewMembers(heartbeats, heartbeat -> heartbeat.memberEpoch() == 0)),
                consumerProtocol(new ConsumerGroupDescribeHandler(groups, metadata)),
                new OffsetCommitHandler(groups, metadata, parts.leaders(), this::caughtUp),
                parts.upToDate(new OffsetFetchHandler(groups, metadata)),
                new OffsetDeleteHandler(groups, metadata),
                new ListGroupsHandler(groups),
                new ListIdleGroupsHandler(groups, parts.environment().clock()),
                new DescribeGroupsHandler(groups),
                describePause(),
                new DescribeGroupHistoryHandler(groups),
                new DeleteGroupsHandler(groups));
    }

    /** Only current metadata may say that a group is not paused, so that a pause waits for a broker that has missed it. */
    private Handler<?, ?> describePause() {
        return new UpToDateHandler<>(
                new DescribeGroupPauseHandler(groups),
                parts.assignments()::refreshed,
                (context, request) -> true,
                (context, request) -> !PauseSetting.of(parts.metadata().image().groupConfigs(request.groupId()))
                        .appliesAt(parts.environment().clock().millis()));
    }

    /** Only the metadata knows that an empty group is paused. */
    private <Q extends ApiMessage, R extends ApiMessage> Handler<Q, R> upToDateForNewMembers(
            Handler<Q, R> handler, Predicate<Q> isNew) {
        return new UpToDateHandler<>(
                handler, parts.assignments()::refreshed, (context, request) -> isNew.test(request));
    }

    /** Consumers give up on UNSUPPORTED_VERSION, so only current metadata may say that their protocol is off. */
    private <Q extends ApiMessage, R extends ApiMessage> Handler<Q, R> consumerProtocol(Handler<Q, R> handler) {
        BiPredicate<RequestContext, Q> seemsOff =
                (context, request) -> !ConsumerGroupHeartbeatHandler.isEnabled(parts.metadata());
        return new UpToDateHandler<>(handler, parts.assignments()::refreshed, seemsOff, seemsOff);
    }

    /** Asks the metadata leader only if this broker has heard of topics that its metadata does not know. */
    CompletableFuture<Void> caughtUp() {
        return parts.leaders().areAheadOf(parts.metadata().image())
                ? parts.assignments().refreshed()
                : CAUGHT_UP;
    }

    @Override
    public void start() {
        groups.start();
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        keepsUnread = parts.layers(image)
                .explicitValue(GroupProperties.OFFSETS_RETENTION_MINUTES)
                .isEmpty();
        int minutes = parts.layers(image).value(GroupProperties.OFFSETS_RETENTION_MINUTES);
        retention.update(TimeUnit.MINUTES.toMillis(minutes), groups);
    }
}
