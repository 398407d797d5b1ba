package com.example;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;

/** Adds up payments per account, fails in the middle of a transaction, and still counts each payment once. */
public final class Payments {
    private static final String BOOTSTRAP =
            System.getenv().getOrDefault("FLOTILLA_BOOTSTRAP", "127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094");

    // Each run has its own topics and group, so it starts from zero.
    private static final String APPLICATION = "example-streams-" + System.currentTimeMillis();
    private static final String PAYMENTS = APPLICATION + "-payments";
    private static final String TOTALS = APPLICATION + "-totals";

    private static final int COUNT = 10;
    private static final int AMOUNT = 10;
    private static final int FAILING_TOTAL = 60;
    private static final AtomicBoolean FAILED = new AtomicBoolean();

    public static void main(String[] args) throws Exception {
        createTopics();
        sendPayments();
        try (KafkaStreams streams = new KafkaStreams(topology(), settings())) {
            streams.setUncaughtExceptionHandler(exception -> {
                System.out.println("Replacing the failed thread");
                return StreamThreadExceptionResponse.REPLACE_THREAD;
            });
            streams.start();
            System.out.println("read_committed:   " + readUpTo(COUNT * AMOUNT, "read_committed"));
            System.out.println("read_uncommitted: " + readUpTo(COUNT * AMOUNT, "read_uncommitted"));
        }
    }

    private static Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, Integer> totals = builder.<String, String>stream(PAYMENTS)
                .mapValues(amount -> Integer.parseInt(amount))
                .groupByKey(Grouped.with(Serdes.String(), Serdes.Integer()))
                .reduce(Integer::sum)
                .toStream();
        totals.mapValues(total -> total.toString()).to(TOTALS);
        totals.foreach((account, total) -> failOnce(total));
        return builder.build();
    }

    private static Properties settings() {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", BOOTSTRAP);
        settings.put("application.id", APPLICATION);
        // Commits the totals, the store's changelog and the input's offsets in one transaction.
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        settings.put("state.dir", "target/state");
        // Writes every total, not only the latest one at each commit.
        settings.put("statestore.cache.max.bytes", 0);
        // The group may wait this long for a failed thread. The default is 45 seconds.
        settings.put("session.timeout.ms", 6000);
        return settings;
    }

    /** Fails at the worst moment: the brokers have stored a total, but its transaction is still open. */
    private static void failOnce(int total) {
        if (total == FAILING_TOTAL && !FAILED.getAndSet(true)) {
            readUpTo(total, "read_uncommitted");
            System.out.println("Failing after writing the total " + total + ", before its commit");
            throw new RuntimeException("A deliberate failure");
        }
    }

    private static void createTopics() throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", BOOTSTRAP))) {
            // One partition each, with the cluster's default number of replicas.
            NewTopic payments = new NewTopic(PAYMENTS, Optional.of(1), Optional.empty());
            NewTopic totals = new NewTopic(TOTALS, Optional.of(1), Optional.empty());
            admin.createTopics(List.of(payments, totals)).all().get();
        }
        System.out.println("Created " + PAYMENTS + " and " + TOTALS);
    }

    private static void sendPayments() throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", BOOTSTRAP);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < COUNT; i++) {
                producer.send(new ProducerRecord<>(PAYMENTS, "account-1", Integer.toString(AMOUNT)))
                        .get();
            }
        }
        System.out.println("Sent " + COUNT + " payments of " + AMOUNT);
    }

    /** Reads the totals from the beginning until this one appears. */
    private static List<Integer> readUpTo(int total, String isolationLevel) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", BOOTSTRAP, "isolation.level", isolationLevel, "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(TOTALS, 0)));
            List<Integer> totals = new ArrayList<>();
            Instant deadline = Instant.now().plusSeconds(120);
            while (!totals.contains(total)) {
                if (Instant.now().isAfter(deadline)) {
                    throw new RuntimeException("Read only " + totals + "; see target/kafka.log");
                }
                consumer.poll(Duration.ofMillis(100)).forEach(record -> totals.add(Integer.parseInt(record.value())));
            }
            return totals;
        }
    }
}
