package io.flotilla.sim.workloads.transactions;

import io.flotilla.check.Event;
import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.sim.workloads.transactions.TransactionalBatches.Write;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Writes a few batches per transaction, to random partitions and sometimes two to the same. The last transaction writes to all. */
@NullMarked
final class RandomWrites implements TransactionJob {
    private static final int MAX_BATCHES = 3;
    private static final int MAX_RECORDS = 3;

    private final List<Partition> partitions;
    private final RandomGenerator random;

    RandomWrites(List<Partition> partitions, RandomGenerator random) {
        this.partitions = partitions;
        this.random = random;
    }

    @Override
    public boolean hasWork(boolean concluded) {
        return !concluded;
    }

    @Override
    public void write(
            TransactionalProducer producer, boolean concluding, long deliveryTimeoutMs, Consumer<Status> done) {
        int count = concluding ? partitions.size() : 1 + random.nextInt(MAX_BATCHES);
        List<Write> writes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Partition partition = partitions.get(concluding ? i : random.nextInt(partitions.size()));
            String batch = producer.transaction() + "/" + i + "/";
            List<String> keys = IntStream.rangeClosed(0, random.nextInt(MAX_RECORDS))
                    .mapToObj(record -> batch + record)
                    .toList();
            writes.add(new Write(partition, keys, keyed(partition, keys, producer.isExposed())));
        }
        producer.send(writes, deliveryTimeoutMs, done);
    }

    /** An exposed transaction can commit a record whose offset no client learns, so it must not replace another record. */
    private List<Event.Keyed> keyed(Partition partition, List<String> keys, boolean exposed) {
        if (!KeyedRecords.isKeyed(partition.topic())) {
            return List.of();
        }
        return exposed ? KeyedRecords.unique(partition, keys) : KeyedRecords.draw(partition, keys, random);
    }
}
