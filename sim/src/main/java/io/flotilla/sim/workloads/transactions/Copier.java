package io.flotilla.sim.workloads.transactions;

import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.ClientOracle;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.GroupStart;
import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.sim.workloads.PartitionReader;
import io.flotilla.sim.workloads.transactions.TransactionalBatches.Write;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Status;
import io.flotilla.sim.world.SimClient;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A consume-transform-produce loop. It reads one partition with {@code read_committed}, writes records for each one to another
 * partition, and commits its offset in the same transaction. After a start or an abort it goes on from its group's stable offset.
 */
@NullMarked
public final class Copier implements TransactionJob {
    public static final String GROUP = "copier";
    private static final int MAX_RECORDS = 20;

    private final History history;
    private final ClientOracle oracle;
    private final Partition input;
    private final Partition output;
    private final int fanOut;
    private final GroupStart start;
    private final PartitionReader reader;

    /** Read, and in no transaction yet. */
    private final Deque<Event.Read> buffered = new ArrayDeque<>();

    /** @param fanOut how many records it writes for each that it reads */
    public Copier(
            SimClient client,
            History history,
            Directory directory,
            ClientOracle oracle,
            Partition input,
            Partition output,
            int fanOut,
            GroupStart.Reset reset) {

        this.history = history;
        this.oracle = oracle;
        this.input = input;
        this.output = output;
        this.fanOut = fanOut;
        this.start = new GroupStart(client, directory, GROUP, input, reset);
        this.reader = new PartitionReader(
                client, history, directory, input, oracle, PartitionReader.Reads.COMMITTED_ANYWHERE);
        reader.deliverTo(buffered::addAll);
    }

    /** Returns the key of the record from which a copier made the one with this key. */
    public static String inputOf(String key) {
        return key.substring(key.lastIndexOf('<') + 1);
    }

    @Override
    public void recover(Runnable ready) {
        reader.stop();
        buffered.clear();
        start.find(offset -> {
            reader.start(offset);
            ready.run();
        });
    }

    @Override
    public boolean hasWork(boolean concluded) {
        return !buffered.isEmpty();
    }

    @Override
    public void write(
            TransactionalProducer producer, boolean concluding, long deliveryTimeoutMs, Consumer<Status> done) {
        List<String> keys = new ArrayList<>();
        long next = 0;
        while (!buffered.isEmpty() && keys.size() < MAX_RECORDS) {
            Event.Read read = buffered.remove();
            history.add(new Event.Transformed(producer.transaction(), input, read.key(), read.offset()));
            for (int i = 1; i <= fanOut; i++) {
                keys.add(producer.transaction() + "<".repeat(i) + read.key());
            }
            next = read.offset() + 1;
        }
        long offset = next;
        producer.send(
                List.of(new Write(output, keys, KeyedRecords.unique(output, keys))), deliveryTimeoutMs, status -> {
                    if (status == Status.OK) {
                        producer.sendOffset(GROUP, input, offset, done);
                    } else {
                        done.accept(status);
                    }
                });
    }

    @Override
    public boolean avoidsExposure() {
        return true;
    }

    @Override
    public @Nullable String unfinished() {
        return reader.isRunning() && reader.position() >= oracle.highWatermark(input)
                ? null
                : "has read " + input + " up to " + reader.position() + ": " + reader.trouble() + "; "
                        + start.trouble();
    }

    @Override
    public void close() {
        reader.stop();
    }
}
