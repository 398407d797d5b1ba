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
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.NullMarked;

/**
 * A {@link ResidentLoad} that acts like several small services: each topic has its own producers and consumer groups. They have default settings
 * unless their {@link Shape} names others, so consumers commit their offsets every 5 s.
 * It times each keyed record from when it was due until a consumer has it.
 */
@NullMarked
public final class ServicesLoad {
    /** Partitions, producers and groups count per topic, and members per group. */
    public enum Shape {
        SMALL_CLIENTS(5, 10, 10, 1, 10),
        PIPELINE(1, 96, 1, 3, 1),
        /** A group in each broker's rack, and a producer without linger. */
        FOLLOWERS(1, 12, 1, 3, 1),
        KEYED(1, 288, 50, 1, 6),
        /** Consumers with a large {@code fetch.min.bytes}. */
        FAN_OUT(1, 6, 1, 100, 1);

        private final int topics;
        private final int partitions;
        private final int producers;
        private final int groups;
        private final int members;

        Shape(int topics, int partitions, int producers, int groups, int members) {
            this.topics = topics;
            this.partitions = partitions;
            this.producers = producers;
            this.groups = groups;
            this.members = members;
        }

        public int topics() {
            return topics;
        }

        public int partitions() {
            return partitions;
        }

        public String topic(int number) {
            return "bench-" + name().toLowerCase(Locale.ROOT).replace('_', '-') + "-" + number;
        }

        /** The suffixes of the figures, one for each rate. */
        public List<String> variants() {
            return this == FOLLOWERS ? List.of("@busy", "@quiet") : List.of("");
        }

        private Map<String, String> producerSettings() {
            return this == FOLLOWERS ? Map.of("linger.ms", "0") : Map.of();
        }

        private Map<String, String> consumerSettings(int group) {
            return switch (this) {
                case FOLLOWERS -> Map.of("client.rack", "rack" + (group + 1));
                case FAN_OUT -> Map.of("fetch.min.bytes", "100000");
                default -> Map.of();
            };
        }
    }

    /** The latencies of the records that one poll returned for one partition. */
    @SuppressWarnings("ArrayRecordComponent") // Nothing compares deliveries, and a round has millions of latencies.
    private record Delivery(long[] nanos, boolean fromFollower) {}

    /** The figure with the per cent of the consumed bytes that followers sent. With a consumer in each rack, it should be 67. */
    public static final String FROM_FOLLOWERS = "from_followers_pct";

    /** The figure with the share of records that a consumer had within a second. */
    public static final String TIMELY_SHARE = "timely_share";

    private static final int RECORD_BYTES = 1024;
    private static final int TIMEOUT_SECONDS = 120;

    private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
    private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();

    /** Consumers that own exactly their share of the partitions. */
    private final AtomicInteger balanced = new AtomicInteger();

    private final Random random = new Random(1);
    private final byte[] payload = new byte[RECORD_BYTES];
    private final Jvms jvms;
    private final Shape shape;

    private ServicesLoad(Jvms jvms, Shape shape) {
        this.shape = shape;
        this.jvms = jvms;
        random.nextBytes(payload);
    }

    /** Runs the load. Arguments: bootstrap servers, the brokers' process ids, each variant's records per second, shape. */
    public static void main(String[] arguments) throws Exception {
        ServicesLoad load = new ServicesLoad(Jvms.parse(arguments[1]), Shape.valueOf(arguments[3]));
        String[] rates = arguments[2].split(",", -1);
        load.connect(arguments[0]);
        ResidentLoad.serve(seconds -> load.jvms.inTurn(
                load.shape.variants(), variant -> load.measure(Integer.parseInt(rates[variant]), seconds)));
    }

    private Map<String, Double> measure(int recordsPerSecond, int seconds)
            throws TimeoutException, InterruptedException {
        long self = ProcessHandle.current().pid();
        double brokersBefore = jvms.cpuSeconds();
        double clientsBefore = ProcessFigures.cpuSeconds(self);
        Stopwatch stopwatch = new Stopwatch();
        List<Delivery> received = exchange(recordsPerSecond, seconds);
        double brokers = jvms.cpuSeconds() - brokersBefore;
        double clients = ProcessFigures.cpuSeconds(self) - clientsBefore;
        double elapsed = stopwatch.seconds();
        long[] nanos = received.stream()
                .flatMapToLong(delivery -> Arrays.stream(delivery.nanos()))
                .sorted()
                .toArray();
        long fromFollowers = received.stream()
                .filter(Delivery::fromFollower)
                .mapToLong(delivery -> delivery.nanos().length)
                .sum();
        long timely = Arrays.stream(nanos)
                .filter(latency -> latency <= TimeUnit.SECONDS.toNanos(1))
                .count();
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("records_s", (double) recordsPerSecond);
        figures.put("p50_ms", ConnectionLoad.quantile(nanos, 0.5));
        figures.put("p99_ms", ConnectionLoad.quantile(nanos, 0.99));
        figures.put("cpu_s_per_gb", brokers * 1e9 / recordsPerSecond / seconds / RECORD_BYTES);
        figures.put("cpu_cores", brokers / elapsed);
        figures.put("busy_cores", (brokers + clients) / elapsed);
        figures.put(TIMELY_SHARE, (double) timely / nanos.length);
        figures.put(FROM_FOLLOWERS, 100.0 * fromFollowers / nanos.length);
        return figures;
    }

    /** Starts all clients and waits until the groups are balanced. They run until the program ends. */
    private void connect(String bootstrap) throws TimeoutException, InterruptedException {
        for (int i = 0; i < shape.topics * shape.producers; i++) {
            producers.add(new KafkaProducer<>(
                    ClientSettings.of(bootstrap, shape.producerSettings()),
                    new ByteArraySerializer(),
                    new ByteArraySerializer()));
        }
        int groups = shape.topics * shape.groups;
        int consumers = groups * shape.members;
        for (int i = 0; i < consumers; i++) {
            String topic = shape.topic(i % shape.topics);
            Properties settings = ClientSettings.of(bootstrap, shape.consumerSettings(i % groups));
            // Each shape has its own groups, because those of an earlier load still wait for their members.
            settings.put("group.id", topic + "-readers-" + i % groups);
            settings.put("client.id", "reader-" + i);
            settings.put("auto.offset.reset", "earliest");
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
                var records = consumer.poll(Duration.ofMillis(500));
                for (TopicPartition partition : records.partitions()) {
                    long[] nanos = records.records(partition).stream()
                            .mapToLong(record -> System.nanoTime()
                                    - ByteBuffer.wrap(record.value()).getLong())
                            .toArray();
                    boolean fromFollower = settings.containsKey("client.rack")
                            && readsFromFollower(consumer, settings.getProperty("client.id"), partition);
                    deliveries.add(new Delivery(nanos, fromFollower));
                }
                int now = consumer.assignment().size() == shape.partitions / shape.members ? 1 : 0;
                balanced.addAndGet(now - counted);
                counted = now;
            }
        }
    }

    /** A consumer has a preferred replica only while it fetches from the follower to which the leader sent it. */
    private static boolean readsFromFollower(Consumer<?, ?> consumer, String clientId, TopicPartition partition) {
        Map<String, String> tags = Map.of(
                "client-id",
                clientId,
                "topic",
                partition.topic(),
                "partition",
                Integer.toString(partition.partition()));
        Metric replica = consumer.metrics()
                .get(new MetricName("preferred-read-replica", "consumer-fetch-manager-metrics", "", tags));
        return replica != null && replica.metricValue() instanceof Integer id && id >= 0;
    }

    /** Sends from each producer in turn, and returns once every group has every record. */
    private List<Delivery> exchange(int recordsPerSecond, int seconds) throws TimeoutException, InterruptedException {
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
            var _ = producers
                    .get(i % producers.size())
                    .send(new ProducerRecord<>(shape.topic(i % shape.topics), key, value));
        }
        List<Delivery> received = new ArrayList<>();
        int expected = records * shape.groups;
        for (int count = 0; count < expected; ) {
            Delivery delivery = deliveries.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (delivery == null) {
                throw new TimeoutException("consumers received " + count + " of " + expected + " records");
            }
            received.add(delivery);
            count += delivery.nanos().length;
        }
        return received;
    }
}
