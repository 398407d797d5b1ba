package io.flotilla.broker.controller;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.LogProperties;
import io.flotilla.broker.config.properties.StorageProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.budget.Growth;
import io.flotilla.broker.controller.budget.MetadataBudget;
import io.flotilla.broker.controller.rules.CordonRules;
import io.flotilla.broker.controller.rules.EvenFactorPolicy;
import io.flotilla.broker.controller.rules.RuleTotals;
import io.flotilla.broker.controller.rules.TopicPolicy;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.coordinator.StateMachine;
import io.flotilla.broker.coordinator.Timers;
import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.metadata.InternalTopic;
import io.flotilla.broker.metadata.LeaderMetadata;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.MetadataLoader;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.broker.quota.MutationQuota;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.log.model.LogId;
import io.flotilla.wire.message.AddRaftVoterRequest;
import io.flotilla.wire.message.AddRaftVoterResponse;
import io.flotilla.wire.message.AlterClientQuotasRequest;
import io.flotilla.wire.message.AlterClientQuotasResponse;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterConfigsResponse;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsResponse;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest;
import io.flotilla.wire.message.AlterUserScramCredentialsResponse;
import io.flotilla.wire.message.AssignmentReachedRequest;
import io.flotilla.wire.message.AssignmentReachedResponse;
import io.flotilla.wire.message.ClusterConfigRecord;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreatePartitionsResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.DescribeTopicRulesResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.ListPartitionReassignmentsRequest;
import io.flotilla.wire.message.ListPartitionReassignmentsResponse;
import io.flotilla.wire.message.ProducerIdBlockResponse;
import io.flotilla.wire.message.RegisterBrokerRequest;
import io.flotilla.wire.message.RegisterBrokerResponse;
import io.flotilla.wire.message.RemoveRaftVoterRequest;
import io.flotilla.wire.message.RemoveRaftVoterResponse;
import io.flotilla.wire.message.UnregisterBrokerRequest;
import io.flotilla.wire.message.UnregisterBrokerResponse;
import io.flotilla.wire.message.UpdateFeaturesRequest;
import io.flotilla.wire.message.UpdateFeaturesResponse;
import io.flotilla.wire.record.Record;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The cluster metadata as a state machine, alive on the broker that leads the metadata partition. Commands look at the state
 * and say which records would change it; only {@link #replay} changes it. Everything a request asks for is decided one by
 * one, with an error code each, and all of its records are one atomic batch.
 */
public final class ClusterController implements StateMachine {
    private final LeaderMetadata metadata;
    private final MetadataBudget budget;
    private final int term;
    private final Timers timers;
    private final BrokerConfig config;
    private final List<InternalTopic> internalTopics;
    private final Liveness liveness;
    private final RandomGenerator random;
    private final String foundingId;
    private final Supplier<List<LogId>> logs;
    private final boolean disksIgnoreCase;
    private final int loops;

    /** Always the loader's, which replaces it with another object now and then. */
    private MetadataState state;

    private Runnable onLoaded = () -> {};
    private boolean isLoaded;

    /** Null until its first use; read it through {@link #totals()}. */
    private RuleTotals totals;

    /**
     * @param term in which this broker leads the metadata
     * @param config of the broker this machine lives on: defaults and limits
     * @param liveness which brokers to place replicas on, and whose node id is taken
     * @param random where identifiers come from
     * @param foundingId the one that this broker has stored, or null
     * @param logs those on this broker's disks, by which metadata begins anew that was lost
     * @param disksIgnoreCase whether this broker's disks ignore case; the controller assumes that the others' are alike
     * @param loops this broker's event loops; the controller assumes that the others have as many
     * @param committed the loader of this broker's image
     */
    public ClusterController(
            int term,
            Timers timers,
            BrokerConfig config,
            List<InternalTopic> internalTopics,
            Liveness liveness,
            RandomGenerator random,
            String foundingId,
            Supplier<List<LogId>> logs,
            boolean disksIgnoreCase,
            int loops,
            MetadataLoader committed,
            MetadataBudget budget) {
        this.metadata = new LeaderMetadata(committed);
        this.state = committed.state();
        this.budget = budget;
        this.term = term;
        this.timers = timers;
        this.config = config;
        this.internalTopics = internalTopics;
        this.liveness = liveness;
        this.random = random;
        this.foundingId = foundingId;
        this.logs = logs;
        this.disksIgnoreCase = disksIgnoreCase;
        this.loops = loops;
    }

    @Override
    public void replay(Record record) {
        ConfigLayers before = isLoaded ? layers() : null;
        metadata.replay(record);
        state = metadata.loader().state();
        if (before != null && !before.equals(layers())) {
            startCountingTopics();
        }
    }

    @Override
    public boolean continueReplay() {
        metadata.loader().step();
        state = metadata.loader().state();
        return metadata.loader().hasSteps();
    }

    @Override
    public void checkComplete(long endOffset) {
        // Only an unsafe recovery can make a leader of a replica that was still copying the snapshot.
        if (state.offset + 1 < endOffset) {
            throw new IllegalStateException("This replica of the cluster metadata lacks both the old log and a complete"
                    + " snapshot. Recover __cluster_metadata-0 from another broker");
        }
        if (state.offset >= endOffset) {
            throw new IllegalStateException("This broker has read metadata that its log no longer has. Restart it");
        }
    }

    @Override
    public void loaded() {
        metadata.loaded();
        state = metadata.loader().state();
        isLoaded = true;
        // An old cluster records the floor before anything else.
        if (!state.features.recordsFloor()) {
            timers.execute(this::upgradeFeatures);
        }
        onLoaded.run();
        startCountingTopics();
    }

    /** Counts the topics of each rule in slices, so that no request has to match all their names. */
    private void startCountingTopics() {
        if (state.clusterConfigs.containsKey(BrokerProperties.TOPIC_RULES.name())) {
            timers.schedule(RuleTotals.class, 0, this::countTopics);
        }
    }

    private Outcome<Void> countTopics() {
        if (totals().countSlice()) {
            timers.schedule(RuleTotals.class, 1, this::countTopics);
        }
        return Outcome.read(null);
    }

    /** Has this controller begin by setting {@code log.cleanup.paused}. Call before it has loaded. */
    public void pauseCleanupWhenLoaded() {
        onLoaded = () -> timers.execute(this::pauseCleanup);
    }

    private Outcome<Void> pauseCleanup() {
        var pause = new ClusterConfigRecord(ConfigResource.BROKER, "", LogProperties.CLEANUP_PAUSED.name(), "true");
        return new Outcome<>(List.of(RecordType.encode(pause)), null);
    }

    /** Appends a snapshot if {@link MetadataLoader#isSnapshotDue one is due}. First drops the objects that the image has too. */
    public Outcome<Void> snapshotIfDue(long nowMs) {
        metadata.shareCommitted();
        MetadataLoader loader = metadata.loader();
        state = loader.state();
        if (totals != null) {
            totals.follow(state.image());
        }
        boolean isDue = loader.isSnapshotDue(
                config.get(StorageProperties.METADATA_SNAPSHOT_BYTES),
                config.get(StorageProperties.METADATA_SNAPSHOT_INTERVAL_MS),
                nowMs);
        return Outcome.ofMany(isDue ? loader.snapshot() : List.of(), null);
    }

    /** The offset at which the last snapshot starts, or -1. Like every response, it leaves only once that snapshot is committed. */
    public Outcome<Long> snapshotOffset() {
        return Outcome.read(metadata.loader().snapshotOffset());
    }

    /** What this machine knows, committed or about to be. */
    public MetadataImage image() {
        return state.image();
    }

    /** A broker that starts; the first one gives the cluster its id. */
    public Outcome<RegisterBrokerResponse> registerBroker(RegisterBrokerRequest request) {
        return registration().register(request);
    }

    /** A broker that is gone for good. */
    public Outcome<UnregisterBrokerResponse> unregisterBroker(UnregisterBrokerRequest request) {
        return registration().unregister(request.brokerId());
    }

    /** Raises the feature levels that an operator asks for. */
    public Outcome<UpdateFeaturesResponse> updateFeatures(UpdateFeaturesRequest request) {
        return new FeatureUpgrades(state, state.metadataVoters, liveness).update(request);
    }

    /** Raises the feature levels as far as all brokers support them, unless one holds them. A new cluster waits for its first broker. */
    public Outcome<Void> upgradeFeatures() {
        if (state.clusterId == null) {
            return Outcome.read(null);
        }
        return new Outcome<>(new FeatureUpgrades(state, state.metadataVoters, liveness).automatic(), null);
    }

    /** A broker is to vote in the metadata group. */
    public Outcome<AddRaftVoterResponse> addVoter(AddRaftVoterRequest request) {
        return new MetadataVoters(state).add(request);
    }

    /** A broker is to vote in the metadata group no longer. */
    public Outcome<RemoveRaftVoterResponse> removeVoter(RemoveRaftVoterRequest request) {
        return new MetadataVoters(state).remove(request);
    }

    /** The term in which this broker leads the metadata. */
    public int term() {
        return term;
    }

    /** The next block of producer ids. */
    public Outcome<ProducerIdBlockResponse> allocateProducerIds(long nowMs) {
        return ProducerIdBlocks.allocate(state, term, nowMs, random);
    }

    public Outcome<CreateTopicsResponse> createTopics(CreateTopicsRequest request) {
        return createTopics(request, Permissions.ALL, MutationQuota.unlimited());
    }

    public Outcome<CreateTopicsResponse> createTopics(
            CreateTopicsRequest request, Permissions sender, MutationQuota quota) {
        return topicCreation(growth(sender)).create(request, quota, policy());
    }

    /** Creates a topic whose partitions have their base in the object store. */
    public Outcome<CreateTopicsResponse.Topic> restoreTopic(
            CreateTopicsRequest.Topic topic, ClusterRestoreRecord restore, boolean validateOnly) {
        return topicCreation(Growth.UNLIMITED).restore(topic, restore, validateOnly, TopicPolicy.NONE);
    }

    /** Restores a topic for a team. It must pass the topic rules and fit the metadata's budget, like a new one. */
    public Outcome<CreateTopicsResponse.Topic> restoreTopic(
            CreateTopicsRequest.Topic topic, ClusterRestoreRecord restore, boolean validateOnly, Permissions team) {
        return topicCreation(growth(team)).restore(topic, restore, validateOnly, policy());
    }

    public Outcome<CreatePartitionsResponse> createPartitions(CreatePartitionsRequest request) {
        return createPartitions(request, MutationQuota.unlimited());
    }

    public Outcome<CreatePartitionsResponse> createPartitions(CreatePartitionsRequest request, MutationQuota quota) {
        return new PartitionCreation(state, config, layers(), liveness, policy(), growth(Permissions.ALL))
                .create(request, quota);
    }

    public Outcome<DeleteTopicsResponse> deleteTopics(DeleteTopicsRequest request) {
        return deleteTopics(request, Permissions.ALL, MutationQuota.unlimited());
    }

    /** Deletes the topics that the sender may delete. */
    public Outcome<DeleteTopicsResponse> deleteTopics(
            DeleteTopicsRequest request, Permissions permissions, MutationQuota quota) {
        return new TopicDeletion(state, config, layers(), permissions).delete(request, quota);
    }

    /** The commands of backups, for one command. */
    public BackupChanges backups() {
        return new BackupChanges(state.image(), random);
    }

    /** The commands of the balancer, for one request. */
    public BalanceChanges balance() {
        return new BalanceChanges(state, liveness);
    }

    /** The commands of an operator's AlterMirror, for one request. */
    public MirrorLinkChanges mirrorLinks() {
        return new MirrorLinkChanges(state);
    }

    /** The commands with which mirror links follow their sources, for one command. */
    public MirrorUpdates mirrorUpdates() {
        Growth growth = growth(Permissions.ALL);
        return new MirrorUpdates(state, config, defaults(), layers(), liveness, growth, () -> topicCreation(growth));
    }

    /** The commands that change ACLs, for one request. */
    public AclChanges acls(Permissions sender) {
        return new AclChanges(state, growth(sender), sender.isUnlimited() ? null : administrators());
    }

    private Administrators administrators() {
        return new Administrators(config, state.acls, state.scramUsers);
    }

    public Outcome<AlterClientQuotasResponse> alterClientQuotas(AlterClientQuotasRequest request, Permissions sender) {
        return new QuotaChanges(state, growth(sender)).alter(request);
    }

    public Outcome<AlterPartitionReassignmentsResponse> alterReassignments(AlterPartitionReassignmentsRequest request) {
        return new Reassignments(state, EvenFactorPolicy.of(config), policy()).alter(request);
    }

    public Outcome<ListPartitionReassignmentsResponse> listReassignments(ListPartitionReassignmentsRequest request) {
        return new Reassignments(state).list(request);
    }

    /** A partition's leader has carried out what the partition was assigned. */
    public Outcome<AssignmentReachedResponse> assignmentReached(AssignmentReachedRequest request) {
        return new Reassignments(state).reached(request);
    }

    public Outcome<AlterConfigsResponse> alterConfigs(AlterConfigsRequest request) {
        return alterConfigs(request, Permissions.ALL, Map.of(), new CordonRules(Map.of()));
    }

    /** Also checks the rights that depend on what changes, among them those on the topics that each share group has read. */
    public Outcome<AlterConfigsResponse> alterConfigs(
            AlterConfigsRequest request, Permissions sender, Map<String, Set<UUID>> sourceTopics, CordonRules cordons) {
        return new ConfigChanges(state, layers(), sender, sourceTopics, policy(), growth(sender))
                .checking(cordons)
                .replace(request);
    }

    public Outcome<IncrementalAlterConfigsResponse> alterConfigs(IncrementalAlterConfigsRequest request) {
        return alterConfigs(request, Permissions.ALL, Map.of(), new CordonRules(Map.of()));
    }

    public Outcome<IncrementalAlterConfigsResponse> alterConfigs(
            IncrementalAlterConfigsRequest request,
            Permissions sender,
            Map<String, Set<UUID>> sourceTopics,
            CordonRules cordons) {
        return new ConfigChanges(state, layers(), sender, sourceTopics, policy(), growth(sender))
                .checking(cordons)
                .change(request);
    }

    /** Sets what a link's source has. */
    public Outcome<IncrementalAlterConfigsResponse> mirrorConfigs(IncrementalAlterConfigsRequest request) {
        return new ConfigChanges(state, layers(), Permissions.ALL, Map.of(), policy(), growth(Permissions.ALL))
                .verbatim()
                .change(request);
    }

    /** Sets what a backup has. The metadata's budget does not apply, because a refusal would lose the settings. */
    public Outcome<IncrementalAlterConfigsResponse> restoreConfigs(IncrementalAlterConfigsRequest request) {
        return new ConfigChanges(state, layers(), Permissions.ALL, Map.of(), policy(), Growth.UNLIMITED)
                .verbatim()
                .change(request);
    }

    public Outcome<DescribeTopicRulesResponse> describeTopicRules() {
        return Outcome.read(totals().describe());
    }

    /** Changes SCRAM credentials; {@code newKey} is secret random bytes, for a cluster that gets its first user. */
    public Outcome<AlterUserScramCredentialsResponse> alterUsers(
            AlterUserScramCredentialsRequest request, byte[] newKey, Permissions sender) {
        return new ScramChanges(state, newKey, growth(sender), administrators()).alter(request);
    }

    /** Like {@link #alterUsers}, but only in a cluster that has never had a user. */
    public Outcome<AlterUserScramCredentialsResponse> initializeUsers(
            AlterUserScramCredentialsRequest request, byte[] newKey) {
        return new ScramChanges(state, newKey, Growth.UNLIMITED, administrators()).initialize(request);
    }

    private BrokerRegistration registration() {
        return new BrokerRegistration(state, liveness, config, defaults(), random, foundingId, logs);
    }

    private TopicDefaults defaults() {
        return new TopicDefaults(state, config, internalTopics);
    }

    private TopicCreation topicCreation(Growth growth) {
        return new TopicCreation(state, config, defaults(), layers(), liveness, random, disksIgnoreCase, loops, growth);
    }

    private Growth growth(Permissions sender) {
        return budget.growth(state.image(), sender);
    }

    private TopicPolicy policy() {
        return new TopicPolicy(totals());
    }

    private RuleTotals totals() {
        ConfigLayers layers = layers();
        if (totals == null || !totals.layers().equals(layers)) {
            totals = new RuleTotals(state.image(), layers);
        }
        totals.follow(state.image());
        return totals;
    }

    private ConfigLayers layers() {
        return new ConfigLayers(state.brokerConfigs(config.nodeId()), state.clusterConfigs, config.explicit());
    }
}
