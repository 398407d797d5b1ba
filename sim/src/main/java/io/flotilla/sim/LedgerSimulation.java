package io.flotilla.sim;

import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Partition;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.cluster.VolumeCopy;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Runs the {@link Ledger} through ordinary faults, or through a loss in some of its partitions. The groups' own partitions lose nothing. */
@NullMarked
public final class LedgerSimulation {
    private static final int BROKERS = 3;
    private static final int PAUSE_MS = 700;
    private static final int FAULTS = 5;

    /** After this time of writes, every peer has stored a later count than a snapshot has. */
    private static final int DETECTED_AFTER_MS = 4_000;

    /** Lets a partition that was added just now open. */
    private static final int SETTLE_MS = 200;

    /** What happens to the cluster. */
    public enum Incident {
        /** One broker after the other crashes or is cut off. */
        ORDINARY_FAULTS(3),

        /** Two replicas are lost, and the operator forces the third, which lags, to continue. */
        LOST_MAJORITY(3),

        /** The only replica is lost, and the operator restarts the partition empty. */
        LOST_REPLICA(1),

        /** A broker with only replicas returns to a snapshot of its volume. */
        RESTORED_REPLICA(1),

        /** One of three replicas returns to a snapshot of its volume, which must cost nothing. */
        RESTORED_MINORITY(3);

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
        Loss loss = switch (incident) {
            case ORDINARY_FAULTS -> injectFaults();
            case RESTORED_MINORITY -> restoreMinority();
            case RESTORED_REPLICA -> recover(restoreVolume());
            case LOST_MAJORITY, LOST_REPLICA -> recover(loseReplicas());
        };
        ledger.check(target, loss);
    }

    /** @param stable the survivor's last stable offset of each partition that may have lost records */
    private Loss recover(Map<Partition, Long> stable) {
        Map<Partition, Long> survived = new HashMap<>();
        Ledger.PARTITIONS.forEach(
                partition -> survived.put(partition, stable.getOrDefault(partition, Loss.EVERYTHING)));
        operator.healByHand(histories -> histories.get(0));
        Loss loss = Loss.ofForcedRecovery(survived, ledger.mark());
        // The new records pass the old positions before any consumer starts.
        ledger.startProducers(target);
        operator.pass(random.nextInt(6_000));
        ledger.startConsumers(target);
        return loss;
    }

    private void startClients() {
        ledger.startProducers(target);
        ledger.startConsumers(target);
    }

    private Loss injectFaults() {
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
        return Loss.NONE;
    }

    /** A second broker misses the last writes and returns first, so that the two could elect a leader without those. */
    private Loss restoreMinority() {
        SimBroker restored = anyBroker();
        SimBroker lagging = cluster.broker(1 + restored.id() % BROKERS);
        VolumeCopy snapshot = cluster.snapshot(restored);
        operator.pass(DETECTED_AFTER_MS);
        lagging.kill();
        operator.pass(random.nextInt(1_000, 3_000));
        cluster.running().forEach(SimBroker::kill);
        cluster.restore(List.of(snapshot));
        List.of(restored, lagging).forEach(SimBroker::start);
        operator.pass(random.nextInt(3_000));
        operator.heal();
        return Loss.NONE;
    }

    /** Returns the last stable offset on the snapshot of each partition that goes back to it. */
    private Map<Partition, Long> restoreVolume() {
        SimBroker broker = anyBroker();
        Map<Partition, Long> stable = stableOffsets(broker);
        VolumeCopy snapshot = cluster.snapshot(broker);
        operator.pass(DETECTED_AFTER_MS);
        ledger.stop();
        operator.pass(SETTLE_MS);
        Map<Partition, Long> survived = new HashMap<>();
        replicasOf(broker).keySet().forEach(partition -> survived.put(partition, stable.getOrDefault(partition, 0L)));
        operator.stop(List.of(broker));
        cluster.restore(List.of(snapshot));
        return survived;
    }

    /** Returns the survivor's last stable offset of each partition that loses its other replicas. */
    private Map<Partition, Long> loseReplicas() {
        List<SimBroker> victims = cluster.all();
        Map<Partition, Long> stable = Map.of();
        if (incident == Incident.LOST_MAJORITY) {
            SimBroker survivor = anyBroker();
            stable = stableOffsets(survivor);
            survivor.kill();
            operator.pass(random.nextInt(2_000, 5_000));
            victims = victims.stream()
                    .filter(broker -> broker.id() != survivor.id())
                    .toList();
        }
        ledger.stop();
        operator.stop(victims);
        Map<Partition, Long> survived = new HashMap<>();
        for (Partition partition : Ledger.PARTITIONS) {
            if (random.nextBoolean()) {
                world.note(partition + " loses its replicas");
                victims.forEach(broker -> broker.disk().lose(partition.toString()));
                survived.put(partition, stable.getOrDefault(partition, 0L));
            }
        }
        return survived;
    }

    /** Returns a broker's last stable offsets, once its disk has all that it had committed. */
    private Map<Partition, Long> stableOffsets(SimBroker broker) {
        Map<Partition, Long> stable = new HashMap<>();
        Map<Replica, Long> committed = new HashMap<>();
        replicasOf(broker).forEach((partition, replica) -> {
            stable.put(partition, replica.lastStableOffset());
            committed.put(replica, replica.log().committedIndex());
        });
        operator.await(
                () -> committed.entrySet().stream()
                        .allMatch(each -> each.getKey().log().durableIndex() >= each.getValue()),
                broker.name() + " does not sync what it has committed");
        return stable;
    }

    private static Map<Partition, Replica> replicasOf(SimBroker broker) {
        return broker.broker().replicas().all().stream()
                .collect(Collectors.toMap(
                        replica -> new Partition(replica.topic(), replica.id().partition()), replica -> replica));
    }

    private SimBroker anyBroker() {
        return cluster.broker(1 + random.nextInt(BROKERS));
    }
}
