package io.flotilla.sim.workloads;

import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.ClientOracle;
import io.flotilla.sim.world.SimClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Reads a whole partition with {@code read_committed}, as Kafka Streams restores a store. One scan at a time, on the client's loop. */
@NullMarked
public final class PartitionScan {
    private static final byte READ_UNCOMMITTED = 0;
    private static final long POLL_MS = 20;

    private final SimClient client;
    private final Partition partition;
    private final OffsetQuery offsets;
    private final PartitionReader reader;

    public PartitionScan(
            SimClient client, History history, Directory directory, ClientOracle oracle, Partition partition) {
        this.client = client;
        this.partition = partition;
        this.offsets = new OffsetQuery(client, directory, READ_UNCOMMITTED);
        this.reader = new PartitionReader(
                client, history, directory, partition, oracle, PartitionReader.Reads.COMMITTED_ANYWHERE);
    }

    /** Reads at least to the present high watermark, so it waits for the transactions that are open now. */
    public void read(Consumer<List<Event.Read>> done) {
        offsets.askForEnds(partition, (start, end) -> {
            if (start < 0 || end < 0) {
                client.after(POLL_MS, () -> read(done));
                return;
            }
            List<Event.Read> records = new ArrayList<>();
            reader.deliverTo(records::addAll);
            reader.start(start);
            awaitEnd(end, () -> done.accept(records));
        });
    }

    private void awaitEnd(long end, Runnable done) {
        if (reader.position() < end) {
            client.after(POLL_MS, () -> awaitEnd(end, done));
        } else {
            reader.stop();
            done.run();
        }
    }
}
