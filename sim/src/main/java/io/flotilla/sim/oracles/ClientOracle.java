package io.flotilla.sim.oracles;

import io.flotilla.check.Partition;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.record.RecordBatch;
import org.jspecify.annotations.NullMarked;

/** Checks what clients see, as they see it. The defaults suit an oracle that knows nothing of the brokers' state. */
@NullMarked
public interface ClientOracle {
    void given(long producerId);

    default void fetched(Partition partition, RecordBatch batch) {}

    default void acknowledged(Partition partition, long offset) {}

    /** Returns an offset below which all records are committed. */
    default long highWatermark(Partition partition) {
        return 0;
    }

    default boolean startedFromSnapshot(Partition partition) {
        return false;
    }

    /** Whether a client has run through a recovery. The brokers may then refuse its sequence numbers. */
    default boolean hasOutlivedItsState(SimClient client) {
        return false;
    }

    /** Whether an operator has asked a standby of this cluster to fail over. The standby may then close this cluster's topics. */
    default boolean mayBeClosed() {
        return false;
    }
}
