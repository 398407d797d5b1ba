package io.flotilla.itests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.memory.Pool;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerConnection;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.MetadataResponse;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/** Three broker processes with a chosen heap and the launcher's collector, and the means to flood them. */
final class FloodedCluster implements AutoCloseable {
    static final List<Integer> BROKERS = List.of(1, 2, 3);
    static final int TIMEOUT_MS = 60_000;

    /** A topic for offsets, producers and fetches. */
    static final String WIDE = "wide";

    static final int WIDE_PARTITIONS = 150;

    private static final String HOUR_MS = "3600000";
    private static final Duration FLOOD_LIMIT = Duration.ofMinutes(10);

    /** One client's next requests. Returns the first error, or NONE if the broker accepted them all. */
    @FunctionalInterface
    interface Step {
        short send(BrokerConnection connection, int broker, int number);
    }

    final ProcessCluster processes;
    final long heapBytes;

    private final KafkaClient client;
    private final int[] registryPorts = FreePorts.find(BROKERS.size());
    private final Path store;
    private final AtomicInteger numbers = new AtomicInteger();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, MetadataResponse.Topic> topics = new ConcurrentHashMap<>();
    private final Queue<AutoCloseable> held = new ConcurrentLinkedQueue<>();

    FloodedCluster(int heapMib) throws IOException {
        heapBytes = (long) heapMib << 20;
        store = TestDirectory.empty("pools-store-" + heapMib);
        processes = ProcessCluster.stopped(BROKERS.size(), TestDirectory.empty("pools-" + heapMib));
        processes.setJvmOptions(
                "-Xmx" + heapMib + "m",
                "-XX:-UseSerialGC",
                "-XX:+UseG1GC",
                "-XX:MaxNewSize=128m",
                "-XX:MaxTenuringThreshold=1",
                "-Dio.netty.leakDetection.level=disabled");
        processes.allowForStart(FLOOD_LIMIT);
        try {
            for (int broker : BROKERS) {
                processes.startBroker(broker, Release.PRESENT, properties(broker));
            }
            processes.awaitReady();
            client = KafkaClient.connect(processes.bootstrap(), TIMEOUT_MS);
        } catch (IOException | RuntimeException | Error e) {
            processes.close();
            throw e;
        }
    }

    /** No property changes a memory limit. Sessions last, so that members stay, and background work starts soon. */
    private Map<String, String> properties(int broker) {
        Map<String, String> all = new HashMap<>();
        all.put("offsets.topic.num.partitions", "18");
        all.put("transaction.state.log.num.partitions", "18");
        all.put("share.coordinator.state.topic.num.partitions", "3");
        all.put("schema.registry.listener", "127.0.0.1:" + registryPorts[broker - 1]);
        all.put("log.cleaner.backoff.ms", "500");
        all.put("log.retention.check.interval.ms", "1000");
        all.put("remote.log.storage.system.enable", "true");
        all.put("remote.storage.url", "file://" + store);
        all.put("remote.storage.upload.interval.ms", "500");
        for (String type : List.of("consumer", "share")) {
            all.put("group." + type + ".max.session.timeout.ms", HOUR_MS);
            all.put("group." + type + ".session.timeout.ms", HOUR_MS);
        }
        return all;
    }

    Cli cli() {
        return new Cli(processes.bootstrap(), "");
    }

    URI registry(int broker, String path) {
        return URI.create("http://127.0.0.1:" + registryPorts[broker - 1] + path);
    }

    /** Returns how many things of a size make a part of the heap. */
    int count(int heapDivisor, int bytesEach) {
        return (int) (heapBytes / heapDivisor / bytesEach);
    }

    void createTopic(String name, int partitions, Map<String, String> settings) throws Exception {
        new Clients(processes.bootstrap()).createTopic(name, partitions, settings);
        Await.until(name + " has leaders", () -> {
            topics.clear();
            return topic(name).partitions().stream()
                            .filter(partition -> partition.leaderId() > 0)
                            .count()
                    == partitions;
        });
    }

    /** Returns what the brokers last said of a topic. */
    MetadataResponse.Topic topic(String name) {
        return topics.computeIfAbsent(name, unknown -> {
            synchronized (client) {
                return client.retrying(() -> client.topic(name, false));
            }
        });
    }

    List<Integer> partitionsLedBy(int broker, String topic) {
        return topic(topic).partitions().stream()
                .filter(partition -> partition.leaderId() == broker)
                .map(MetadataResponse.Partition::partitionIndex)
                .toList();
    }

    /** Waits until there is one. A flood can delay a broker's heartbeats, and it then leads nothing for a while. */
    List<Integer> awaitPartitionsLedBy(int broker, String topic) {
        Await.until(FLOOD_LIMIT, () -> "broker " + broker + " leads a partition of " + topic, () -> {
            topics.remove(topic);
            return !partitionsLedBy(broker, topic).isEmpty();
        });
        return partitionsLedBy(broker, topic);
    }

    boolean hasEvenLeaders(String topic) {
        topics.remove(topic);
        int share = topic(topic).partitions().size() / BROKERS.size();
        return BROKERS.stream()
                .allMatch(broker -> partitionsLedBy(broker, topic).size() == share);
    }

    /** Extends a prefix to a group id or transactional id that the broker coordinates on an internal topic. */
    String idOn(int broker, String internalTopic, String prefix) {
        List<Integer> led = partitionsLedBy(broker, internalTopic);
        int partitions = topic(internalTopic).partitions().size();
        return IntStream.range(0, 1_000)
                .mapToObj(suffix -> prefix + "-" + suffix)
                .filter(id -> led.contains(Math.abs(id.hashCode() % partitions)))
                .findFirst()
                .orElse(prefix);
    }

    BrokerConnection connect(int broker) {
        return client.open(new HostPort("127.0.0.1", processes.port(broker)), TIMEOUT_MS);
    }

    /** Keeps a connection open until {@link #disconnect}. */
    <C extends AutoCloseable> C hold(C connection) {
        held.add(connection);
        return connection;
    }

    void disconnect() throws Exception {
        for (AutoCloseable connection = held.poll(); connection != null; connection = held.poll()) {
            connection.close();
        }
    }

    /** Repeats a step on each broker until the broker has accepted so many, or answers with {@code refusal}. */
    void flood(int clientsPerBroker, int count, ErrorCode refusal, Step step) {
        long deadline = System.nanoTime() + FLOOD_LIMIT.toNanos();
        List<Runnable> clients = new ArrayList<>();
        for (int broker : BROKERS) {
            AtomicInteger left = new AtomicInteger(count);
            clients.addAll(Collections.nCopies(clientsPerBroker, () -> repeat(broker, left, refusal, step, deadline)));
        }
        inParallel(clients);
    }

    private void repeat(int broker, AtomicInteger left, ErrorCode refusal, Step step, long deadline) {
        try (BrokerConnection connection = connect(broker)) {
            while (left.get() > 0) {
                short error = step.send(connection, broker, numbers.incrementAndGet());
                if (error == ErrorCode.NONE.code()) {
                    left.decrementAndGet();
                } else if (error == refusal.code()) {
                    return;
                } else {
                    assertThat(Errors.forCode(error).exception()).isInstanceOf(RetriableException.class);
                    topics.clear();
                }
                assertThat(deadline - System.nanoTime())
                        .as("time left; the last error is %d", error)
                        .isPositive();
            }
        }
    }

    /** Sends a request on each of many connections to a broker, and reads no response. The broker may close any of them. */
    void sendUnread(int broker, int connections, IntFunction<ApiMessage> request) {
        for (int i = 0; i < connections; i++) {
            ApiMessage next = request.apply(numbers.incrementAndGet());
            mayBeClosed(() -> hold(connect(broker)).sendUpTo(Short.MAX_VALUE, next, TIMEOUT_MS));
        }
    }

    /** Runs requests that a full broker may refuse by closing the connection. */
    private static void mayBeClosed(Runnable requests) {
        try {
            requests.run();
        } catch (ClientException closed) {
            assertThat(closed).hasMessageNotContaining("cannot connect");
        }
    }

    void inParallel(List<Runnable> tasks) {
        CompletableFuture.allOf(tasks.stream()
                        .map(task -> CompletableFuture.runAsync(task, threads))
                        .toArray(CompletableFuture[]::new))
                .join();
        topics.clear();
    }

    /** One pool of one broker. */
    record Use(long bytes, long limitBytes, boolean hasRefused) {
        @Override
        public String toString() {
            return (bytes >> 20) + " of " + (limitBytes >> 20) + " MiB" + (hasRefused ? " (refused)" : "");
        }
    }

    Map<Pool, Use> pools(int broker) {
        String page = processes.scrape(broker);
        Map<Pool, Use> pools = new EnumMap<>(Pool.class);
        for (Pool pool : Pool.values()) {
            boolean hasRefused = series(page, "refusals_total", pool) + series(page, "wait_seconds_total", pool) > 0;
            pools.put(
                    pool,
                    new Use(
                            (long) series(page, "used_bytes", pool),
                            (long) series(page, "limit_bytes", pool),
                            hasRefused));
        }
        return pools;
    }

    private static double series(String page, String suffix, Pool pool) {
        String name = "flotilla_memory_pool_" + suffix + "{pool=\"" + pool.label() + "\"} ";
        int start = page.indexOf(name) + name.length();
        return Double.parseDouble(page.substring(start, page.indexOf('\n', start)));
    }

    void assertNoBrokerExited(String after) throws IOException {
        for (int broker : processes.running()) {
            assertThat(processes.logLines(broker, "Java heap space"))
                    .as("broker %d after %s", broker, after)
                    .isEmpty();
            assertThat(ProcessHandle.of(processes.pid(broker)))
                    .as("broker %d after %s", broker, after)
                    .isPresent();
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        client.close();
        processes.close();
    }
}
