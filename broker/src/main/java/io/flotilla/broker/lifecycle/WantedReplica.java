package io.flotilla.broker.lifecycle;

import io.flotilla.broker.membership.Assignments;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.log.model.Remains;
import io.flotilla.raft.quorum.NodeSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A replica that metadata wants on this broker, while it is opened.
 *
 * @param isWanted false once nobody waits for it any more
 * @param topics as metadata has them
 * @param obstacles where it is noted what keeps it from being opened
 */
record WantedReplica(
        int nodeId,
        PartitionId id,
        AtomicBoolean isWanted,
        WantedTopics topics,
        Assignments assignments,
        Obstacles obstacles)
        implements OpeningOwner {
    @Override
    public boolean wants() {
        return isWanted.get();
    }

    @Override
    public List<Integer> replicas() {
        Assignment assignment = topics.assignment(id);
        return assignment == null ? List.of() : assignment.replicas();
    }

    @Override
    public CompletableFuture<Void> noteGoingOn() {
        Assignment assignment = topics.assignment(id);
        return assignment != null && assignment.isOnlyOn(nodeId)
                ? assignments.reached(id, assignment.offset(), NodeSet.of(nodeId))
                : CompletableFuture.completedFuture(null);
    }

    @Override
    public void damaged(String what, Remains remains) {
        obstacles.put(id, what, remains);
    }
}
