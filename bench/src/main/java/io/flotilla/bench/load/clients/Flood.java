package io.flotilla.bench.load.clients;

import io.flotilla.bench.cluster.ClientSettings;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A producer with acks=all that keeps its requests in flight, with one record in each batch. Not thread-safe. */
@NullMarked
public final class Flood implements AutoCloseable {
    private static final int MAX_HEADER_BYTES = 384;

    private final KafkaProducer<byte[], byte[]> producer;
    private final String topic;
    private final int partitions;
    private final byte[] value;
    private final AtomicLong acknowledgedBytes = new AtomicLong();
    private volatile @Nullable Exception failure;

    /** A request has room for at least {@code batchesPerRequest}. */
    public record Shape(int partitions, int recordBytes, int batchesPerRequest, int requestsPerBroker) {}

    public Flood(String bootstrap, String topic, Shape shape) {
        int batchBytes = shape.recordBytes() + MAX_HEADER_BYTES;
        Map<String, Object> settings = Map.of(
                "batch.size",
                batchBytes,
                "max.request.size",
                batchBytes * shape.batchesPerRequest(),
                "buffer.memory",
                (long) batchBytes * shape.partitions() * (shape.requestsPerBroker() + 2),
                "max.in.flight.requests.per.connection",
                shape.requestsPerBroker(),
                // Idempotence allows only five requests.
                "enable.idempotence",
                false);
        this.producer = new KafkaProducer<>(
                ClientSettings.of(bootstrap, settings), new ByteArraySerializer(), new ByteArraySerializer());
        this.topic = topic;
        this.partitions = shape.partitions();
        this.value = new byte[shape.recordBytes()];
    }

    /**
     * Sends to the partitions in turn, and leaves the last requests in flight.
     *
     * @return the bytes per second that brokers acknowledged meanwhile
     * @throws IOException if a record has failed
     */
    public double send(int seconds) throws IOException {
        long before = acknowledgedBytes.get();
        Stopwatch stopwatch = new Stopwatch();
        for (int i = 0; stopwatch.seconds() < seconds; i++) {
            var _ = producer.send(new ProducerRecord<>(topic, i % partitions, null, value), (metadata, error) -> {
                if (error == null) {
                    acknowledgedBytes.addAndGet(value.length);
                } else {
                    failure = error;
                }
            });
            if (failure != null) {
                throw new IOException(failure);
            }
        }
        return (acknowledgedBytes.get() - before) / stopwatch.seconds();
    }

    @Override
    public void close() {
        producer.close();
    }
}
