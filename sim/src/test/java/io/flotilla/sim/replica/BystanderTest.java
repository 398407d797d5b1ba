package io.flotilla.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.Rules;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.txn.TransactionCluster;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client of a healthy partition on broker 1 does not wait for the trouble of that broker's other clients. */
class BystanderTest {
    private static final int BUDGET = 4 << 20;
    private static final int SMALL = 100;

    /** Above what each connection is guaranteed. */
    private static final int LARGE = 70_000;

    private static final long PROMPT_MS = 50;
    private static final String HEALTHY = "healthy";

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster(Map.of(
            "queued.max.request.bytes",
            String.valueOf(BUDGET),
            // Fetches shrink from a third of this.
            "memory.responses.max.bytes",
            String.valueOf(6 << 20),
            "socket.request.max.bytes",
            String.valueOf(BUDGET),
            "remote.log.storage.system.enable",
            "true",
            "remote.storage.url",
            "file:///store"));
    private final SimObjectStore store = cluster.addObjectStore();
    private final SimWorld world = cluster.network.world();
    private int clients;

    /** What the batches of a stalled partition wait for. */
    enum Stall {
        COMMIT,
        BACKLOG,
        MIN_IN_SYNC
    }

    @Test
    void aStalledPartitionTakesOnlyItsShare() throws IOException {
        start();
        create("stalled", List.of(1, 3), Map.of());
        cluster.broker(3).process().hangDisk();
        List<FloodingProducer> flood = flood(16, 5, i -> producer("stalled", LARGE));

        assertThat(longestWaitMs(SMALL, 3_000)).isLessThan(PROMPT_MS);
        assertThat(longestWaitMs(LARGE, 3_000)).isLessThan(PROMPT_MS);
        assertThat(bytesInFlight()).isLessThan(BUDGET / 2);

        cluster.broker(3).process().resumeDisk();
        assertStoredInOrder(flood);
        assertThat(flood).allMatch(producer -> producer.errors.isEmpty());
    }

    @Test
    void producesAndFetchesPassHoweverManyConnectionsFeedStalledPartitions() throws IOException {
        start();
        IntStream.range(0, 4).forEach(i -> create("stalled" + i, List.of(1, 3), Map.of()));
        cluster.broker(3).process().hangDisk();
        List<FloodingProducer> flood = flood(120, 1, i -> producer("stalled" + i % 4, LARGE));

        assertThat(longestWaitMs(SMALL, 8_000)).isLessThan(PROMPT_MS);
        assertThat(longestWaitMs(LARGE, 2_000)).isLessThan(PROMPT_MS);
        assertThat(bytesInFlight()).as("and one more for each partition").isBetween((long) BUDGET, BUDGET + 6L * LARGE);
        assertFetchesPromptly(HEALTHY, 0);

        cluster.broker(3).process().resumeDisk();
        assertStoredInOrder(flood);
        assertThat(flood).as("a retry could reorder their records").allMatch(producer -> producer.errors.isEmpty());
    }

    @ParameterizedTest
    @EnumSource
    void idempotentProducersOfStalledPartitionsYieldAnExhaustedBudget(Stall stall) {
        if (stall == Stall.BACKLOG) {
            cluster.runWith(Rules.ALL.withMaxUnsettledBytes(LARGE));
        }
        start();
        if (stall == Stall.MIN_IN_SYNC) {
            create("stalled", List.of(1, 2, 3), Map.of("min.insync.replicas", "3"));
        } else {
            create("stalled", List.of(1, 3), Map.of());
        }
        cluster.broker(3).process().hangDisk();
        List<FloodingProducer> flood = flood(70, 2, i -> new FloodingProducer(newClient(), "stalled", i, LARGE));

        assertThat(longestWaitMs(LARGE, 4_000)).isLessThan(PROMPT_MS);
        assertThat(flood).allMatch(producer -> producer.errors.isEmpty());
        assertThat(longestWaitMs(LARGE, 2_000)).isLessThan(PROMPT_MS);
        assertThat(flood).anyMatch(producer -> !producer.errors.isEmpty());

        cluster.broker(3).process().resumeDisk();
        assertStoredInOrder(flood);
        assertThat(replica("stalled").highWatermark()).as("no duplicates").isEqualTo(140);
        assertThat(replica("stalled").heldBytes()).isZero();
    }

    @Test
    void anOverloadedBrokerSlowsItsProducersDownAndRefusesNone() throws IOException {
        cluster.runWith(Rules.ALL.withMaxUnsettledBytes(BUDGET / 4));
        start();
        create("busy", List.of(1), Map.of());
        cluster.broker(1).process().setDiskDelay(SimWorld.SECOND);
        List<FloodingProducer> flood = flood(70, 3, i -> new FloodingProducer(newClient(), "busy", i, LARGE));
        cluster.run(6_000);
        assertThat(bytesInFlight()).isBetween(BUDGET / 2L, BUDGET + 3L * LARGE);

        assertStoredInOrder(flood);
        assertThat(flood).allMatch(producer -> producer.errors.isEmpty());
    }

    @Test
    void consumersThatNeverReadShrinkOtherFetchesAndDelayNobody() {
        start();
        create("large", List.of(1), Map.of());
        assertStoredInOrder(flood(1, 3, i -> producer("large", 900_000)));
        assertThat(cluster.await(fetch(newClient(), "large", 0))).isGreaterThan(2_700_000);

        SimClient stuck = new SimClient("stuck", "10.0.3.1", world, cluster.network);
        cluster.await(fetch(stuck, "large", 2));
        cluster.network.block(SimBroker.host(1), "10.0.3.1");
        List<CompletableFuture<Integer>> unread =
                IntStream.range(0, 10).mapToObj(i -> fetch(stuck, "large", 0)).toList();

        assertThat(longestWaitMs(LARGE, 2_000)).isLessThan(PROMPT_MS);
        assertThat(assertFetchesPromptly("large", 0)).isBetween(900_000, 1 << 20);
        cluster.network.unblockAll();
        unread.forEach(cluster::await);
        assertThat(assertFetchesPromptly("large", 0)).isGreaterThan(2_700_000);
    }

    @Test
    void aHangingObjectStoreDelaysOnlyReadersOfTieredRecords() {
        start();
        create(HEALTHY + "-tiered", List.of(1), TierWorkload.TIERED);
        FloodingProducer tiered = producer(HEALTHY + "-tiered", SMALL);
        while (replica(HEALTHY + "-tiered").log().localStartOffset() == 0) {
            assertThat(tiered.offsets).hasSizeLessThan(100);
            longestWaitMs(tiered, 400);
        }
        store.slowDown(600 * SimWorld.SECOND);
        List<CompletableFuture<Integer>> readers = IntStream.range(0, 50)
                .mapToObj(i -> fetch(newClient(), HEALTHY + "-tiered", 0))
                .toList();

        assertThat(longestWaitMs(LARGE, 2_000)).isLessThan(PROMPT_MS);
        assertThat(longestWaitMs(tiered, 2_000)).isLessThan(PROMPT_MS);
        assertFetchesPromptly(HEALTHY, 0);
        assertFetchesPromptly(HEALTHY + "-tiered", tiered.offsets.size() - 1);
        assertThat(readers).noneMatch(CompletableFuture::isDone);
    }

    private void start() {
        cluster.start(3);
        create(HEALTHY, List.of(1), Map.of());
    }

    private void create(String topic, List<Integer> replicas, Map<String, String> configs) {
        CreateTopicsRequest request = CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name(topic)
                        .numPartitions(-1)
                        .replicationFactor((short) -1)
                        .assignments(List.of(new CreateTopicsRequest.Assignment(0, replicas)))
                        .configs(configs.keySet().stream()
                                .sorted()
                                .map(key -> new CreateTopicsRequest.Config(key, configs.get(key)))
                                .toList())
                        .build()))
                .timeoutMs(5_000)
                .build();
        assertThat(cluster.ask(
                        request,
                        CreateTopicsResponse.class,
                        answer -> answer.topics().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
        cluster.runUntil(() -> cluster.leaderOf(topic + "-0") == 1);
        cluster.run(100);
    }

    private SimClient newClient() {
        clients++;
        return new SimClient("client " + clients, "10.0.2." + clients, world, cluster.network);
    }

    private FloodingProducer producer(String topic, int batchBytes) {
        return new FloodingProducer(newClient(), topic, FloodingProducer.NOT_IDEMPOTENT, batchBytes);
    }

    private List<FloodingProducer> flood(int producers, int batches, IntFunction<FloodingProducer> create) {
        List<FloodingProducer> flood = new ArrayList<>();
        for (int i = 0; i < producers; i++) {
            flood.add(create.apply(i));
            flood.get(i).send(batches);
            runFor(2);
        }
        return flood;
    }

    /** Unlike {@link CalmCluster#run}, does not go on to the next event. */
    private void runFor(long millis) {
        world.after(millis * SimWorld.MILLIS, () -> {});
        cluster.run(millis);
    }

    private void assertStoredInOrder(List<FloodingProducer> flood) {
        flood.forEach(producer -> cluster.runUntil(producer::isDone));
        assertThat(flood)
                .allSatisfy(producer -> assertThat(producer.offsets).isSorted().doesNotHaveDuplicates());
    }

    private long longestWaitMs(int batchBytes, long periodMs) {
        return longestWaitMs(producer(HEALTHY, batchBytes), periodMs);
    }

    /** Sends one batch at a time for a period, and returns the longest time that one took. */
    private long longestWaitMs(FloodingProducer bystander, long periodMs) {
        long longest = 0;
        long end = world.now() + periodMs * SimWorld.MILLIS;
        while (world.now() < end) {
            long start = world.now();
            bystander.send(1);
            cluster.runUntil(bystander::isDone);
            longest = Math.max(longest, world.now() - start);
            runFor(200);
        }
        assertThat(bystander.errors).isEmpty();
        return longest / SimWorld.MILLIS;
    }

    /** Returns the bytes of records that a new consumer gets with its second fetch. */
    private int assertFetchesPromptly(String topic, long offset) {
        SimClient consumer = newClient();
        int bytes = 0;
        for (int i = 0; i < 2; i++) {
            CompletableFuture<Integer> fetched = fetch(consumer, topic, offset);
            runFor(PROMPT_MS);
            bytes = fetched.getNow(0);
            assertThat(bytes).isPositive();
        }
        return bytes;
    }

    private CompletableFuture<Integer> fetch(SimClient consumer, String topic, long offset) {
        FetchRequest.Partition partition = FetchRequest.Partition.builder()
                .partition(0)
                .fetchOffset(offset)
                .partitionMaxBytes(Integer.MAX_VALUE)
                .build();
        FetchRequest request = FetchRequest.builder()
                .minBytes(1)
                .maxWaitMs(20_000)
                .topics(List.of(FetchRequest.Topic.builder()
                        .topic(topic)
                        .partitions(List.of(partition))
                        .build()))
                .build();
        CompletableFuture<Integer> bytes = new CompletableFuture<>();
        consumer.after(
                0,
                () -> consumer.call(
                        1,
                        request,
                        (short) 12,
                        FetchResponse.class,
                        60_000,
                        response -> bytes.complete(response.responses()
                                .get(0)
                                .partitions()
                                .get(0)
                                .records()
                                .readableBytes())));
        return bytes;
    }

    private Replica replica(String topic) {
        return TransactionCluster.replica(cluster.broker(1), topic + "-0");
    }

    private long bytesInFlight() throws IOException {
        ByteArrayOutputStream page = new ByteArrayOutputStream();
        cluster.broker(1).metrics().write(page);
        return page.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith("flotilla_request_in_flight_bytes "))
                .mapToLong(line -> (long) Double.parseDouble(line.split(" ", -1)[1]))
                .sum();
    }
}
