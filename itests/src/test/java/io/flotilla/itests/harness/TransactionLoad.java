package io.flotilla.itests.harness;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Up to four transactions a second, each with a record for every partition of a topic. It aborts every third. */
public final class TransactionLoad implements AutoCloseable {
    private static final int PATIENCE_MS = 180_000;

    private final List<String> committed = new ArrayList<>();
    private final CompletableFuture<Void> ended;
    private volatile boolean stopped;

    public TransactionLoad(Clients clients, String topic, int partitions) {
        Map<String, Object> settings = Map.of(
                "transactional.id", topic,
                "compression.type", "lz4",
                "max.block.ms", PATIENCE_MS,
                "transaction.timeout.ms", PATIENCE_MS);
        ended = CompletableFuture.runAsync(
                () -> {
                    try (KafkaProducer<String, String> producer = clients.producer(settings)) {
                        producer.initTransactions();
                        for (int number = 0; !stopped; number++) {
                            transact(producer, topic, partitions, number);
                            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(250));
                        }
                    }
                },
                task -> new Thread(task, "transactions on " + topic).start());
    }

    private void transact(KafkaProducer<String, String> producer, String topic, int partitions, int number) {
        String[] values = Clients.numbered(number + "/", partitions);
        producer.beginTransaction();
        for (int partition = 0; partition < partitions; partition++) {
            var _ = producer.send(new ProducerRecord<>(topic, partition, null, values[partition]));
        }
        producer.flush();
        if (number % 3 == 1) {
            producer.abortTransaction();
        } else {
            producer.commitTransaction();
            committed.addAll(List.of(values));
        }
    }

    /** The values of the committed records; once closed. */
    public List<String> committed() {
        return committed;
    }

    /** Ends the load after its current transaction, and throws what made it fail. */
    @Override
    public void close() {
        stopped = true;
        ended.join();
    }
}
