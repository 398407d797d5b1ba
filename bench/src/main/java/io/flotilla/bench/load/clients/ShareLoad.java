package io.flotilla.bench.load.clients;

import io.flotilla.bench.cluster.ClientSettings;
import io.flotilla.bench.cluster.ResidentLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.NullMarked;

/**
 * A {@link ResidentLoad} whose share consumers, with default settings, accept every record of a topic. For each request, a new group
 * reads until the topic is drained or the time is up. The clock starts with the first record, because the wait for an assignment would
 * otherwise dominate.
 */
@NullMarked
public final class ShareLoad {
    public static final String TOPIC = "bench-queue";
    public static final int RECORD_BYTES = 1024;

    private static final int CONSUMERS = 8;
    private static final int FIRST_RECORD_SECONDS = 90;

    private final Jvms jvms;
    private final long records;
    private final AtomicLong received = new AtomicLong();
    private final CountDownLatch started = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);

    private ShareLoad(Jvms jvms, long records) {
        this.jvms = jvms;
        this.records = records;
    }

    /** Names the group of a request; they count from 0. */
    public static String group(int request) {
        return "bench-workers-" + request;
    }

    /** Runs the load. Arguments: bootstrap servers, the brokers' process ids, records in the topic. */
    public static void main(String[] arguments) throws Exception {
        AtomicInteger requests = new AtomicInteger();
        ResidentLoad.serve(seconds -> {
            Properties settings =
                    ClientSettings.of(arguments[0], Map.of("group.id", group(requests.getAndIncrement())));
            return new ShareLoad(Jvms.parse(arguments[1]), Long.parseLong(arguments[2])).drain(settings, seconds);
        });
    }

    private Map<String, Double> drain(Properties settings, int maxSeconds) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CONSUMERS);
        List<Future<?>> consumers = new ArrayList<>();
        for (int i = 0; i < CONSUMERS; i++) {
            consumers.add(threads.submit(() -> consume(settings)));
        }
        try {
            if (!started.await(FIRST_RECORD_SECONDS, TimeUnit.SECONDS)) {
                throw new TimeoutException("no consumer got a record within " + FIRST_RECORD_SECONDS + " s");
            }
            return jvms.settled(1, () -> measure(maxSeconds));
        } finally {
            ended.countDown();
            threads.shutdown();
            for (Future<?> consumer : consumers) {
                consumer.get();
            }
        }
    }

    private Map<String, Double> measure(int maxSeconds) throws InterruptedException {
        double cpuBefore = jvms.cpuSeconds();
        long before = received.get();
        Stopwatch stopwatch = new Stopwatch();
        ended.await(maxSeconds, TimeUnit.SECONDS);
        long count = Math.max(1, received.get() - before);
        return Map.of(
                "records_s", count / stopwatch.seconds(),
                "cpu_s_per_gb", (jvms.cpuSeconds() - cpuBefore) * 1e9 / count / RECORD_BYTES);
    }

    private void consume(Properties settings) {
        try (var consumer =
                new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            while (ended.getCount() > 0) {
                long total =
                        received.addAndGet(consumer.poll(Duration.ofMillis(100)).count());
                if (total > 0) {
                    started.countDown();
                }
                if (total >= records) {
                    ended.countDown();
                }
            }
        }
    }
}
