package io.flotilla.sim.oracles;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.model.ReadResult;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Records;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Checks what a forced recovery promises: only its history has leaders, and what they acknowledge stays. */
@NullMarked
public final class RecoveryOracle {
    private static final int MAX_BYTES = 1 << 20;

    /** The first entry of a recovery's history. */
    private record Fork(long index, int term) {}

    private final SimWorld world;
    private final Map<PartitionId, Fork> forks = new LinkedHashMap<>();

    /** By offset, the size of each acknowledged value. No two values have the same size. */
    private final Map<Long, Integer> acknowledged = new TreeMap<>();

    public RecoveryOracle(SimWorld world) {
        this.world = world;
    }

    /** A recovery continued a partition with an entry of this index and term. */
    public void recovered(PartitionId partition, long index, int term) {
        forks.put(partition, new Fork(index, term));
    }

    /** Checks the leaders on a broker that can know of the recoveries. */
    public void check(SimBroker broker) {
        forks.forEach((partition, fork) -> {
            Replica replica = broker.isRunning() ? broker.broker().replicas().get(partition) : null;
            if (replica != null && replica.isLeading() && !contains(replica.log(), fork)) {
                world.fail(
                        replica.name() + " on " + broker.name() + " leads the history that a recovery gave up", null);
            }
        });
    }

    private static boolean contains(PartitionLog log, Fork fork) {
        long base = log.firstIndex() - 1;
        return fork.index() < base
                ? log.termAt(base) >= fork.term()
                : fork.index() <= log.lastIndex() && log.termAt(fork.index()) == fork.term();
    }

    /** A leader acknowledged a record that must stay: one after the recovery, or one that a restore keeps. */
    public void acknowledged(long offset, int valueBytes) {
        if (acknowledged.put(offset, valueBytes) != null) {
            world.fail("offset " + offset + " was acknowledged twice", null);
        }
    }

    public int acknowledgements() {
        return acknowledged.size();
    }

    /** Whether a replica's high watermark has passed every acknowledged offset. */
    public boolean hasCaughtUp(Replica replica) {
        return acknowledged.keySet().stream().allMatch(offset -> offset < replica.highWatermark());
    }

    /** Reads every acknowledged record from a replica that has caught up. Lets time pass. */
    public void checkRecords(Replica replica) {
        acknowledged.forEach((offset, valueBytes) -> {
            var read = replica.log().fetch(offset, replica.highWatermark(), MAX_BYTES, true);
            world.runUntil(read::isDone, 10, () -> "a read does not end");
            if (!(read.join() instanceof ReadResult.Batches batches) || firstValueBytes(batches) != valueBytes) {
                throw new SimulationFailure(
                        "offset " + offset + " was acknowledged, and the recovery does not explain its loss", null);
            }
        });
    }

    private static int firstValueBytes(ReadResult.Batches batches) {
        try {
            BatchCursor cursor = new BatchCursor().wrap(batches.bytes());
            return cursor.next() == BatchCursor.Step.BATCH
                    ? Records.list(cursor.batch(), MAX_BYTES).get(0).value().readableBytes()
                    : -1;
        } finally {
            batches.bytes().release();
        }
    }
}
