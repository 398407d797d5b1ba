package io.flotilla.broker.lag;

import io.flotilla.broker.model.PartitionId;

/**
 * Where a group stands in a partition. Groups at the same position share one measurement.
 *
 * @param offset the next one that it reads; -1 if it has no commit
 * @param sinceMs without a commit, since when the group has read the partition, in milliseconds since the epoch; otherwise -1
 * @param shareGroup whose records the leader also counts by state; empty for other types of group
 */
record Position(PartitionId partition, long offset, long sinceMs, String shareGroup) {
    Position(PartitionId partition, long offset) {
        this(partition, offset, -1, "");
    }

    static Position uncommitted(PartitionId partition, long sinceMs) {
        return new Position(partition, -1, sinceMs, "");
    }

    /** A record's own hash collides for neighbouring partitions and offsets. */
    @Override
    public int hashCode() {
        return Long.hashCode((offset + sinceMs) * 0x9E3779B97F4A7C15L) + partition.hashCode() + shareGroup.hashCode();
    }

    boolean isCommitted() {
        return offset >= 0;
    }
}
