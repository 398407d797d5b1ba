package io.flotilla.bench.load.clients;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.cluster.ClientSettings;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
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
 * A program that acts like several small services: each topic has its own producers and one consumer group, all with default settings.
 * It times each record from when it was due until a consumer has it, and prints one line of JSON.
 */
@NullMarked
public final class ServicesLoad {
    public static final int TOPICS = 5;

    /** Also the number of producers and of consumers of each topic. */
    public static final int PARTITIONS = 10;

    private static final int RECORDS_PER_SECOND = 2_000;
    private static final int RECORD_BYTES = 1024;
    private static final int WARM_UP_REPETITION_SECONDS = 5;
    private static final int TIMEOUT_SECONDS = 120;

    private final List<KafkaProducer<byte[], byte[]>> producers = new ArrayList<>();
    private final BlockingQueue<Long> latencies = new LinkedBlockingQueue<>();

    /** Consumers that own exactly one partition. */
    private final AtomicInteger balanced = new AtomicInteger();

    private ServicesLoad() {}

    public static String topic(int number) {
        return "bench-service-" + number;
    }

    /** Runs the load. Arguments: bootstrap servers, the brokers' process ids, seconds, most seconds of warm-up. */
    public static void main(String[] arguments) throws Exception {
        Jvms jvms = Jvms.parse(arguments[1]);
        ServicesLoad load = new ServicesLoad();
        load.connect(arguments[0]);
        Map<String, Double> figures = new LinkedHashMap<>(
                jvms.warmUp(Integer.parseInt(arguments[3]), () -> load.exchange(WARM_UP_REPETITION_SECONDS)));
        figures.putAll(jvms.settled(1, () -> {
            double cpuBefore = jvms.cpuSeconds();
            long[] nanos = load.exchange(Integer.parseInt(arguments[2]));
            return Map.of(
                    "cpu_s_per_gb", (jvms.cpuSeconds() - cpuBefore) * 1e9 / nanos.length / RECORD_BYTES,
                    "p50_ms", ConnectionLoad.quantile(nanos, 0.5),
                    "p99_ms", ConnectionLoad.quantile(nanos, 0.99));
        }));
        System.out.println(new ObjectMapper().writeValueAsString(figures));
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
        int records = RECORDS_PER_SECOND * seconds;
        long start = System.nanoTime();
        for (int i = 0; i < records; i++) {
            long due = start + i * 1_000_000_000L / RECORDS_PER_SECOND;
            while (System.nanoTime() - due < 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            byte[] value = ByteBuffer.allocate(RECORD_BYTES).putLong(due).array();
            // A lost record shows below, when no consumer receives it.
            var unused = producers.get(i % producers.size()).send(new ProducerRecord<>(topic(i % TOPICS), value));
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
