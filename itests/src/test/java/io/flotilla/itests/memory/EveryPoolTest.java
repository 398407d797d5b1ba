package io.flotilla.itests.memory;

import static io.flotilla.itests.memory.FloodedCluster.BROKERS;
import static io.flotilla.itests.memory.FloodedCluster.WIDE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.memory.StateReader.Counts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * No client can end a broker. Runs every {@link Flood} on one cluster, reads all state, stops a broker, and restarts all. Prints what each
 * step took and what the pools then held.
 */
@Tag("full")
class EveryPoolTest {
    private static final Set<String> SKIP =
            Set.of(System.getProperty("flotilla.floods.skip", "").split(","));

    /** The pools that their flood always fills, and that count a refusal then. The others drain as they fill, or count none. */
    private static final Set<Pool> REFUSING = Set.of(
            Pool.GROUPS,
            Pool.TRANSACTIONAL_IDS,
            Pool.METADATA,
            Pool.PRODUCERS,
            Pool.FETCHES,
            Pool.FETCH_SESSIONS,
            Pool.SHARE_SESSIONS,
            Pool.PARTIAL_REQUESTS);

    private static final Duration SETTLED = Duration.ofMinutes(4);

    private FloodedCluster cluster;

    /** What the coordinators held once they were full. */
    private Counts stored;

    static List<Integer> heapsMib() {
        Integer chosen = Integer.getInteger("flotilla.heap.mb");
        return chosen == null ? List.of(256, 1024) : List.of(chosen);
    }

    @ParameterizedTest
    @MethodSource("heapsMib")
    void noBrokerExits(int heapMib) throws Exception {
        try (FloodedCluster started = new FloodedCluster(heapMib)) {
            cluster = started;
            step("the start", _ -> prepare());
            for (Flood flood : Flood.values()) {
                if (!SKIP.contains(flood.name())) {
                    step(flood.name(), _ -> fill(flood));
                }
                if (flood == Flood.LONG_IDS) {
                    Await.untilAsserted(() -> stored = count());
                }
            }
            cluster.disconnect();
            step("reading", _ -> readEverything());
            step("a stop", _ -> stopOneBroker());
            step("a restart of all", _ -> restartAll());
        }
    }

    private void prepare() throws Exception {
        cluster.createTopic(RecordFloods.EXTREME, 6, Map.of());
        cluster.createTopic(WIDE, FloodedCluster.WIDE_PARTITIONS, Map.of());
        cluster.createTopic(
                ConnectionFloods.BULK,
                12,
                Map.of("remote.storage.enable", "true", "segment.bytes", "4194304", "local.retention.bytes", "1"));
        try (KafkaClient client = KafkaClient.connect(cluster.processes.bootstrap(), FloodedCluster.TIMEOUT_MS)) {
            client.retrying(() -> client.coordinator("any"));
            client.retrying(() -> client.transactionCoordinator("any"));
        }
        awaitEvenCoordinators();
    }

    private void awaitEvenCoordinators() {
        Await.until(
                SETTLED,
                () -> "the coordinators have even leaders",
                () -> Stream.of(TopicNames.CONSUMER_OFFSETS, TopicNames.TRANSACTION_STATE)
                        .allMatch(cluster::hasEvenLeaders));
    }

    private void fill(Flood flood) throws Exception {
        flood.action.run(cluster);
        for (Pool pool : REFUSING) {
            if (Flood.filling(pool).orElseThrow() == flood) {
                Await.until(
                        pool.label() + " has reached its limit",
                        () -> BROKERS.stream()
                                .anyMatch(broker ->
                                        cluster.pools(broker).get(pool).hasRefused()));
            }
        }
    }

    private void readEverything() throws Exception {
        for (int broker : cluster.processes.running()) {
            new StateReader(cluster, broker).readEverything();
        }
    }

    private Counts count() {
        return cluster.processes.running().stream()
                .map(broker -> new StateReader(cluster, broker).count())
                .reduce(new Counts(0, 0), Counts::plus);
    }

    /** The others cannot load all of its state, so the check refuses. The operator stops it anyway. */
    private void stopOneBroker() throws Exception {
        Await.untilAsserted(() -> assertThat(
                        cluster.cli().run("cluster health --can-stop 3").output())
                .contains("lack the memory to take over"));
        cluster.processes.stop(3);
        Await.untilAsserted(() -> assertThat(cluster.cli().run("cluster health").output())
                .contains("lacks the heap to load", "Among them: "));
        assertThat(new Clients(cluster.processes.bootstrap()).produce(new TopicPartition(WIDE, 0), "goes on"))
                .hasSize(1);
        readEverything();
    }

    private void restartAll() throws Exception {
        cluster.assertNoBrokerExited("a stop");
        cluster.processes.kill(1);
        cluster.processes.kill(2);
        for (int broker : BROKERS) {
            cluster.processes.startBroker(broker);
        }
        cluster.processes.awaitReady();
        // The state fits only if it is spread evenly. Listing it before then delays heartbeats, and coordinators move
        // again.
        awaitEvenCoordinators();
        Await.untilAsserted(SETTLED, this::assertAllLoaded);
        readEverything();
    }

    private void assertAllLoaded() {
        assertThat(count()).matches(loaded -> loaded.includes(stored), "includes " + stored);
    }

    private void step(String name, Flood.Action action) throws Exception {
        long start = System.nanoTime();
        try {
            action.run(cluster);
        } finally {
            cluster.assertNoBrokerExited(name);
        }
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
        String pools = cluster.pools(ConnectionFloods.BROKER).entrySet().stream()
                .filter(pool ->
                        pool.getValue().bytes() >= 1 << 20 || pool.getValue().hasRefused())
                .map(pool -> pool.getKey().label() + " " + pool.getValue())
                .collect(Collectors.joining(", "));
        System.out.println(name + ", " + seconds + " s: " + pools);
    }
}
