package io.flotilla.itests.commands;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;

/** A consumer that keeps its positions in a map, never clears it, and commits it after each poll. Its topic and group share a name. */
final class RememberingMember implements AutoCloseable {
    enum Protocol {
        EAGER,
        COOPERATIVE,
        CONSUMER
    }

    enum Commit {
        ASYNC,
        SYNC,
        TRANSACTION
    }

    private final Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
    private final List<String> values = new CopyOnWriteArrayList<>();
    private final AtomicInteger commits = new AtomicInteger();
    private final CompletableFuture<Void> running;
    private volatile int epoch;
    private volatile boolean assigned;
    private volatile boolean stopped;

    RememberingMember(Clients clients, String name, Protocol protocol, Commit commit) {
        running = CompletableFuture.runAsync(
                () -> run(clients, name, protocol, commit), task -> new Thread(task, name).start());
    }

    private void run(Clients clients, String name, Protocol protocol, Commit commit) {
        Map<String, Object> settings = new HashMap<>(Map.of("group.id", name, "enable.auto.commit", false));
        if (protocol == Protocol.CONSUMER) {
            settings.put("group.protocol", "consumer");
        } else {
            Class<?> assignor = protocol == Protocol.EAGER ? RangeAssignor.class : CooperativeStickyAssignor.class;
            settings.put("partition.assignment.strategy", assignor.getName());
            settings.put("heartbeat.interval.ms", 100);
        }
        try (var consumer = clients.consumer(settings);
                var producer = clients.producer(Map.of("transactional.id", name))) {
            producer.initTransactions();
            consumer.subscribe(List.of(name));
            while (!stopped) {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> {
                    values.add(record.value());
                    positions.put(
                            new TopicPartition(name, record.partition()), new OffsetAndMetadata(record.offset() + 1));
                });
                epoch = consumer.groupMetadata().generationId();
                assigned = !consumer.assignment().isEmpty();
                if (!positions.isEmpty()) {
                    commit(consumer, producer, commit);
                }
            }
        }
    }

    private void commit(Consumer<String, String> consumer, Producer<String, String> producer, Commit commit) {
        try {
            switch (commit) {
                case ASYNC ->
                    consumer.commitAsync(
                            Map.copyOf(positions), (offsets, failure) -> commits.addAndGet(failure == null ? 1 : 0));
                case SYNC -> {
                    consumer.commitSync(positions);
                    commits.incrementAndGet();
                }
                case TRANSACTION -> {
                    producer.beginTransaction();
                    producer.sendOffsetsToTransaction(positions, consumer.groupMetadata());
                    producer.commitTransaction();
                    commits.incrementAndGet();
                }
            }
        } catch (CommitFailedException | RebalanceInProgressException e) {
            // Any rebalance can overtake a commit.
            if (commit == Commit.TRANSACTION) {
                producer.abortTransaction();
            }
        }
    }

    /** Returns once ten more commits have succeeded. */
    void awaitCommits() {
        int before = commits.get();
        Await.until("its commits succeed", () -> running.isDone() || commits.get() >= before + 10);
        running.getNow(null);
    }

    List<String> values() {
        return List.copyOf(values);
    }

    int epoch() {
        return epoch;
    }

    boolean isAssigned() {
        return assigned;
    }

    @Override
    public void close() {
        stopped = true;
        running.join();
    }
}
