package io.flotilla.sim;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.check.Partition;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.MetaProperties;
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
import io.flotilla.wire.message.FetchResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Plays a start of voters that are late, paused or crash, on the disks of one past. They must end as one cluster with the old
 * records and identical metadata. A broker that has entered another cluster must stay out, and leave no trace in the metadata.
 */
@NullMarked
public final class FoundingSimulation {
    /** What has happened before all brokers start as voters. */
    private enum Past {
        /** Nothing: all disks are empty. */
        NONE,
        /** One broker has served records alone. */
        ONE_BROKER,
        /** All have served records, and most get empty disks. Their old disks return in the end. */
        LOST_MAJORITY,
        /** One broker has served records alone. Others began to found a cluster without it, and were interrupted. */
        SECOND_FOUNDING
    }

    private static final int ONE_SEED_IN = 8;
    private static final int RECORDS = 3;
    private static final Partition OLD = new Partition("old", 0);
    private static final String VOTERS = "controller.quorum.voters";

    private final SimWorld world;
    private final SimNetwork network;
    private final RandomGenerator random;
    private final SimCluster cluster;

    /** The same hosts for brokers that enter another cluster, whose history needs an oracle of its own. */
    private final SimCluster rival;

    private final UnsteadyStarts starts;
    private final ScriptedPartition script;
    private final SimBroker veteran;
    private final List<SimBroker> others;
    private int acknowledged;

    private FoundingSimulation(SimOptions options, Variant variant) {
        this.world = new SimWorld(options.seed(), new Trace(options.readable()));
        this.network = new SimNetwork(world);
        this.random = world.newRandom();
        int size = random.nextInt(4) == 0 ? 5 : 3;
        Map<String, String> properties = new TreeMap<>();
        if (random.nextBoolean()) {
            properties.put("cluster.id", "4vdjZ43TRJeK81gC_h97ug");
        }
        this.cluster = new SimCluster(size, 1, world, network, new Oracle(world), variant, false, properties);
        // Brokers with and without a secret would refuse each other for that reason alone.
        properties.put("inter.broker.secret", "known-to-the-brokers-only");
        cluster.all().forEach(broker -> broker.setProperty("inter.broker.secret", "known-to-the-brokers-only"));
        this.rival = new SimCluster(size, 1, world, network, new Oracle(world), variant, false, properties);
        this.starts = new UnsteadyStarts(world);
        this.veteran = cluster.broker(1 + random.nextInt(size));
        this.others = cluster.all().stream().filter(broker -> broker != veteran).toList();
        this.script = new ScriptedPartition(network, cluster, OLD, List.of(veteran));
    }

    /** Whether a seed plays a founding after its ordinary run. */
    static boolean isPartOf(SimOptions options) {
        return options.seed() % ONE_SEED_IN == 7 && options.faults().size() == Fault.values().length;
    }

    /** Plays a seed, with a past that the seed draws. */
    public static SimResult run(SimOptions options, Variant variant) {
        FoundingSimulation run = new FoundingSimulation(options, variant);
        SimulationFailure failure = Simulation.attempt(run.world, run::play, List.of(run.cluster, run.rival));
        return SimResult.of(options, failure, run.world, run.acknowledged, 0, 0);
    }

    private void play() {
        world.keepBusy();
        Past past = Past.values()[random.nextInt(Past.values().length)];
        world.note("the past is " + past + ", and the records go to " + veteran.name());
        switch (past) {
            case NONE -> {
                starts.play(cluster.all());
                script.heal();
                requireOneCluster(cluster.all(), writeRecords());
            }
            case ONE_BROKER -> {
                PartitionId old = serveAlone();
                starts.play(cluster.all());
                script.heal();
                requireOneCluster(cluster.all(), old);
            }
            case LOST_MAJORITY -> loseMajority();
            case SECOND_FOUNDING -> foundTwice();
        }
    }

    private PartitionId serveAlone() {
        nameVoters(List.of(veteran), List.of(veteran));
        veteran.start();
        script.await(veteran::isReady, veteran.name() + " does not start alone");
        PartitionId old = writeRecords();
        veteran.kill();
        nameVoters(List.of(veteran), cluster.all());
        return old;
    }

    private void loseMajority() {
        script.heal();
        PartitionId old = writeRecords();
        cluster.all().forEach(SimBroker::kill);
        // The rival's disks are empty. If those brokers founded a cluster, they would become ready.
        List<SimBroker> started = new ArrayList<>(twinsOf(others));
        started.add(veteran);
        starts.play(started);
        for (SimBroker broker : started) {
            if (broker.isReady()) {
                throw new SimulationFailure(
                        broker.name() + " is ready, although most voters have lost their disks", null);
            }
        }
        twinsOf(others).forEach(SimBroker::kill);
        script.heal();
        requireOneCluster(cluster.all(), old);
    }

    private void foundTwice() {
        PartitionId old = serveAlone();
        List<SimBroker> founders = twinsOf(others.subList(0, 1 + random.nextInt(2)));
        nameVoters(founders, founders);
        starts.interrupt(founders);
        nameVoters(founders, rival.all());
        List<SimBroker> strangers =
                founders.stream().filter(FoundingSimulation::hasEnteredCluster).toList();
        // Empty brokers may enter either cluster, so they stay down while there are two.
        List<SimBroker> members = strangers.isEmpty() ? cluster.all() : List.of(veteran);
        List<SimBroker> started = new ArrayList<>(members);
        started.addAll(strangers);
        starts.play(started);
        started.forEach(SimBroker::start);
        requireOneCluster(members, old);
    }

    private static boolean hasEnteredCluster(SimBroker broker) {
        MemoryFileSystem files = broker.disk().copy();
        try {
            for (Path directory : broker.disk().directories()) {
                if (files.exists(directory.resolve("__cluster_metadata-0"))
                        || MetaProperties.read(files, directory)
                                .map(MetaProperties::foundingId)
                                .isPresent()) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private PartitionId writeRecords() {
        var topic = CreateTopicsRequest.Topic.builder()
                .name(OLD.topic())
                .numPartitions(-1)
                .replicationFactor((short) -1)
                .assignments(List.of(new CreateTopicsRequest.Assignment(0, List.of(veteran.id()))))
                .build();
        var request = CreateTopicsRequest.builder()
                .topics(List.of(topic))
                .timeoutMs(ScriptedCluster.TIMEOUT_MS)
                .build();
        script.call(veteran, request, CreateTopicsResponse.class);
        script.await(() -> veteran.broker().image().topic(OLD.topic()) != null, "the topic is not created");
        PartitionId id =
                new PartitionId(veteran.broker().image().topic(OLD.topic()).id(), 0);
        for (int i = 0; i < RECORDS; i++) {
            script.write(script.awaitLeader(id), id, (_, _) -> acknowledged++);
        }
        return id;
    }

    /** The oracle has compared the brokers' images at every offset. */
    private void requireOneCluster(List<SimBroker> members, PartitionId old) {
        script.await(() -> members.stream().allMatch(SimBroker::isReady), "a broker does not become ready");
        script.pass(2_000);
        Set<Integer> ids = members.stream().map(SimBroker::id).collect(Collectors.toSet());
        for (SimBroker broker : members) {
            MetadataImage image = broker.broker().image();
            TopicInfo topic = image.topic(OLD.topic());
            if (topic == null || !topic.id().equals(old.topicId())) {
                throw new SimulationFailure(broker.name() + " lacks the old topic", null);
            }
            if (!image.brokers().keySet().equals(ids)) {
                throw new SimulationFailure(
                        broker.name() + " has the brokers " + image.brokers().keySet() + ", not " + ids, null);
            }
        }
        var fetched = PlainRequests.fetched(
                script.call(script.awaitLeader(old), PlainRequests.fetch(old.topicId(), OLD, 0), FetchResponse.class));
        if (fetched == null || fetched.highWatermark() < acknowledged) {
            throw new SimulationFailure("the old records are gone: " + fetched, null);
        }
    }

    private List<SimBroker> twinsOf(List<SimBroker> brokers) {
        return brokers.stream().map(broker -> rival.broker(broker.id())).toList();
    }

    private static void nameVoters(List<SimBroker> brokers, List<SimBroker> voters) {
        String named = join(voters.stream()
                .map(voter -> voter.id() + "@" + voter.host() + ":9092")
                .toList());
        brokers.forEach(broker -> broker.setProperty(VOTERS, named));
    }

    private static String join(List<?> values) {
        return values.stream().map(Objects::toString).collect(Collectors.joining(","));
    }
}
