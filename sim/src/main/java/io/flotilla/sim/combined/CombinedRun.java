package io.flotilla.sim.combined;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.combined.CombinedPlan.Step;
import io.flotilla.sim.ledger.Deployment;
import io.flotilla.sim.ledger.Ledger;
import io.flotilla.sim.ledger.Loss;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Subnet;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The phases in which the ledger and the {@link Shop} go through a plan. Call it only between events: each method lets time pass. */
public final class CombinedRun {
    /** The time in which changes and outages start. */
    private static final int PERIOD_SECONDS = 8;

    /** A cut waits for open transactions, which the ledger's clients may leave to a timeout of up to four seconds. */
    private static final int CUT_PATIENCE_SECONDS = 14;

    private static final int PATIENCE_SECONDS = 60;
    private static final int POLL_MS = 200;

    private final Stage stage;
    private final SimWorld world;
    private final SimCluster cluster;
    private final Ledger ledger;
    private final Ledger.Target target = new Ledger.Target(Subnet.PRIMARY, CombinedPlan.BROKERS);
    private final Shop shop;
    private final BackupCheck backups;
    private final PoolCheck pools;
    private final Outages outages;
    private final Changes changes;

    public CombinedRun(Stage stage, Ledger ledger) {
        this.stage = stage;
        this.world = stage.world();
        this.cluster = stage.cluster();
        this.ledger = ledger;
        this.shop = new Shop(stage);
        this.backups = new BackupCheck(stage);
        this.pools = new PoolCheck(stage.findings());
        this.outages = new Outages(stage, 1_000 * PERIOD_SECONDS);
        this.changes = new Changes(stage, shop, outages, 1_000 * PERIOD_SECONDS);
        cluster.observe(broker -> {
            if (broker.isRunning()) {
                broker.broker().memory().pools().forEach(pool -> pools.check(broker.id(), pool));
            }
        });
    }

    /** Starts the clients on a cluster that has the ledger's topics. */
    public void begin() {
        Admin admin = new Admin(stage.newClient("founder"));
        admin.client().after(0, () -> shop.setUp(admin));
        await(shop::hasBegun, "the shop's groups do not begin");
        if (stage.plan().has(Step.STOPPED_GROUPS)) {
            StoppedGroups stopped = new StoppedGroups(stage);
            stopped.start();
            await(stopped::isSetUp, "the stopped groups cannot commit");
        }
        shop.open();
        ledger.startProducers(target);
        ledger.startConsumers(target);
    }

    /** Plays the changes and outages. Some brokers may be down afterwards. */
    public void disturb() {
        world.note("phase: changes and outages");
        changes.start();
        outages.start();
        world.runFor(PERIOD_SECONDS + Math.ceilDiv(Outages.MAX_DURATION_MS, 1_000));
        // A change may still crash a broker.
        awaitNone(() -> {
            cluster.all().forEach(SimBroker::start);
            return changes.unfinished();
        });
    }

    /** Lets the clients of a healed cluster finish, and checks their results. */
    public void check() {
        world.note("phase: the shop finishes");
        changes.resumeAll();
        long healedMs = cluster.broker(1).process().millis();
        long cutDeadline = world.now() + CUT_PATIENCE_SECONDS * SimWorld.SECOND;
        shop.conclude();
        awaitNone(shop::unfinished);
        shop.stop();
        while (backups.cutMs(image()) < healedMs && world.now() < cutDeadline) {
            pass();
        }
        backups.requireCutSince(image(), healedMs);
        world.note("phase: the ledger finishes");
        ledger.check(target, Loss.NONE);
    }

    /** Commits a few last transactions, stops the brokers in good order once the store has them, and checks the store. */
    public void stop() {
        world.note("phase: the last transactions");
        Deployment producers = ledger.startProducers(target);
        producers.workloads().forEach(Workload::conclude);
        awaitNone(() -> producers.workloads().stream()
                .map(Workload::unfinished)
                .filter(Objects::nonNull)
                .toList());
        producers.stop();
        awaitNone(this::unrest);
        if (stage.plan().has(Step.LONG_REST)) {
            awaitNone(
                    () -> Stream.ofNullable(cluster.unfinished(stage.oracle())).toList());
        }
        MetadataImage image = image();
        Findings unsaved = backups.unsaved(image, shop.partitions());
        unsaved.reached().forEach(stage.findings()::reach);
        world.note("phase: the brokers stop");
        cluster.all().forEach(SimBroker::stop);
        await(() -> cluster.running().isEmpty(), "the brokers do not stop");
        backups.requireLastCut(image);
    }

    /** Describes what a cluster without clients has yet to finish. */
    private List<String> unrest() {
        List<String> left =
                new ArrayList<>(backups.unsaved(image(), shop.partitions()).violations());
        for (SimBroker broker : cluster.running()) {
            left.addAll(PoolCheck.leaks(broker.id(), broker.broker().memory().pools()));
        }
        return left;
    }

    private MetadataImage image() {
        return cluster.broker(1).broker().image();
    }

    /** Like {@link Ledger#awaitNone} in shorter steps, so that the brokers can stop before their next cut. */
    private void awaitNone(Supplier<List<String>> problems) {
        long deadline = world.now() + PATIENCE_SECONDS * SimWorld.SECOND;
        for (List<String> left = problems.get(); !left.isEmpty(); left = problems.get()) {
            if (world.now() > deadline) {
                throw new SimulationFailure(
                        left.size() + " problems remain: "
                                + left.stream().limit(3).toList(),
                        null);
            }
            pass();
        }
    }

    private void pass() {
        long end = world.now() + POLL_MS * SimWorld.MILLIS;
        await(() -> world.now() >= end, "time stands still");
    }

    private void await(BooleanSupplier goal, String otherwise) {
        world.runUntil(goal, PATIENCE_SECONDS, () -> otherwise);
    }
}
