package io.flotilla.sim.workloads;

import io.flotilla.check.Partition;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.OffsetFetchResponse;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/** Finds where a group's consumer starts in a partition: at the stable committed offset, or else by its reset policy. On the client's loop. */
@NullMarked
public final class GroupStart {
    private static final long LATEST = -1;
    private static final byte READ_COMMITTED = 1;
    private static final long RETRY_MS = 100;

    /** A consumer finds an added partition much later than producers do. */
    private static final long METADATA_AGE_MS = 2_000;

    /** The values of {@code auto.offset.reset}. */
    public enum Reset {
        EARLIEST,
        LATEST
    }

    private final SimClient client;
    private final Directory directory;
    private final CoordinatorCalls coordinator;
    private final String group;
    private final Partition partition;
    private final Reset reset;

    public GroupStart(SimClient client, Directory directory, String group, Partition partition, Reset reset) {
        this.client = client;
        this.directory = directory;
        this.coordinator = new CoordinatorCalls(client, directory, CoordinatorCalls.GROUP, group);
        this.group = group;
        this.partition = partition;
        this.reset = reset;
    }

    /** Describes why the current call to the coordinator was last retried. */
    public String trouble() {
        return coordinator.trouble();
    }

    public void find(LongConsumer found) {
        if (reset == Reset.LATEST && !directory.knows(partition)) {
            client.after(directory.topicId(partition.topic()) == null ? RETRY_MS : METADATA_AGE_MS, () -> find(found));
            return;
        }
        coordinator.call(
                PlainRequests.fetchOffset(group, partition),
                PlainRequests.OFFSET_FETCH_VERSION,
                OffsetFetchResponse.class,
                PlainRequests::errorOf,
                answer -> {
                    if (answer.error() != ErrorCode.NONE) {
                        client.world().fail(client.name() + ": OffsetFetch fails with " + answer.error(), null);
                        return;
                    }
                    long committed = PlainRequests.committedOffset(answer.response());
                    if (committed >= 0 || reset == Reset.EARLIEST) {
                        found.accept(Math.max(0, committed));
                    } else {
                        findEnd(found);
                    }
                });
    }

    private void findEnd(LongConsumer found) {
        new OffsetQuery(client, directory, READ_COMMITTED).ask(partition, LATEST, end -> {
            if (end == null) {
                client.after(RETRY_MS, () -> findEnd(found));
            } else {
                found.accept(end.offset());
            }
        });
    }
}
