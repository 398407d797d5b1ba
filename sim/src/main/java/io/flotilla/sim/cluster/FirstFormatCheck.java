package io.flotilla.sim.cluster;

import io.flotilla.broker.coordinator.Replay;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.model.ReadResult;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.record.Record;
import org.jspecify.annotations.NullMarked;

/** Checks that the metadata logs of a cluster that holds its levels are whole and have only records of format version 1. */
@NullMarked
public final class FirstFormatCheck {
    /** The highest version of record types 1 to 10 that format version 1 has. */
    private static final int[] VERSIONS = {0, 1, 0, 0, 0, 0, 0, 0, 0, 0};

    private static final int MAX_BYTES = 1 << 20;

    private final SimWorld world;
    private final SimCluster cluster;

    public FirstFormatCheck(SimWorld world, SimCluster cluster) {
        this.world = world;
        this.cluster = cluster;
    }

    /** Checks what is committed now on each ready broker. Skips a log that a fault has closed or made unreadable. */
    public void run() {
        for (SimBroker broker : cluster.running()) {
            Replica metadata = broker.isReady() ? broker.broker().replicas().metadata() : null;
            if (metadata != null) {
                long committed = metadata.log().committedIndex();
                if (metadata.log().logStartOffset() > 0) {
                    world.fail("broker " + broker.id() + " has trimmed its metadata log while levels are held", null);
                }
                metadata.loop().execute(() -> read(metadata, committed));
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failed read is skipped.
    private void read(Replica metadata, long lastIndex) {
        metadata.log().readEntries(1, lastIndex, MAX_BYTES).thenAccept(result -> {
            if (result instanceof ReadResult.Batches batches) {
                new Replay(this::check).take(batches.bytes());
                batches.bytes().release();
            }
        });
    }

    private void check(Record record) {
        int type = record.key().getShort(record.key().readerIndex());
        int version = record.value().getShort(record.value().readerIndex());
        if (type > VERSIONS.length || version > VERSIONS[type - 1]) {
            world.fail(
                    "the metadata log has record type " + type + " version " + version + " while levels are held",
                    null);
        }
    }
}
