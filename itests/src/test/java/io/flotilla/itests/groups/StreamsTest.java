package io.flotilla.itests.groups;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.ExactCounter;
import io.flotilla.itests.harness.SharedCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Kafka Streams counts words: with a repartition topic, whose records it deletes, and a changelog, from which it restores its state. */
@Tag("ci")
@ExtendWith(SharedCluster.class)
final class StreamsTest {
    private static final int PARTITIONS = 3;
    private static final int LINES = 100;

    @Test
    void anApplicationCountsOnWhereAnotherEnded(Clients clients) throws Exception {
        clients.createTopic("lines", PARTITIONS);
        clients.createTopic("totals", PARTITIONS, Map.of("cleanup.policy", "compact"));
        try (KafkaConsumer<String, String> consumer = clients.consumer(Map.of())) {
            consumer.assign(List.of(
                    new TopicPartition("totals", 0), new TopicPartition("totals", 1), new TopicPartition("totals", 2)));
            Map<String, String> totals = new HashMap<>();
            for (int run = 1; run <= 2; run++) {
                Map<String, String> expected =
                        Map.of("to", String.valueOf(2 * run * LINES), "be", String.valueOf(2 * run * LINES));
                KafkaStreams application = start(clients, "run-" + run);
                try {
                    try (KafkaProducer<String, String> producer = clients.producer(Map.of())) {
                        for (int line = 0; line < LINES; line++) {
                            producer.send(new ProducerRecord<>("lines", line % PARTITIONS, null, "to be to be"))
                                    .get();
                        }
                    }
                    Await.until("run " + run + " has counted all words", () -> {
                        for (ConsumerRecord<String, String> total : consumer.poll(Duration.ofMillis(100))) {
                            totals.put(total.key(), total.value());
                        }
                        return totals.equals(expected);
                    });
                } finally {
                    application.close(
                            CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
                }
            }
        }
    }

    @Test
    void exactlyOnceWritesEachCountOnce(Clients clients) throws Exception {
        clients.createTopic("exact-input", 1);
        clients.createTopic("exact-counts", 2);
        clients.produce(new TopicPartition("exact-input", 0), Clients.numbered("", LINES));
        try (ExactCounter counter = new ExactCounter(clients, "exact-input", "exact-counts");
                CommittedReader reader = new CommittedReader(clients, "exact-counts")) {
            Await.until("all counts are committed", () -> {
                counter.assertNotFailed();
                reader.poll();
                return reader.records("exact-counts").size() >= LINES;
            });
            reader.readToEnd();
            ExactCounter.assertExact(reader.records("exact-counts"), LINES);
        }
    }

    /** Starts the application with no state of its own. */
    private static KafkaStreams start(Clients clients, String name) {
        Properties settings = new Properties();
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, "word-count");
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, clients.bootstrap());
        settings.put(
                StreamsConfig.STATE_DIR_CONFIG,
                TestDirectory.empty("streams-" + name).toString());
        settings.put(
                StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
                BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 100);
        StreamsBuilder words = new StreamsBuilder();
        words.<String, String>stream("lines")
                .flatMapValues(line -> Arrays.asList(line.split(" ")))
                .groupBy((key, word) -> word)
                .count()
                .toStream()
                .mapValues(String::valueOf)
                .to("totals");
        KafkaStreams application = new KafkaStreams(words.build(), settings);
        application.start();
        return application;
    }
}
