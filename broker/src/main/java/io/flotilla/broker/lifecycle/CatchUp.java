package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.metadata.leaders.LeaderTable.Leader;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.metadata.leaders.Leaders.Leadership;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.upkeep.Slices;
import io.flotilla.raft.core.QuorumView;
import io.flotilla.raft.core.Role;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds this broker's replicas that are not in sync. While there is one, stopping another broker could take a partition down.
 * A replica that cannot get in sync because other brokers are down does not count: those brokers are not ready themselves, and one
 * partition without a majority must not take every broker out of service. Thread-safe.
 */
@NullMarked
public final class CatchUp {
    /** Enough to connect to the other replicas and elect a leader, if a majority of them runs. */
    private static final long MAX_BLOCKED_NANOS = 5_000_000_000L;

    /** Longer than a failover or a leader's first report, so that neither makes a healthy broker unready. */
    private static final long MAX_OUT_OF_SYNC_NANOS = 10_000_000_000L;

    private final int nodeId;
    private final Replicas replicas;
    private final Leaders leaders;
    private final ClusterView cluster;
    private final Clock clock;
    private final Set<PartitionId> caughtUp = ConcurrentHashMap.newKeySet();
    private final Map<PartitionId, Long> blockedSinceNanos = new ConcurrentHashMap<>();
    /** Only replicas that were out of sync at the last check. */
    private final Map<PartitionId, Long> outOfSyncSinceNanos = new ConcurrentHashMap<>();

    /** What decides whether a replica is in sync. Images are equal only to themselves. */
    private record Inputs(MetadataImage image, List<BrokerInfo> alive, long announcements, long groupChanges) {}

    /** As they were before the last check of all replicas. */
    private volatile @Nullable Inputs checked;

    public CatchUp(int nodeId, Replicas replicas, Leaders leaders, ClusterView cluster, Clock clock) {
        this.nodeId = nodeId;
        this.replicas = replicas;
        this.leaders = leaders;
        this.cluster = cluster;
        this.clock = clock;
    }

    /** Completes, on any loop, with the sorted names of the open replicas that have not been in sync since the start. */
    public CompletableFuture<List<String>> behind() {
        return select(replicas.all().stream().filter(replica -> !caughtUp.contains(replica.id())), this::isBehind);
    }

    /** Makes {@link #behind} wait for each replica again, as after a start. */
    public void restart() {
        caughtUp.clear();
        blockedSinceNanos.clear();
        outOfSyncSinceNanos.clear();
        checked = null;
    }

    /** Completes, on any loop, with the sorted names of the replicas that every call for the last 10 s has found out of sync. */
    public CompletableFuture<List<String>> fallenBehind() {
        boolean isInMinority = isInMinority();
        outOfSyncSinceNanos.keySet().removeIf(id -> assignment(id) == null);
        return select(suspects(), replica -> {
            if (!isOutOfSync(replica, isInMinority)) {
                outOfSyncSinceNanos.remove(replica.id());
                return false;
            }
            long now = clock.nanoTime();
            return now - outOfSyncSinceNanos.computeIfAbsent(replica.id(), id -> now) >= MAX_OUT_OF_SYNC_NANOS;
        });
    }

    /** The replicas that may be out of sync: while nothing changes, only those that were. */
    private Stream<Replica> suspects() {
        MetadataImage image = cluster.image();
        Inputs now = new Inputs(image, cluster.aliveBrokers(image), leaders.announcements(), replicas.groupChanges());
        if (now.equals(checked)) {
            return outOfSyncSinceNanos.keySet().stream().map(replicas::get).filter(Objects::nonNull);
        }
        checked = now;
        return replicas.all().stream();
    }

    /**
     * Whether this broker reaches so few brokers that the others may be running without it. Of two equal halves, that is the one without
     * the metadata leader.
     */
    public boolean isInMinority() {
        MetadataImage image = cluster.image();
        int reached = cluster.aliveBrokers(image).size();
        int missing = cluster.allBrokers(image).size() - reached;
        return reached < missing || (reached == missing && !hasLiveLeader(PartitionId.METADATA));
    }

    /** Tests each replica on its own loop. */
    private static CompletableFuture<List<String>> select(Stream<Replica> candidates, Predicate<Replica> test) {
        return Slices.<Replica, String>collect(
                        candidates.toList(), Replica::loop, replica -> test.test(replica) ? replica.name() : null)
                .thenApply(names -> names.stream().sorted().toList());
    }

    /** On the replica's loop. */
    private boolean isBehind(Replica replica) {
        PartitionId id = replica.id();
        Assignment assignment = assignment(id);
        if (assignment == null || !countsForMajority(replica, assignment)) {
            return false;
        }
        QuorumView quorum = replica.quorum();
        boolean awaitsFirstCommit = replica.isElected() && !replica.isLeading();
        if ((isInSync(id, quorum) && !awaitsFirstCommit) || waitsForSpace(replica)) {
            caughtUp.add(id);
            return false;
        }
        boolean hasLeader = quorum.status().leaderId() != QuorumView.NO_NODE || hasReportingLeader(id);
        if (hasLeader && !awaitsFirstCommit && !cannotGetVote(quorum, assignment)) {
            blockedSinceNanos.remove(id);
            return true;
        }
        long now = clock.nanoTime();
        return now - blockedSinceNanos.computeIfAbsent(id, partition -> now) < MAX_BLOCKED_NANOS;
    }

    /** On the replica's loop. */
    private boolean isOutOfSync(Replica replica, boolean isInMinority) {
        PartitionId id = replica.id();
        Assignment assignment = assignment(id);
        if (assignment == null || !countsForMajority(replica, assignment)) {
            return isInMinority && id.equals(PartitionId.METADATA) && !hasLiveLeader(id);
        }
        if (!hasLiveLeader(id)) {
            return isInMinority || isCutOffFromLeader(id, assignment);
        }
        QuorumView quorum = replica.quorum();
        return !isInSync(id, quorum) && !cannotGetVote(quorum, assignment) && !waitsForSpace(replica);
    }

    /** Such a replica cannot catch up. {@link SpaceShortage} decides whether its broker is ready. */
    private static boolean waitsForSpace(Replica replica) {
        return replica.directory().isShortOfSpace() && replica.leaderId() != QuorumView.NO_NODE;
    }

    /** No majority depends on an observer of the metadata, or on a replica that a reassignment still adds. */
    private boolean countsForMajority(Replica replica, Assignment assignment) {
        return replica.isServing() && assignment.origin().contains(nodeId);
    }

    /** A majority that was in sync and is in reach elects a new leader, unless the others in it still hear from the old one. */
    private boolean isCutOffFromLeader(PartitionId id, Assignment assignment) {
        Leadership known = leaders.leadership(id);
        if (known == null || known.inSync() == null || !assignment.origin().equals(assignment.target())) {
            return false;
        }
        long electors = assignment.origin().stream()
                .filter(broker -> known.inSync().contains(broker)
                        && cluster.isAlive(broker)
                        && !leaders.offline(id).contains(broker))
                .count();
        return 2 * electors > assignment.origin().size();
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
    private boolean cannotGetVote(QuorumView quorum, Assignment assignment) {
        List<Integer> target = assignment.target();
        return !quorum.isFullMember()
                && (!target.contains(nodeId)
                        || (quorum.hasReachedLeaderCommit() && !target.stream().allMatch(cluster::isAlive)));
    }

    private boolean isInSync(PartitionId id, QuorumView quorum) {
        if (quorum.status().role() == Role.LEADER) {
            return true;
        }
        Leadership known = leaders.leadership(id);
        if (!quorum.isFullMember()
                || quorum.isIncomplete()
                || known == null
                || known.leader().term() != quorum.status().term()) {
            return false;
        }
        // A leader of release 0.8.0 reports no in-sync replicas until it has loaded the metadata.
        return known.inSync() == null
                ? quorum.hasReachedLeaderCommit()
                : quorum.status().leaderId() != QuorumView.NO_NODE
                        && known.inSync().contains(nodeId);
    }

    private boolean hasReportingLeader(PartitionId id) {
        Leadership known = leaders.leadership(id);
        return known != null && known.inSync() != null && hasLiveLeader(id);
    }

    private boolean hasLiveLeader(PartitionId id) {
        Leader leader = leaders.leader(id);
        return leader != null && cluster.isAlive(leader.brokerId());
    }
}
