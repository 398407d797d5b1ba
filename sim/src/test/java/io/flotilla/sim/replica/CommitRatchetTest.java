package io.flotilla.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.raft.host.GroupHost;
import io.flotilla.raft.host.PeerFrame;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimProcess;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetCommitResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Bounds what a cluster spends on a small write, when requests arrive at random for many mostly idle partitions. Lower a bound when
 * you make something cheaper.
 */
@Tag("ci")
class CommitRatchetTest {
    private static final int PARTITIONS_PER_BROKER = 20;
    private static final int GROUPS = 12;
    private static final int REQUESTS = 400;

    /** Two round trips and a sync take 0.9 ms, so a wait for a deferred message shows. */
    private static final double LATENCY_MS = 0.96;

    /** A loop whose turns are further apart has slept in between. */
    private static final long SLEEP_NANOS = 10_000;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster(
            Map.of("offsets.topic.num.partitions", String.valueOf(GROUPS), "log.scrub.interval.ms", "0"));
    private final Random random = new Random(1);
    private int brokers;
    private long messages;
    private long frames;
    private long wakeUps;
    private long latencyNanos;
    private long maxLatencyNanos;
    private int valueBytes = 100;

    /** Averages per request. Each of Raft's frames costs a socket write, and each flush round a sync. */
    private record Cost(double messages, double frames, double rounds, double wakeUps, double latencyMs) {}

    private void start(int size, int loops) {
        brokers = size;
        cluster.useLoops(loops);
        cluster.start(size);
        for (int broker = 1; broker <= size; broker++) {
            createTopicLedBy(broker);
            count(cluster.broker(broker).process());
        }
        cluster.run(1_000);
    }

    @ParameterizedTest(name = "{0} requests/s for {1} partitions each")
    @CsvSource({"2000, 1, 4.5, 2.15, 1.8, 4.1", "400, 1, 4.9, 2.45, 2.05, 5.1", "400, 4, 17.5, 2.55, 2.1, 5.3"})
    void aProduce(int rate, int partitions, double messages, double frames, double rounds, double wakeUps) {
        start(3, 1);
        assertAtMost(new Cost(messages, frames, rounds, wakeUps, LATENCY_MS), measure(rate, () -> produce(partitions)));
    }

    /** Each loop sends its own frames. The sizing model uses the counts for four loops. */
    @ParameterizedTest(name = "{0} brokers of {1} loops, {2} partitions each")
    @CsvSource({"3, 4, 2, 8.3, 4.3, 2.4, 9.7", "9, 4, 2, 7.9, 5.8, 2.75, 11.3", "9, 16, 16, 40, 37, 8, 68"})
    void aProduceWithManyLoops(
            int size, int loops, int partitions, double messages, double frames, double rounds, double wakeUps) {
        start(size, loops);
        assertAtMost(new Cost(messages, frames, rounds, wakeUps, 1.1), measure(400 * size, () -> produce(partitions)));
    }

    /** What stops for a while. Broker 1 leads, and its followers stall in turn, so that the awaited one is among them. */
    enum Stall {
        LEADERS_DISK(SimProcess::hangDisk, SimProcess::resumeDisk, 1),
        FOLLOWERS_DISK(SimProcess::hangDisk, SimProcess::resumeDisk, 2, 3),
        FOLLOWER(SimProcess::halt, SimProcess::resume, 2, 3);

        final Consumer<SimProcess> begin;
        final Consumer<SimProcess> end;
        final int[] brokers;

        Stall(Consumer<SimProcess> begin, Consumer<SimProcess> end, int... brokers) {
            this.begin = begin;
            this.end = end;
            this.brokers = brokers;
        }
    }

    @ParameterizedTest(name = "{0}, {1} bytes at {2} requests/s")
    @CsvSource({
        "LEADERS_DISK, 100, 400",
        "LEADERS_DISK, 40000, 400",
        "LEADERS_DISK, 100, 40",
        "FOLLOWERS_DISK, 100, 400",
        "FOLLOWERS_DISK, 40000, 400",
        "FOLLOWERS_DISK, 100, 40",
        "FOLLOWER, 100, 400",
        "FOLLOWER, 40000, 400"
    })
    void aStallDelaysACommitByMilliseconds(Stall stall, int bytes, int rate) {
        start(3, 1);
        valueBytes = bytes;
        long periodMs = 250;
        for (int i = 0; i < 2_000 * REQUESTS / rate / periodMs; i++) {
            SimProcess process =
                    cluster.broker(stall.brokers[i % stall.brokers.length]).process();
            cluster.world.after(i * periodMs * SimWorld.MILLIS, () -> stall.begin.accept(process));
            cluster.world.after((i * periodMs + 100) * SimWorld.MILLIS, () -> stall.end.accept(process));
        }

        measure(rate, () -> produce(1, 1));
        assertThat(maxLatencyNanos / 1e6).as("ms of the slowest response").isBetween(2.0, 5.0);
    }

    /** Slow commits are not late ones, so the spare follower still shares its frames and syncs. */
    @ParameterizedTest(name = "{0} ms between zones, {1} ms for a sync")
    @CsvSource({"4, 0", "0, 5", "4, 5"})
    void aSlowClusterAwaitsOneFollower(int roundTripMs, int syncMs) {
        start(3, 1);
        for (int id = 1; id <= brokers; id++) {
            if (roundTripMs > 0) {
                cluster.network.setLink(
                        SimBroker.host(id),
                        SimBroker.host(id % brokers + 1),
                        roundTripMs * SimWorld.MILLIS,
                        1_000_000_000);
            }
            if (syncMs > 0) {
                cluster.broker(id).process().setDiskDelay(syncMs * SimWorld.MILLIS);
            }
        }

        Cost cost = measure(400, () -> produce(1));
        assertThat(cost.frames()).as("frames").isLessThanOrEqualTo(2.45);
    }

    /** Each follower gets the entry and its commit in a frame each, and acknowledges it. The spare one still shares its syncs. */
    @ParameterizedTest(name = "{0} requests/s")
    @CsvSource({"400, 6.1, 5.8, 2.1, 11.5", "20, 6.1, 6.1, 2.85, 19.6"})
    void aProduceWithConsumersOnAllReplicas(int rate, double messages, double frames, double rounds, double wakeUps) {
        start(3, 1);
        List<Tail> consumers =
                IntStream.rangeClosed(1, brokers).mapToObj(Tail::new).toList();
        consumers.forEach(Tail::fetch);
        cluster.run(1_000);
        Cost cost = measure(rate, () -> produce(1));
        assertAtMost(new Cost(messages, frames, rounds, wakeUps, LATENCY_MS), cost);
        assertThat(consumers)
                .allSatisfy(consumer -> assertThat(consumer.medianDelayMs()).isLessThan(2));
    }

    /** Follows the end of all partitions on one broker, and times the records that it gets from followers. */
    private final class Tail {
        private final int broker;
        private final long[][] offsets = new long[brokers][PARTITIONS_PER_BROKER];
        private final List<Long> delaysMs = new ArrayList<>();

        Tail(int broker) {
            this.broker = broker;
        }

        void fetch() {
            var request = FetchRequest.builder()
                    .minBytes(1)
                    .maxWaitMs(500)
                    .topics(IntStream.range(0, brokers).mapToObj(this::topic).toList())
                    .build();
            var _ = cluster.callAsOperator(broker, request, 12, FetchResponse.class, this::take)
                    .thenRun(this::fetch);
        }

        private FetchRequest.Topic topic(int index) {
            return FetchRequest.Topic.builder()
                    .topic("t" + (index + 1))
                    .partitions(IntStream.range(0, PARTITIONS_PER_BROKER)
                            .mapToObj(partition -> FetchRequest.Partition.builder()
                                    .partition(partition)
                                    .fetchOffset(offsets[index][partition])
                                    .partitionMaxBytes(1 << 20)
                                    .build())
                            .toList())
                    .build();
        }

        private boolean take(FetchResponse response) {
            for (int index = 0; index < brokers; index++) {
                for (FetchResponse.Partition answer :
                        response.responses().get(index).partitions()) {
                    assertThat(answer.errorCode()).isZero();
                    ByteBuf records = answer.records();
                    if (records.isReadable()) {
                        offsets[index][answer.partitionIndex()] = answer.highWatermark();
                    }
                    if (records.isReadable() && index + 1 != broker) {
                        long sentMs = new RecordBatch()
                                .wrap(records, records.readerIndex())
                                .maxTimestamp();
                        delaysMs.add(cluster.broker(1).process().millis() - sentMs);
                    }
                }
            }
            return true;
        }

        long medianDelayMs() {
            return delaysMs.stream().sorted().toList().get(delaysMs.size() / 2);
        }
    }

    @Test
    void anOffsetCommit() {
        start(3, 1);
        int[] coordinators = IntStream.range(0, GROUPS).map(this::coordinatorOf).toArray();
        cluster.run(1_000);
        Cost cost = measure(400, () -> {
            int group = random.nextInt(GROUPS);
            return commitOffset(group, coordinators[group]);
        });
        assertAtMost(new Cost(4.2, 2.55, 2.1, 5.3, LATENCY_MS), cost);
    }

    private static void assertAtMost(Cost bound, Cost cost) {
        assertThat(cost.messages()).as("messages").isBetween(2.0, bound.messages());
        assertThat(cost.frames()).as("frames").isLessThanOrEqualTo(bound.frames());
        assertThat(cost.rounds()).as("flush rounds").isLessThanOrEqualTo(bound.rounds());
        assertThat(cost.wakeUps()).as("wake-ups of event loops").isLessThanOrEqualTo(bound.wakeUps());
        assertThat(cost.latencyMs()).as("ms until the response").isLessThanOrEqualTo(bound.latencyMs());
    }

    private Cost measure(int rate, Supplier<CompletableFuture<Boolean>> request) {
        send(REQUESTS / 2, rate, request);
        messages = 0;
        frames = 0;
        wakeUps = 0;
        latencyNanos = 0;
        maxLatencyNanos = 0;
        long roundsBefore = rounds();
        send(REQUESTS, rate, request);
        double all = REQUESTS;
        return new Cost(
                messages / all, frames / all, (rounds() - roundsBefore) / all, wakeUps / all, latencyNanos / 1e6 / all);
    }

    private void send(int count, int rate, Supplier<CompletableFuture<Boolean>> request) {
        List<Boolean> succeeded = new ArrayList<>();
        long delay = 0;
        for (int i = 0; i < count; i++) {
            delay += (long) (-Math.log(random.nextDouble()) * SimWorld.SECOND / rate);
            cluster.world.after(delay, () -> {
                long sent = cluster.world.now();
                var _ = request.get().thenAccept(success -> {
                    latencyNanos += cluster.world.now() - sent;
                    maxLatencyNanos = Math.max(maxLatencyNanos, cluster.world.now() - sent);
                    succeeded.add(success);
                });
            });
        }
        cluster.runUntil(() -> succeeded.size() == count);
        assertThat(succeeded).containsOnly(true);
    }

    private void count(SimProcess process) {
        process.observeFrames(frame -> {
            if (PeerFrame.kind(frame) == PeerFrame.MESSAGES) {
                frames++;
                GroupHost.forEachMessage(frame, (group, message, payload) -> messages++);
            }
        });
        Map<EventLoop, Long> lastTurns = new HashMap<>();
        process.observe(() -> {
            if (process.lastLoop() != null) {
                Long last = lastTurns.put(process.lastLoop(), cluster.world.now());
                wakeUps += last == null || cluster.world.now() - last > SLEEP_NANOS ? 1 : 0;
            }
        });
    }

    private long rounds() {
        return IntStream.rangeClosed(1, brokers)
                .mapToObj(id -> cluster.broker(id).broker().replicas().metadata())
                .mapToLong(replica -> replica.directory().flushRounds())
                .sum();
    }

    /** Spreads a leader's followers over all other brokers. */
    private List<Integer> replicas(int leader, int partition) {
        int first = leader + partition % (brokers - 2);
        return List.of(leader, first % brokers + 1, (first + 1) % brokers + 1);
    }

    private void createTopicLedBy(int broker) {
        var topic = CreateTopicsRequest.Topic.builder()
                .name("t" + broker)
                .numPartitions(-1)
                .replicationFactor((short) -1)
                .assignments(IntStream.range(0, PARTITIONS_PER_BROKER)
                        .mapToObj(
                                partition -> new CreateTopicsRequest.Assignment(partition, replicas(broker, partition)))
                        .toList())
                .build();
        var create = CreateTopicsRequest.builder()
                .timeoutMs(5_000)
                .topics(List.of(topic))
                .build();
        assertThat(cluster.ask(
                        create,
                        CreateTopicsResponse.class,
                        answer -> answer.topics().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    private CompletableFuture<Boolean> produce(int partitions) {
        return produce(1 + random.nextInt(brokers), partitions);
    }

    private CompletableFuture<Boolean> produce(int broker, int partitions) {
        List<Integer> all = new ArrayList<>(
                IntStream.range(0, PARTITIONS_PER_BROKER).boxed().toList());
        Collections.shuffle(all, random);
        var topic = ProduceRequest.Topic.builder()
                .name("t" + broker)
                .partitionData(all.stream().limit(partitions).map(this::batch).toList())
                .build();
        var request = ProduceRequest.builder()
                .acks((short) -1)
                .timeoutMs(5_000)
                .topicData(List.of(topic))
                .build();
        return cluster.call(
                broker,
                request,
                9,
                ProduceResponse.class,
                answer -> answer.responses().get(0).partitionResponses().stream()
                        .allMatch(partition -> partition.errorCode() == 0));
    }

    private ProduceRequest.Partition batch(int partition) {
        try (RecordBatchBuilder batch = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
            batch.append(cluster.broker(1).process().millis(), new byte[16], new byte[valueBytes]);
            return new ProduceRequest.Partition(partition, batch.build());
        }
    }

    private int coordinatorOf(int group) {
        var find = FindCoordinatorRequest.builder()
                .coordinatorKeys(List.of("g" + group))
                .build();
        int[] found = {-1};
        cluster.runUntil(() -> {
            found[0] = cluster.await(cluster.call(
                    3,
                    find,
                    6,
                    FindCoordinatorResponse.class,
                    answer -> answer.coordinators().get(0).nodeId()));
            return found[0] >= 0;
        });
        return found[0];
    }

    private CompletableFuture<Boolean> commitOffset(int group, int coordinator) {
        var partition = OffsetCommitRequest.Partition.builder()
                .committedOffset(cluster.world.now())
                .build();
        var topic = OffsetCommitRequest.Topic.builder()
                .name("t1")
                .partitions(List.of(partition))
                .build();
        var request = OffsetCommitRequest.builder()
                .groupId("g" + group)
                .topics(List.of(topic))
                .build();
        return cluster.call(
                coordinator,
                request,
                8,
                OffsetCommitResponse.class,
                answer -> answer.topics().get(0).partitions().get(0).errorCode() == 0);
    }
}
