package io.flotilla.sim;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Partition;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.faults.Fault;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.oracles.RecoveryOracle;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.StopReason;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * Plays a forced recovery whose old replicas return with their data. Brokers 1 to 3 of five vote on the metadata, and broker 3 survives.
 */
@NullMarked
public final class RecoverySimulation {
    private static final int ONE_SEED_IN = 4;
    private static final int BROKERS = 5;
    private static final int RESTARTS = 8;
    private static final Partition PARTITION = new Partition("recovered", 0);
    private static final Map<String, String> PROPERTIES = Map.of(
            "controller.quorum.voters", "1@10.0.0.1:9092,2@10.0.0.2:9092,3@10.0.0.3:9092",
            "feature.auto.upgrade.enable", "true",
            "auto.replica.rebalance.enable", "false",
            "replica.rebuild.delay.ms", "3600000");

    /** How the majority is lost, and how it learns of the recovery. */
    public enum Loss {
        /** Its brokers stop, and return while the survivor is down. The metadata tells them. */
        STOPPED,
        /** Its brokers keep leading behind a network partition, which heals while the survivor is down. */
        CUT_OFF,
        /** Its brokers are the metadata's majority too. Each meets the survivor once. */
        WITH_METADATA
    }

    private final SimWorld world;
    private final SimNetwork network;
    private final RandomGenerator random;
    private final SimCluster cluster;
    private final RecoveryOracle oracle;
    private final ScriptedPartition script;
    private final Loss loss;
    private final SimBroker survivor;
    private final List<SimBroker> lost;
    private final List<SimBroker> hosts;

    private RecoverySimulation(SimOptions options, Variant variant, Loss loss) {
        this.world = new SimWorld(options.seed(), new Trace(options.readable()));
        this.network = new SimNetwork(world);
        this.random = world.newRandom();
        this.cluster = new SimCluster(
                BROKERS, 1 + random.nextInt(2), world, network, new Oracle(world), variant, false, PROPERTIES);
        this.oracle = new RecoveryOracle(world);
        this.loss = loss;
        this.survivor = cluster.broker(3);
        this.lost = loss == Loss.WITH_METADATA
                ? cluster.all().subList(0, 2)
                : cluster.all().subList(3, 5);
        this.hosts = List.of(lost.get(0), lost.get(1), survivor);
        this.script = new ScriptedPartition(network, cluster, PARTITION, hosts);
    }

    /** Whether a seed plays a recovery after its ordinary run. */
    static boolean isPartOf(SimOptions options) {
        return options.seed() % ONE_SEED_IN == 0 && options.faults().size() == Fault.values().length;
    }

    static SimResult run(SimOptions options, Variant variant) {
        return run(options, variant, Loss.values()[Math.floorMod(options.seed(), Loss.values().length)]);
    }

    public static SimResult run(SimOptions options, Variant variant, Loss loss) {
        RecoverySimulation run = new RecoverySimulation(options, variant, loss);
        SimWorld world = run.world;
        SimulationFailure failure = Simulation.attempt(world, run::play, List.of(run.cluster));
        return SimResult.of(options, failure, world, run.oracle.acknowledgements(), 0, 0);
    }

    private void play() {
        PartitionId id = script.createPartition();
        int lostRecords = random.nextInt(4);
        loseMajority(id, lostRecords);
        if (loss == Loss.WITH_METADATA) {
            cluster.all().forEach(broker -> broker.expectStop(StopReason.SUPERSEDED_METADATA));
            force(PartitionId.METADATA);
        }
        force(id);
        script.write(survivor, id, oracle::acknowledged);
        returnWithoutSurvivor();
        for (int i = 0; i < RESTARTS; i++) {
            hosts.forEach(broker -> script.write(broker, id, oracle::acknowledged));
            SimBroker broker = hosts.get(random.nextInt(hosts.size()));
            if (broker.isRunning()) {
                crash(broker);
            } else {
                broker.start();
            }
            script.pass(random.nextInt(2_000));
        }
        script.healAndCheck(id, oracle);
        if (lostRecords > 0 && !lost.stream().allMatch(RecoverySimulation::hasStrayLog)) {
            throw new SimulationFailure("an old replica has not kept the records that the recovery gave up", null);
        }
    }

    private void loseMajority(PartitionId id, int lostRecords) {
        script.write(script.awaitLeader(id), id, (offset, bytes) -> {});
        crash(survivor);
        script.pass(3_000);
        for (int i = 0; i < lostRecords; i++) {
            script.write(script.awaitLeader(id), id, (offset, bytes) -> {});
        }
        if (random.nextBoolean()) {
            script.call(
                    lost.get(0),
                    ConfigRequests.topic(PARTITION.topic(), Map.of("retention.ms", "-1")),
                    IncrementalAlterConfigsResponse.class);
        }
        script.pass(random.nextInt(3_000));
        if (loss == Loss.CUT_OFF) {
            lost.forEach(broker -> cluster.all().subList(0, 3).forEach(other -> {
                network.block(broker.host(), other.host());
                network.block(other.host(), broker.host());
            }));
        } else {
            lost.forEach(this::crash);
        }
        survivor.start();
    }

    private void force(PartitionId id) {
        script.await(() -> survivor.broker().replicas().get(id) != null, "the survivor does not open its replica");
        script.pass(1_000);
        Replica replica = survivor.broker().replicas().get(id);
        long lastIndex = replica.log().lastIndex();
        oracle.recovered(id, lastIndex + 1, script.force(survivor, replica));
    }

    private void returnWithoutSurvivor() {
        if (loss == Loss.WITH_METADATA) {
            for (SimBroker broker : lost) {
                broker.start();
                script.await(
                        () -> !broker.isRunning() || hasMetSurvivor(broker), "an old voter does not meet the survivor");
                crash(broker);
            }
        }
        crash(survivor);
        if (loss == Loss.CUT_OFF) {
            network.unblockAll();
            script.pass(10_000);
        }
        lost.forEach(oracle::check);
        cluster.observe(broker -> {
            if (lost.contains(broker)) {
                oracle.check(broker);
            }
        });
        lost.forEach(SimBroker::start);
        script.pass(5_000);
    }

    private boolean hasMetSurvivor(SimBroker broker) {
        Replica metadata = broker.broker().replicas().metadata();
        Replica recovered = survivor.broker().replicas().metadata();
        // The survivor stops leading if it has readmitted the other old voter just before that one's crash.
        return metadata != null
                && (recovered.isLeading() ? metadata.leaderId() == survivor.id() : metadata.term() == recovered.term());
    }

    private static boolean hasStrayLog(SimBroker broker) {
        try {
            List<String> names = new ArrayList<>();
            for (LogDirectory directory :
                    broker.broker().replicas().directories().opened()) {
                names.addAll(broker.disk().files().list(directory.path()));
            }
            return names.stream().anyMatch(name -> name.startsWith(PARTITION.topic()) && name.endsWith("-stray"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void crash(SimBroker broker) {
        if (random.nextBoolean()) {
            broker.kill();
        } else {
            broker.losePower();
        }
    }
}
