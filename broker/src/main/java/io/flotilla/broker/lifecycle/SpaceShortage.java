package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.fitness.Fitness;
import io.flotilla.broker.fitness.PeerDisks;
import io.flotilla.broker.fitness.Reason;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.wire.format.FormatGate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
    private final PeerDisks peerDisks;

    /** A full directory takes records again once it has an eighth more than the reserve. */
    private final long enoughBytes;

    /** @param minFreeBytes this broker's {@code log.dir.min.free.bytes}, which stands for that of peers without a verdict */
    public SpaceShortage(
            int nodeId,
            Replicas replicas,
            MetadataCache metadata,
            Fitness fitness,
            PeerDisks peerDisks,
            long minFreeBytes) {
        this.nodeId = nodeId;
        this.replicas = replicas;
        this.metadata = metadata;
        this.fitness = fitness;
        this.peerDisks = peerDisks;
        this.enoughBytes = minFreeBytes + minFreeBytes / 8;
    }

    /** Completes, on any thread, with whether these full directories of this broker make it unready. */
    public CompletableFuture<Boolean> makesUnready(List<LogDirectory> full) {
        if (full.isEmpty()
                || replicas.all().stream()
                        .noneMatch(replica -> full.contains(replica.directory()) && standsInForOthers(replica))) {
            return CompletableFuture.completedFuture(false);
        }
        return Futures.all(fitness.linkedPeers().stream().map(this::hasSpace).toList())
                .thenApply(answers -> answers.contains(true));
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

    private CompletableFuture<Boolean> hasSpace(int peer) {
        if (metadata.image().features().allows(FormatGate.BROKER_STATUS)) {
            return CompletableFuture.completedFuture(!fitness.verdictOf(peer)
                    .filter(problem -> !problem.recovering())
                    .has(Reason.DISK_FULL));
        }
        return peerDisks.describe(peer, List.of()).thenApply(disks -> disks.stream()
                .allMatch(disk -> disk.usableBytes() >= enoughBytes));
    }
}
