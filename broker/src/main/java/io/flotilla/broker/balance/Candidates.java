package io.flotilla.broker.balance;

import io.flotilla.broker.fitness.Fitness;
import io.flotilla.broker.fitness.PeerDisks;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.leaders.LeaderTransfer;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.dir.DirectoryView;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse.LogDir;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Tells which replicas would keep a leadership, from their brokers' verdicts and their directories' free space. Thread-safe. */
@NullMarked
public final class Candidates {
    private static final String METADATA = TopicNames.CLUSTER_METADATA + "-0";

    /** How well a replica would lead, the best first. */
    enum Grade {
        FIT,
        /** Its broker is unfit, but it can write. */
        WRITABLE,
        UNWRITABLE
    }

    private final int nodeId;
    private final Replicas replicas;
    private final MetadataCache metadata;
    private final Fitness fitness;
    private final PeerDisks disks;

    /** More than the minimum, so that the new leader is not full again at once. */
    private final long neededBytes;

    /** @param minFreeBytes this broker's {@code log.dir.min.free.bytes}, which stands for the others' too */
    public Candidates(
            int nodeId,
            Replicas replicas,
            MetadataCache metadata,
            Fitness fitness,
            PeerDisks disks,
            long minFreeBytes) {
        this.nodeId = nodeId;
        this.replicas = replicas;
        this.metadata = metadata;
        this.fitness = fitness;
        this.disks = disks;
        this.neededBytes = minFreeBytes + minFreeBytes / 4;
    }

    /** Restricts transfers to fit replicas. For maintenance or a decommission, any replica that can write will do. */
    public LeaderTransfer restrict(LeaderTransfer transfer) {
        return (partition, from, to, reason) -> grade(partition, to).thenCompose(grade -> {
            boolean draining = metadata.image().balance().stateOf(from) != BrokerState.ACTIVE;
            return grade == Grade.FIT || (draining && grade == Grade.WRITABLE)
                    ? transfer.transfer(partition, from, to, reason)
                    : CompletableFuture.completedFuture(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE);
        });
    }

    private CompletableFuture<Grade> grade(PartitionId partition, int broker) {
        TopicInfo topic = metadata.image().topic(partition.topicId());
        ReplicaView own = replicas.get(partition);
        if (broker == nodeId && own != null) {
            DirectoryView directory = own.directory();
            long usableBytes = directory.isHanging() ? 0 : directory.lastFreeSpace();
            return CompletableFuture.completedFuture(
                    grade(usableBytes, fitness.verdict().in(directory).isFit()));
        }
        if (broker == nodeId || topic == null) {
            return CompletableFuture.completedFuture(Grade.UNWRITABLE);
        }
        return ask(broker, List.of(new DescribeLogDirsRequest.Topic(topic.name(), List.of(partition.partition()))))
                .thenApply(grades -> grades.getOrDefault(topic.name() + "-" + partition.partition(), Grade.UNWRITABLE));
    }

    private Grade grade(long usableBytes, boolean fit) {
        if (usableBytes <= neededBytes) {
            return Grade.UNWRITABLE;
        }
        return fit ? Grade.FIT : Grade.WRITABLE;
    }

    /** Grades another broker's replicas of these partitions and of the metadata, by {@code topic-N}; none if it does not answer. */
    CompletableFuture<Map<String, Grade>> ask(int broker, List<DescribeLogDirsRequest.Topic> partitions) {
        return disks.describe(broker, partitions).thenApply(dirs -> {
            Map<String, Grade> grades = new HashMap<>();
            for (LogDir dir : dirs) {
                Grade grade = grade(
                        dir.usableBytes(),
                        !dir.isSlow()
                                && fitness.verdictOf(broker).in(dir.logDir()).isFit());
                dir.topics()
                        .forEach(topic -> topic.partitions().stream()
                                .filter(partition -> !partition.isFutureKey())
                                .forEach(partition ->
                                        grades.put(topic.name() + "-" + partition.partitionIndex(), grade)));
                // The response does not say where the metadata log is, so the worst directory counts.
                grades.merge(METADATA, grade, (one, other) -> one.compareTo(other) > 0 ? one : other);
            }
            return grades;
        });
    }
}
