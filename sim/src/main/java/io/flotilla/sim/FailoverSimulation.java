package io.flotilla.sim;

import io.flotilla.broker.config.ClosedTopic;
import io.flotilla.broker.controller.MirrorAction;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Partition;
import io.flotilla.sim.FailoverPlan.Crash;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.ledger.Deployment;
import io.flotilla.sim.ledger.Ledger;
import io.flotilla.sim.ledger.Loss;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Subnet;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Runs the {@link Ledger} on a primary, switches to a standby that lags behind it, and runs the ledger there. A primary that died returns with its producers. */
@NullMarked
public final class FailoverSimulation {
    private static final int PAUSE_MS = 500;
    private static final long NETWORK_BYTES_PER_SECOND = 10 << 20;

    /** How the operator opens the standby. */
    public enum Switch {
        /** Loses nothing, and repeats no finished job. The primary lives until the mirrors are open. */
        PROMOTION,
        /** Ends at a cut, so it splits no transaction and repeats no result. */
        FAILOVER,
        /** Keeps all copied records, as a failover from Kafka does. */
        FAILOVER_WITH_NEWEST_RECORDS,
        /** Keeps all copied records too, and makes groups skip input. */
        FAILOVER_WITH_NEWEST_OFFSETS
    }

    private final SimWorld world;
    private final SimNetwork network;
    private final RandomGenerator random;
    private final FailoverPlan plan;
    private final Switch kind;
    private final RestoreOperator primary;
    private final RestoreOperator standby;
    private final Ledger ledger;

    private FailoverSimulation(SimOptions options, Variant variant, FailoverPlan plan, Switch kind) {
        this.world = new SimWorld(options.seed(), new Trace(options.readable()));
        this.network = new SimNetwork(world);
        this.random = world.newRandom();
        this.plan = plan;
        this.kind = kind;
        this.primary = newSite(Subnet.PRIMARY, variant);
        this.standby = newSite(Subnet.STANDBY, variant);
        this.ledger = new Ledger(network, PAUSE_MS);
    }

    public static SimResult run(SimOptions options, Variant variant, FailoverPlan plan, Switch kind) {
        FailoverSimulation run = new FailoverSimulation(options, variant, plan, kind);
        SimWorld world = run.world;
        SimulationFailure failure =
                Simulation.attempt(world, run::play, List.of(run.primary.cluster, run.standby.cluster));
        return SimResult.of(options, failure, world, run.ledger.acknowledged().size(), 0, 0);
    }

    private RestoreOperator newSite(Subnet subnet, Variant variant) {
        SimCluster cluster = new SimCluster(
                subnet,
                plan.brokers(subnet),
                1,
                world,
                network,
                new Oracle(world),
                variant,
                false,
                plan.properties(subnet));
        return new RestoreOperator(network, cluster, subnet);
    }

    private void play() {
        world.keepBusy();
        setUp();
        Deployment producers = ledger.startProducers(target(Subnet.PRIMARY));
        Deployment consumers = ledger.startConsumers(target(Subnet.PRIMARY));
        awaitCopiedGroups();
        if (kind == Switch.FAILOVER) {
            ledger.awaitNone(() -> new MirrorOperator(standby, FailoverPlan.LINK).cutMs() >= 0
                    ? List.of()
                    : List.of("the link reaches no cut"));
        }

        if (random.nextBoolean()) {
            // Otherwise the queue is ahead of the link, and the standby gets no waiting job.
            ledger.stopQueue();
            standby.pass(1_000);
        }
        alter(request(MirrorAction.UPDATE).bytesPerSecond(plan.bytesPerSecond()));
        standby.pass(random.nextInt(500, 3_000));
        crashIf(Crash.WHILE_COPYING);
        standby.pass(random.nextInt(500, 3_000));

        consumers.stop();
        boolean dies = plan.primaryDies() && kind != Switch.PROMOTION;
        if (dies) {
            ledger.strand(producers);
            primary.cluster.running().forEach(SimBroker::kill);
        } else {
            producers.stop();
        }
        crashIf(Crash.BEFORE_THE_FAILOVER);
        standby.pass(random.nextInt(500));
        Map<Partition, Long> copied = Ledger.PARTITIONS.stream()
                .collect(Collectors.toMap(partition -> partition, standby.cluster.oracle()::lastStableOffset));
        open();
        if (dies) {
            restartPrimary();
        }
        Loss loss = switch (kind) {
            case PROMOTION -> Loss.NONE;
            case FAILOVER -> Loss.ofFailoverAtCut(copied, ledger.mark());
            case FAILOVER_WITH_NEWEST_RECORDS, FAILOVER_WITH_NEWEST_OFFSETS -> Loss.ofFailover(copied, ledger.mark());
        };
        // The standby lacks whatever the primary acknowledges now, so the ledger would miss it.
        standby.pass(2_000);
        if (!dies && primary.cluster.running().stream().anyMatch(broker -> closedTopics(broker) > 0)) {
            throw new SimulationFailure("the link has closed topics of a living primary", null);
        }
        producers.stop();
        primary.cluster.running().forEach(SimBroker::kill);
        ledger.startProducers(target(Subnet.STANDBY));
        ledger.startConsumers(target(Subnet.STANDBY));
        standby.pass(1_000);
        ledger.check(target(Subnet.STANDBY), loss);
    }

    private void setUp() {
        for (SimBroker source : primary.cluster.all()) {
            standby.cluster
                    .all()
                    .forEach(copier -> network.setLink(
                            source.host(),
                            copier.host(),
                            plan.roundTripMs() * SimWorld.MILLIS,
                            NETWORK_BYTES_PER_SECOND));
        }
        standby.cluster.all().forEach(SimBroker::start);
        primary.heal();
        standby.heal();
        var topics = CreateTopicsRequest.builder()
                .topics(Ledger.topics(plan.primaryBrokers()))
                .timeoutMs(ScriptedCluster.TIMEOUT_MS);
        primary.call(primary.cluster.broker(1), topics.build(), CreateTopicsResponse.class);
        primary.subscribe();
        alter(request(MirrorAction.CREATE).topics(".*"));
    }

    /** The primary returns while its producers still retry. Returns once the link has closed it, and earlier writes have ended. */
    private void restartPrimary() {
        standby.pass(random.nextInt(2_000));
        primary.heal();
        ledger.awaitNone(() -> primary.cluster.all().stream()
                .filter(broker -> closedTopics(broker) < Ledger.topics(1).size())
                .map(broker -> "broker " + broker.id() + " of the old primary still takes writes")
                .toList());
        standby.pass(PAUSE_MS);
    }

    private static long closedTopics(SimBroker broker) {
        return Ledger.topics(1).stream()
                .map(topic -> broker.broker().image().topic(topic.name()))
                .filter(topic -> topic != null && ClosedTopic.isClosed(topic.configs()))
                .count();
    }

    private Ledger.Target target(Subnet subnet) {
        return new Ledger.Target(subnet, plan.brokers(subnet));
    }

    /** No failover can save a group that the link has never seen, so this waits for whole rounds after the groups have begun to work. */
    private void awaitCopiedGroups() {
        ledger.awaitNone(() -> ledger.hasWorkedOffAJob() ? List.of() : List.of("the queue gets no job"));
        for (int round = 0; round < 2; round++) {
            long before = lastRoundMs();
            ledger.awaitNone(() -> lastRoundMs() > before ? List.of() : List.of("the link finishes no round"));
        }
    }

    /** Returns when the last round that copied groups ended, or -1. */
    private long lastRoundMs() {
        var request = DescribeMirrorsRequest.builder().build();
        return standby.cluster.running().stream()
                .map(broker -> standby.call(broker, request, DescribeMirrorsResponse.class))
                .flatMap(response -> response == null ? null : response.links().stream())
                .filter(link -> link.copiedGroups() > 0
                        && link.notices().stream()
                                .noneMatch(notice -> notice.reason().contains("retries")))
                .mapToLong(DescribeMirrorsResponse.Link::lastSyncMs)
                .max()
                .orElse(-1);
    }

    private void open() {
        world.note("the operator begins a " + kind + ": " + plan);
        world.after(
                random.nextLong(1 << random.nextInt(1, 7)) * SimWorld.MILLIS, () -> crashIf(Crash.DURING_THE_FAILOVER));
        if (kind == Switch.PROMOTION) {
            alter(request(MirrorAction.PROMOTE));
            standby.pass(random.nextInt(3_000));
            alter(request(MirrorAction.UPDATE).bytesPerSecond(-1));
        } else {
            alter(request(MirrorAction.FAILOVER)
                    .newestRecords(kind != Switch.FAILOVER)
                    .newestOffsets(kind == Switch.FAILOVER_WITH_NEWEST_OFFSETS));
        }
        standby.await(
                () -> standby.cluster.all().stream().allMatch(FailoverSimulation::isPromoted),
                "the mirrors do not open");
    }

    private static boolean isPromoted(SimBroker broker) {
        return broker.isReady()
                && broker.broker().image().mirrors().topics().values().stream()
                        .allMatch(mirror -> mirror.stage() == MirrorStage.PROMOTED);
    }

    private void crashIf(Crash moment) {
        for (SimBroker broker : plan.crash() == moment ? standby.cluster.running() : List.<SimBroker>of()) {
            Replica metadata = broker.broker().replicas().metadata();
            if (metadata != null && metadata.isLeading()) {
                broker.kill();
                world.after(random.nextInt(10, 1_500) * SimWorld.MILLIS, broker::start);
            }
        }
    }

    private static AlterMirrorRequest.Builder request(MirrorAction action) {
        return AlterMirrorRequest.builder().link(FailoverPlan.LINK).action(action.code());
    }

    private void alter(AlterMirrorRequest.Builder request) {
        standby.insist(request.build(), AlterMirrorResponse.class, AlterMirrorResponse::errorCode);
    }
}
