package io.flotilla.itests.harness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Follows whole topics with {@code read_committed} and keeps all that it has read. For one thread. */
public final class CommittedReader implements AutoCloseable {
    private final Clients clients;
    private final KafkaConsumer<String, String> consumer;
    private final Map<String, List<ConsumerRecord<String, String>>> read = new HashMap<>();

    public CommittedReader(Clients clients, String... topics) {
        this.clients = clients;
        consumer = clients.consumer(
                Map.of("isolation.level", "read_committed", "max.poll.records", 100_000, "fetch.max.wait.ms", 100));
        consumer.assign(Stream.of(topics)
                .flatMap(topic -> consumer.partitionsFor(topic).stream())
                .map(info -> new TopicPartition(info.topic(), info.partition()))
                .toList());
    }

    /** Reads a topic up to its present high watermarks, so it waits for the transactions that are open. */
    public static List<String> values(Clients clients, String topic) throws Exception {
        try (CommittedReader reader = new CommittedReader(clients, topic)) {
            reader.readToEnd();
            return Clients.values(reader.records(topic));
        }
    }

    /** Polls once. */
    public void poll() {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(50))) {
            records(record.topic()).add(record);
        }
    }

    /** What it has read of a topic so far; each partition's records are in order. */
    public List<ConsumerRecord<String, String>> records(String topic) {
        return read.computeIfAbsent(topic, name -> new ArrayList<>());
    }

    /** Reads up to the present high watermarks. Fails if a transaction below them stays open. */
    public void readToEnd() throws Exception {
        Map<TopicPartition, Long> ends = new HashMap<>();
        try (Admin admin = clients.admin()) {
            Map<TopicPartition, OffsetSpec> latest = consumer.assignment().stream()
                    .collect(Collectors.toMap(partition -> partition, partition -> OffsetSpec.latest()));
            Clients.get(admin.listOffsets(latest).all()).forEach((partition, end) -> ends.put(partition, end.offset()));
        }
        Await.until("a read_committed consumer reaches " + ends, () -> {
            poll();
            return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
        });
    }

    @Override
    public void close() {
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
}
