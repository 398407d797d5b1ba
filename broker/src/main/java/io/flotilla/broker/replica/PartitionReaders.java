package io.flotilla.broker.replica;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** What retention needs to know of the groups that read a partition. Called on the replica's loop. */
@NullMarked
public interface PartitionReaders {
    /**
     * Finds the first unfinished offset of the topic's holders, and of the active groups below {@code dueOffset}. Completes within seconds on
     * the replica's loop, and never fails.
     *
     * @return by group id; lacks the groups that have no position, or whose coordinator did not answer
     */
    CompletableFuture<Map<String, Long>> positions(ReplicaView replica, long dueOffset);

    /** Retention has deleted the offsets from {@code from} to before {@code to}, which a group had not finished. */
    void expiredUnread(ReplicaView replica, String group, long from, long to);
}
