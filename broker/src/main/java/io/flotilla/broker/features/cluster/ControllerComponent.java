package io.flotilla.broker.features.cluster;

import io.flotilla.broker.api.admin.AddRaftVoterHandler;
import io.flotilla.broker.api.admin.AlterPartitionReassignmentsHandler;
import io.flotilla.broker.api.admin.CreatePartitionsHandler;
import io.flotilla.broker.api.admin.CreateTopicsHandler;
import io.flotilla.broker.api.admin.DeleteTopicsHandler;
import io.flotilla.broker.api.admin.DescribeQuorumHandler;
import io.flotilla.broker.api.admin.NewLeaders;
import io.flotilla.broker.api.admin.RemoveRaftVoterHandler;
import io.flotilla.broker.api.admin.UnregisterBrokerHandler;
import io.flotilla.broker.api.admin.UpdateFeaturesHandler;
import io.flotilla.broker.api.admin.VoterChanges;
import io.flotilla.broker.api.internal.ProducerIdBlockHandler;
import io.flotilla.broker.api.internal.RegisterBrokerHandler;
import io.flotilla.broker.api.quota.AlterClientQuotasHandler;
import io.flotilla.broker.api.security.CreateAclsHandler;
import io.flotilla.broker.api.security.DeleteAclsHandler;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.AuthorizerConfig;
import io.flotilla.broker.controller.ClusterController;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.controller.MetadataSnapshotter;
import io.flotilla.broker.controller.budget.MetadataBudget;
import io.flotilla.broker.coordinator.MachineHost;
import io.flotilla.broker.coordinator.ReplicaListener;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.log.LogOffsets;
import io.flotilla.log.model.LogId;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.wire.message.AssignmentReachedRequest;
import io.flotilla.wire.message.DescribeTopicRulesRequest;
import io.flotilla.wire.message.ListPartitionReassignmentsRequest;
import io.flotilla.wire.message.MetadataBegunRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The controller: runs on the broker that leads the metadata partition, and answers all changes of cluster metadata. */
@NullMarked
public final class ControllerComponent implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerComponent.class);
    private static final long UPGRADE_CHECK_MS = 1_000;

    private final BrokerParts parts;
    private final MachineHost<ClusterController> host;
    private final PeriodicTask featureUpgrades;
    private final MetadataSnapshotter snapshotter;
    private long loggedFeatureEpoch = -1;

    public ControllerComponent(BrokerParts parts) {
        this.parts = parts;
        this.host = new MachineHost<>(
                "the cluster metadata",
                (term, timers, maxBatchBytes) -> newController(term, timers),
                parts.environment().clock());
        this.featureUpgrades = PeriodicTask.everyAsync(parts.metadataLoop(), UPGRADE_CHECK_MS, this::upgradeFeatures);
        this.snapshotter = new MetadataSnapshotter(
                parts.metadataLoop(), parts.environment().clock(), host, parts::metadataReplica);
    }

    private ClusterController newController(int term, Timers timers) {
        ClusterController controller = new ClusterController(
                term,
                timers,
                parts.config(),
                parts.internalTopics(),
                parts.fitness(),
                parts.environment().random().newGenerator(),
                parts.foundingId(),
                parts.directories()::logs,
                parts.directories().ignoreCase(),
                parts.environment().scheduler().loops(),
                parts.metadata().loader(),
                new MetadataBudget(parts.memory(), parts.config()));
        ReplicaView replica = parts.metadataReplica();
        if (replica != null && isFirstAfterRecovery(replica.offsets(), term)) {
            controller.pauseCleanupWhenLoaded();
        }
        return controller;
    }

    /** Whether the last record predates a forced recovery, which may have lost later changes of settings. */
    private static boolean isFirstAfterRecovery(LogOffsets log, int term) {
        long last = log.logEndOffset() - 1;
        return last >= log.logStartOffset() && RecoveryTerms.isRecoveryBetween(log.epochAt(last), term);
    }

    /** Runs commands on the controller, for components that change metadata. */
    public MetadataLeader leader() {
        return new MetadataLeader(host);
    }

    @Override
    public void start() {
        featureUpgrades.start();
        snapshotter.task().start();
    }

    /** Raises the levels when the last obstacle went without a registration, as when an old broker is unregistered. */
    private CompletableFuture<?> upgradeFeatures() {
        // Fails wherever the controller is not active; the next run tries again.
        return host.submit(ClusterController::upgradeFeatures).handle((nothing, failure) -> failure == null);
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        FeatureLevels levels = image.features();
        if (levels.epoch() > loggedFeatureEpoch) {
            loggedFeatureEpoch = levels.epoch();
            LOG.info("Feature levels of the cluster: {}", levels);
        }
        if (levels.areHighest()) {
            featureUpgrades.stop();
        }
    }

    @Override
    public List<PeriodicTask> tasks() {
        return List.of(featureUpgrades, snapshotter.task());
    }

    @Override
    public List<ReplicaListener> replicaListeners(LogId log) {
        boolean isMetadata = new PartitionId(log.topicId(), log.partition()).equals(PartitionId.METADATA);
        return isMetadata ? List.of(parts.metadata(), host) : List.of();
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        Clock clock = parts.environment().clock();
        MetadataCache metadata = parts.metadata();
        MetadataLeader leader = leader();
        VoterChanges voterChanges = new VoterChanges(parts::metadataReplica, clock);
        NewLeaders newLeaders = new NewLeaders(parts.view(), clock);
        return List.of(
                new CreateAclsHandler(leader, AuthorizerConfig.isOn(parts.config())),
                new DeleteAclsHandler(leader, AuthorizerConfig.isOn(parts.config())),
                new CreateTopicsHandler(leader, newLeaders, parts.quotas()),
                new CreatePartitionsHandler(leader, newLeaders, parts.quotas()),
                new DeleteTopicsHandler(leader, parts.quotas()),
                new AlterPartitionReassignmentsHandler(leader),
                Handler.of(
                        ListPartitionReassignmentsRequest.class,
                        Access.cluster(Operation.DESCRIBE),
                        (context, request) -> leader.run(controller -> controller.listReassignments(request))),
                Handler.of(
                        DescribeTopicRulesRequest.class,
                        Access.cluster(Operation.DESCRIBE),
                        (context, request) -> leader.run(ClusterController::describeTopicRules)),
                Handler.of(
                        AssignmentReachedRequest.class,
                        Access.cluster(Operation.CLUSTER_ACTION),
                        (context, request) -> leader.run(controller -> controller.assignmentReached(request))),
                new AlterClientQuotasHandler(leader),
                new AddRaftVoterHandler(leader, voterChanges),
                new RemoveRaftVoterHandler(leader, voterChanges),
                new DescribeQuorumHandler(metadata, parts::metadataReplica, clock),
                Handler.of(
                        MetadataBegunRequest.class,
                        Access.cluster(Operation.CLUSTER_ACTION),
                        (context, request) -> parts.metadataBirth().answer(request)),
                new RegisterBrokerHandler(leader),
                new UnregisterBrokerHandler(leader),
                new UpdateFeaturesHandler(leader),
                new ProducerIdBlockHandler(leader, clock));
    }
}
