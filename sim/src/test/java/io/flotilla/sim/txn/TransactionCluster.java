package io.flotilla.sim.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Checker;
import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.check.Violation;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.FeatureWorkload;
import io.flotilla.sim.workloads.FinalLogs;
import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.sim.workloads.PartitionReader;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.workloads.transactions.TransactionalBatches.Write;
import io.flotilla.sim.workloads.transactions.TransactionalProducer;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Protocol;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Settings;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Status;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsResponse;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A simulated cluster without random faults, and one transactional producer. The oracle and the checker watch as in any run. */
public final class TransactionCluster {
    static final String COORDINATOR = "__transaction_state-0";

    private static final int TIMEOUT_MS = 3_000;
    private static final long PATIENCE = 30 * SimWorld.SECOND;

    private final SimWorld world = new SimWorld(1, new Trace(false));
    public final History history = new History(() -> world.now() / SimWorld.MILLIS);
    private final Oracle oracle = new Oracle(world);
    public final SimNetwork network = new SimNetwork(world);
    public final SimCluster brokers;
    final TransactionalProducer producer;
    private final SimClient client = new SimClient("producer", "10.0.1.1", world, network);
    private final SimClient other = new SimClient("other", "10.0.1.2", world, network);

    /** Starts the brokers, and initializes the producer. */
    TransactionCluster(int size, Variant variant, Protocol protocol) {
        this(size, variant, protocol, false);
    }

    /** The same, with an object store if {@code tiered}. */
    public TransactionCluster(int size, Variant variant, Protocol protocol, boolean tiered) {
        this(size, variant, protocol, tiered ? TierWorkload.PROPERTIES : Map.of());
    }

    /** The same, with an object store unless its properties are empty. */
    public TransactionCluster(int size, Variant variant, Protocol protocol, Map<String, String> storeProperties) {
        brokers = new SimCluster(size, 1, world, network, oracle, variant, !storeProperties.isEmpty(), storeProperties);
        brokers.all().forEach(SimBroker::start);
        FeatureWorkload features = new FeatureWorkload(other, brokers, 0);
        features.start();
        runUntil(() -> features.unfinished() == null && brokers.unfinished(oracle) == null);
        producer = new TransactionalProducer(
                client, history, new Directory(client, size), oracle, new Settings("id", protocol, TIMEOUT_MS));
        assertThat(await(producer::init)).isEqualTo(Status.OK);
        settle();
    }

    /** Creates a topic with one partition; {@link KeyedRecords} decides by its name whether it is compacted. */
    public Partition create(String topic, List<Integer> replicas) {
        CreateTopicsRequest request = CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name(topic)
                        .numPartitions(-1)
                        .replicationFactor((short) -1)
                        .assignments(List.of(new CreateTopicsRequest.Assignment(0, replicas)))
                        .configs(KeyedRecords.configs(topic))
                        .build()))
                .timeoutMs(TIMEOUT_MS)
                .build();
        CreateTopicsResponse response =
                await(done -> client.call(1, request, CreateTopicsResponse.class, 2 * TIMEOUT_MS, done));
        assertThat(ErrorCode.of(response.topics().get(0).errorCode())).isEqualTo(ErrorCode.NONE);
        settle();
        return new Partition(topic, 0);
    }

    /** Starts to move a partition to these brokers. */
    void reassign(Partition partition, List<Integer> replicas) {
        var target = new AlterPartitionReassignmentsRequest.Partition(partition.number(), replicas);
        var move = AlterPartitionReassignmentsRequest.builder()
                .topics(List.of(new AlterPartitionReassignmentsRequest.Topic(partition.topic(), List.of(target))))
                .build();
        var response = call(leaderOf(COORDINATOR), move, AlterPartitionReassignmentsResponse.class);
        assertThat(ErrorCode.of(response.errorCode())).isEqualTo(ErrorCode.NONE);
    }

    /** Returns the brokers that have a replica of a partition, given as {@code topic-N}. */
    List<Integer> replicasOf(String partition) {
        return brokers.running().stream()
                .filter(broker -> replica(broker, partition) != null)
                .map(SimBroker::id)
                .toList();
    }

    /** Returns the leader of a partition, given as {@code topic-N}, or 0. */
    public int leaderOf(String partition) {
        return replicasOf(partition).stream()
                .filter(id -> replica(brokers.broker(id), partition).isLeading())
                .findFirst()
                .orElse(0);
    }

    public static Replica replica(SimBroker broker, String partition) {
        return broker.broker().replicas().all().stream()
                .filter(replica -> replica.name().equals(partition))
                .findFirst()
                .orElse(null);
    }

    /** Sends a request as an administrator, and returns the response, or null if none came. */
    public <R extends ApiMessage> R call(int broker, ApiMessage request, Class<R> type) {
        List<R> responses = new ArrayList<>();
        other.after(0, () -> other.call(broker, request, type, 2 * TIMEOUT_MS, responses::add));
        runUntil(() -> !responses.isEmpty());
        return responses.get(0);
    }

    /** Begins a transaction and writes a batch to each partition. */
    public void write(Partition... partitions) {
        assertThat(write(10_000, partitions)).isEqualTo(Status.OK);
    }

    Status write(long deliveryTimeoutMs, Partition... partitions) {
        producer.begin();
        List<Write> writes = Arrays.stream(partitions).map(this::batch).toList();
        return await(done -> producer.send(writes, deliveryTimeoutMs, done));
    }

    private Write batch(Partition partition) {
        String prefix = producer.transaction() + "/" + partition + "/";
        List<String> keys = List.of(prefix + 1, prefix + 2, prefix + 3);
        boolean compacted = KeyedRecords.isKeyed(partition.topic());
        return new Write(partition, keys, compacted ? KeyedRecords.unique(partition, keys) : List.of());
    }

    public void commit() {
        assertThat(await(producer::commit)).isEqualTo(Status.OK);
    }

    public void abort() {
        assertThat(await(producer::abort)).isEqualTo(Status.OK);
    }

    /** Asks for the commit and does not wait. */
    void startCommit() {
        client.after(0, () -> producer.commit(status -> {}));
    }

    /** Starts a {@code read_committed} consumer. */
    void read(Partition partition) {
        Directory directory = new Directory(other, brokers.size());
        PartitionReader reader = new PartitionReader(
                other, history, directory, partition, oracle, PartitionReader.Reads.COMMITTED_ANYWHERE);
        other.after(0, () -> reader.start(0));
    }

    /** Waits until all transactions are complete, and returns what the checker finds. */
    public List<Violation> check() {
        settle();
        run(1_000);
        settle();
        history.add(new Event.Healed());
        FinalLogs logs = new FinalLogs(history, world, brokers, () -> true);
        logs.read();
        runUntil(logs::isDone);
        return Checker.check(history);
    }

    public void settle() {
        runUntil(() -> brokers.unfinished(oracle) == null);
    }

    private <T> T await(Consumer<Consumer<T>> operation) {
        List<T> result = new ArrayList<>();
        client.after(0, () -> operation.accept(result::add));
        runUntil(() -> !result.isEmpty());
        return result.get(0);
    }

    public void run(long millis) {
        long until = world.now() + millis * SimWorld.MILLIS;
        runUntil(() -> world.now() >= until);
    }

    public void runUntil(BooleanSupplier condition) {
        long deadline = world.now() + PATIENCE;
        while (!condition.getAsBoolean()) {
            if (world.now() > deadline) {
                throw new AssertionError("timed out; " + producer.trouble() + "; " + brokers.unfinished(oracle));
            }
            long next = world.now() + SimWorld.MILLIS;
            while (world.now() < next) {
                world.step();
                if (world.failure() != null) {
                    throw world.failure();
                }
            }
        }
    }
}
