package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.ClusterView;
import io.flotilla.broker.metadata.Leaders;
import io.flotilla.broker.metadata.Leaders.Leadership;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Role;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells a starting broker which of its replicas are not in sync yet. Until none is left, stopping another broker could take a partition
 * down. A replica that cannot get in sync because other brokers are down is waited for only as long as an election may take.
 * Thread-safe.
 */
@NullMarked
public final class CatchUp {
    /** Enough to connect to the other replicas and elect a leader, if a majority of them runs. */
    private static final long MAX_BLOCKED_NANOS = 5_000_000_000L;

    private final int nodeId;
    private final Replicas replicas;
    private final Leaders leaders;
    private final ClusterView cluster;
    private final Clock clock;
    private final Set<PartitionId> caughtUp = ConcurrentHashMap.newKeySet();
    private final Map<PartitionId, Long> blockedSinceNanos = new ConcurrentHashMap<>();

    public CatchUp(int nodeId, Replicas replicas, Leaders leaders, ClusterView cluster, Clock clock) {
        this.nodeId = nodeId;
        this.replicas = replicas;
        this.leaders = leaders;
        this.cluster = cluster;
        this.clock = clock;
    }

    /** Completes, on any loop, with the sorted names of the open replicas that have not been in sync since the start. */
    public CompletableFuture<List<String>> behind() {
        Map<EventLoop, List<Replica>> byLoop = new LinkedHashMap<>();
        for (Replica replica : replicas.all()) {
            if (!caughtUp.contains(replica.id())) {
                byLoop.computeIfAbsent(replica.loop(), loop -> new ArrayList<>())
                        .add(replica);
            }
        }
        CompletableFuture<Stream<String>> names = CompletableFuture.completedFuture(Stream.empty());
        for (Map.Entry<EventLoop, List<Replica>> ofLoop : byLoop.entrySet()) {
            CompletableFuture<List<String>> more = CompletableFuture.supplyAsync(
                    () -> ofLoop.getValue().stream()
                            .filter(this::isBehind)
                            .map(Replica::name)
                            .toList(),
                    ofLoop.getKey());
            names = names.thenCombine(more, (known, found) -> Stream.concat(known, found.stream()));
        }
        return names.thenApply(all -> all.sorted().toList());
    }

    /** On the replica's loop. */
    private boolean isBehind(Replica replica) {
        PartitionId id = replica.id();
        Assignment assignment = assignment(id);
        // No majority depends on an observer of the metadata, or on a replica that a reassignment still adds.
        if (!replica.isServing() || assignment == null || !assignment.origin().contains(nodeId)) {
            return false;
        }
        RaftCore core = replica.group().core();
        if (isInSync(id, core)) {
            caughtUp.add(id);
            return false;
        }
        boolean hasLeader = core.leaderId() != RaftCore.NO_NODE || hasReportingLeader(id);
        if (hasLeader && !cannotGetVote(core, assignment)) {
            blockedSinceNanos.remove(id);
            return true;
        }
        long now = clock.nanoTime();
        return now - blockedSinceNanos.computeIfAbsent(id, partition -> now) < MAX_BLOCKED_NANOS;
    }

    /** Where the partition's replicas are; null if its topic was deleted. */
    private @Nullable Assignment assignment(PartitionId id) {
        MetadataImage image = cluster.image();
        if (id.equals(PartitionId.METADATA)) {
            return Assignment.original(List.copyOf(image.metadataVoters()), 0);
        }
        TopicInfo topic = image.topic(id.topicId());
        return topic == null ? null : topic.assignments().get(id.partition());
    }

    /** A replica that lost its vote gets it back together with all other new voters, and never if a reassignment removes it. */
    private boolean cannotGetVote(RaftCore core, Assignment assignment) {
        List<Integer> target = assignment.target();
        return !core.isFullMember()
                && (!target.contains(nodeId)
                        || (core.hasReachedLeaderCommit() && !target.stream().allMatch(cluster::isAlive)));
    }

    private boolean isInSync(PartitionId id, RaftCore core) {
        if (core.role() == Role.LEADER) {
            return true;
        }
        Leadership known = leaders.leadership(id);
        if (!core.isFullMember()
                || core.isIncomplete()
                || known == null
                || known.leader().term() != core.term()) {
            return false;
        }
        // In format version 1 leaders report no in-sync replicas.
        return known.inSync() == null
                ? core.hasReachedLeaderCommit()
                : core.leaderId() != RaftCore.NO_NODE && known.inSync().contains(nodeId);
    }

    private boolean hasReportingLeader(PartitionId id) {
        Leadership known = leaders.leadership(id);
        return known != null
                && known.inSync() != null
                && !known.isOver()
                && cluster.isAlive(known.leader().brokerId());
    }
}
