package io.flotilla.broker.balance.plan;

import io.flotilla.broker.config.properties.LeaderPreference;
import io.flotilla.broker.model.PartitionId;
import java.util.List;

/**
 * A partition, as the planner sees it.
 *
 * @param replicas its target assignment, the preferred leader first
 * @param leader -1 if it has none
 * @param moving whether a reassignment is in progress
 * @param pinned whether a user chose its replicas
 * @param bytes size of one replica
 * @param bytesPerSecond what producers append, averaged over minutes
 * @param preference the same for all partitions of a topic
 * @param internal whether a coordinator must load it after each change of leader
 */
public record PartitionLoad(
        PartitionId id,
        List<Integer> replicas,
        int leader,
        List<Integer> inSync,
        boolean moving,
        boolean pinned,
        long bytes,
        long bytesPerSecond,
        LeaderPreference preference,
        boolean internal) {
    public boolean hasLeader() {
        return leader >= 0;
    }

    /** Whether the planner may move its replica on this broker although it does not have to: all others are in sync. */
    boolean mayLeave(int broker) {
        return !pinned
                && !moving
                && hasLeader()
                && replicas.stream().allMatch(replica -> replica == broker || inSync.contains(replica));
    }

    /** Whether the planner may change any of its replicas, or their order. */
    boolean isSettled() {
        return !pinned && !moving && hasLeader() && inSync.containsAll(replicas);
    }
}
