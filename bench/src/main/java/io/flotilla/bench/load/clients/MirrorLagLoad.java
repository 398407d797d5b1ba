package io.flotilla.bench.load.clients;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.bench.cluster.ClientSettings;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.NullMarked;

/** Produces to a source at a fixed rate, and prints how long records take until a consumer of the target has them. The first third does not count. */
@NullMarked
public final class MirrorLagLoad {
    private MirrorLagLoad() {}

    /** Arguments: the source, the target, an empty topic, records per second, seconds. */
    public static void main(String[] arguments) throws Exception {
        String topic = arguments[2];
        int rate = Integer.parseInt(arguments[3]);
        int seconds = Integer.parseInt(arguments[4]);
        long[] lags = new long[rate * seconds];
        Map<String, Object> settings = Map.of("auto.offset.reset", "earliest", "allow.auto.create.topics", false);
        try (PacedProducer producer = new PacedProducer(arguments[0], topic, 1024, 5);
                var consumer = new KafkaConsumer<>(
                        ClientSettings.of(arguments[1], settings),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            consumer.assign(consumer.partitionsFor(topic).stream()
                    .map(info -> new TopicPartition(topic, info.partition()))
                    .toList());
            FutureTask<long[]> sending = new FutureTask<>(() -> producer.send(rate, seconds));
            new Thread(sending, "producer").start();
            for (int received = 0; received < lags.length; ) {
                if (sending.isDone()) {
                    sending.get();
                }
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
                    if (received < lags.length) {
                        lags[received++] = System.currentTimeMillis() - record.timestamp();
                    }
                }
            }
        }
        long[] counted = Arrays.stream(lags).skip(lags.length / 3).sorted().toArray();
        System.out.println(new ObjectMapper()
                .writeValueAsString(Map.of(
                        "lag_p50_ms",
                        counted[counted.length / 2],
                        "lag_p99_ms",
                        counted[(int) (counted.length * 0.99)])));
    }
}
