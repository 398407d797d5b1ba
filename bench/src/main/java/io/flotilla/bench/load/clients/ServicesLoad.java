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
 * A {@link ResidentLoad} that acts like several small services: each topic has its own producers and consumer groups, all with default settings.
 * So consumers commit their offsets every 5 s. It times each keyed record from when it was due until a consumer has it.
 */
@NullMarked
public final class ServicesLoad {
    /** Partitions, producers and groups count per topic, and members per group. */
    public record Shape(int topics, int partitions, int producers, int groups, int members) {
        public String argument() {
            return topics + "," + partitions + "," + producers + "," + groups + "," + members;
        }

        static Shape parse(String argument) {
            int[] counts = Arrays.stream(argument.split(",", -1))
                    .mapToInt(Integer::parseInt)
                    .toArray();
            return new Shape(counts[0], counts[1], counts[2], counts[3], counts[4]);
        }
    }

    /** The figure with the share of records that a consumer had within a second. */
    public static final String TIMELY_SHARE = "timely_share";

    private static final int RECORD_BYTES = 1024;
    private static final int TIMEOUT_SECONDS = 120;

    private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
    private final BlockingQueue<Long> latencies = new LinkedBlockingQueue<>();

    /** Consumers that own exactly their share of the partitions. */
    private final AtomicInteger balanced = new AtomicInteger();

    private final Random random = new Random(1);
    private final byte[] payload = new byte[RECORD_BYTES];
    private final Jvms jvms;
    private final int recordsPerSecond;
    private final Shape shape;

    private ServicesLoad(Jvms jvms, int recordsPerSecond, Shape shape) {
        this.shape = shape;
        this.jvms = jvms;
        this.recordsPerSecond = recordsPerSecond;
        random.nextBytes(payload);
    }

    public static String topic(int number) {
        return "bench-service-" + number;
    }

    /** Runs the load. Arguments: bootstrap servers, the brokers' process ids, records per second, shape. */
    public static void main(String[] arguments) throws Exception {
        ServicesLoad load =
                new ServicesLoad(Jvms.parse(arguments[1]), Integer.parseInt(arguments[2]), Shape.parse(arguments[3]));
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
        figures.put("cpu_s_per_gb", brokers * 1e9 / recordsPerSecond / seconds / RECORD_BYTES);
        figures.put("cpu_cores", brokers / stopwatch.seconds());
        figures.put("busy_cores", (brokers + clients) / stopwatch.seconds());
        figures.put(TIMELY_SHARE, (double) timely / nanos.length);
        return figures;
    }

    /** Starts all clients and waits until the groups are balanced. They run until the program ends. */
    private void connect(String bootstrap) throws TimeoutException, InterruptedException {
        for (int i = 0; i < shape.topics() * shape.producers(); i++) {
            producers.add(new KafkaProducer<>(
                    ClientSettings.of(bootstrap, Map.of()), new ByteArraySerializer(), new ByteArraySerializer()));
        }
        int groups = shape.topics() * shape.groups();
        int consumers = groups * shape.members();
        for (int i = 0; i < consumers; i++) {
            String topic = topic(i % shape.topics());
            Properties settings = ClientSettings.of(
                    bootstrap, Map.of("group.id", "bench-readers-" + i % groups, "auto.offset.reset", "earliest"));
            Thread consumer = new Thread(() -> consume(settings, topic));
            consumer.setDaemon(true);
            consumer.start();
        }
        Stopwatch waiting = new Stopwatch();
        while (balanced.get() < consumers) {
            if (waiting.seconds() > TIMEOUT_SECONDS) {
                throw new TimeoutException("only " + balanced + " consumers own their share of the partitions");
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
                int now = consumer.assignment().size() == shape.partitions() / shape.members() ? 1 : 0;
                balanced.addAndGet(now - counted);
                counted = now;
            }
        }
    }

    /** Sends from each producer in turn, and returns the sorted latencies in nanoseconds once every group has every record. */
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
            var unused = producers
                    .get(i % producers.size())
                    .send(new ProducerRecord<>(topic(i % shape.topics()), key, value));
        }
        List<Long> received = new ArrayList<>();
        int expected = records * shape.groups();
        while (received.size() < expected) {
            Long latency = latencies.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (latency == null) {
                throw new TimeoutException("consumers received " + received.size() + " of " + expected + " records");
            }
            received.add(latency);
        }
        return received.stream().mapToLong(Long::longValue).sorted().toArray();
    }
}
