package io.flotilla.sim;

import io.flotilla.check.Event;
import io.flotilla.sim.faults.Fault;
import io.flotilla.sim.faults.FaultDriver;
import io.flotilla.sim.mirror.CopyOracle;
import io.flotilla.sim.mirror.GroupCommits;
import io.flotilla.sim.mirror.LinkFaults;
import io.flotilla.sim.mirror.LinkOperator;
import io.flotilla.sim.mirror.MirrorPlan;
import io.flotilla.sim.mirror.Reader;
import io.flotilla.sim.mirror.Site;
import io.flotilla.sim.mirror.SourceOperator;
import io.flotilla.sim.mirror.Writer;
import io.flotilla.sim.workloads.DirectoryMoves;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Subnet;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Plays one seed with two clusters. A standby mirrors a primary while clients work and faults strike both. It is promoted or failed over
 * to, and takes writes; in some seeds the primary then mirrors it and takes over again.
 */
@NullMarked
final class MirrorSimulation {
    private static final int PATIENCE_SECONDS = Simulation.PATIENCE_SECONDS;
    private static final int TRANSACTION_PAUSE_MS = 600;
    private static final int BACK_SECONDS = 2;

    /** They lose no data, so it does not matter which machine lost some before. */
    private static final Set<Fault> ON_THE_WAY_BACK =
            EnumSet.of(Fault.KILL, Fault.POWER, Fault.PARTITION, Fault.TRANSFER);

    private final SimOptions options;
    private final SimWorld world;
    private final SimNetwork network;
    private final RandomGenerator random;
    private final MirrorPlan plan;
    private final Site primary;
    private final Site standby;
    private final CopyOracle oracle;
    private final SourceOperator owner;
    private final LinkOperator link;
    private final Writer sourceWriter;
    private final Writer standbyWriter;
    private final List<GroupCommits> groups;
    private final List<Reader> readers = new ArrayList<>();

    private MirrorSimulation(SimOptions options, Variant variant) {
        this.options = options;
        this.world = new SimWorld(options.seed(), new Trace(options.readable()));
        this.network = new SimNetwork(world);
        this.random = world.newRandom();
        this.plan = MirrorPlan.draw(options.brokers(), random);
        this.primary = new Site(Subnet.PRIMARY, network, plan, variant);
        this.standby = new Site(Subnet.STANDBY, network, plan, variant);
        this.oracle = new CopyOracle(world, List.of(primary, standby));
        this.owner = new SourceOperator(primary, network, plan);
        this.link = LinkOperator.forth(primary, standby, oracle, plan);
        this.sourceWriter = new Writer("writer", primary, oracle, topic -> true, false);
        this.standbyWriter = new Writer("writer", standby, oracle, topic -> true, true);
        this.groups = List.of(
                new GroupCommits("group-stays", false, primary, standby, oracle),
                new GroupCommits(GroupCommits.MOVING, true, primary, standby, oracle));
    }

    /** @param options their brokers are the standby's; the seed gives the primary one or three */
    static SimResult run(SimOptions options, Variant variant) {
        MirrorSimulation simulation = new MirrorSimulation(options, variant);
        SimWorld world = simulation.world;
        SimulationFailure failure = Simulation.attempt(
                world, simulation::play, List.of(simulation.primary.cluster(), simulation.standby.cluster()));
        return SimResult.of(
                options,
                failure,
                world,
                simulation.sourceWriter.acknowledged() + simulation.standbyWriter.acknowledged(),
                simulation.primary.history().entries().stream()
                        .filter(entry ->
                                entry.event() instanceof Event.TransactionCommitAnswered end && end.committed())
                        .count(),
                0);
    }

    private void play() {
        world.note(plan.toString());
        for (Site site : List.of(primary, standby)) {
            site.cluster().all().forEach(broker -> world.after(broker.id() * 30L * SimWorld.MILLIS, broker::start));
        }
        owner.createTopics();
        await(owner::unfinished);
        await(standby.cluster()::ailing);
        copyDuringFaults();
        if (!plan.endsInFaults()) {
            groups.forEach(GroupCommits::expectCopy);
            await(link::uncopied);
            groups.forEach(group -> await(group::unfinished));
            link.end(plan.waits());
        }
        await(link::unpromoted);
        link.checkPromotion();
        groups.forEach(group ->
                await(() -> world.excuse(Excuse.RECOVERY_LOSS, group.unfinished() != null && link.hasFailedOver())
                        ? null
                        : group.unfinished()));
        if (random.nextInt(4) == 0) {
            Workload transactions = standby.newTransactions(TRANSACTION_PAUSE_MS);
            transactions.start();
            finish(transactions);
            standby.stopTransactions();
        }
        if (plan.mirrorsBack()) {
            mirrorBack();
        }
        finish(standbyWriter);
        checkAtRest();
    }

    private void copyDuringFaults() {
        long phaseMs = options.seconds() * 1_000L;
        Workload transactions = primary.newTransactions(TRANSACTION_PAUSE_MS);
        List<Workload> writers = List.of(sourceWriter, transactions);
        List<Workload> tiers = plan.tiered() ? List.of(newTiering()) : List.of();
        writers.forEach(Workload::start);
        tiers.forEach(Workload::start);
        standbyWriter.start();
        read(standby);
        groups.forEach(GroupCommits::start);
        owner.start(phaseMs);
        link.start(random.nextInt(3) > 0 ? 0 : random.nextLong(phaseMs * 2 / 3));
        if (plan.endsInFaults()) {
            world.after(random.nextLong(phaseMs / 2, phaseMs) * SimWorld.MILLIS, () -> {
                link.end(plan.waits());
                if (plan.waits()) {
                    groups.forEach(GroupCommits::expectCopy);
                    writers.forEach(Workload::conclude);
                }
            });
        }
        injectFaults(options.seconds(), fault -> true, new LinkFaults(network, primary, standby, link));
        writers.forEach(Workload::conclude);
        tiers.forEach(Workload::conclude);
        await(primary.cluster()::ailing);
        owner.keepOpenWhile(() -> writers.stream().anyMatch(writer -> writer.unfinished() != null));
        // The writer comes first, because one of the transactional producers copies what it writes.
        await(sourceWriter::unfinished);
        await(transactions::unfinished);
        primary.stopTransactions();
        tiers.forEach(workload -> await(workload::unfinished));
    }

    private Workload newTiering() {
        var run = new TierWorkload.Run(
                options.brokers(), options.seconds(), !options.faults().isEmpty());
        return new TierWorkload(
                standby.newClient("tiers"), standby.history(), standby.cluster().objectStore(), run, plan.tierable());
    }

    private void injectFaults(int seconds, Predicate<Fault> wanted, LinkFaults between) {
        List<FaultDriver> drivers = List.of(
                primary.newFaults(allowed(Subnet.PRIMARY, wanted)), standby.newFaults(allowed(Subnet.STANDBY, wanted)));
        drivers.forEach(FaultDriver::start);
        if (!options.faults().isEmpty()) {
            between.start(seconds * 1_000L);
        }
        world.runFor(seconds);
        if (plan.mishap() == MirrorPlan.Mishap.TRUNCATED) {
            // Healing would restart the brokers that the forced recovery needs down.
            await(owner::unfinished);
        }
        drivers.forEach(driver -> await(() -> driver.mayHeal() ? null : "an absence does not end"));
        drivers.forEach(FaultDriver::heal);
        world.note("all faults are over");
        await(owner::unfinished);
    }

    private List<Fault> allowed(Subnet subnet, Predicate<Fault> wanted) {
        return options.faults().stream()
                .filter(fault -> wanted.test(fault) && plan.allows(subnet, fault))
                .toList();
    }

    private void mirrorBack() {
        await(primary::unfinished);
        link.delete();
        LinkOperator back = link.back();
        back.start(0);
        read(primary);
        injectFaults(BACK_SECONDS, ON_THE_WAY_BACK::contains, new LinkFaults(network, standby, primary, back));
        finish(standbyWriter);
        await(back::uncopied);
        Writer returned = new Writer("returned", primary, oracle, back::expects, true);
        returned.start();
        back.end(true);
        await(back::unpromoted);
        back.checkPromotion();
        finish(returned);
    }

    private void checkAtRest() {
        DirectoryMoves moves = new DirectoryMoves(standby.newClient("moves"), options.brokers());
        moves.conclude();
        await(moves::unfinished);
        await(primary::unfinished);
        await(standby::unfinished);
        readers.forEach(this::finish);
        await(standby::unfinished);
        standby.checkReplicas(PATIENCE_SECONDS);
        if (primary.cluster().hangingTransactionsEnded() + standby.cluster().hangingTransactionsEnded() > 0) {
            throw new SimulationFailure("a transaction hung, and its partition's leader had to end it", null);
        }
    }

    private void read(Site site) {
        Reader reader = new Reader(site, oracle);
        readers.add(reader);
        reader.start();
    }

    private void finish(Workload workload) {
        workload.conclude();
        await(workload::unfinished);
    }

    private void await(Supplier<@Nullable String> unfinished) {
        if (unfinished.get() != null) {
            world.runUntil(() -> unfinished.get() == null, PATIENCE_SECONDS, unfinished);
        }
    }
}
