package io.flotilla.sim;

import io.flotilla.check.History;
import io.flotilla.sim.cluster.Health;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.faults.FaultDriver;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.workloads.AdminWorkload;
import io.flotilla.sim.workloads.BalanceWorkload;
import io.flotilla.sim.workloads.ProducerWorkload;
import io.flotilla.sim.workloads.share.DefaultQueueWorkload;
import io.flotilla.sim.workloads.share.ShareWorkload;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;

/**
 * Plays a share group without settings under every kind of fault. It leaves out the other workloads of a {@link Simulation}, so a seed
 * takes a fraction of the time.
 */
@NullMarked
public final class QueueSimulation {
    private static final String TOPIC = "jobs";
    private static final int PARTITIONS = 2;
    private static final int REPLICAS = 3;
    private static final int POISON_EVERY = 5;
    private static final int PRODUCER_PAUSE_MS = 100;

    private final SimOptions options;
    private final SimWorld world;
    private final SimNetwork network;
    private final Oracle oracle;
    private final History history;
    private final SimCluster cluster;
    private final AdminWorkload admin;
    private final BalanceWorkload balance;
    private final FaultDriver faults;
    private final ShareWorkload group;
    private final DefaultQueueWorkload queue;
    private int clients;

    private QueueSimulation(SimOptions options) {
        this.options = options;
        this.world = new SimWorld(options.seed(), new Trace(options.readable()));
        this.network = new SimNetwork(world);
        this.oracle = new Oracle(world);
        this.history = new History(() -> world.now() / SimWorld.MILLIS);
        Map<String, String> properties = ShareWorkload.properties();
        properties.put("feature.auto.upgrade.enable", "true");
        int brokers = options.brokers();
        this.cluster = new SimCluster(brokers, 1, world, network, oracle, Variant.RIGHT, false, properties);
        this.admin = new AdminWorkload(newClient("admin"), history, oracle, brokers, List.of(TOPIC), PARTITIONS);
        this.balance = new BalanceWorkload(newClient("balance"), cluster, new Health(cluster, network));
        this.faults = new FaultDriver(
                world,
                network,
                cluster,
                admin,
                balance,
                List.copyOf(options.faults()),
                false,
                Variant.RIGHT.mostDrift());
        this.group = new ShareWorkload(this::newClient, brokers, TOPIC, POISON_EVERY, oracle);
        this.queue = new DefaultQueueWorkload(newClient("dead-letters"), brokers, group, TOPIC, oracle);
    }

    /** The result counts the jobs that ran out of deliveries, in place of acknowledged records. */
    public static SimResult run(SimOptions options) {
        QueueSimulation run = new QueueSimulation(options);
        SimulationFailure failure = Simulation.attempt(run.world, run::play, List.of(run.cluster));
        return SimResult.of(options, failure, run.world, run.queue.exhausted(), 0, 0);
    }

    private void play() {
        ScriptedCluster script = new ScriptedCluster(network, cluster);
        script.heal();
        AtomicBoolean created = new AtomicBoolean();
        world.after(0, () -> admin.createTopic(TOPIC, REPLICAS, List.of(), () -> created.set(true)));
        script.await(created::get, "the topic cannot be created");
        var producer = new ProducerWorkload(
                newClient("producer"), history, cluster.size(), List.of(TOPIC), PARTITIONS, PRODUCER_PAUSE_MS, oracle);
        producer.start();
        queue.start();
        balance.start();
        script.await(group::hasBegun, "the queue does not begin");
        group.requireAddedPartitions(PARTITIONS);
        // The group starts at the log's end, so without this pause the faults could leave it no job.
        script.pass(2_000);
        faults.start();
        world.runFor(options.seconds());
        world.runUntil(faults::mayHeal, Simulation.PATIENCE_SECONDS, () -> "an absence does not end");
        faults.heal();
        balance.conclude();
        producer.conclude();
        queue.conclude();
        world.runUntil(() -> queue.unfinished() == null, Simulation.PATIENCE_SECONDS, queue::unfinished);
    }

    private SimClient newClient(String name) {
        clients++;
        return new SimClient(name + clients, "10.0.2." + clients, world, network);
    }
}
