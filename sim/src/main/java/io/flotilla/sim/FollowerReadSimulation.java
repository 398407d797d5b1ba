package io.flotilla.sim;

import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.cluster.Health;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.faults.Fault;
import io.flotilla.sim.faults.FaultDriver;
import io.flotilla.sim.faults.LaggingBroker;
import io.flotilla.sim.faults.UnhealedFault;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.workloads.AdminWorkload;
import io.flotilla.sim.workloads.BalanceWorkload;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.LeaderRackWorkload;
import io.flotilla.sim.workloads.PartitionReader;
import io.flotilla.sim.workloads.PartitionReader.Reads;
import io.flotilla.sim.workloads.RackConsumer;
import io.flotilla.sim.workloads.SteadyWriter;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.CreateTopicsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Plays a {@link RackConsumer} in each rack while replicas move, lag and fail. Afterwards each must read in its rack again. It has a
 * cluster of its own, because the ordinary faults end sooner than a consumer may trail its leader.
 */
@NullMarked
public final class FollowerReadSimulation {
    private static final int ONE_SEED_IN = 4;
    private static final String TOPIC = "near";
    private static final int PARTITIONS = 2;
    private static final int REPLICAS = 3;
    private static final int RACKS = 3;
    private static final int EPISODES = 2;
    private static final int RECORD_BYTES = 8_000;
    private static final String THROTTLE = "leader.replication.throttled.rate";

    /** Some seeds add these short faults to the lasting ones. None loses data. */
    private static final List<Fault> SHORT_FAULTS = List.of(
            Fault.KILL, Fault.RESTART, Fault.BREAK, Fault.CLOCK, Fault.REASSIGN, Fault.MOVE_DIRECTORY, Fault.TRANSFER);

    /** With Kafka's default lag time, a lagging follower stays in the in-sync replicas for a whole episode. */
    private static final Map<String, String> PROPERTIES = Map.of(
            "broker.rack", LeaderRackWorkload.RACK,
            "replica.lag.time.max.ms", "30000",
            "feature.auto.upgrade.enable", "true",
            "auto.replica.rebalance.enable", "false",
            "log.segment.bytes", "1048576",
            "log.scrub.interval.ms", "3600000");

    private final SimWorld world;
    private final SimNetwork network;
    private final RandomGenerator random;
    private final Oracle oracle;
    private final History history;
    private final SimCluster cluster;
    private final ScriptedCluster script;
    private final Health health;
    private final AdminWorkload admin;
    private final FaultDriver faults;
    private final List<SteadyWriter> writers = new ArrayList<>();
    private final List<RackConsumer> consumers = new ArrayList<>();
    private int clients;

    private FollowerReadSimulation(SimOptions options, Variant variant) {
        this.world = new SimWorld(options.seed(), new Trace(options.readable()));
        this.network = new SimNetwork(world);
        this.random = world.newRandom();
        this.oracle = new Oracle(world);
        this.history = new History(() -> world.now() / SimWorld.MILLIS);
        int brokers = REPLICAS + random.nextInt(3);
        this.cluster =
                new SimCluster(brokers, 1 + random.nextInt(2), world, network, oracle, variant, false, PROPERTIES);
        this.script = new ScriptedCluster(network, cluster);
        this.health = new Health(cluster, network);
        this.admin = new AdminWorkload(newClient("admin"), history, oracle, brokers, List.of(TOPIC), PARTITIONS);
        var balance = new BalanceWorkload(newClient("balance"), cluster, health);
        List<Fault> allowed = random.nextInt(3) == 0 ? SHORT_FAULTS : List.of();
        this.faults = new FaultDriver(world, network, cluster, admin, balance, allowed, false, variant.mostDrift());
    }

    /** Whether a seed plays this after its ordinary run. */
    static boolean isPartOf(SimOptions options) {
        return options.seed() % ONE_SEED_IN == 1 && options.faults().size() == Fault.values().length;
    }

    public static SimResult run(SimOptions options, Variant variant) {
        FollowerReadSimulation run = new FollowerReadSimulation(options, variant);
        SimulationFailure failure = Simulation.attempt(run.world, run::play, List.of(run.cluster));
        int acknowledged =
                run.writers.stream().mapToInt(SteadyWriter::acknowledged).sum();
        return SimResult.of(options, failure, run.world, acknowledged, 0, 0);
    }

    private void play() {
        script.heal();
        Reads reads = List.of(Reads.ANYWHERE, Reads.COMMITTED_ANYWHERE, Reads.CURRENT_ANYWHERE)
                .get(random.nextInt(3));
        createTopic(reads);
        IntStream.range(0, PARTITIONS).forEach(index -> addClients(new Partition(TOPIC, index), reads));
        writers.forEach(SteadyWriter::start);
        // Those that start during the first episode want records that even a lagging replica has.
        consumers.forEach(consumer -> world.after(random.nextLong(8 * SimWorld.SECOND), consumer::start));
        script.pass(4_000);
        faults.keepThreeVoters();
        faults.start();
        for (int i = 0; i < EPISODES; i++) {
            Runnable heal = strike();
            script.pass(9_000 + random.nextInt(6_000));
            heal.run();
            world.note("the episode is over");
            cluster.all().forEach(SimBroker::start);
            script.pass(1_000 + random.nextInt(12_000));
        }
        faults.heal();
        world.runUntil(() -> stray() == null, Simulation.PATIENCE_SECONDS, this::stray);
    }

    private void createTopic(Reads reads) {
        var config = new CreateTopicsRequest.Config(
                "follower.read", reads == Reads.CURRENT_ANYWHERE ? "linearizable" : "committed");
        AtomicBoolean created = new AtomicBoolean();
        world.after(0, () -> admin.createTopic(TOPIC, REPLICAS, List.of(config), () -> created.set(true)));
        script.await(created::get, "the topic cannot be created");
    }

    /** The first partition is busy. The other may be so quiet that its Raft group rests between records. */
    private void addClients(Partition partition, Reads reads) {
        int pauseMs = partition.number() == 0 ? 50 : 100 << random.nextInt(6);
        writers.add(new SteadyWriter(newClient("writer"), health, partition, RECORD_BYTES, pauseMs));
        for (int rack = 1; rack <= RACKS; rack++) {
            SimClient client = newClient("consumer");
            var reader = new PartitionReader(
                    client, history, new Directory(client, cluster.size()), partition, oracle, reads);
            RackConsumer.Rule rule = pick(List.of(RackConsumer.Rule.values()));
            consumers.add(new RackConsumer(reader, LeaderRackWorkload.RACK + rack, rule, health));
        }
    }

    /** Begins an episode, and returns what ends it. */
    private Runnable strike() {
        script.await(() -> !cluster.running().isEmpty(), "no broker runs");
        SimBroker broker = victim();
        int kind = random.nextInt(4);
        if (kind == 0) {
            return pick(List.of(UnhealedFault.values())).strike(broker, cluster, network, faults);
        }
        return kind == 1 && cluster.size() > REPLICAS
                ? moveSlowly(broker)
                : pick(List.of(LaggingBroker.values())).strike(broker, cluster, network, random);
    }

    /** Mostly a follower from which a consumer reads the busy partition, and otherwise any running broker. */
    private SimBroker victim() {
        Partition busy = new Partition(TOPIC, 0);
        Health.Leader leader = health.leader(busy);
        List<SimBroker> followers = cluster.running().stream()
                .filter(broker ->
                        leader != null && broker.id() != leader.broker().id())
                .filter(broker -> consumers.stream()
                        .anyMatch(consumer -> consumer.partition().equals(busy) && consumer.source() == broker.id()))
                .toList();
        return pick(followers.isEmpty() || random.nextInt(4) == 0 ? cluster.running() : followers);
    }

    /** Moves every partition, throttled to less than the busy one's writer sends. */
    private Runnable moveSlowly(SimBroker asked) {
        script.configure(ConfigRequests.allBrokers(Map.of(THROTTLE, "64000")));
        for (int index = 0; index < PARTITIONS; index++) {
            List<Integer> target = random.ints(1, cluster.size() + 1)
                    .distinct()
                    .limit(REPLICAS)
                    .boxed()
                    .toList();
            admin.move(asked.id(), new Partition(TOPIC, index), target);
        }
        return () -> script.configure(ConfigRequests.allBrokers(Map.of(THROTTLE, String.valueOf(Long.MAX_VALUE))));
    }

    /** Describes a consumer that reads from another rack without need, or returns null. */
    private @Nullable String stray() {
        return consumers.stream()
                .filter(consumer -> !readsNearby(consumer))
                .map(consumer -> "the consumer of %s in %s still reads from broker %d"
                        .formatted(consumer.partition(), consumer.rack(), consumer.source()))
                .findFirst()
                .orElse(null);
    }

    private boolean readsNearby(RackConsumer consumer) {
        Health.Leader leader = health.leader(consumer.partition());
        if (leader == null) {
            return false;
        }
        var image = leader.broker().broker().image();
        List<Integer> nearby =
                Objects.requireNonNull(image.topic(TOPIC))
                        .replicas()
                        .get(consumer.partition().number())
                        .stream()
                        .filter(id -> consumer.rack()
                                .equals(Objects.requireNonNull(image.brokers().get(id))
                                        .rack()))
                        .toList();
        return nearby.contains(consumer.source())
                || nearby.stream().map(cluster::broker).allMatch(health::servesNoConsumersAfterFault);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private SimClient newClient(String name) {
        clients++;
        return new SimClient(name + clients, "10.0.2." + clients, world, network);
    }
}
