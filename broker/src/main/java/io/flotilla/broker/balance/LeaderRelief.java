package io.flotilla.broker.balance;

import io.flotilla.broker.balance.Candidates.Grade;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.fitness.Fitness;
import io.flotilla.broker.fitness.Problem;
import io.flotilla.broker.fitness.Reason;
import io.flotilla.broker.fitness.Verdict;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.raft.core.QuorumView;
import io.flotilla.raft.quorum.Quorum;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Hands over what this broker is unfit to lead. Only a better replica takes over, so nothing moves among equally unfit brokers. Unlike
 * the {@link Balancer} it runs on every broker, because the metadata leader may be the unfit one. On one loop.
 */
@NullMarked
public final class LeaderRelief {

    private static final int MAX_PARTITIONS_PER_ROUND = 500;

    private final int nodeId;
    private final EventLoop loop;
    private final Replicas replicas;
    private final MetadataCache metadata;
    private final Fitness fitness;
    private final Candidates candidates;

    /** The partitions that the next round skips, so that those without a successor do not block the rest. */
    private int skipped;

    /** A leadership to give up. */
    private record Burden(ReplicaView replica, Problem problem) {}

    public LeaderRelief(
            int nodeId,
            EventLoop loop,
            Replicas replicas,
            MetadataCache metadata,
            Fitness fitness,
            Candidates candidates) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.replicas = replicas;
        this.metadata = metadata;
        this.fitness = fitness;
        this.candidates = candidates;
    }

    /** Starts one round of hand-overs. Call after each update of the verdict. */
    public CompletableFuture<Void> run() {
        // A minority never acts on its own view.
        Verdict verdict =
                fitness.verdict().filter(problem -> !problem.recovering() && problem.reason() != Reason.MINORITY);
        List<Burden> burdens = verdict.isFit() ? new ArrayList<>() : partitionBurdens(verdict);
        metadataBurden(verdict).ifPresent(burdens::add);
        if (burdens.isEmpty()) {
            return CompletableFuture.allOf();
        }
        Map<Integer, Map<String, Grade>> grades = new TreeMap<>();
        List<DescribeLogDirsRequest.Topic> partitions = new ArrayList<>();
        for (Burden burden : burdens) {
            PartitionId id = burden.replica().id();
            TopicInfo topic = metadata.image().topic(id.topicId());
            if (topic != null) {
                partitions.add(new DescribeLogDirsRequest.Topic(topic.name(), List.of(id.partition())));
            }
        }
        return CompletableFuture.allOf(fitness.linkedPeers().stream()
                        .map(peer -> candidates
                                .ask(peer, partitions)
                                .thenAcceptAsync(answer -> grades.put(peer, answer), loop))
                        .toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(() -> burdens.forEach(burden -> relieve(burden, grades)), loop);
    }

    /** Includes leaders that have not committed in their term: they may be waiting for the disk that hangs. */
    private List<Burden> partitionBurdens(Verdict verdict) {
        List<Burden> burdens = replicas.all().stream()
                .filter(replica -> replica.leaderId() == nodeId && hasOtherReplicas(replica.id()))
                .flatMap(replica -> burden(replica, verdict).stream())
                .collect(Collectors.toCollection(ArrayList::new));
        int from = skipped < burdens.size() ? skipped : 0;
        skipped = Math.min(burdens.size(), from + MAX_PARTITIONS_PER_ROUND);
        return burdens.subList(from, skipped);
    }

    private boolean hasOtherReplicas(PartitionId id) {
        TopicInfo topic = metadata.image().topic(id.topicId());
        return topic != null
                && topic.hasPartition(id.partition())
                && topic.assignments().get(id.partition()).replicas().size() > 1;
    }

    /** Metadata writes need no free space. Every broker follows the metadata, so neither end of a broken link should lead it. */
    private Optional<Burden> metadataBurden(Verdict verdict) {
        ReplicaView log = replicas.get(PartitionId.METADATA);
        if (log == null || log.leaderId() != nodeId) {
            return Optional.empty();
        }
        Optional<Burden> own = burden(log, verdict.filter(problem -> problem.reason() != Reason.DISK_FULL));
        return own.isEmpty() && fitness.brokenLinksOf(nodeId) > 0
                ? Optional.of(
                        new Burden(log, Problem.of(Reason.BROKEN_LINK, "a broken link keeps a broker from following")))
                : own;
    }

    private static Optional<Burden> burden(ReplicaView replica, Verdict verdict) {
        return verdict.in(replica.directory()).problems().stream()
                .min(Comparator.comparing(Problem::reason))
                .map(problem -> new Burden(replica, problem));
    }

    private void relieve(Burden burden, Map<Integer, Map<String, Grade>> grades) {
        ReplicaView replica = burden.replica();
        Set<Integer> better = new TreeSet<>();
        Set<Integer> writable = new TreeSet<>();
        grades.forEach((broker, byName) -> {
            Grade grade = byName.getOrDefault(replica.name(), Grade.UNWRITABLE);
            if (grade != Grade.UNWRITABLE) {
                writable.add(broker);
                if (isBetter(broker, grade, burden)) {
                    better.add(broker);
                }
            }
        });
        replica.loop().execute(() -> handOver(replica, burden.problem(), better, writable));
    }

    /** Whether a broker would keep the leadership. For the metadata, links count before all else. */
    private boolean isBetter(int broker, Grade grade, Burden burden) {
        if (burden.replica().id().equals(PartitionId.METADATA)) {
            int gain = fitness.brokenLinksOf(nodeId) - fitness.brokenLinksOf(broker);
            if (gain != 0 || burden.problem().reason() == Reason.BROKEN_LINK) {
                return gain > 0;
            }
        }
        return grade == Grade.FIT && metadata.image().balance().stateOf(broker) == BrokerState.ACTIVE;
    }

    /**
     * Hands a leadership over, if the replica still has it. On the replica's loop.
     *
     * @param better the brokers that would keep it
     * @param writable those and the others that can write, which will do if this replica cannot
     */
    public static void handOver(ReplicaView replica, Problem problem, Set<Integer> better, Set<Integer> writable) {
        if (problem.reason() == Reason.DISK_HANGING && !isDispensable(replica, writable)) {
            return;
        }
        if (!replica.leadership().handOver(better::contains, problem.detail())
                && problem.reason().blocksWrites()) {
            replica.leadership().handOver(writable::contains, problem.detail());
        }
    }

    /** Whether the others can elect a leader without a vote from this disk: they have committed without it, or form a majority. */
    private static boolean isDispensable(ReplicaView replica, Set<Integer> writable) {
        QuorumView quorum = replica.quorum();
        return quorum.isBehindCommit() || Quorum.isQuorum(quorum.configuration(), writable::contains);
    }
}
