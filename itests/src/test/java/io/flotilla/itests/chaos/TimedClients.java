package io.flotilla.itests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Clients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.NullMarked;

/** A Java producer that writes numbers to all partitions of a topic in turn, and a group that reads them. Both time each record. */
@NullMarked
final class TimedClients implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(20);

    /** Several records for each partition. */
    private static final int RECORDS_PER_MARK = 100;

    /** The longest times from a record's send to its acknowledgement, and to its arrival in the group. */
    record Waits(Duration acknowledged, Duration consumed) {
        @Override
        public String toString() {
            return "acknowledged in %d ms, consumed in %d ms".formatted(acknowledged.toMillis(), consumed.toMillis());
        }
    }

    private final Clients clients;
    private final String topic;
    private final AtomicLong sent = new AtomicLong();
    private final Set<Exception> failures = ConcurrentHashMap.newKeySet();
    private final ConcurrentSkipListSet<Long> unacknowledged = new ConcurrentSkipListSet<>();
    private final ConcurrentSkipListSet<Long> unread = new ConcurrentSkipListSet<>();
    private final AtomicLong maxAcknowledgedMs = new AtomicLong();
    private final AtomicLong maxConsumedMs = new AtomicLong();
    private final ExecutorService threads = Executors.newFixedThreadPool(2);
    private final List<Future<?>> tasks;
    private volatile boolean running = true;

    TimedClients(Clients clients, String topic) {
        this.clients = clients;
        this.topic = topic;
        this.tasks = List.of(threads.submit(this::produce), threads.submit(this::consume));
    }

    private void produce() {
        try (KafkaProducer<String, String> producer = clients.producer(Map.of())) {
            int partitions = producer.partitionsFor(topic).size();
            for (long next = 0; running; next = sent.incrementAndGet()) {
                long number = next;
                long sentMs = System.currentTimeMillis();
                unacknowledged.add(number);
                unread.add(number);
                var _ = producer.send(
                        new ProducerRecord<>(topic, (int) (number % partitions), sentMs, null, Long.toString(number)),
                        (written, failure) -> {
                            if (failure != null) {
                                failures.add(failure);
                            }
                            maxAcknowledgedMs.accumulateAndGet(System.currentTimeMillis() - sentMs, Math::max);
                            unacknowledged.remove(number);
                        });
                LockSupport.parkNanos(INTERVAL.toNanos());
            }
        }
    }

    private void consume() {
        try (KafkaConsumer<String, String> consumer = clients.consumer(Map.of("group.id", topic))) {
            consumer.subscribe(List.of(topic));
            while (running) {
                for (ConsumerRecord<String, String> record : consumer.poll(INTERVAL)) {
                    if (unread.remove(Long.valueOf(record.value()))) {
                        maxConsumedMs.accumulateAndGet(System.currentTimeMillis() - record.timestamp(), Math::max);
                    }
                }
            }
        }
    }

    /** Returns the number of a record that the producer will send soon. */
    long mark() {
        return sent.get() + RECORDS_PER_MARK;
    }

    /** Whether all records up to a mark are acknowledged and consumed. */
    boolean hasPassed(long mark) {
        return sent.get() > mark && unacknowledged.floor(mark) == null && unread.floor(mark) == null;
    }

    /** Returns the longest waits since the last call. */
    Waits takeWaits() {
        return new Waits(
                Duration.ofMillis(maxAcknowledgedMs.getAndSet(0)), Duration.ofMillis(maxConsumedMs.getAndSet(0)));
    }

    /** Stops the clients, checks that the topic holds each record once and in order, and returns their number. */
    long finish() throws ExecutionException, InterruptedException {
        running = false;
        for (Future<?> task : tasks) {
            task.get();
        }
        assertThat(failures).isEmpty();
        Map<Integer, List<Long>> byPartition = clients.consumeAll(topic).stream()
                .collect(Collectors.groupingBy(
                        ConsumerRecord::partition,
                        Collectors.mapping(record -> Long.valueOf(record.value()), Collectors.toList())));
        byPartition.values().forEach(numbers -> assertThat(numbers).isSorted());
        assertThat(byPartition.values().stream().flatMap(List::stream).sorted().toList())
                .isEqualTo(LongStream.range(0, sent.get()).boxed().toList());
        return sent.get();
    }

    @Override
    public void close() {
        running = false;
        threads.shutdownNow();
    }
}
