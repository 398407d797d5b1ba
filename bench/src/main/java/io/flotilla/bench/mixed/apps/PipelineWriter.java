package io.flotilla.bench.mixed.apps;

import io.flotilla.bench.mixed.client.Ledger;
import io.flotilla.bench.mixed.client.Run;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** One producer of a {@link Pipeline}, and those that replace it. */
final class PipelineWriter implements Run.Task {
    // A pipeline that runs flat out ends at these limits, so that the audit stays short.
    private static final int FLAT_OUT_BYTES = 100 << 20;
    private static final int FLAT_OUT_RECORDS = 150_000;

    /** All clients share one heap. */
    private static final int BUFFER_BYTES = 8 << 20;

    private static final int ABORT_EVERY = 7;
    private static final int INDEX_RECORDS = 3;
    private static final int INDEX_RECORD_BYTES = 60;

    private record Acknowledged(TopicPartition partition, Ledger.Entry entry) {}

    private final Run run;
    private final Pipeline pipeline;
    private final Pipeline.Writers shape;
    private final int index;
    private final Random random;
    private final double start;
    private final long maxRecords;

    /** The records of the open transaction, which enter the ledger when it commits. */
    private final Queue<Acknowledged> uncommitted = new ConcurrentLinkedQueue<>();

    private long sent;

    PipelineWriter(Run run, Pipeline pipeline, int index) {
        this.run = run;
        this.pipeline = pipeline;
        this.shape = pipeline.writers();
        this.index = index;
        this.random = new Random(Objects.hash(pipeline.name(), index));
        this.start = run.now() + (double) index / shape.perSecond();
        this.maxRecords = shape.perSecond() == Pipeline.Writers.FLAT_OUT
                ? Math.min(FLAT_OUT_RECORDS, FLAT_OUT_BYTES / shape.recordBytes()) / shape.clients()
                : Long.MAX_VALUE;
    }

    @Override
    public void run() throws InterruptedException {
        while (awaitTurn()) {
            try (var producer = new KafkaProducer<>(settings(), new ByteArraySerializer(), new ByteArraySerializer())) {
                double end = run.now() + shape.lifetimeSeconds();
                if (isTransactional()) {
                    producer.initTransactions();
                }
                while (run.now() < end && awaitTurn()) {
                    if (isTransactional()) {
                        transact(producer);
                    } else {
                        sendNext(producer);
                    }
                }
            }
        }
    }

    private Map<String, Object> settings() {
        Map<String, Object> settings = run.endpoints().settings(pipeline.access());
        settings.put("batch.size", shape.batching().bytes());
        settings.put("linger.ms", shape.batching().lingerMs());
        settings.put("compression.type", shape.batching().codec());
        settings.put("buffer.memory", BUFFER_BYTES);
        if (isTransactional()) {
            settings.put("transactional.id", pipeline.name() + "-" + index);
        }
        return settings;
    }

    private boolean isTransactional() {
        return shape.perTransaction() > 0;
    }

    /** Sleeps until the next record is due, and returns whether there is one. */
    private boolean awaitTurn() throws InterruptedException {
        return sent < maxRecords && run.sleepUntil(start + (double) sent * shape.clients() / shape.perSecond());
    }

    private void transact(Producer<byte[], byte[]> producer) throws InterruptedException {
        producer.beginTransaction();
        for (int i = 0; i < shape.perTransaction() && awaitTurn(); i++) {
            sendNext(producer);
        }
        producer.flush();
        if (random.nextInt(ABORT_EVERY) == 0) {
            producer.abortTransaction();
        } else {
            producer.commitTransaction();
            uncommitted.forEach(this::enter);
        }
        uncommitted.clear();
    }

    private void sendNext(Producer<byte[], byte[]> producer) {
        for (int i = 0; i < Math.min(INDEX_RECORDS, shape.indexPartitions()); i++) {
            int partition = (int) ((sent * INDEX_RECORDS + i) % shape.indexPartitions());
            byte[] value = LogLines.value(random, INDEX_RECORD_BYTES);
            send(producer, new ProducerRecord<>(pipeline.indexTopic(), partition, null, value), Ledger.NOT_COMPACTED);
        }
        int key = (int) (shape.keys() * Math.pow(random.nextDouble(), shape.skew()));
        byte[] keyBytes = shape.keys() == 0
                ? null
                : ByteBuffer.allocate(Integer.BYTES).putInt(key).array();
        send(
                producer,
                new ProducerRecord<>(pipeline.name(), keyBytes, LogLines.value(random, shape.recordBytes())),
                pipeline.isCompacted() ? key : Ledger.NOT_COMPACTED);
        sent++;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback gets the result
    private void send(Producer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> record, int key) {
        int checksum = Ledger.checksum(record.value());
        producer.send(record, (stored, error) -> {
            if (error != null) {
                run.error(pipeline.name(), error);
                return;
            }
            Acknowledged acknowledged = new Acknowledged(
                    new TopicPartition(stored.topic(), stored.partition()),
                    new Ledger.Entry(stored.offset(), checksum, key));
            if (isTransactional()) {
                uncommitted.add(acknowledged);
            } else {
                enter(acknowledged);
            }
        });
    }

    private void enter(Acknowledged acknowledged) {
        run.ledger().add(acknowledged.partition(), acknowledged.entry());
        run.count(pipeline.name(), "wrote", 1);
    }
}
