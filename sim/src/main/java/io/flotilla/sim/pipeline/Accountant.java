package io.flotilla.sim.pipeline;

import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.sim.oracles.ClientOracle;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.GroupStart;
import io.flotilla.sim.workloads.PartitionReader;
import io.flotilla.sim.workloads.PartitionScan;
import io.flotilla.sim.workloads.transactions.TransactionJob;
import io.flotilla.sim.workloads.transactions.TransactionalBatches.Write;
import io.flotilla.sim.workloads.transactions.TransactionalProducer;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Status;
import io.flotilla.sim.world.SimClient;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The second stage. It adds each posting to its account, and commits the changelog, the statements and its offset together. After a start
 * or an abort it rebuilds the balances from the changelog.
 */
final class Accountant implements TransactionJob {
    private static final int MAX_RECORDS = 20;

    private final ClientOracle oracle;
    private final GroupStart start;
    private final PartitionScan changelog;
    private final PartitionReader reader;

    /** Read, and in no transaction yet. */
    private final Deque<Event.Read> buffered = new ArrayDeque<>();

    private Map<String, Long> balances = new TreeMap<>();

    Accountant(SimClient client, History history, Directory directory, ClientOracle oracle) {
        this.oracle = oracle;
        this.start = new GroupStart(client, directory, Pipeline.GROUP, Pipeline.REPARTITION, GroupStart.Reset.EARLIEST);
        this.changelog = new PartitionScan(client, history, directory, oracle, Pipeline.CHANGELOG);
        this.reader = new PartitionReader(
                client, history, directory, Pipeline.REPARTITION, oracle, PartitionReader.Reads.COMMITTED_ANYWHERE);
        reader.deliverTo(buffered::addAll);
    }

    /** Returns each account's last balance. */
    static Map<String, Long> balancesIn(List<Event.Read> changelog) {
        Map<String, Long> balances = new TreeMap<>();
        for (Event.Read change : changelog) {
            Statement statement = Statement.in(change.key());
            balances.put(statement.posting().account(), statement.balance());
        }
        return balances;
    }

    @Override
    public void recover(Runnable ready) {
        reader.stop();
        buffered.clear();
        start.find(offset -> changelog.read(changes -> {
            balances = balancesIn(changes);
            reader.start(offset);
            ready.run();
        }));
    }

    @Override
    public boolean hasWork(boolean concluded) {
        return !buffered.isEmpty();
    }

    @Override
    public void write(
            TransactionalProducer producer, boolean concluding, long deliveryTimeoutMs, Consumer<Status> done) {
        long offset = 0;
        List<String> keys = new ArrayList<>();
        List<Event.Keyed> changes = new ArrayList<>();
        while (!buffered.isEmpty() && keys.size() < MAX_RECORDS) {
            Event.Read read = buffered.remove();
            Posting posting = Posting.in(read.key());
            String key = new Statement(balances.merge(posting.account(), posting.amount(), Long::sum), posting).key();
            keys.add(key);
            changes.add(new Event.Keyed(Pipeline.CHANGELOG, key, posting.account(), false));
            offset = read.offset() + 1;
        }
        long next = offset;
        producer.send(
                List.of(new Write(Pipeline.CHANGELOG, keys, changes), new Write(Pipeline.STATEMENTS, keys, List.of())),
                deliveryTimeoutMs,
                status -> {
                    if (status == Status.OK) {
                        producer.sendOffset(Pipeline.GROUP, Pipeline.REPARTITION, next, done);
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
        return reader.isRunning() && reader.position() >= oracle.highWatermark(Pipeline.REPARTITION)
                ? null
                : "has read up to " + reader.position() + ": " + reader.trouble() + "; " + start.trouble();
    }
}
