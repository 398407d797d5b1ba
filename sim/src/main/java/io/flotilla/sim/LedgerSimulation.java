package io.flotilla.sim;

import io.flotilla.check.Partition;
import io.flotilla.sim.cluster.SimCluster;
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
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** Runs the {@link Ledger} through ordinary faults, or through a loss in some of its partitions. The groups' own partitions lose nothing. */
@NullMarked
public final class LedgerSimulation {
    private static final int BROKERS = 3;
    private static final int PAUSE_MS = 700;
    private static final int FAULTS = 5;

    /** After this time of writes, every peer has stored a later count than a snapshot has. */
    private static final int DETECTED_AFTER_MS = 4_000;

    /** What happens to the cluster. */
    public enum Incident {
        /** One broker after the other crashes or is cut off. */
        ORDINARY_FAULTS(3),

        /** Two replicas are lost, and the operator forces the third, which lags, to continue. */
        LOST_MAJORITY(3),

        /** The only replica is lost, and the operator restarts the partition empty. */
        LOST_REPLICA(1),

        /** A broker with only replicas returns to a snapshot of its volume. */
        RESTORED_REPLICA(1);

        private final int replicas;

        Incident(int replicas) {
            this.replicas = replicas;
        }
    }

    private final SimWorld world;
    private final SimNetwork network;
    private final RandomGenerator random;
    private final Incident incident;
    private final SimCluster cluster;
    private final RestoreOperator operator;
    private final Ledger ledger;
    private final Ledger.Target target = new Ledger.Target(Subnet.PRIMARY, BROKERS);

    private LedgerSimulation(SimOptions options, Variant variant, Incident incident) {
        this.world = new SimWorld(options.seed(), new Trace(options.readable()));
        this.network = new SimNetwork(world);
        this.random = world.newRandom();
        this.incident = incident;
        this.cluster = new SimCluster(
                BROKERS,
                1 + random.nextInt(2),
                world,
                network,
                new Oracle(world),
                variant,
                false,
                RestorePlan.properties(RestorePlan.Store.NOTHING, BROKERS));
        this.operator = new RestoreOperator(network, cluster);
        this.ledger = new Ledger(network, PAUSE_MS);
        cluster.stopObserving();
    }

    public static SimResult run(SimOptions options, Variant variant, Incident incident) {
        LedgerSimulation run = new LedgerSimulation(options, variant, incident);
        SimulationFailure failure = Simulation.attempt(run.world, run::play, List.of(run.cluster));
        return SimResult.of(
                options, failure, run.world, run.ledger.acknowledged().size(), 0, 0);
    }

    private void play() {
        world.keepBusy();
        operator.setUp(incident.replicas, RestorePlan.topicSettings(RestorePlan.Store.NOTHING));
        startClients();
        operator.pass(random.nextInt(1_000, 6_000));
        if (incident == Incident.ORDINARY_FAULTS) {
            injectFaults();
            ledger.check(target, Loss.NONE);
            return;
        }
        if (incident == Incident.RESTORED_REPLICA) {
            restoreVolume();
        } else {
            loseReplicas();
        }
        operator.healByHand(histories -> histories.get(0));
        Loss loss = new Loss(0, ledger.mark(), true, true);
        // The new records pass the old positions before any consumer starts.
        ledger.startProducers(target);
        operator.pass(random.nextInt(6_000));
        ledger.startConsumers(target);
        ledger.check(target, loss);
    }

    private void startClients() {
        ledger.startProducers(target);
        ledger.startConsumers(target);
    }

    private void injectFaults() {
        for (int i = 0; i < FAULTS; i++) {
            SimBroker broker = anyBroker();
            switch (random.nextInt(3)) {
                case 0 -> broker.kill();
                case 1 -> broker.losePower();
                default -> cluster.cutOff(broker);
            }
            operator.pass(random.nextInt(2_000));
            network.unblockAll();
            broker.start();
            operator.pass(random.nextInt(1_000));
        }
        operator.heal();
    }

    private void restoreVolume() {
        SimBroker broker = anyBroker();
        var snapshot = broker.disk().snapshot();
        operator.pass(DETECTED_AFTER_MS);
        ledger.stop();
        operator.stop(List.of(broker));
        broker.disk().restore(snapshot);
    }

    private void loseReplicas() {
        List<SimBroker> victims = cluster.all();
        if (incident == Incident.LOST_MAJORITY) {
            SimBroker survivor = anyBroker();
            survivor.kill();
            operator.pass(random.nextInt(2_000, 5_000));
            victims = victims.stream()
                    .filter(broker -> broker.id() != survivor.id())
                    .toList();
        }
        ledger.stop();
        operator.stop(victims);
        for (Partition partition : Ledger.PARTITIONS) {
            if (random.nextBoolean()) {
                world.note(partition + " loses its replicas");
                victims.forEach(broker -> broker.disk().lose(partition.toString()));
            }
        }
    }

    private SimBroker anyBroker() {
        return cluster.broker(1 + random.nextInt(BROKERS));
    }
}
