package io.flotilla.sim.pipeline;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.GroupStart;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.DeleteRecordsResponse;

/** Deletes the records below the group's committed offset again and again, as Kafka Streams does in a repartition topic. On its client's loop. */
final class Purger {
    private static final int TIMEOUT_MS = 10_000;

    private final SimClient client;
    private final Directory directory;
    private final Partition partition;
    private final GroupStart committed;
    private final int pauseMs;

    Purger(SimClient client, int brokers, Partition partition, int pauseMs) {
        this.client = client;
        this.directory = new Directory(client, brokers);
        this.partition = partition;
        this.committed = new GroupStart(client, directory, Pipeline.GROUP, partition, GroupStart.Reset.EARLIEST);
        this.pauseMs = pauseMs;
    }

    /** Purges after a pause, and so on. */
    void start() {
        client.after(pauseMs, () -> committed.find(this::purge));
    }

    private void purge(long offset) {
        if (!directory.knows(partition)) {
            start();
            return;
        }
        var request = PlainRequests.deleteRecords(partition, offset, TIMEOUT_MS);
        client.call(directory.leader(partition), request, DeleteRecordsResponse.class, TIMEOUT_MS, response -> {
            if (response == null || response.topics().get(0).partitions().get(0).errorCode() != 0) {
                directory.forget(partition);
            }
            start();
        });
    }
}
