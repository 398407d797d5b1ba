package io.flotilla.bench.load.clients;

import io.flotilla.bench.cluster.ClientSettings;
import java.util.Arrays;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A producer that sends records when they are due, as fast as it goes, or one by one. Not thread-safe. */
public final class PacedProducer implements AutoCloseable {
    private static final int BATCH_BYTES = 65_536;

    private final KafkaProducer<byte[], byte[]> producer;
    private final Supplier<ProducerRecord<byte[], byte[]>> source;

    public PacedProducer(String bootstrap, String topic, int recordBytes, int lingerMs) {
        this(bootstrap, topic, recordBytes, Map.of("linger.ms", lingerMs, "batch.size", BATCH_BYTES));
    }

    /** @param settings of the producer, where they differ from its defaults */
    public PacedProducer(String bootstrap, String topic, int recordBytes, Map<String, ?> settings) {
        this(bootstrap, settings, equalRecords(topic, recordBytes));
    }

    public PacedProducer(String bootstrap, Map<String, ?> settings, Supplier<ProducerRecord<byte[], byte[]>> source) {
        Properties config = ClientSettings.of(bootstrap, settings);
        this.producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
        this.source = source;
    }

    private static Supplier<ProducerRecord<byte[], byte[]>> equalRecords(String topic, int recordBytes) {
        byte[] value = new byte[recordBytes];
        // Not zeros, which some disks do not store.
        new Random(1).nextBytes(value);
        return () -> new ProducerRecord<>(topic, value);
    }

    /** How much was sent, and the time until all of it was acknowledged. */
    public record Burst(long records, double seconds) {
        public double recordsPerSecond() {
            return records / seconds;
        }
    }

    /**
     * Sends as fast as it goes for so long, and waits for all of it.
     *
     * @throws ExecutionException if a record was not acknowledged
     */
    public Burst sendAsFastAsItGoes(int seconds) throws ExecutionException {
        AtomicLong failed = new AtomicLong();
        long begin = System.nanoTime();
        long records = 0;
        for (; System.nanoTime() - begin < TimeUnit.SECONDS.toNanos(seconds); records++) {
            producer.send(source.get(), (metadata, failure) -> failed.addAndGet(failure == null ? 0 : 1));
        }
        flush(failed);
        double nanos = System.nanoTime() - begin;
        return new Burst(records, nanos / TimeUnit.SECONDS.toNanos(1));
    }

    /**
     * Sends so many records in each second and waits for all of them.
     *
     * @return nanoseconds from when each record was due to its acknowledgement, in order of size
     * @throws ExecutionException if a record was not acknowledged
     */
    public long[] send(int recordsPerSecond, int seconds) throws ExecutionException {
        long[] latencies = new long[recordsPerSecond * seconds];
        AtomicLong failed = new AtomicLong();
        long begin = System.nanoTime();
        for (int i = 0; i < latencies.length; i++) {
            int number = i;
            long due = begin + i * TimeUnit.SECONDS.toNanos(1) / recordsPerSecond;
            while (System.nanoTime() - due < 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            producer.send(source.get(), (metadata, failure) -> {
                latencies[number] = System.nanoTime() - due;
                failed.addAndGet(failure == null ? 0 : 1);
            });
        }
        flush(failed);
        Arrays.sort(latencies);
        return latencies;
    }

    /**
     * Sends each record once the last is acknowledged, for so long.
     *
     * @return nanoseconds that each record took, in order of size
     */
    public long[] sendOneByOne(int seconds) throws ExecutionException, InterruptedException {
        LongStream.Builder latencies = LongStream.builder();
        long begin = System.nanoTime();
        for (long sent = begin; sent - begin < TimeUnit.SECONDS.toNanos(seconds); ) {
            producer.send(source.get()).get();
            long acknowledged = System.nanoTime();
            latencies.add(acknowledged - sent);
            sent = acknowledged;
        }
        return latencies.build().sorted().toArray();
    }

    private void flush(AtomicLong failed) throws ExecutionException {
        producer.flush();
        if (failed.get() > 0) {
            throw new ExecutionException(failed + " records were not acknowledged", null);
        }
    }

    @Override
    public void close() {
        producer.close();
    }
}
