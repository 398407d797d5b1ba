package io.flotilla.broker.lifecycle;

import io.flotilla.broker.fitness.Fitness;
import io.flotilla.broker.fitness.Reason;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.dir.LogDirectory;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Finds out whether a lack of free space makes this broker unready. A replica on a full disk takes no records, even while it is in
 * sync, so its partition needs the other replicas. But if every live broker has a full disk, all stay ready: a load balancer must
 * still pass the requests that free space. Thread-safe.
 */
@NullMarked
public final class SpaceShortage {
    private final int nodeId;
    private final Replicas replicas;
    private final MetadataCache metadata;
    private final Fitness fitness;

    public SpaceShortage(int nodeId, Replicas replicas, MetadataCache metadata, Fitness fitness) {
        this.nodeId = nodeId;
        this.replicas = replicas;
        this.metadata = metadata;
        this.fitness = fitness;
    }

    /** Whether these full directories of this broker make it unready. */
    public boolean makesUnready(List<LogDirectory> full) {
        return replicas.all().stream()
                        .anyMatch(replica -> full.contains(replica.directory()) && standsInForOthers(replica))
                && fitness.linkedPeers().stream().anyMatch(this::hasSpace);
    }

    /** The metadata is no topic, and may use the reserve. */
    private boolean standsInForOthers(Replica replica) {
        TopicInfo topic = metadata.image().topic(replica.id().topicId());
        if (topic == null || !topic.hasPartition(replica.id().partition())) {
            return false;
        }
        List<Integer> voters = topic.assignments().get(replica.id().partition()).origin();
        return voters.size() > 1 && voters.contains(nodeId);
    }

    private boolean hasSpace(int peer) {
        return !fitness.verdictOf(peer).filter(problem -> !problem.recovering()).has(Reason.DISK_FULL);
    }
}
