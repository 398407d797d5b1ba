package io.flotilla.sim;

import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.combined.CombinedPlan;
import io.flotilla.sim.combined.CombinedRun;
import io.flotilla.sim.combined.Findings;
import io.flotilla.sim.combined.Reached;
import io.flotilla.sim.combined.Stage;
import io.flotilla.sim.ledger.Ledger;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Runs the {@link Ledger} and a second application while the features of a {@link CombinedPlan} meet each other and ordinary faults. */
@NullMarked
public final class CombinedSimulation {
    private static final int PAUSE_MS = 1_200;
    private static final long LINK_BYTES_PER_SECOND = 125_000_000;

    /** How a seed ended. */
    public record Outcome(SimResult result, Set<Reached> reached) {}

    private final CombinedPlan plan;
    private final SimWorld world;
    private final SimNetwork network;
    private final SimCluster cluster;
    private final RestoreOperator operator;
    private final Ledger ledger;
    private final Findings findings;
    private final CombinedRun run;

    private CombinedSimulation(SimOptions options, Variant variant, CombinedPlan plan) {
        this.plan = plan;
        this.world = new SimWorld(options.seed(), new Trace(options.readable()));
        this.network = new SimNetwork(world);
        Oracle oracle = new Oracle(world);
        int loops = 1 + world.newRandom().nextInt(2);
        this.cluster = new SimCluster(plan.brokers(), loops, world, network, oracle, variant, true, plan.properties());
        this.operator = new RestoreOperator(network, cluster);
        this.ledger = new Ledger(network, PAUSE_MS);
        this.findings = new Findings(violation -> world.fail(violation, null));
        this.run = new CombinedRun(new Stage(plan, network, cluster, oracle, findings), ledger);
    }

    public static Outcome run(SimOptions options, Variant variant, CombinedPlan plan) {
        CombinedSimulation simulation = new CombinedSimulation(options, variant, plan);
        SimulationFailure failure = Simulation.attempt(simulation.world, simulation::play, List.of(simulation.cluster));
        int acknowledged = simulation.ledger.acknowledged().size();
        return new Outcome(
                SimResult.of(options, failure, simulation.world, acknowledged, 0, simulation.cluster.merges()),
                simulation.findings.reached());
    }

    private void play() {
        for (SimBroker one : cluster.all()) {
            for (SimBroker other : cluster.all().subList(one.id(), cluster.size())) {
                network.setLink(one.host(), other.host(), plan.roundTripMs() * SimWorld.MILLIS, LINK_BYTES_PER_SECOND);
            }
        }
        world.keepBusy();
        operator.setUp(plan.brokers(), plan.firstSettings());
        run.begin();
        run.disturb();
        operator.heal();
        run.check();
        run.stop();
    }
}
