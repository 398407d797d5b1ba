package io.flotilla.broker;

import io.flotilla.broker.api.admin.AddRaftVoterHandler;
import io.flotilla.broker.api.admin.AlterConfigsHandler;
import io.flotilla.broker.api.admin.AlterPartitionReassignmentsHandler;
import io.flotilla.broker.api.admin.AlterReplicaLogDirsHandler;
import io.flotilla.broker.api.admin.CreatePartitionsHandler;
import io.flotilla.broker.api.admin.CreateTopicsHandler;
import io.flotilla.broker.api.admin.DeleteTopicsHandler;
import io.flotilla.broker.api.admin.DescribeClusterHandler;
import io.flotilla.broker.api.admin.DescribeConfigsHandler;
import io.flotilla.broker.api.admin.DescribeLogDirsHandler;
import io.flotilla.broker.api.admin.DescribeQuorumHandler;
import io.flotilla.broker.api.admin.DescribeTopicPartitionsHandler;
import io.flotilla.broker.api.admin.ElectLeadersHandler;
import io.flotilla.broker.api.admin.IncrementalAlterConfigsHandler;
import io.flotilla.broker.api.admin.ListConfigResourcesHandler;
import io.flotilla.broker.api.admin.ListPartitionReassignmentsHandler;
import io.flotilla.broker.api.admin.MetadataHandler;
import io.flotilla.broker.api.admin.MetadataLeader;
import io.flotilla.broker.api.admin.NewLeaders;
import io.flotilla.broker.api.admin.RemoveRaftVoterHandler;
import io.flotilla.broker.api.admin.UnregisterBrokerHandler;
import io.flotilla.broker.api.admin.UpdateFeaturesHandler;
import io.flotilla.broker.api.admin.VoterChanges;
import io.flotilla.broker.api.data.DeleteRecordsHandler;
import io.flotilla.broker.api.data.DescribeProducersHandler;
import io.flotilla.broker.api.data.FetchHandler;
import io.flotilla.broker.api.data.FetchSessions;
import io.flotilla.broker.api.data.ListOffsetsHandler;
import io.flotilla.broker.api.data.NearestReplica;
import io.flotilla.broker.api.data.OffsetForLeaderEpochHandler;
import io.flotilla.broker.api.data.Partitions;
import io.flotilla.broker.api.data.ProduceHandler;
import io.flotilla.broker.api.data.ProduceRounds;
import io.flotilla.broker.api.group.ConsumerGroupHeartbeatHandler;
import io.flotilla.broker.api.group.DeleteGroupsHandler;
import io.flotilla.broker.api.group.DescribeGroupsHandler;
import io.flotilla.broker.api.group.FindCoordinatorHandler;
import io.flotilla.broker.api.group.HeartbeatHandler;
import io.flotilla.broker.api.group.JoinGroupHandler;
import io.flotilla.broker.api.group.LeaveGroupHandler;
import io.flotilla.broker.api.group.ListGroupsHandler;
import io.flotilla.broker.api.group.OffsetCommitHandler;
import io.flotilla.broker.api.group.OffsetDeleteHandler;
import io.flotilla.broker.api.group.OffsetFetchHandler;
import io.flotilla.broker.api.group.SyncGroupHandler;
import io.flotilla.broker.api.internal.AssignmentReachedHandler;
import io.flotilla.broker.api.internal.DescribeReplicasHandler;
import io.flotilla.broker.api.internal.ForceReplicaHandler;
import io.flotilla.broker.api.internal.MetadataBegunHandler;
import io.flotilla.broker.api.internal.ProducerIdBlockHandler;
import io.flotilla.broker.api.internal.RangeChecksumHandler;
import io.flotilla.broker.api.internal.ReadCommittedHandler;
import io.flotilla.broker.api.internal.RegisterBrokerHandler;
import io.flotilla.broker.api.security.DescribeAclsHandler;
import io.flotilla.broker.api.security.SaslHandshakeHandler;
import io.flotilla.broker.api.txn.InitProducerIdHandler;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.BrokerProperties;
import io.flotilla.broker.controller.client.ProducerIds;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.metadata.ClusterView;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.UpToDateHandler;
import io.flotilla.wire.message.ApiMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The list of everything a broker answers. An API is served when its handler stands here, and only then. */
final class Handlers {
    private static final CompletableFuture<Void> CAUGHT_UP = CompletableFuture.completedFuture(null);

    private final BrokerParts parts;
    private final BrokerConfig config;
    private final Clock clock;
    private final MetadataCache metadata;

    Handlers(BrokerParts parts) {
        this.parts = parts;
        this.config = parts.config();
        this.clock = parts.environment().clock();
        this.metadata = parts.metadata();
    }

    List<Handler<?, ?>> all() {
        List<Handler<?, ?>> all = new ArrayList<>();
        all.addAll(records());
        all.addAll(groups());
        all.addAll(cluster());
        all.addAll(controller());
        return all;
    }

    private List<Handler<?, ?>> records() {
        Partitions partitions = new Partitions(metadata, parts.leaders(), parts.replicas());
        FetchSessions sessions = new FetchSessions(
                config.get(BrokerProperties.FETCH_SESSION_SLOTS),
                clock,
                parts.environment().random().newGenerator());
        NearestReplica nearest = new NearestReplica(
                config.nodeId(),
                config.get(BrokerProperties.REPLICA_SELECTOR).equals(BrokerProperties.RACK_AWARE_SELECTOR));
        ProducerIds producerIds = new ProducerIds(parts.metadataLoop(), config.nodeId(), parts.controller());
        return List.of(
                new ProduceRounds(
                        new ProduceHandler(partitions, clock),
                        parts.environment().scheduler()::processors),
                new FetchHandler(partitions, sessions, nearest, config.get(BrokerProperties.FETCH_MAX_BYTES), clock),
                new ListOffsetsHandler(partitions),
                new OffsetForLeaderEpochHandler(partitions),
                new DeleteRecordsHandler(partitions, clock),
                new DescribeProducersHandler(partitions),
                new InitProducerIdHandler(producerIds));
    }

    private List<Handler<?, ?>> groups() {
        GroupCoordinators groups = parts.groups();
        return List.of(
                new FindCoordinatorHandler(groups),
                new JoinGroupHandler(groups),
                new SyncGroupHandler(groups),
                new HeartbeatHandler(groups),
                new LeaveGroupHandler(groups),
                new ConsumerGroupHeartbeatHandler(),
                new OffsetCommitHandler(groups, metadata, this::caughtUp),
                upToDate(new OffsetFetchHandler(groups, metadata)),
                new OffsetDeleteHandler(groups, metadata),
                new ListGroupsHandler(groups),
                new DescribeGroupsHandler(groups),
                new DeleteGroupsHandler(groups));
    }

    /** Asks the metadata leader only if this broker has heard of topics that its metadata does not know. */
    private CompletableFuture<Void> caughtUp() {
        return parts.leaders().areAheadOf(metadata.image())
                ? parts.assignments().refreshed()
                : CAUGHT_UP;
    }

    private List<Handler<?, ?>> cluster() {
        ClusterView view = parts.view();
        BrokerLogDirs logDirs = new BrokerLogDirs(
                parts.replicas(), parts.moves(), parts.environment().scheduler().blocking());
        MetadataHandler metadataHandler =
                new MetadataHandler(view, parts.topicCreator(), config.get(BrokerProperties.AUTO_CREATE_TOPICS));
        return List.of(
                new SaslHandshakeHandler(),
                new DescribeAclsHandler(),
                new UpToDateHandler<>(metadataHandler, parts.assignments()::refreshed, metadataHandler::asksForMore),
                upToDate(new DescribeClusterHandler(view)),
                upToDate(new DescribeTopicPartitionsHandler(
                        view, config.get(BrokerProperties.MAX_DESCRIBED_PARTITIONS))),
                upToDate(new DescribeConfigsHandler(config, metadata)),
                upToDate(new ListConfigResourcesHandler(view)),
                new DescribeLogDirsHandler(logDirs, metadata),
                new AlterReplicaLogDirsHandler(metadata, parts.directories(), parts.moves()),
                new ReadCommittedHandler(parts.replicas()),
                new RangeChecksumHandler(
                        parts.replicas(), parts.environment().scheduler().blocking()),
                new DescribeReplicasHandler(config.nodeId(), metadata, parts.replicas(), parts.shards()),
                new ForceReplicaHandler(parts.replicas(), clock, parts.peerLinks()::callers),
                new ElectLeadersHandler(view, parts.leaderTransfer()),
                parts.leaderTransfer());
    }

    private <Q extends ApiMessage, R extends ApiMessage> Handler<Q, R> upToDate(Handler<Q, R> handler) {
        return new UpToDateHandler<>(handler, parts.assignments()::refreshed);
    }

    private List<Handler<?, ?>> controller() {
        MetadataLeader leader = new MetadataLeader(parts.controllerHost());
        VoterChanges voterChanges = new VoterChanges(parts::metadataReplica, clock);
        NewLeaders newLeaders = new NewLeaders(metadata, parts.leaders(), clock);
        return List.of(
                new CreateTopicsHandler(leader, newLeaders),
                new CreatePartitionsHandler(leader, newLeaders),
                new DeleteTopicsHandler(leader),
                new AlterPartitionReassignmentsHandler(leader),
                new ListPartitionReassignmentsHandler(leader),
                new AssignmentReachedHandler(leader),
                new AlterConfigsHandler(leader),
                new IncrementalAlterConfigsHandler(leader),
                new AddRaftVoterHandler(leader, voterChanges),
                new RemoveRaftVoterHandler(leader, voterChanges),
                new DescribeQuorumHandler(metadata, parts::metadataReplica, clock),
                new MetadataBegunHandler(parts.metadataBirth()::begun),
                new RegisterBrokerHandler(leader),
                new UnregisterBrokerHandler(leader),
                new UpdateFeaturesHandler(leader),
                new ProducerIdBlockHandler(leader));
    }
}
