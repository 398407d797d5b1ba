package io.flotilla.broker;

import io.flotilla.broker.api.internal.TransferLeaderHandler;
import io.flotilla.broker.balance.Successors;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.component.ComponentProvider;
import io.flotilla.broker.component.Components;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.Machine;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.core.BootstrapException;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.core.PeerAddresses;
import io.flotilla.broker.core.Readiness;
import io.flotilla.broker.core.Registration;
import io.flotilla.broker.cut.CutLeader;
import io.flotilla.broker.cut.CutParticipant;
import io.flotilla.broker.cut.OffsetReader;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.features.OptionalComponents;
import io.flotilla.broker.features.cluster.BalanceComponent;
import io.flotilla.broker.features.cluster.ConfigComponent;
import io.flotilla.broker.features.cluster.ControllerComponent;
import io.flotilla.broker.features.cluster.CutComponent;
import io.flotilla.broker.features.cluster.DescribeComponent;
import io.flotilla.broker.features.cluster.FitnessComponent;
import io.flotilla.broker.features.connections.AuthenticationComponent;
import io.flotilla.broker.features.connections.ListenerComponent;
import io.flotilla.broker.features.connections.QuotaComponent;
import io.flotilla.broker.features.coordinators.GroupComponent;
import io.flotilla.broker.features.coordinators.ShareComponent;
import io.flotilla.broker.features.coordinators.ShareGroupComponent;
import io.flotilla.broker.features.coordinators.ShareStateComponent;
import io.flotilla.broker.features.coordinators.StreamsGroupComponent;
import io.flotilla.broker.features.coordinators.TransactionComponent;
import io.flotilla.broker.features.monitoring.MemoryComponent;
import io.flotilla.broker.features.monitoring.MemoryHealthComponent;
import io.flotilla.broker.features.monitoring.MetricsComponent;
import io.flotilla.broker.features.monitoring.TelemetryComponent;
import io.flotilla.broker.features.partitions.InSyncComponent;
import io.flotilla.broker.features.partitions.LogDirComponent;
import io.flotilla.broker.features.partitions.MaintenanceComponent;
import io.flotilla.broker.features.partitions.RecordsComponent;
import io.flotilla.broker.features.partitions.ReplicaComponent;
import io.flotilla.broker.fitness.Fitness;
import io.flotilla.broker.lag.CommitReader;
import io.flotilla.broker.lag.ExpiredRecords;
import io.flotilla.broker.lifecycle.LogDirectories;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.metadata.BalanceState;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.metrics.Health;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.mirror.components.MirrorComponent;
import io.flotilla.broker.mirror.components.MirrorLinkComponent;
import io.flotilla.broker.mirror.components.MirrorVerifyComponent;
import io.flotilla.broker.net.RealEnvironment;
import io.flotilla.broker.objectstore.KnownStores;
import io.flotilla.broker.objectstore.components.BackupStatusComponent;
import io.flotilla.broker.objectstore.components.RestoreComponent;
import io.flotilla.broker.objectstore.components.TierComponent;
import io.flotilla.broker.replica.HandOver;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.Rules;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.broker.request.HandlerTable;
import io.flotilla.broker.statelog.StateLogComponent;
import io.flotilla.broker.table.Tables;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.wire.message.AddressTicketResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One broker, from start to stop. Starting returns as soon as the broker listens; it is ready, as {@link #ready} tells, once it
 * has registered with the cluster and opened its replicas. Methods may be called from any thread but the broker's own loops.
 */
public final class Broker {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);

    private static final long WATCH_MS = 1_000;

    private final BrokerConfig config;
    private final Environment environment;
    private final BrokerParts parts;
    private final EventLoop loop;
    private final ListenerComponent listener;
    private final Components components;
    private final PeriodicTask watch;
    private final PeerAddresses addresses;
    private final Registration registration;
    private final Readiness readiness;
    private final Runnable closeEnvironment;
    private final AtomicBoolean stopBegun = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final CompletableFuture<String> stopReason = new CompletableFuture<>();
    private final AtomicBoolean environmentCloses = new AtomicBoolean();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private boolean settling;
    private boolean stopping;
    private boolean closing;

    private Broker(BrokerConfig config, BrokerParts parts, OptionalComponents optional, Runnable closeEnvironment) {
        this.config = config;
        this.environment = parts.environment();
        this.parts = parts;
        this.loop = parts.metadataLoop();
        ControllerComponent controller = new ControllerComponent(parts);
        AuthenticationComponent authentication = new AuthenticationComponent(parts, controller.leader());
        this.listener = new ListenerComponent(parts, authentication.authenticators());
        this.components = new Components(components(controller, authentication, optional), loop);
        this.watch = PeriodicTask.every(loop, WATCH_MS, this::watch);
        this.addresses = new PeerAddresses(config, parts.peers(), parts.metadata(), parts.incarnation());
        this.registration = new Registration(config, parts, addresses, components, this::refused);
        this.readiness = new Readiness(config, parts, components, environment.clock());
        this.closeEnvironment = closeEnvironment;
        parts.install(components);
    }

    /** Every feature of a broker, in the order of starting. */
    private List<Component> components(
            ControllerComponent controller, AuthenticationComponent authentication, OptionalComponents optional) {
        List<Component> all = new ArrayList<>();
        all.add(new MemoryComponent(parts));
        all.add(parts.authorization());
        all.add(new LogDirComponent(parts));
        all.add(new ReplicaComponent(parts, listener));
        all.add(new InSyncComponent(parts));
        all.add(controller);
        all.add(authentication);
        all.add(new DescribeComponent(parts));
        GroupComponent groups = new GroupComponent(parts);
        TransactionComponent transactions = new TransactionComponent(parts, groups);
        all.add(new RecordsComponent(parts, transactions.appends()));
        all.add(groups);
        all.add(new StreamsGroupComponent(parts, groups));
        all.add(transactions);
        ShareStateComponent shareState = new ShareStateComponent(parts, groups);
        all.add(shareState);
        MemoryHealthComponent memory = new MemoryHealthComponent(parts, groups, transactions, shareState);
        all.add(memory);
        all.add(new ConfigComponent(parts, controller.leader(), shareState.offsets(), shareState.groupCoordinator()));
        ShareComponent share = new ShareComponent(parts, shareState.store());
        all.add(share);
        all.add(new ShareGroupComponent(parts, groups, shareState.offsets()));
        FitnessComponent fitness = new FitnessComponent(parts);
        all.add(fitness);
        all.add(new BalanceComponent(
                parts, controller.leader(), fitness.candidates(), memory.placement(), stopBegun::get));
        all.add(new QuotaComponent(parts));
        ExpiredRecords expired = new ExpiredRecords(parts.metadata(), environment.clock());
        CommitReader commits = new CommitReader(groups.coordinators(), shareState.offsets(), parts.metadata(), loop);
        all.add(new MaintenanceComponent(parts, commits, expired));
        TierComponent tier = new TierComponent(parts, controller.leader());
        all.add(tier);
        CutLeader cutLeader = new CutLeader(
                loop, environment, parts.metadata(), controller.leader(), parts.controller(), parts.leaders());
        CutParticipant cutSteps = new CutParticipant(
                loop,
                parts.metadata(),
                parts.replicas(),
                transactions.coordinators(),
                new OffsetReader(groups.coordinators(), shareState.coordinators()));
        RestoreComponent restore = new RestoreComponent(
                parts,
                controller.leader(),
                groups.coordinators(),
                shareState.coordinators(),
                cutLeader,
                cutSteps,
                tier);
        all.add(restore);
        all.add(new CutComponent(parts, cutLeader, cutSteps, restore::takeCut));
        all.add(new BackupStatusComponent(parts, controller.leader(), tier, restore.state()));
        MirrorLinkComponent links = new MirrorLinkComponent(
                parts, controller.leader(), groups.coordinators(), shareState.coordinators(), shareState.offsets());
        all.add(links);
        MirrorComponent mirrors = new MirrorComponent(parts, links.reports());
        all.add(mirrors);
        all.add(new MirrorVerifyComponent(parts));
        all.add(new StateLogComponent());
        Tables tables = new Tables(
                config,
                environment.clock(),
                environment.scheduler().blocking(),
                parts.metadata()::image,
                parts.replicas());
        MetricsComponent metrics =
                new MetricsComponent(parts, groups, commits, share.partitions(), mirrors.series(), tables, expired);
        all.add(new TelemetryComponent(parts, metrics.grouplessLag()));
        all.add(metrics);
        all.addAll(optional.create(parts, authentication.authenticators(), tables));
        all.add(listener);
        return all;
    }

    /**
     * Starts a broker on this machine's clock, network and disk.
     *
     * @throws StartException when it cannot start; nothing is left running then
     */
    public static Broker start(BrokerConfig config) throws StartException {
        return start(config, new JdkFileSystem());
    }

    /** Starts a broker as the shorter form does, on another disk. */
    public static Broker start(BrokerConfig config, FileSystem files) throws StartException {
        OptionalComponents optional = new OptionalComponents(true, ComponentProvider.findAll());
        Metrics metrics = new Metrics();
        RealEnvironment real;
        try {
            real = RealEnvironment.open(config, files, metrics);
        } catch (ObjectStoreException e) {
            throw new StartException(e.getMessage(), e);
        }
        Broker broker = start(config, real.environment(), metrics, Rules.ALL, optional, real::close);
        new KnownStores(config, files).save();
        return broker;
    }

    /** @param closeEnvironment called last when the broker stops, and when it cannot start */
    static Broker start(
            BrokerConfig given,
            Environment environment,
            Metrics metrics,
            Rules rules,
            OptionalComponents optional,
            Runnable closeEnvironment)
            throws StartException {
        BrokerConfig config = given.on(Machine.of(
                environment.scheduler().processorCount(),
                environment.memory(),
                environment.files().maxOpenFiles()));
        config.warning().ifPresent(LOG::warn);
        BrokerParts parts = null;
        Broker broker = null;
        try {
            parts = BrokerParts.open(config, environment, metrics, rules);
            broker = new Broker(config, parts, optional, closeEnvironment);
            broker.components.start();
            broker.join();
            return broker;
        } catch (IOException | RuntimeException e) {
            LOG.debug("Start failed", e);
            if (broker != null) {
                broker.components.stop().join();
            }
            if (parts != null) {
                parts.close().join();
            }
            closeEnvironment.run();
            throw new StartException(e.getMessage() == null ? e.toString() : e.getMessage(), e);
        }
    }

    private void join() {
        addresses.start();
        watch.start();
        loop.execute(() -> parts.openMetadata()
                .whenCompleteAsync(
                        (replica, failure) -> {
                            if (failure == null) {
                                register();
                            } else if (!stopping) {
                                Throwable cause = failure.getCause();
                                giveUp(
                                        cause instanceof BootstrapException
                                                ? cause.getMessage()
                                                : "The log of the cluster metadata cannot be opened: "
                                                        + cause.getMessage());
                            }
                        },
                        loop));
    }

    private void register() {
        registration.ask().thenAccept(cluster -> {
            LOG.info("Broker {} is registered in cluster {}", config.nodeId(), cluster.id());
            if (cluster.foundingId() == null && config.get(BrokerProperties.CLUSTER_ID) != null) {
                LOG.warn(
                        "Remove cluster.id (CLUSTER_ID in a container); the cluster keeps its id. With it, voters on empty disks"
                                + " could found a second cluster that this one cannot tell from itself");
            }
            parts.joinCluster(cluster);
            parts.metadata().subscribe(this::apply);
            readiness.registered();
        });
    }

    private void watch() {
        LogDirectories directories = parts.directories();
        ReplicaView metadata = parts.metadataReplica();
        if (directories.working().findAny().isEmpty()) {
            giveUp("All log directories have failed. Repair or replace the disks, and restart"
                    + " this broker; it re-replicates its data from the other brokers");
        } else if (metadata != null && metadata.directory().failure() != null) {
            giveUp("Log directory " + metadata.directory().path()
                    + " has failed, and it holds the cluster metadata. Repair"
                    + " or replace the disk, and restart this broker; or take the directory out of log.dirs");
        } else if (parts.rollbacks().stopReason() != null) {
            giveUp(parts.rollbacks().stopReason());
        } else if (!readiness.isCurrent() && metadata != null && metadata.isFailed()) {
            giveUp("Its topics are unharmed, but its replica of the cluster metadata has stopped: "
                    + metadata.failure());
        } else if (!readiness.isCurrent() && parts.metadata().isBroken()) {
            giveUp(
                    "It cannot read the cluster metadata; the message above says why. If other brokers run a newer version,"
                            + " install that here too. The data of this broker is unharmed");
        } else if (readiness.isRegistered()) {
            registration.look();
            if (!settling) {
                apply(image()); // The logs may be waiting for the comparison of clocks.
            }
        }
    }

    /** The end of a decommission is no error, but a start after it is one. */
    private void refused(String why) {
        if (readiness.isRegistered()
                && BalanceState.decommissioned(config.nodeId()).equals(why)) {
            LOG.info("{}", why);
            stopBecause(why);
        } else {
            giveUp("The cluster refused its registration: " + why);
        }
    }

    private void giveUp(String why) {
        LOG.error("This broker stops. {}", why);
        stopBecause(why);
    }

    private void stopBecause(String why) {
        if (!stopBegun.get()) {
            stopReason.complete(why);
        }
        stop();
    }

    /** Carries out a new image, once it is newer than this broker's start: older ones may lack what exists. */
    private void apply(MetadataImage image) {
        // Not before: what nobody has taken over yet is led here, and its leader must know which replicas are wanted.
        if (closing) {
            return;
        }
        if (!settling
                && image.isRegistered(config.nodeId(), parts.incarnation())
                && parts.clusterClock().join(() -> image().brokers().keySet())) {
            settling = true;
            parts.rollbacks()
                    .beforeLogsOpen()
                    .thenCompose(marked -> parts.replicas().settle(image))
                    .whenComplete((nothing, failure) -> {
                        if (failure != null) {
                            giveUp("Failed to reconcile log directories with cluster metadata: " + failure);
                        } else if (!stopping) {
                            readiness.current();
                            // The settled image comes first, so that later deletions find their replicas.
                            apply(image);
                            apply(parts.metadata().image());
                            components.metadataLoaded();
                        }
                    });
        }
        if (readiness.isCurrent()) {
            components.metadataChanged(image);
        }
    }

    /** The address clients reach this broker at. */
    public InetSocketAddress address() {
        return listener.address();
    }

    /** Completes when the broker is ready for the first time, or would be but for a full disk. */
    public CompletableFuture<Void> ready() {
        return readiness.ready();
    }

    /** Completes, on any thread, when all is closed but the environment: somebody has asked for that, or the broker gave up. */
    public CompletableFuture<Void> closed() {
        return closed;
    }

    /**
     * Stops in good order: hands leadership over, answers what is in flight, closes the logs. Returns when all is done,
     * whoever asked first. Not to be called on a loop, nor on a thread of the environment.
     */
    public void shutdown() {
        stop().join();
        if (environmentCloses.compareAndSet(false, true)) {
            closeEnvironment.run();
            LOG.info("Broker {} has stopped", config.nodeId());
            stopped.complete(null);
        }
        stopped.join();
    }

    /** Begins to stop in good order, unless that was begun; returns {@link #closed}. The rest is for {@link #shutdown}. */
    public CompletableFuture<Void> stop() {
        return stop(config.get(BrokerProperties.CONTROLLED_SHUTDOWN));
    }

    /** @param controlled whether to hand leadership over first */
    CompletableFuture<Void> stop(boolean controlled) {
        if (stopBegun.compareAndSet(false, true)) {
            loop.execute(() -> {
                stopping = true;
                watch.stop();
                readiness.stop();
                LOG.info("Broker {} stops", config.nodeId());
                handOver(controlled).thenComposeAsync(nothing -> close(), loop).whenComplete((nothing, failure) -> {
                    if (failure != null) {
                        LOG.error("Failed to shut down cleanly", failure);
                    }
                    parts.close().whenComplete((done, refused) -> closed.complete(null));
                });
            });
        }
        return closed;
    }

    /** What it lacks until it is ready, in words for people. Any thread. */
    public Health health() {
        return readiness.health();
    }

    /** The replicas on this broker, to look at. */
    public Replicas replicas() {
        return parts.replicas();
    }

    /** The cluster as this broker describes it to clients. Any thread. */
    public ClusterView view() {
        return parts.view();
    }

    /** The clock by which this broker stamps and expires state. */
    public Clock clock() {
        return environment.clock();
    }

    /** For a console in this process, which shares the heap. */
    public MemoryPlan memory() {
        return parts.memory();
    }

    public Fitness fitness() {
        return parts.fitness();
    }

    /** The cluster as this broker knows it. Any thread. */
    public MetadataImage image() {
        return parts.metadata().image();
    }

    /** Has the broker that issued a ticket treat its connection as coming from an IP address; for the console. Any thread. */
    public CompletableFuture<Void> vouchForAddress(AddressTicketResponse ticket, String address, long timeoutMs) {
        return listener.tickets().vouch(ticket, address, null, timeoutMs);
    }

    /** Like {@link #vouchForAddress}, and the connection, which must be on an SSL listener, acts as this user. */
    public CompletableFuture<Void> vouchForUser(
            AddressTicketResponse ticket, String address, String user, long timeoutMs) {
        return listener.tickets().vouch(ticket, address, user, timeoutMs);
    }

    CompletableFuture<String> stopReason() {
        return stopReason;
    }

    HandlerTable handlers() {
        return parts.handlers();
    }

    ControllerClient controller() {
        return parts.controller();
    }

    private long deadline() {
        return environment.clock().nanoTime()
                + config.get(BrokerProperties.CONTROLLED_SHUTDOWN_TIMEOUT_MS) * 1_000_000L;
    }

    private CompletableFuture<Void> handOver(boolean controlled) {
        if (!controlled) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<?> prepared = components.prepareStop();
        return prepared.isDone() ? handOver() : prepared.thenComposeAsync(nothing -> handOver(), loop);
    }

    private CompletableFuture<Void> handOver() {
        MetadataImage image = parts.metadata().image();
        long deadline = deadline();
        HandOver handOver = new HandOver(
                parts.replicas().all(),
                new Successors(image, parts.layers(image), parts.fitness().unfitBrokers())::of,
                loop,
                environment.clock());
        List<Integer> others = parts.view().aliveBrokers(image).stream()
                .map(BrokerInfo::id)
                .filter(broker -> broker != config.nodeId())
                .toList();
        return TransferLeaderHandler.findStopping(parts.peers(), others)
                .thenComposeAsync(leaving -> handOver.run(leaving, deadline), loop);
    }

    private CompletableFuture<Void> close() {
        closing = true;
        return components.stop();
    }
}
