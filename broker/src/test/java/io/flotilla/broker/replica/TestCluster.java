package io.flotilla.broker.replica;

import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.produce.Acks;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.log.model.ReadResult;
import io.flotilla.raft.core.Role;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Brokers 1, 2 and 3 with topics of three replicas, all in one thread and in virtual time. The same seed gives the same run.
 * Topic {@link #TOPIC} has one partition, which broker 1 prefers to lead.
 */
public final class TestCluster extends TestBrokers implements BeforeEachCallback, AfterEachCallback {
    public static final int BROKERS = 3;

    private static final PartitionId PARTITION = new PartitionId(topicId(TOPIC), 0);
    private static final long PRODUCE_TIMEOUT_NANOS = 5_000_000_000L;

    final ScriptedReaders readers = new ScriptedReaders();

    /** @param configs of {@link #TOPIC} */
    public TestCluster(long seed, Map<String, String> configs) {
        this(seed, configs, BROKERS);
    }

    /** @param size number of brokers; topics are on the first three */
    public TestCluster(long seed, Map<String, String> configs, int size) {
        super(seed, configs, size);
    }

    public TestCluster() {
        this(1, Map.of());
    }

    /** Makes a topic with three replicas of each partition on the running brokers. */
    public void createTopic(String name, int partitions) {
        createTopic(name, partitions, Map.of());
    }

    public void createTopic(String name, int partitions, Map<String, String> configs) {
        addTopic(name, partitions, configs);
        tellAll();
        await(() -> {
            for (int partition = 0; partition < partitions; partition++) {
                if (leaderOf(new PartitionId(topicId(name), partition)) == null) {
                    return false;
                }
            }
            return true;
        });
    }

    /** Deletes a topic and at once makes another of its name with one partition, led when this returns; tells its id. */
    public UUID recreateTopic(String name) {
        deleteTopic(name);
        UUID id = new UUID(2, name.hashCode());
        addTopic(name, id, 1, Map.of());
        tellAll();
        await(() -> leaderOf(new PartitionId(id, 0)) != null);
        return id;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        startAll();
        awaitLeader();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        stopAll();
    }

    // ---- the partition

    public Replica replica(int broker) {
        return broker(broker).replicas().get(PARTITION);
    }

    /** The first partition's replica of another topic. */
    public Replica replica(String topic, int broker) {
        return broker(broker).replicas().get(new PartitionId(topicId(topic), 0));
    }

    /** Who leads the partition as far as a broker has been told, or -1. */
    public int knownLeader(int broker) {
        LeaderTable.Leader leader = broker(broker).leaders().leader(PARTITION);
        return leader == null ? -1 : leader.brokerId();
    }

    /** Does what brokers do now and then. */
    public void enforceRetention() {
        runningBrokers().forEach(broker -> broker.replicas().enforceRetention(readers));
        loop.run();
    }

    /** The broker that leads and has committed in its term, after letting as much time pass as it needs to be elected. */
    public int awaitLeader() {
        await(() -> leaderOf(PARTITION) != null);
        return leaderOf(PARTITION);
    }

    /** Like {@link #awaitLeader}, but it is to be another one than this. */
    public int awaitLeaderOtherThan(int broker) {
        await(() -> leaderOf(PARTITION) != null && leaderOf(PARTITION) != broker);
        return leaderOf(PARTITION);
    }

    /** The broker that leads and has committed in its term, or null. */
    public Integer leader() {
        return leaderOf(PARTITION);
    }

    private Integer leaderOf(PartitionId partition) {
        Integer leader = null;
        int term = -1;
        for (Map.Entry<Integer, TestBroker> entry : brokers.entrySet()) {
            Replica replica =
                    entry.getValue().isRunning() ? entry.getValue().replicas().get(partition) : null;
            if (replica != null && replica.isLeading() && replica.term() > term) {
                leader = entry.getKey();
                term = replica.term();
            }
        }
        return leader;
    }

    /**
     * Lets another broker be elected, and none write to its disk after it has voted: the new leader leads, but commits nothing
     * before {@link #letCommit}.
     *
     * @param former the leader, which must have been cut off just now
     * @return the new leader
     */
    public int electWithoutCommit(int former) {
        List<Integer> others =
                brokersRunning(true).stream().filter(id -> id != former).toList();
        others.forEach(id -> broker(id).holdDiskAfterVote());
        await(() -> others.stream().anyMatch(this::hasRoleOfLeader));
        return others.stream().filter(this::hasRoleOfLeader).findFirst().orElseThrow();
    }

    /**
     * Cuts the leader off and waits until another one leads and has committed in its term, which the former does not know yet.
     *
     * @return the new leader
     */
    public int depose(int former) {
        cutOff(former);
        int next = awaitLeaderOtherThan(former);
        if (!replica(former).isLeading()) {
            throw new AssertionError("broker " + former + " has noticed already");
        }
        return next;
    }

    /** Hands the partition over, and waits until it is led by its new leader. */
    public void transfer(int from, int to) {
        loop.execute(() -> replica(from).group().transferLeadership(to));
        await(() -> replica(to).isLeading());
    }

    private boolean hasRoleOfLeader(int broker) {
        return replica(broker).group().core().role() == Role.LEADER;
    }

    public void letCommit() {
        runningBrokers().forEach(TestBroker::releaseDisk);
    }

    /** All running replicas have committed as much and made it durable, except on brokers that miss the metadata. */
    public void awaitEqualReplicas() {
        await(() -> following().stream()
                        .map(broker -> broker.replicas().get(PARTITION))
                        .filter(Objects::nonNull)
                        .map(Replica::log)
                        .flatMap(log ->
                                Stream.of(log.committedIndex(), Math.min(log.committedIndex(), log.durableIndex())))
                        .distinct()
                        .count()
                == 1);
    }

    /** Hands a batch to a replica; the future completes when it answers. */
    public CompletableFuture<ProduceResult> send(int broker, ByteBuf batch) {
        return send(replica(broker), batch);
    }

    private CompletableFuture<ProduceResult> send(Replica replica, ByteBuf batch) {
        CompletableFuture<ProduceResult> answer = new CompletableFuture<>();
        long deadline = loop.nanoTime() + PRODUCE_TIMEOUT_NANOS;
        loop.execute(() -> replica.writes().produce(batch, Acks.MAJORITY, deadline, answer::complete));
        loop.run();
        return answer;
    }

    /** Produces, and waits for the answer. */
    public ProduceResult produce(int broker, ByteBuf batch) {
        CompletableFuture<ProduceResult> answer = send(broker, batch);
        await(answer::isDone);
        return answer.join();
    }

    /** Produces to the first partition of another topic. */
    public ProduceResult produce(String topic, int broker, ByteBuf batch) {
        return produceTo(topic, 0, broker, batch);
    }

    /** Produces to a partition of another topic. */
    public ProduceResult produceTo(String topic, int partition, int broker, ByteBuf batch) {
        Replica replica = broker(broker).replicas().get(new PartitionId(topicId(topic), partition));
        CompletableFuture<ProduceResult> answer = send(replica, batch);
        await(answer::isDone);
        return answer.join();
    }

    /** Stops a replica as a broken invariant does. */
    public void failReplica(int broker) {
        loop.execute(() -> replica(broker).stop(new IllegalStateException("failed by the test")));
        loop.run();
    }

    public CompletableFuture<ProduceResult> sendDeleteRecords(int broker, long offset) {
        CompletableFuture<ProduceResult> answer = new CompletableFuture<>();
        long deadline = loop.nanoTime() + PRODUCE_TIMEOUT_NANOS;
        loop.execute(() -> replica(broker).retention().deleteBelow(offset, deadline, answer::complete));
        loop.run();
        return answer;
    }

    public ProduceResult deleteRecords(int broker, long offset) {
        CompletableFuture<ProduceResult> answer = sendDeleteRecords(broker, offset);
        await(answer::isDone);
        return answer.join();
    }

    /** All records a consumer could read from a replica, as {@code offset:value}. */
    public List<String> records(int broker) {
        Replica replica = replica(broker);
        List<String> records = new ArrayList<>();
        long next = replica.logStartOffset();
        while (next < replica.highWatermark()) {
            long offset = next;
            CompletableFuture<ReadResult> read = new CompletableFuture<>();
            loop.execute(() -> replica.reads().read(offset, 1 << 20, true).thenAccept(read::complete));
            await(read::isDone);
            ByteBuf bytes = ((ReadResult.Batches) read.join()).bytes();
            Batches.records(bytes).stream()
                    .filter(record -> offset(record) >= offset)
                    .forEach(records::add);
            bytes.release();
            next = offset(records.get(records.size() - 1)) + 1;
        }
        return records;
    }

    private static long offset(String record) {
        return Long.parseLong(record.substring(0, record.indexOf(':')));
    }
}
