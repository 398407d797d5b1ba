package io.flotilla.sim.ledger;

import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.ClientOracle;
import io.flotilla.sim.workloads.CoordinatorCalls;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.GroupStart;
import io.flotilla.sim.workloads.PartitionReader;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.OffsetCommitResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One partition's consumer in a group that handles entries far slower than they arrive, and so keeps a backlog until the simulation concludes. On its client's loop. */
final class LaggingGroup implements Workload {

    private static final int PAUSE_MS = 4_000;

    private final SimClient client;
    private final Partition input;
    private final GroupStart start;
    private final CoordinatorCalls coordinator;
    private final PartitionReader reader;
    private final Consumer<String> handled;
    private final Deque<Event.Read> backlog = new ArrayDeque<>();
    private boolean pausing;
    private boolean concluded;

    /** @param handled gets the key of each entry, before the group commits it */
    LaggingGroup(
            SimClient client,
            History history,
            int brokers,
            Partition input,
            ClientOracle oracle,
            Consumer<String> handled) {
        Directory directory = new Directory(client, brokers);
        this.client = client;
        this.input = input;
        this.start = new GroupStart(client, directory, Ledger.LAGGING_GROUP, input, GroupStart.Reset.LATEST);
        this.coordinator = new CoordinatorCalls(client, directory, CoordinatorCalls.GROUP, Ledger.LAGGING_GROUP);
        this.reader = new PartitionReader(
                client, history, directory, input, oracle, PartitionReader.Reads.COMMITTED_ANYWHERE);
        this.handled = handled;
        reader.deliverTo(records -> {
            backlog.addAll(records);
            work();
        });
    }

    @Override
    public void start() {
        client.after(0, () -> start.find(reader::start));
    }

    private void work() {
        while (concluded && !backlog.isEmpty()) {
            handled.accept(backlog.remove().key());
        }
        if (pausing || backlog.isEmpty()) {
            return;
        }
        pausing = true;
        Event.Read entry = backlog.remove();
        handled.accept(entry.key());
        coordinator.call(
                PlainRequests.commit(Ledger.LAGGING_GROUP, input, entry.offset() + 1),
                PlainRequests.COMMIT_VERSION,
                OffsetCommitResponse.class,
                response -> response.topics().get(0).partitions().get(0).errorCode(),
                answer -> client.after(PAUSE_MS, () -> {
                    pausing = false;
                    work();
                }));
    }

    @Override
    public void conclude() {
        concluded = true;
        work();
    }

    /** The audit finds what it has not read. */
    @Override
    public @Nullable String unfinished() {
        return null;
    }
}
