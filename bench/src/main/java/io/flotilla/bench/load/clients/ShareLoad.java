package io.flotilla.bench.load.clients;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.cluster.ClientSettings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.NullMarked;

/**
 * A program whose share consumers, with default settings, drain a topic and accept every record. It prints one line of JSON. The clock
 * starts with the first record, because the wait for an assignment would otherwise dominate.
 */
@NullMarked
public final class ShareLoad {
    private final AtomicLong received = new AtomicLong();
    private final AtomicLong firstNanos = new AtomicLong();
    private final AtomicLong lastNanos = new AtomicLong();

    private ShareLoad() {}

    /** Runs the load. Arguments: bootstrap servers, topic, group, consumers, records in the topic. */
    public static void main(String[] arguments) throws Exception {
        Properties settings = ClientSettings.of(arguments[0], Map.of("group.id", arguments[2]));
        int consumers = Integer.parseInt(arguments[3]);
        long records = Long.parseLong(arguments[4]);
        ShareLoad load = new ShareLoad();
        Callable<Boolean> consumer = () -> load.consume(settings, arguments[1], records);
        ExecutorService threads = Executors.newFixedThreadPool(consumers);
        try {
            for (Future<Boolean> done : threads.invokeAll(Collections.nCopies(consumers, consumer))) {
                done.get();
            }
        } finally {
            threads.shutdownNow();
        }
        double seconds = (load.lastNanos.get() - load.firstNanos.get()) / 1e9;
        System.out.println(new ObjectMapper().writeValueAsString(Map.of("records_s", records / seconds)));
    }

    private boolean consume(Properties settings, String topic, long records) {
        try (var consumer =
                new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (received.get() < records) {
                int count = consumer.poll(Duration.ofMillis(100)).count();
                if (count > 0) {
                    firstNanos.compareAndSet(0, System.nanoTime());
                    lastNanos.set(System.nanoTime());
                    received.addAndGet(count);
                }
            }
        }
        return true;
    }
}
