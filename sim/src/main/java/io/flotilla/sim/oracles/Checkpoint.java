package io.flotilla.sim.oracles;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.sim.oracles.PartitionTruth.Moment;
import io.flotilla.sim.oracles.PromiseOracle.Promised;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** What the {@link Oracle} knew when a broker's volume was copied. Immutable. */
@NullMarked
public final class Checkpoint {
    final int broker;

    /** Orders checkpoints. */
    final long event;

    private final Map<PartitionId, Moment> moments;
    private final Map<PartitionId, Promised> promises;

    Checkpoint(int broker, long event, Map<PartitionId, Moment> moments, Map<PartitionId, Promised> promises) {
        this.broker = broker;
        this.event = event;
        this.moments = moments;
        this.promises = promises;
    }

    Moment moment(PartitionId partition) {
        return moments.getOrDefault(partition, Moment.beforeCreation());
    }

    Promised promised(PartitionId partition) {
        return promises.getOrDefault(partition, Promised.NOTHING);
    }

    /** Returns the last index that was committed, and that the broker had acknowledged. */
    long committedOnVolume(PartitionId partition) {
        Moment moment = moment(partition);
        PromiseOracle.Entry entry = promised(partition).entry();
        long index = Math.min(entry.index(), moment.lastIndex());
        // One leader wrote all entries of a term, so the volume has those before its acknowledged one.
        return index > 0 && moment.history().termAt(index) == entry.term() ? index : 0;
    }
}
