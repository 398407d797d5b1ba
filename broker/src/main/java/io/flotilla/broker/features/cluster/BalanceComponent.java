package io.flotilla.broker.features.cluster;

import io.flotilla.broker.api.admin.ElectLeadersHandler;
import io.flotilla.broker.api.balance.SetBrokerStateHandler;
import io.flotilla.broker.api.internal.TransferLeaderHandler;
import io.flotilla.broker.balance.BalanceQueries;
import io.flotilla.broker.balance.BalanceSettings;
import io.flotilla.broker.balance.Balancer;
import io.flotilla.broker.balance.Candidates;
import io.flotilla.broker.balance.CoordinatorPlacement;
import io.flotilla.broker.balance.DirectoryRequests;
import io.flotilla.broker.balance.MetadataLeadership;
import io.flotilla.broker.balance.Observer;
import io.flotilla.broker.balance.Successors;
import io.flotilla.broker.balance.TransferQueue;
import io.flotilla.broker.balance.UsageSurvey;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.BalanceProperties;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.message.DescribeBalanceRequest;
import io.flotilla.wire.message.RebalanceRequest;
import io.flotilla.wire.message.RebalanceResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Moves replicas and leaders: for balance, maintenance and decommissions, and on request. */
@NullMarked
public final class BalanceComponent implements Component {
    private final BrokerParts parts;
    private final TransferLeaderHandler transfer;
    private final MetadataLeader controller;
    private final Balancer balancer;
    private final BalanceQueries queries;

    public BalanceComponent(
            BrokerParts parts,
            MetadataLeader controller,
            Candidates candidates,
            CoordinatorPlacement coordinators,
            BooleanSupplier stopping) {
        this.controller = controller;
        this.parts = parts;
        BrokerConfig config = parts.config();
        int nodeId = config.nodeId();
        this.transfer = new TransferLeaderHandler(nodeId, parts.replicas(), parts.peers(), stopping);
        EventLoop loop = parts.metadataLoop();
        Observer observer = observer(parts);
        TransferQueue transfers = new TransferQueue(
                loop,
                candidates.restrict(coordinators.restrict(transfer)),
                config.get(BalanceProperties.LEADER_CONCURRENT_TRANSFERS),
                parts.metrics()
                        .counter("flotilla_balancer_leader_transfers", "Leaderships that the balancer transferred"));
        this.balancer = new Balancer(
                loop,
                observer,
                controller,
                parts::metadataReplica,
                new MetadataLeadership(
                        () -> successors(parts),
                        parts.fitness(),
                        parts.environment().clock()),
                transfers,
                new DirectoryRequests(parts.controller()::askAll),
                parts.metrics());
        this.queries = new BalanceQueries(loop, observer, controller, parts.assignments()::refreshed);
        parts.shards().setLeaderRanks(group -> ranks(parts, new PartitionId(group.topicId(), group.partition())));
    }

    private static Successors successors(BrokerParts parts) {
        MetadataImage image = parts.metadata().image();
        return new Successors(image, parts.layers(image), parts.fitness().unfitBrokers());
    }

    /** Thousands of groups ask at once, and their hosts know the unfit brokers already. */
    private static IntUnaryOperator ranks(BrokerParts parts, PartitionId partition) {
        MetadataImage image = parts.metadata().image();
        return new Successors(image, parts.layers(image), NodeSet.EMPTY).ranks(partition);
    }

    private static Observer observer(BrokerParts parts) {
        Clock clock = parts.environment().clock();
        Executor blocking = parts.environment().scheduler().blocking();
        UsageSurvey survey =
                new UsageSurvey(parts.metadataLoop(), clock, blocking, parts.view(), parts.controller()::askAll);
        return new Observer(
                parts.view(),
                parts.fitness(),
                image -> BalanceSettings.of(parts.layers(image), image),
                survey,
                clock,
                blocking);
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(
                new ElectLeadersHandler(parts.view(), transfer),
                transfer,
                new SetBrokerStateHandler(controller),
                Handler.of(
                        DescribeBalanceRequest.class,
                        Access.cluster(Operation.DESCRIBE),
                        (context, request) -> queries.describe(request, visibleTopics(context))),
                Handler.of(
                                RebalanceRequest.class,
                                Access.cluster(Operation.ALTER),
                                (context, request) -> queries.rebalance(request, visibleTopics(context)))
                        .audited(BalanceComponent::changes));
    }

    private static Predicate<String> visibleTopics(RequestContext context) {
        return topic -> context.permissions().has(Operation.DESCRIBE, ResourceType.TOPIC, topic);
    }

    private static List<Change> changes(RebalanceRequest request, RebalanceResponse response) {
        String action = request.unpin() ? "unpin and rebalance" : "rebalance";
        return request.dryRun() ? List.of() : List.of(Change.ofCluster(action, response.errorCode()));
    }

    @Override
    public void start() {
        balancer.start();
    }

    @Override
    public CompletableFuture<Void> stop() {
        balancer.stop();
        return CompletableFuture.completedFuture(null);
    }
}
