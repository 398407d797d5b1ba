package io.flotilla.broker.core;

import io.flotilla.broker.clients.RackTraffic;
import io.flotilla.broker.clients.TopicUsage;
import io.flotilla.broker.clients.UserTraffic;
import io.flotilla.broker.clock.ClusterClock;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.ConfigException;
import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.config.TopicConfigs;
import io.flotilla.broker.config.properties.BalanceProperties;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.MetricsProperties;
import io.flotilla.broker.config.properties.QuotaProperties;
import io.flotilla.broker.config.properties.StorageProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.fitness.Fitness;
import io.flotilla.broker.internaltopic.FeatureGate;
import io.flotilla.broker.lifecycle.ClusterAssignments;
import io.flotilla.broker.lifecycle.DirectoryCounters;
import io.flotilla.broker.lifecycle.LogDirectories;
import io.flotilla.broker.lifecycle.OfflineUpgradeGuard;
import io.flotilla.broker.lifecycle.ReplicaOpener;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.lifecycle.RollbackWatch;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.ControllerChannel;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.broker.metadata.InternalTopic;
import io.flotilla.broker.metadata.MetadataFollower;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.client.TopicCreator;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.metrics.Health;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.read.RemoteReads;
import io.flotilla.broker.objectstore.restore.RestoredLogs;
import io.flotilla.broker.peer.PeerIdentity;
import io.flotilla.broker.peer.PeerLinks;
import io.flotilla.broker.peer.Peers;
import io.flotilla.broker.quota.QuotaWindows;
import io.flotilla.broker.quota.Quotas;
import io.flotilla.broker.replica.PeerCopies;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.Rules;
import io.flotilla.broker.replica.Shards;
import io.flotilla.broker.replica.report.ReplicaMetrics;
import io.flotilla.broker.request.BrokerIdentity;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.broker.request.Gatekeeper;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.HandlerTable;
import io.flotilla.broker.request.OnBehalfChannel;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.request.UpToDateHandler;
import io.flotilla.broker.security.acl.Authorizer;
import io.flotilla.broker.security.audit.AuditLog;
import io.flotilla.broker.validation.RecordChecker;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ClusterIdentity;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The core that every {@link Component} builds on: storage, replicas, links to other brokers, and cluster metadata. */
public final class BrokerParts {
    /** Largest change of the cluster metadata; users' limits on their records do not apply to it. */
    private static final int METADATA_BATCH_BYTES = 8 << 20;

    private final BrokerConfig config;
    private final Environment environment;
    private final ClusterClock clock;
    private final Metrics metrics;
    private final Rules rules;
    private final Health health = new Health();
    private final Quotas quotas;
    private final TopicUsage usage;
    private final long incarnation;
    private final LogDirectories directories;
    private final OwnCluster cluster;
    private final EventLoop loop;
    private final RollbackWatch rollbacks;
    private final DirectoryCounters counters;
    private final PeerLinks peers;
    private final Leaders leaders = new Leaders();
    private final Shards shards;
    private final MetadataFollower metadata;
    private final AuthorizationComponent authorization;
    private final ControllerClient controller;
    private final PeerCopies copies;
    private final ClusterAssignments assignments;
    private final Replicas replicas;
    private final TopicCreator topicCreator;
    private final Fitness fitness;
    private final ClusterView view;
    private final TopicConfigs topicConfigs = new TopicConfigs();
    private final MetadataBirth metadataBirth;

    // Set once by install, before anything starts.
    private Component components;
    private HandlerTable handlers;

    /** @throws IOException when a log directory cannot be used; the message says which and why */
    public static BrokerParts open(BrokerConfig config, Environment machine, Metrics metrics, Rules rules)
            throws IOException {
        refuseWrongFirstStart(config, machine.files());
        OfflineUpgradeGuard.check(config, machine.files());
        ClusterClock clock = new ClusterClock(
                machine.clock(), config.nodeId(), config.voters().keySet());
        Environment environment = machine.withClock(clock);
        LogDirectories directories = LogDirectories.open(config.logDirs(), config.nodeId(), environment, rules.log());
        try {
            directories.opened().forEach(directory -> {
                directory.setRecheckMs(config.get(StorageProperties.RECHECK_INTERVAL_MS));
                directory.setConcurrentSyncs(config.get(BrokerProperties.NUM_IO_THREADS));
                if (config.explicit(StorageProperties.REDO_BYTES) != null) {
                    directory.setRedoBytes(config.get(StorageProperties.REDO_BYTES));
                }
                directory.setMaxOpenSegments(maxOpenSegments(config, directory));
            });
            return new BrokerParts(config, environment, clock, metrics, rules, directories);
        } catch (RuntimeException e) {
            directories.close();
            throw e;
        }
    }

    /** Comes before the directories open, or the next start would find them used. */
    private static void refuseWrongFirstStart(BrokerConfig config, FileSystem files) {
        Optional<String> problem = config.firstStartProblem();
        if (problem.isPresent() && LogDirectories.areUnused(config.logDirs(), files)) {
            throw new ConfigException(List.of(problem.get()));
        }
    }

    private static QuotaWindows quotaWindows(BrokerConfig config) {
        return new QuotaWindows(
                1000L * config.get(QuotaProperties.WINDOW_SECONDS),
                1000L
                        * config.get(QuotaProperties.CONTROLLER_WINDOW_SECONDS)
                        * config.get(QuotaProperties.CONTROLLER_WINDOWS));
    }

    /** By default half of the descriptors stay free for connections and readers. */
    private static int maxOpenSegments(BrokerConfig config, LogDirectory directory) {
        Integer configured = config.get(StorageProperties.MAX_OPEN_SEGMENTS);
        if (configured != null) {
            return configured;
        }
        long share = directory.files().maxOpenFiles() / 2 / config.logDirs().size();
        return (int) Math.max(1, Math.min(share, Integer.MAX_VALUE));
    }

    private BrokerParts(
            BrokerConfig config,
            Environment environment,
            ClusterClock clock,
            Metrics metrics,
            Rules rules,
            LogDirectories directories) {
        this.config = config;
        this.environment = environment;
        this.clock = clock;
        this.metrics = metrics;
        this.rules = rules;
        metrics.memory.follow(environment.memory());
        this.quotas = new Quotas(quotaWindows(config), environment.clock(), metrics);
        this.directories = directories;
        this.cluster = new OwnCluster(directories, environment.scheduler().blocking());
        this.incarnation = environment.random().newGenerator().nextLong();
        int nodeId = config.nodeId();
        this.counters = new DirectoryCounters(
                directories,
                incarnation,
                environment.clock(),
                this::rollbacks,
                () -> peerLinks().publishStamps());
        PeerIdentity identity = new PeerIdentity(
                nodeId,
                incarnation,
                config.listeners().advertised().stream()
                        .map(endpoint -> endpoint.address())
                        .toList(),
                config.voters(),
                cluster::identity,
                Feature.FORMAT.highest(),
                this::formatVersion,
                counters,
                clock);
        this.peers = new PeerLinks(identity, environment, metrics);
        this.shards = new Shards(
                nodeId,
                incarnation,
                config.get(BrokerProperties.RAFT_HEARTBEAT_MS),
                config.get(BrokerProperties.RAFT_ELECTION_MS),
                environment.scheduler(),
                environment.clock(),
                environment.allocator(),
                environment.memory(),
                peers,
                leaders,
                new ReplicaMetrics(metrics),
                RemoteReads.of(config, environment, metrics));
        this.loop = shards.loopOf(PartitionId.METADATA);
        this.rollbacks = new RollbackWatch(directories, loop, config.voters().size());
        this.metadata = new MetadataFollower(loop);
        this.usage = new TopicUsage(
                environment.clock(),
                topicId -> metadata.image().topic(topicId) != null,
                new UserTraffic(config.get(MetricsProperties.MAX_USERS)),
                new RackTraffic(config.get(BrokerProperties.BROKER_RACK), metrics));
        this.fitness = new Fitness(nodeId, shards, leaders, this::members);
        this.authorization = new AuthorizationComponent(config, environment, metrics, metadata, incarnation);
        this.controller = new ControllerClient(nodeId, this::knownBrokers, leaders, peers, loop, this::handlers);
        this.topicCreator = new TopicCreator(controller);
        this.copies = new PeerCopies(nodeId, peers, this::knownBrokers, metrics.damageFound, metrics.damageRepaired);
        this.assignments = new ClusterAssignments(
                loop,
                environment.clock(),
                metadata,
                () -> replicas().metadata(),
                offset -> replicas().isApplying(offset),
                controller,
                config.get(BalanceProperties.CONCURRENT_MOVES));
        this.replicas = new Replicas(
                nodeId,
                loop,
                environment.scheduler(),
                environment.clock(),
                directories,
                new ReplicaOpener(
                        nodeId,
                        config.get(BrokerProperties.RAFT_LEASE_MS),
                        config.get(BrokerProperties.NUM_IO_THREADS),
                        directories.opened().size(),
                        shards,
                        environment,
                        assignments,
                        copies,
                        new RestoredLogs(environment),
                        rules),
                this::topicConfig,
                log -> components.replicaListeners(log));
        this.view = new ClusterView(
                new BrokerInfo(
                        nodeId,
                        config.advertised().host(),
                        config.advertised().port(),
                        config.get(BrokerProperties.BROKER_RACK),
                        config.listeners().advertised()),
                metadata,
                leaders,
                fitness);
        this.metadataBirth = new MetadataBirth(this, cluster, directories.holdMetadata() || mayBeginMetadataAnew());
    }

    /** Connects the core to the components that were built on it. */
    public void install(Component installed) {
        this.components = installed;
        this.handlers = new HandlerTable(
                components.handlers(),
                authorization.gatekeeper(),
                new BrokerIdentity(config.nodeId(), this::clusterId),
                this::currentLevels,
                environment.clock(),
                metrics);
    }

    /** Empty until the image has this process's registration: an earlier image may be older than what the last process reported. */
    private Optional<FeatureLevels> currentLevels() {
        MetadataImage image = metadata.image();
        return image.isRegistered(config.nodeId(), incarnation) ? Optional.of(image.features()) : Optional.empty();
    }

    private int formatVersion() {
        return metadata.image().features().formatVersion();
    }

    /** Whether this broker alone had the metadata and has lost all of it: nobody else is to be asked, but whoever runs it. */
    private boolean mayBeginMetadataAnew() {
        return config.isOnlyVoter() && directories.haveLostMetadata();
    }

    /** This broker's replica of the metadata log; null until it is open. */
    public ReplicaView metadataReplica() {
        return replicas.metadata();
    }

    public boolean leadsMetadata() {
        ReplicaView replica = metadataReplica();
        return replica != null && replica.isLeading();
    }

    /** The configured voters may have left the cluster, so they count only until the metadata names brokers. */
    private Set<Integer> members() {
        Set<Integer> registered = metadata.image().brokers().keySet();
        return registered.isEmpty() ? config.voters().keySet() : registered;
    }

    private Set<Integer> knownBrokers() {
        Set<Integer> known = new TreeSet<>(config.voters().keySet());
        known.addAll(metadata.image().brokers().keySet());
        return known;
    }

    private TopicConfig topicConfig(TopicInfo topic, MetadataImage image) {
        return topicConfigs.of(topic.configs(), layers(image));
    }

    /** This broker's configuration: its file, under the dynamic settings of the image. */
    public ConfigLayers layers(MetadataImage image) {
        return new ConfigLayers(image.brokerConfigs(config.nodeId()), image.clusterConfigs(), config.explicit());
    }

    /** Returns a gate that refuses requests until a feature has reached this level. */
    public FeatureGate gate(Feature feature, int level) {
        return new FeatureGate(
                feature,
                level,
                metadata(),
                config().nodeId(),
                incarnation(),
                environment().clock());
    }

    /** Makes a handler wait until this broker knows all metadata that was committed when the request arrived. */
    public <Q extends ApiMessage, R extends ApiMessage> Handler<Q, R> upToDate(Handler<Q, R> handler) {
        return new UpToDateHandler<>(handler, assignments::refreshed);
    }

    /** Opens the replica of the metadata log. On {@link #metadataLoop}. */
    public CompletableFuture<ReplicaView> openMetadata() {
        // Whatever the broker's defaults for topics are: what metadata says is never too old, and without it no topic
        // is found.
        SortedMap<String, String> own = new TreeMap<>(Map.of(
                "cleanup.policy",
                "compact",
                "max.message.bytes",
                String.valueOf(METADATA_BATCH_BYTES),
                "write.caching",
                "false"));
        TopicConfig metadataConfig = topicConfigs.of(own, layers(MetadataImage.EMPTY));
        return metadataBirth
                .members()
                .thenComposeAsync(
                        members -> replicas.openMetadata(members, metadataConfig)
                                .thenApply(rollbacks::metadataOpened)
                                .thenApply(this::readStoredTime),
                        loop);
    }

    /** A sole voter's timestamps prove nothing: it writes them before it has compared its clock. */
    private ReplicaView readStoredTime(ReplicaView metadataLog) {
        if (metadataLog.quorum().configuration().allVoters().size() > 1) {
            metadataLog.stored().segments().stream()
                    .filter(segment -> segment.nextOffset() > segment.baseOffset())
                    .reduce((older, newer) -> newer)
                    .ifPresent(segment -> clock.setStoredMs(segment.newestMs()));
        }
        return metadataLog;
    }

    /** The cluster has told its id: the log directories belong to it from now on. */
    public void joinCluster(ClusterIdentity joined) {
        cluster.registered(joined);
    }

    /** Closes what is left; completes on any thread. */
    public CompletableFuture<Void> close() {
        metadataBirth.stop();
        shards.stop();
        peers.close();
        return directories.close();
    }

    public BrokerConfig config() {
        return config;
    }

    public Environment environment() {
        return environment;
    }

    public ClusterClock clusterClock() {
        return clock;
    }

    public List<InternalTopic> internalTopics() {
        return components.internalTopics();
    }

    /** Null if no component checks records. From {@link #install} on. */
    public RecordChecker recordChecker() {
        return components.recordChecker();
    }

    /** Returns what a component {@linkplain Component#sharedServices offers}; empty while that is off. */
    public <T> Optional<T> service(Class<T> type) {
        return components.sharedServices().stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }

    public MemoryPlan memory() {
        return environment.memory();
    }

    public Metrics metrics() {
        return metrics;
    }

    /** Where to record failed logins. The dispatcher records denials and changes. */
    public AuditLog audit() {
        return authorization.audit();
    }

    /** Null while ACLs are off. */
    public @Nullable Authorizer authorizer() {
        return authorization.authorizer();
    }

    Gatekeeper gatekeeper() {
        return authorization.gatekeeper();
    }

    public Component authorization() {
        return authorization;
    }

    public Rules rules() {
        return rules;
    }

    public Health health() {
        return health;
    }

    public TopicUsage usage() {
        return usage;
    }

    public Quotas quotas() {
        return quotas;
    }

    public PeerCopies copies() {
        return copies;
    }

    public long incarnation() {
        return incarnation;
    }

    String clusterId() {
        return cluster.identity().id();
    }

    /** See {@link ClusterIdentity#foundingId}. */
    public @Nullable String foundingId() {
        return cluster.identity().foundingId();
    }

    public LogDirectories directories() {
        return directories;
    }

    public RollbackWatch rollbacks() {
        return rollbacks;
    }

    public DirectoryCounters counters() {
        return counters;
    }

    public EventLoop metadataLoop() {
        return loop;
    }

    public Peers peers() {
        return peers;
    }

    public PeerLinks peerLinks() {
        return peers;
    }

    public Leaders leaders() {
        return leaders;
    }

    public ClusterAssignments assignments() {
        return assignments;
    }

    public Shards shards() {
        return shards;
    }

    public MetadataFollower metadata() {
        return metadata;
    }

    public ControllerClient controller() {
        return controller;
    }

    public Replicas replicas() {
        return replicas;
    }

    public MetadataBirth metadataBirth() {
        return metadataBirth;
    }

    public TopicCreator topicCreator() {
        return topicCreator;
    }

    /** Returns a channel to the metadata leader whose requests count against a client's quota. */
    public ControllerChannel controllerFor(RequestContext client) {
        return quotas.isEmpty() ? controller : new OnBehalfChannel(controller, client);
    }

    public Fitness fitness() {
        return fitness;
    }

    public ClusterView view() {
        return view;
    }

    public HandlerTable handlers() {
        return handlers;
    }
}
