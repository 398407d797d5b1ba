package io.flotilla.bench.load.clients;

import io.flotilla.bench.cluster.ClientSettings;
import io.flotilla.bench.cluster.ResidentLoad;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.NullMarked;

/** A {@link ResidentLoad} that stores records in full batches. One consumer then reads them again and again. */
@NullMarked
public final class ReplayLoad {
    /** The figure with the bytes of the records that the consumer received. */
    public static final String BYTES = "consumed_bytes";

    private static final int RECORD_BYTES = 1024;

    private ReplayLoad() {}

    /** Runs the load. Arguments: bootstrap servers, the brokers' process ids, topic, partitions, records to store, {@code batch.size}. */
    public static void main(String[] arguments) throws Exception {
        Jvms jvms = Jvms.parse(arguments[1]);
        List<TopicPartition> partitions = IntStream.range(0, Integer.parseInt(arguments[3]))
                .mapToObj(partition -> new TopicPartition(arguments[2], partition))
                .toList();
        long endOffset = Long.parseLong(arguments[4]) / partitions.size();
        store(arguments[0], partitions, endOffset, arguments[5]);
        // The consumer fetches ahead, and would wait half a second at the end of each pass.
        Properties settings = ClientSettings.of(arguments[0], Map.of("fetch.max.wait.ms", "10"));
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            if (ends.values().stream().anyMatch(end -> end != endOffset)) {
                throw new IllegalStateException("sent " + endOffset + " records to each partition, but found " + ends);
            }
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            ResidentLoad.serve(seconds -> jvms.settled(1, () -> measure(consumer, endOffset, jvms, seconds)));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The end offsets show a failed send.
    private static void store(String bootstrap, List<TopicPartition> partitions, long endOffset, String batchBytes) {
        byte[] value = new byte[RECORD_BYTES];
        new Random(1).nextBytes(value);
        // Lingering fills every batch, however fast the brokers answer.
        Properties settings = ClientSettings.of(bootstrap, Map.of("linger.ms", "1000", "batch.size", batchBytes));
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (long offset = 0; offset < endOffset; offset++) {
                for (TopicPartition partition : partitions) {
                    producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, value));
                }
            }
        }
    }

    private static Map<String, Double> measure(Consumer<?, ?> consumer, long endOffset, Jvms jvms, int seconds) {
        double cpuBefore = jvms.cpuSeconds();
        Stopwatch stopwatch = new Stopwatch();
        double bytes = 0;
        while (bytes == 0 || stopwatch.seconds() < seconds) {
            bytes += pollAndRewind(consumer, endOffset) * RECORD_BYTES;
        }
        double cpu = jvms.cpuSeconds() - cpuBefore;
        return Map.of(BYTES, bytes, "mb_s", bytes / 1e6 / stopwatch.seconds(), "cpu_s_per_gb", cpu * 1e9 / bytes);
    }

    /** Returns how many records came. A partition rewinds only at its end, so the consumer discards nothing that a broker sent. */
    static int pollAndRewind(Consumer<?, ?> consumer, long endOffset) {
        var records = consumer.poll(Duration.ofMillis(100));
        for (TopicPartition partition : records.partitions()) {
            if (consumer.position(partition) == endOffset) {
                consumer.seek(partition, 0);
            }
        }
        return records.count();
    }
}
