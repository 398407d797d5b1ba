package io.flotilla.sim.pipeline;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.transactions.TransactionJob;
import io.flotilla.sim.workloads.transactions.TransactionalBatches.Write;
import io.flotilla.sim.workloads.transactions.TransactionalProducer;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Status;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Writes one transfer per transaction: the debit to the first input, and the credit to another one. The list may grow. */
record Teller(RandomGenerator random, List<Partition> inputs) implements TransactionJob {
    /** So few that compaction soon removes each balance. */
    private static final int ACCOUNTS = 6;

    private static final int MAX_AMOUNT = 1_000;

    @Override
    public boolean hasWork(boolean concluded) {
        return !concluded;
    }

    @Override
    public void write(
            TransactionalProducer producer, boolean concluding, long deliveryTimeoutMs, Consumer<Status> done) {
        int amount = 1 + random.nextInt(MAX_AMOUNT);
        int credited = inputs.size() == 2 ? 1 : random.nextInt(1, inputs.size());
        producer.send(
                List.of(posting(producer, 0, -amount), posting(producer, credited, amount)), deliveryTimeoutMs, done);
    }

    private Write posting(TransactionalProducer producer, int partition, int amount) {
        Posting posting = new Posting(producer.transaction(), "account" + random.nextInt(ACCOUNTS), amount);
        return new Write(inputs.get(partition), List.of(posting.key()), List.of());
    }

    @Override
    public boolean avoidsExposure() {
        return true;
    }
}
