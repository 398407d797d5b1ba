package io.flotilla.bench.load.clients;

import io.flotilla.bench.cluster.ClientSettings;
import io.flotilla.bench.cluster.ProcessFigures;
import io.flotilla.bench.cluster.ResidentLoad;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.NullMarked;

/**
 * A {@link ResidentLoad} that acts like several small services: each topic has its own producers and one consumer group, all with default settings.
 * So consumers commit their offsets every 5 s. It times each keyed record from when it was due until a consumer has it.
 */
@NullMarked
public final class ServicesLoad {
    public static final int TOPICS = 5;

    /** Also the number of producers and of consumers of each topic. */
    public static final int PARTITIONS = 10;

    /** The figure with the share of records that a consumer had within a second. */
    public static final String TIMELY_SHARE = "timely_share";

    private static final int RECORD_BYTES = 1024;
    private static final int TIMEOUT_SECONDS = 120;

    private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
    private final BlockingQueue<Long> latencies = new LinkedBlockingQueue<>();

    /** Consumers that own exactly one partition. */
    private final AtomicInteger balanced = new AtomicInteger();

    private final Random random = new Random(1);
    private final byte[] payload = new byte[RECORD_BYTES];
    private final Jvms jvms;
    private final int recordsPerSecond;

    private ServicesLoad(Jvms jvms, int recordsPerSecond) {
        this.jvms = jvms;
        this.recordsPerSecond = recordsPerSecond;
        random.nextBytes(payload);
    }

    public static String topic(int number) {
        return "bench-service-" + number;
    }

    /** Runs the load. Arguments: bootstrap servers, the brokers' process ids, records per second. */
    public static void main(String[] arguments) throws Exception {
        ServicesLoad load = new ServicesLoad(Jvms.parse(arguments[1]), Integer.parseInt(arguments[2]));
        load.connect(arguments[0]);
        ResidentLoad.serve(seconds -> load.jvms.settled(1, () -> load.measure(seconds)));
    }

    private Map<String, Double> measure(int seconds) throws TimeoutException, InterruptedException {
        long self = ProcessHandle.current().pid();
        double brokersBefore = jvms.cpuSeconds();
        double clientsBefore = ProcessFigures.cpuSeconds(self);
        Stopwatch stopwatch = new Stopwatch();
        long[] nanos = exchange(seconds);
        double brokers = jvms.cpuSeconds() - brokersBefore;
        double clients = ProcessFigures.cpuSeconds(self) - clientsBefore;
        long timely = Arrays.stream(nanos)
                .filter(latency -> latency <= TimeUnit.SECONDS.toNanos(1))
                .count();
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("records_s", (double) recordsPerSecond);
        figures.put("p50_ms", ConnectionLoad.quantile(nanos, 0.5));
        figures.put("p99_ms", ConnectionLoad.quantile(nanos, 0.99));
        figures.put("cpu_s_per_gb", brokers * 1e9 / nanos.length / RECORD_BYTES);
        figures.put("busy_cores", (brokers + clients) / stopwatch.seconds());
        figures.put(TIMELY_SHARE, (double) timely / nanos.length);
        return figures;
    }

    /** Starts all clients and waits until the groups are balanced. They run until the program ends. */
    private void connect(String bootstrap) throws TimeoutException, InterruptedException {
        for (int i = 0; i < TOPICS * PARTITIONS; i++) {
            producers.add(new KafkaProducer<>(
                    ClientSettings.of(bootstrap, Map.of()), new ByteArraySerializer(), new ByteArraySerializer()));
            String topic = topic(i % TOPICS);
            Properties settings =
                    ClientSettings.of(bootstrap, Map.of("group.id", topic, "auto.offset.reset", "earliest"));
            Thread consumer = new Thread(() -> consume(settings, topic));
            consumer.setDaemon(true);
            consumer.start();
        }
        Stopwatch waiting = new Stopwatch();
        while (balanced.get() < producers.size()) {
            if (waiting.seconds() > TIMEOUT_SECONDS) {
                throw new TimeoutException("only " + balanced + " consumers own one partition each");
            }
            Thread.sleep(100);
        }
    }

    private void consume(Properties settings, String topic) {
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            int counted = 0;
            while (true) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(500))) {
                    latencies.add(
                            System.nanoTime() - ByteBuffer.wrap(record.value()).getLong());
                }
                int now = consumer.assignment().size() == 1 ? 1 : 0;
                balanced.addAndGet(now - counted);
                counted = now;
            }
        }
    }

    /** Sends from each producer in turn, and returns the sorted latencies in nanoseconds once consumers have every record. */
    private long[] exchange(int seconds) throws TimeoutException, InterruptedException {
        int records = recordsPerSecond * seconds;
        long start = System.nanoTime();
        for (int i = 0; i < records; i++) {
            long due = start + i * 1_000_000_000L / recordsPerSecond;
            while (System.nanoTime() - due < 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            byte[] key =
                    ByteBuffer.allocate(Long.BYTES).putLong(random.nextLong()).array();
            byte[] value = ByteBuffer.wrap(payload.clone()).putLong(due).array();
            // A lost record shows below, when no consumer receives it.
            var unused = producers.get(i % producers.size()).send(new ProducerRecord<>(topic(i % TOPICS), key, value));
        }
        List<Long> received = new ArrayList<>();
        while (received.size() < records) {
            Long latency = latencies.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (latency == null) {
                throw new TimeoutException("consumers received " + received.size() + " of " + records + " records");
            }
            received.add(latency);
        }
        return received.stream().mapToLong(Long::longValue).sorted().toArray();
    }
}
