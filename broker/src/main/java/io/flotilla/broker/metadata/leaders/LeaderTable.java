package io.flotilla.broker.metadata.leaders;

import io.flotilla.broker.model.PartitionId;

/** Who leads each partition, as announced by the leaders themselves. Thread-safe. */
public interface LeaderTable {
    /** The newest known leader, or null when none is known or it has resigned. */
    Leader leader(PartitionId partition);

    /** A leader and the term (leader epoch) it leads in. */
    record Leader(int brokerId, int term) {}
}
