package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.Rules;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.oracles.MetadataOracle;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.Subnet;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsResponse;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Brokers without faults or workloads, for tests that say themselves what happens. Brokers 1 to 3 vote on the metadata. */
public final class CalmCluster {
    public static final String VOTERS = "1@10.0.0.1:9092,2@10.0.0.2:9092,3@10.0.0.3:9092";

    public final SimWorld world = new SimWorld(1, new Trace(false));
    public final SimNetwork network = new SimNetwork(world);
    private final SimClient client = new SimClient("client", "10.0.1.1", world, network);
    private final SimClient operator = new SimClient("operator", "10.0.1.2", world, network);
    private final List<SimBroker> brokers = new ArrayList<>();

    private final Map<String, String> overrides;
    private SimObjectStore objectStore;
    private Variant variant = Variant.RIGHT;
    private int loops = 1;

    public CalmCluster() {
        this(Map.of());
    }

    /** @param overrides further properties of all brokers */
    public CalmCluster(Map<String, String> overrides) {
        this.overrides = overrides;
    }

    /** Brokers that start from now on keep to these rules. */
    public void runWith(Rules rules) {
        variant = new Variant(rules, UnaryOperator.identity(), Variant.SAFE_DRIFT);
    }

    /** Brokers that start from now on are of this variant. */
    public void runAs(Variant newVariant) {
        variant = newVariant;
    }

    /** Brokers that start from now on have disks like those of Windows. */
    public void runOnWindows() {
        variant = Variant.WINDOWS;
    }

    /** Brokers that start from now on have this many event loops. */
    public void useLoops(int count) {
        loops = count;
    }

    /** Gives the brokers that start from now on an object store. */
    public SimObjectStore addObjectStore() {
        objectStore = new SimObjectStore(world);
        return objectStore;
    }

    /** Checks the running brokers from now on, as a simulation does. */
    public Oracle watch() {
        Oracle oracle = new Oracle(world);
        for (SimBroker broker : brokers) {
            Runnable check = () -> oracle.look(broker);
            broker.process().observe(check);
            broker.observe(check); // Its later processes.
            oracle.look(broker);
        }
        new MetadataOracle(world, network, brokers, oracle, MetadataOracle.MAX_LAG_MS).check();
        return oracle;
    }

    /** Starts brokers 1 to {@code size}, and waits until they are ready. */
    public void start(int size) {
        for (int id = 1; id <= size; id++) {
            brokers.add(newBroker(id, VOTERS));
        }
        brokers.forEach(SimBroker::start);
        runUntil(() -> brokers.stream().allMatch(SimBroker::isReady));
    }

    /** Starts one more broker, which is told that these are the voters. */
    public SimBroker add(String voters) {
        SimBroker added = newBroker(brokers.size() + 1, voters);
        brokers.add(added);
        added.start();
        return added;
    }

    /** Gives a stopped broker an empty disk and its first properties. */
    public void replace(int id) {
        brokers.set(id - 1, newBroker(id, VOTERS));
    }

    /** Starts a stopped broker with another {@code controller.quorum.voters}. */
    public void restart(int id, String voters) {
        SimBroker next = newBroker(id, voters);
        next.disk().restore(broker(id).disk().snapshot());
        brokers.set(id - 1, next);
        next.start();
    }

    /** Starts a copy of a stopped broker in another subnet, where no voter answers. It can reach this cluster. */
    public SimBroker startCopy(int id) {
        return startCopy(id, VOTERS.replace("10.0.0.", "10.0.2."));
    }

    /** Starts a copy of a broker's disk in another subnet, with this {@code controller.quorum.voters}. */
    SimBroker startCopy(int id, String voters) {
        SimBroker copy = newBroker(Subnet.STANDBY, id, voters);
        copy.disk().restore(broker(id).disk().snapshot());
        copy.start();
        return copy;
    }

    /** Like {@link #startCopy(int, String)}, but with an empty disk. */
    SimBroker startEmpty(int id, String voters) {
        SimBroker broker = newBroker(Subnet.STANDBY, id, voters);
        broker.start();
        return broker;
    }

    private SimBroker newBroker(int id, String voters) {
        return newBroker(Subnet.PRIMARY, id, voters);
    }

    private SimBroker newBroker(Subnet subnet, int id, String voters) {
        Map<String, String> properties = new TreeMap<>(Map.of(
                "node.id",
                String.valueOf(id),
                "controller.quorum.voters",
                voters,
                "listeners",
                "PLAINTEXT://" + subnet.host(id) + ":9092",
                "log.dirs",
                "/data",
                "controlled.shutdown.timeout.ms",
                "60000"));
        properties.putAll(overrides);
        SimCluster.numberRack(properties, id);
        SimBroker broker = new SimBroker(subnet, id, world, network, new Metrics(), loops, properties, variant);
        broker.setObjectStore(objectStore);
        return broker;
    }

    public SimBroker broker(int id) {
        return brokers.get(id - 1);
    }

    /** The metadata as a broker knows it. */
    public MetadataImage image(int id) {
        return broker(id).broker().image();
    }

    /** Who leads a partition, {@code topic-N}; 0 while nobody does. */
    public int leaderOf(String partition) {
        return brokers.stream()
                .filter(broker -> broker.broker() != null)
                .filter(broker -> broker.broker().replicas().all().stream()
                        .anyMatch(replica -> replica.name().equals(partition) && replica.isLeading()))
                .mapToInt(SimBroker::id)
                .findFirst()
                .orElse(0);
    }

    /** Lets time pass until something holds. */
    public void runUntil(BooleanSupplier isSo) {
        long patience = world.now() + 30 * SimWorld.SECOND;
        while (!isSo.getAsBoolean()) {
            if (world.now() >= patience) {
                throw new AssertionError("the condition does not hold after 30 simulated seconds");
            }
            world.step();
            if (world.failure() != null) {
                throw world.failure();
            }
        }
    }

    /** Lets time pass. */
    public void run(long millis) {
        long until = world.now() + millis * (SimWorld.SECOND / 1_000);
        runUntil(() -> world.now() >= until);
    }

    /** Creates a topic with one partition on these brokers. */
    public void createTopic(String name, Integer... replicas) {
        var topic = CreateTopicsRequest.Topic.builder()
                .name(name)
                .numPartitions(-1)
                .replicationFactor((short) -1)
                .assignments(List.of(new CreateTopicsRequest.Assignment(0, List.of(replicas))))
                .build();
        var create = CreateTopicsRequest.builder()
                .topics(List.of(topic))
                .timeoutMs(5_000)
                .build();
        assertThat(ask(
                        create,
                        CreateTopicsResponse.class,
                        answer -> answer.topics().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    /** Starts to move a topic's first partition to these brokers. */
    public void reassign(String topic, Integer... replicas) {
        var target = new AlterPartitionReassignmentsRequest.Partition(0, List.of(replicas));
        var move = AlterPartitionReassignmentsRequest.builder()
                .topics(List.of(new AlterPartitionReassignmentsRequest.Topic(topic, List.of(target))))
                .build();
        assertThat(ask(move, AlterPartitionReassignmentsResponse.class, AlterPartitionReassignmentsResponse::errorCode))
                .isEqualTo(ErrorCode.NONE);
    }

    /** Commits one record, always with the same key. */
    public void append(Replica leader) {
        RecordBatchBuilder batch = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT);
        batch.append(-1, "key", "value");
        await(CompletableFuture.completedFuture(batch.build()).thenComposeAsync(leader::append, leader.loop()));
    }

    /** Forces the metadata to continue from one broker's copy. */
    public void recoverMetadata(int survivor) {
        recover(survivor, broker(survivor).broker().replicas().metadata());
    }

    /** Forces a group to continue from that broker's replica. */
    public void recover(int survivor, Replica replica) {
        recover(survivor, replica, 0);
    }

    public void recover(int survivor, Replica replica, int highestTerm) {
        var force = new ForceReplicaRequest(
                replica.id().topicId(),
                replica.id().partition(),
                replica.term(),
                replica.log().lastIndex(),
                highestTerm);
        short error = await(call(survivor, force, 0, ForceReplicaResponse.class, ForceReplicaResponse::errorCode));
        assertThat(error).isZero();
    }

    /** Asks broker 3, and waits for the answer. */
    public <R extends ApiMessage> ErrorCode ask(ApiMessage request, Class<R> type, Function<R, Short> error) {
        int newest = ApiKey.of(request.apiKey()).orElseThrow().highestVersion();
        return await(call(3, request, newest, type, answer -> ErrorCode.of(error.apply(answer))));
    }

    /**
     * Asks a broker, and does not wait.
     *
     * @param found what of the answer is wanted
     */
    public <R extends ApiMessage, T> CompletableFuture<T> call(
            int broker, ApiMessage request, int version, Class<R> type, Function<R, T> found) {
        return call(client, broker, request, version, type, found);
    }

    /** Asks on a connection of its own, so that the request does not wait for earlier ones. */
    public <R extends ApiMessage, T> CompletableFuture<T> callAsOperator(
            int broker, ApiMessage request, int version, Class<R> type, Function<R, T> found) {
        return call(operator, broker, request, version, type, found);
    }

    private static <R extends ApiMessage, T> CompletableFuture<T> call(
            SimClient client, int broker, ApiMessage request, int version, Class<R> type, Function<R, T> found) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        client.after(
                0,
                () -> client.call(
                        broker,
                        request,
                        (short) version,
                        type,
                        20_000,
                        response -> answer.complete(found.apply(response))));
        return answer;
    }

    public <T> T await(CompletableFuture<T> answer) {
        runUntil(answer::isDone);
        return answer.join();
    }
}
