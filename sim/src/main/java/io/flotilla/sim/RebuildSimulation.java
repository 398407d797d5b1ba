package io.flotilla.sim;

import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.check.Partition;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.faults.Fault;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DescribeBalanceRequest;
import io.flotilla.wire.message.DescribeBalanceResponse;
import io.flotilla.wire.message.ProduceResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * Plays the loss of a broker in a cluster with finite disks. The rebuild may fill none of them, must say what it lacks, and must end
 * once the disks have grown. It has a cluster of its own, because the ordinary workloads write without regard to space.
 */
@NullMarked
public final class RebuildSimulation {
    private static final int ONE_SEED_IN = 8;
    private static final int PARTITIONS = 12;
    private static final int RECORDS = 4;
    private static final int RECORD_BYTES = 60_000;
    private static final String TOPIC = "rebuilt";

    /** The default ceiling, and 4% for what the planner does not count: indexes, ballast and new metadata. */
    private static final double MAX_SHARE = 0.89;

    private static final Map<String, String> PROPERTIES = Map.of(
            "feature.auto.upgrade.enable", "true",
            "auto.replica.rebalance.enable", "true",
            "log.dirs", "/data",
            "log.redo.journal.bytes", "0",
            "log.segment.bytes", "262144");

    private final SimWorld world;
    private final RandomGenerator random;
    private final SimCluster cluster;
    private final ScriptedCluster script;
    private final SimBroker lost;
    private final List<SimBroker> survivors;
    private int acknowledged;

    private RebuildSimulation(SimOptions options, Variant variant, Map<String, String> overrides) {
        this.world = new SimWorld(options.seed(), new Trace(options.readable()));
        this.random = world.newRandom();
        SimNetwork network = new SimNetwork(world);
        Map<String, String> properties = new TreeMap<>(PROPERTIES);
        properties.putAll(overrides);
        this.cluster =
                new SimCluster(4 + random.nextInt(2), 1, world, network, new Oracle(world), variant, false, properties);
        this.script = new ScriptedCluster(network, cluster);
        this.lost = cluster.broker(1 + random.nextInt(cluster.size()));
        this.survivors = cluster.all().stream().filter(broker -> broker != lost).toList();
    }

    /** Whether a seed plays a rebuild after its ordinary run. */
    static boolean isPartOf(SimOptions options) {
        return options.seed() % ONE_SEED_IN == 3 && options.faults().size() == Fault.values().length;
    }

    /** Plays a seed, with {@code overrides} as further properties of all brokers. */
    public static SimResult run(SimOptions options, Variant variant, Map<String, String> overrides) {
        RebuildSimulation run = new RebuildSimulation(options, variant, overrides);
        SimWorld world = run.world;
        SimulationFailure failure = Simulation.attempt(world, run::play, List.of(run.cluster));
        return SimResult.of(options, failure, world, run.acknowledged, 0, 0);
    }

    private void play() {
        script.heal();
        createTopic();
        for (int i = 0; i < RECORDS; i++) {
            writeEverywhere(RECORD_BYTES);
        }
        script.pass(3_000);
        cluster.all()
                .forEach(broker ->
                        broker.disk().resize((long) (broker.disk().usedBytes() / random.nextDouble(0.6, 0.78))));
        lost.kill();
        watchDisks(1_000 + random.nextInt(5_000));
        SimBroker restarted = survivors.get(random.nextInt(survivors.size()));
        restarted.losePower();
        restarted.start();
        watchDisks(15_000);
        writeEverywhere(RECORD_BYTES / 6);
        DescribeBalanceResponse status = Objects.requireNonNull(
                script.call(restarted, new DescribeBalanceRequest(0), DescribeBalanceResponse.class));
        if (status.automatic()) {
            if (!isRebuilt() && status.brokers().get(lost.id() - 1).missingSpace() == null) {
                throw new SimulationFailure("the rebuild waits without a reason: " + status, null);
            }
            survivors.forEach(broker -> broker.disk().resize(4 * broker.disk().usedBytes()));
            script.await(this::isRebuilt, "the rebuild does not end on larger disks");
        }
    }

    private void createTopic() {
        var topic = CreateTopicsRequest.Topic.builder()
                .name(TOPIC)
                .numPartitions(PARTITIONS)
                .replicationFactor((short) 3)
                .build();
        var request = CreateTopicsRequest.builder()
                .topics(List.of(topic))
                .timeoutMs(ScriptedCluster.TIMEOUT_MS)
                .build();
        script.call(lost, request, CreateTopicsResponse.class);
        script.pass(1_000);
    }

    private void watchDisks(int ms) {
        for (int passed = 0; passed < ms; passed += 100) {
            script.pass(100);
            for (SimBroker broker : survivors) {
                double share = (double) (broker.disk().usedBytes() + SimCluster.RESERVE_BYTES)
                        / broker.disk().totalBytes();
                if (share > MAX_SHARE) {
                    throw new SimulationFailure(
                            "moves have filled the disk of " + broker.name() + " to " + Math.round(100 * share) + "%",
                            null);
                }
            }
        }
    }

    private void writeEverywhere(int bytes) {
        for (int index = 0; index < PARTITIONS; index++) {
            for (int attempt = 0; !write(index, bytes); attempt++) {
                if (attempt == Simulation.PATIENCE_SECONDS) {
                    throw new SimulationFailure(TOPIC + "-" + index + " takes no records", null);
                }
                script.pass(1_000);
            }
            acknowledged++;
        }
    }

    private boolean write(int index, int bytes) {
        PartitionId id = new PartitionId(topic().id(), index);
        for (SimBroker broker : cluster.running()) {
            var replica = broker.broker().replicas().get(id);
            if (replica != null && replica.isLeading()) {
                var request =
                        PlainRequests.produce(script.client, id.topicId(), new Partition(TOPIC, index), bytes, 5_000);
                ProduceResponse response = script.call(broker, request, ProduceResponse.class);
                return response != null
                        && response.responses()
                                        .get(0)
                                        .partitionResponses()
                                        .get(0)
                                        .errorCode()
                                == 0;
            }
        }
        return false;
    }

    private boolean isRebuilt() {
        return topic().replicas().stream().noneMatch(replicas -> replicas.contains(lost.id()));
    }

    private TopicInfo topic() {
        return Objects.requireNonNull(survivors.get(0).broker().image().topic(TOPIC));
    }
}
