package io.flotilla.sim.ledger;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.transactions.TransactionJob;
import io.flotilla.sim.workloads.transactions.TransactionalBatches.Write;
import io.flotilla.sim.workloads.transactions.TransactionalProducer;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Status;
import io.flotilla.sim.world.SimClient;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Writes a debit to each partition, and a little later a credit, so that other producers' batches come between them. */
record Transfers(SimClient client, RandomGenerator random, Growth growth) implements TransactionJob {
    private static final int MAX_PAUSE_MS = 200;

    @Override
    public boolean hasWork(boolean concluded) {
        return !concluded;
    }

    @Override
    public void write(
            TransactionalProducer producer, boolean concluding, long deliveryTimeoutMs, Consumer<Status> done) {
        List<Partition> partitions = growth.entries();
        producer.send(entries(producer, partitions, "/debit"), deliveryTimeoutMs, status -> {
            if (status == Status.OK) {
                client.after(
                        random.nextInt(MAX_PAUSE_MS),
                        () -> producer.send(entries(producer, partitions, "/credit"), deliveryTimeoutMs, done));
            } else {
                done.accept(status);
            }
        });
    }

    private static List<Write> entries(TransactionalProducer producer, List<Partition> partitions, String side) {
        return partitions.stream()
                .map(partition ->
                        new Write(partition, List.of(producer.transaction() + "/" + partition + side), List.of()))
                .toList();
    }

    @Override
    public boolean avoidsExposure() {
        return true;
    }
}
