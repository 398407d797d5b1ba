package io.flotilla.broker.controller;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.listeners.Endpoint;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.controller.rules.Refusal;
import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.metadata.BalanceState;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.Disks;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.FeatureSupport;
import io.flotilla.broker.metadata.InternalTopic;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.RecordType;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.Liveness;
import io.flotilla.broker.model.Identifiers;
import io.flotilla.log.model.LogId;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ClusterBrokerRecord;
import io.flotilla.wire.message.ClusterBrokerRemovalRecord;
import io.flotilla.wire.message.ClusterIdRecord;
import io.flotilla.wire.message.ClusterVotersRecord;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.RegisterBrokerRequest;
import io.flotilla.wire.message.RegisterBrokerResponse;
import io.flotilla.wire.message.UnregisterBrokerResponse;
import io.flotilla.wire.text.Uuids;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Lets brokers into the cluster, and out of it: who has data of another one, or the node id of a living one, stays out. */
final class BrokerRegistration {
    private final MetadataState state;
    private final Liveness liveness;
    private final BrokerConfig config;
    private final TopicDefaults defaults;
    private final RandomGenerator random;
    private final String storedFoundingId;
    private final Supplier<List<LogId>> logs;

    /**
     * @param config says who votes in the metadata group, as long as nobody has said otherwise
     * @param storedFoundingId of the broker that this runs on; null if an earlier release created its log
     * @param logs those on the disks of the broker that this runs on
     */
    BrokerRegistration(
            MetadataState state,
            Liveness liveness,
            BrokerConfig config,
            TopicDefaults defaults,
            RandomGenerator random,
            String storedFoundingId,
            Supplier<List<LogId>> logs) {
        this.state = state;
        this.liveness = liveness;
        this.config = config;
        this.defaults = defaults;
        this.random = random;
        this.storedFoundingId = storedFoundingId;
        this.logs = logs;
    }

    Outcome<RegisterBrokerResponse> register(RegisterBrokerRequest request) {
        try {
            check(request);
        } catch (Refusal refusal) {
            return Outcome.read(RegisterBrokerResponse.builder()
                    .errorCode(refusal.code())
                    .errorMessage(refusal.getMessage())
                    .build());
        }
        List<MachineRecord> records = new ArrayList<>();
        String clusterId = state.clusterId;
        String foundingId = state.foundingId;
        if (clusterId == null) {
            String given = givenClusterId(request);
            String drawn = storedFoundingId == null ? Uuids.text(Identifiers.random(random)) : storedFoundingId;
            clusterId = given == null ? drawn : given;
            if (given != null && request.clusterId() == null) {
                foundingId = drawn;
            }
            records.add(RecordType.encode(new ClusterIdRecord(
                    clusterId,
                    request.clusterId() == null,
                    Message.ZERO_UUID,
                    List.of(),
                    Message.ZERO_UUID,
                    foundingId)));
            if (request.clusterId() != null) {
                records.addAll(beginAnew());
            }
        }
        List<Integer> voters = state.metadataVoters;
        if (voters.isEmpty()) {
            voters = List.copyOf(config.voters().keySet());
            records.add(RecordType.encode(new ClusterVotersRecord(voters)));
        }
        FeatureSupport support = FeatureSupport.of(request);
        if (isNews(request)) {
            records.add(RecordType.encode(new ClusterBrokerRecord(
                    request.brokerId(),
                    request.incarnation(),
                    request.host(),
                    request.port(),
                    request.rack(),
                    request.directories(),
                    support.toList(ClusterBrokerRecord.Feature::new),
                    support.holdsLevels(),
                    broker(request).recordedEndpoints())));
        }
        if (!state.brokers.containsKey(request.brokerId())) {
            records.addAll(replicasOfInternalTopics(request.brokerId()));
        }
        // In the same batch, so that a new cluster is at its highest levels when its last voter becomes ready.
        records.addAll(new FeatureUpgrades(state, voters, liveness)
                .including(request.brokerId(), support)
                .automatic());
        return new Outcome<>(
                records,
                RegisterBrokerResponse.builder()
                        .clusterId(clusterId)
                        .foundingId(foundingId)
                        .brokers(addresses())
                        .build());
    }

    private List<RegisterBrokerResponse.Broker> addresses() {
        return state.brokers.values().stream()
                .map(broker -> new RegisterBrokerResponse.Broker(broker.id(), broker.host(), broker.port()))
                .toList();
    }

    /** The id that the cluster has, or that data or properties give to a new one; null if it takes its founding id. */
    private String givenClusterId(RegisterBrokerRequest request) {
        return Stream.of(
                        state.clusterId,
                        request.clusterId(),
                        config.get(BrokerProperties.CLUSTER_ID),
                        request.configuredClusterId())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Before the broker's own record, by which partitions of which it has no log are known to have had one. */
    private List<MachineRecord> beginAnew() {
        return new TopicsOnDisk(defaults, config.nodeId()).records(logs.get());
    }

    /** Gives a new broker replicas of the internal topics that were created while the cluster had too few brokers. */
    private List<MachineRecord> replicasOfInternalTopics(int newcomer) {
        List<Integer> brokers = new ArrayList<>(List.of(newcomer));
        state.brokers.keySet().stream()
                .filter(broker -> !state.balance.isLeaving(broker) && !liveness.hasFailed(broker))
                .forEach(brokers::add);
        List<MachineRecord> records = new ArrayList<>();
        for (InternalTopic internal : defaults.internalTopics()) {
            TopicInfo topic = state.topicsByName.get(internal.name());
            if (topic != null && !internal.strictReplication()) {
                records.addAll(new Reassignments(state)
                        .addReplicas(topic, brokers, count -> defaults.internalFactor(internal, count)));
            }
        }
        return records;
    }

    private void check(RegisterBrokerRequest request) {
        int id = request.brokerId();
        if (id < 0 || request.host().isEmpty() || request.port() < 1 || request.port() > 65_535) {
            throw new Refusal(
                    ErrorCode.INVALID_REGISTRATION,
                    "Broker %d at %s:%d cannot be registered: an id of 0 or more, a host and a port are needed"
                            .formatted(id, request.host(), request.port()));
        }
        // An only voter that leads metadata without a cluster, and has data of one, was told to begin that one's anew.
        // Several
        // voters are not told so: what one has on its disks would then stand for what all have.
        boolean beginsAnew = state.clusterId == null && id == config.nodeId() && config.isOnlyVoter();
        if (request.clusterId() != null && !request.clusterId().equals(state.clusterId) && !beginsAnew) {
            throw new Refusal(
                    ErrorCode.INCONSISTENT_CLUSTER_ID,
                    "The data of broker %d belongs to cluster %s, this is cluster %s"
                            .formatted(id, request.clusterId(), state.clusterId));
        }
        String configured = request.configuredClusterId();
        if (configured != null && !configured.equals(givenClusterId(request))) {
            throw new Refusal(
                    ErrorCode.INCONSISTENT_CLUSTER_ID,
                    "Broker %d has cluster.id (CLUSTER_ID in a container) %s, but this is cluster %s; correct or remove the setting"
                            .formatted(id, configured, givenClusterId(request)));
        }
        if (!state.brokers.containsKey(id) && state.balance.isLeaving(id) && request.clusterId() != null) {
            throw new Refusal(ErrorCode.INVALID_REGISTRATION, BalanceState.decommissioned(id));
        }
        checkLevels(id, FeatureSupport.of(request));
        Long known = state.incarnations.get(id);
        if (known != null && known != request.incarnation() && liveness.isAlive(id, known)) {
            BrokerInfo other = state.brokers.get(id);
            throw new Refusal(
                    ErrorCode.DUPLICATE_BROKER_REGISTRATION,
                    "Node id %d belongs to the broker at %s:%d, which is alive; give this broker another node.id"
                            .formatted(id, other.host(), other.port()));
        }
    }

    private void checkLevels(int broker, FeatureSupport support) {
        for (Feature feature : Feature.values()) {
            int level = state.features.level(feature);
            if (support.highest(feature) < level) {
                throw new Refusal(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "Broker " + broker + " is too old: "
                                + FeatureSupport.shortfall(feature.title(), level, support.highest(feature)));
            }
        }
    }

    /** Has the cluster forget a broker that nothing hangs on any more. */
    Outcome<UnregisterBrokerResponse> unregister(int broker) {
        try {
            checkUnused(broker);
        } catch (Refusal refusal) {
            return Outcome.read(UnregisterBrokerResponse.builder()
                    .errorCode(refusal.code())
                    .errorMessage(refusal.getMessage())
                    .build());
        }
        return new Outcome<>(
                List.of(RecordType.encode(new ClusterBrokerRemovalRecord(broker))),
                UnregisterBrokerResponse.builder().build());
    }

    private void checkUnused(int broker) {
        if (!state.brokers.containsKey(broker)) {
            throw new Refusal(
                    ErrorCode.BROKER_ID_NOT_REGISTERED,
                    "Broker %d is not registered; these are: %s".formatted(broker, state.brokers.keySet()));
        }
        if (liveness.isAlive(broker)) {
            throw new Refusal(
                    ErrorCode.INVALID_REQUEST, "Broker " + broker + " is alive, and would come back; stop it first");
        }
        if (state.metadataVoters.contains(broker)) {
            throw new Refusal(
                    ErrorCode.INVALID_REQUEST,
                    "Broker " + broker + " votes on the cluster metadata; remove it as a controller first");
        }
        for (TopicInfo topic : state.topicsByName.values()) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                if (topic.assignments().get(partition).isHostedBy(broker)) {
                    throw new Refusal(
                            ErrorCode.INVALID_REQUEST,
                            "Broker %d has a replica of %s-%d, and maybe others; move them to other brokers first"
                                    .formatted(broker, topic.name(), partition));
                }
            }
        }
    }

    private static BrokerInfo broker(RegisterBrokerRequest request) {
        List<Endpoint> endpoints = request.endpoints().stream()
                .map(endpoint -> new Endpoint(endpoint.listener(), new HostPort(endpoint.host(), endpoint.port())))
                .toList();
        return new BrokerInfo(request.brokerId(), request.host(), request.port(), request.rack(), endpoints);
    }

    private boolean isNews(RegisterBrokerRequest request) {
        Long incarnation = state.incarnations.get(request.brokerId());
        return !broker(request).equals(state.brokers.get(request.brokerId()))
                || !FeatureSupport.of(request).equals(state.featureSupport.get(request.brokerId()))
                || incarnation == null
                || incarnation != request.incarnation()
                || !Set.copyOf(request.directories())
                        .equals(Set.copyOf(state.disks
                                .getOrDefault(request.brokerId(), Disks.NONE)
                                .directories()));
    }
}
