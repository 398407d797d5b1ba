package io.flotilla.broker.replica;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** What retention needs to know of the groups that read a partition. Called on the replica's loop. */
@NullMarked
public interface PartitionReaders {
    /**
     * Where the groups stand.
     *
     * @param byGroup lacks the groups that have no position, or whose coordinator did not answer
     * @param withheldFrom the lowest position of the share groups with a delay or a backoff; {@link Long#MAX_VALUE} if there is none
     * @param withheldMs for how long those groups withhold a record at most
     */
    record Positions(Map<String, Long> byGroup, long withheldFrom, long withheldMs) {}

    /**
     * Finds the first unfinished offset of the topic's holders, and of the active groups below {@code dueOffset}. Completes within seconds on
     * the replica's loop, and never fails.
     */
    CompletableFuture<Positions> positions(ReplicaView replica, long dueOffset);

    /** Retention has deleted the offsets from {@code from} to before {@code to}, which a group had not finished. */
    void expiredUnread(ReplicaView replica, String group, long from, long to);
}
