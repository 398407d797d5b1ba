package io.flotilla.bench.load;

import io.flotilla.bench.cluster.ClientSettings;
import io.flotilla.bench.load.clients.Stopwatch;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the round trips between brokers that a client waits for: the time that distance adds, divided by one round trip. Operations
 * run back to back, so work that a commit leaves to the next transaction counts too.
 */
@NullMarked
final class RoundTrips implements Measurement {
    static final List<Metric> METRICS = Stream.of("produce", "transaction", "with_offsets")
            .map(key -> new Metric(key, "round trips"))
            .toList();

    private static final String TOPIC = "bench-trips";
    private static final Duration ROUND_TRIP = Duration.ofMillis(100);
    private static final int REPETITIONS = 9;
    private static final byte[] VALUE = new byte[1024];

    private int rounds;

    @Override
    public void warmUp(Target target) {
        target.createBalancedTopic(TOPIC, Transactions.PARTITIONS);
    }

    @Override
    public Map<String, Double> measure(Target target) throws IOException {
        String bootstrap = target.cluster().bootstrap();
        // New ids give each round other coordinators.
        rounds++;
        Properties group = ClientSettings.of(bootstrap, Map.of("group.id", "bench-group-" + 2 * rounds));
        try (var plain = producer(bootstrap, Map.of());
                var producer = producer(bootstrap, Map.of("transactional.id", "bench-producer-" + rounds));
                var consumer = new KafkaConsumer<>(group, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            producer.initTransactions();
            Runnable sendOffsets = () -> producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)), consumer.groupMetadata());
            target.onMeasured().begin();
            return Map.of(
                    "produce", count(target, () -> produce(plain)),
                    "transaction", count(target, () -> commit(producer, () -> {})),
                    "with_offsets", count(target, () -> commit(producer, sendOffsets)));
        }
    }

    private static double count(Target target, Runnable operation) {
        int repetitions = target.count(REPETITIONS, 1);
        // More of these, because they also warm up.
        double near = medianSeconds(operation, 3 * repetitions);
        target.cluster().hardware().setLinks(0, ROUND_TRIP);
        double far = medianSeconds(operation, repetitions);
        target.cluster().hardware().removeLimits();
        return (far - near) * 1_000 / ROUND_TRIP.toMillis();
    }

    private static double medianSeconds(Runnable operation, int repetitions) {
        double[] seconds = new double[repetitions];
        for (int i = 0; i < repetitions; i++) {
            Stopwatch stopwatch = new Stopwatch();
            operation.run();
            seconds[i] = stopwatch.seconds();
        }
        Arrays.sort(seconds);
        return seconds[repetitions / 2];
    }

    private static void produce(KafkaProducer<byte[], byte[]> producer) {
        send(producer);
        producer.flush();
    }

    private static void commit(KafkaProducer<byte[], byte[]> producer, Runnable afterSending) {
        producer.beginTransaction();
        send(producer);
        afterSending.run();
        producer.flush();
        producer.commitTransaction();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A topic that refuses records fails the commits.
    private static void send(KafkaProducer<byte[], byte[]> producer) {
        for (int partition = 0; partition < Transactions.PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>(TOPIC, partition, null, VALUE));
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(String bootstrap, Map<String, ?> settings) {
        return new KafkaProducer<>(
                ClientSettings.of(bootstrap, settings), new ByteArraySerializer(), new ByteArraySerializer());
    }
}
