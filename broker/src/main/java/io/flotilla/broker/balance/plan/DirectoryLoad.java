package io.flotilla.broker.balance.plan;

import io.flotilla.broker.model.PartitionId;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * A working log directory, as the planner sees it.
 *
 * @param totalBytes size of its disk, above 0
 * @param usedBytes what the disk holds now, plus {@code log.dir.min.free.bytes}
 * @param arrivingBytes what the moves in progress will still write to it
 * @param leavingBytes what they will free when they end
 * @param replicas those that it holds, and that no move takes away
 * @param takesReplicas whether moves may bring it replicas
 */
@NullMarked
public record DirectoryLoad(
        String path,
        long totalBytes,
        long usedBytes,
        long arrivingBytes,
        long leavingBytes,
        Set<PartitionId> replicas,
        boolean takesReplicas) {
    /** Whether it is short of space once the moves in progress have ended. */
    boolean isFull() {
        return usedBytes - totalBytes > leavingBytes - arrivingBytes;
    }
}
