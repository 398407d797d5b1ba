package io.flotilla.client.admin;

import io.flotilla.client.tables.IcebergTable;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.DescribeBackupResponse;
import io.flotilla.wire.message.DescribeBrokerStatusResponse;
import io.flotilla.wire.message.DescribeExpiredResponse;
import io.flotilla.wire.message.DescribeMemoryResponse;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.DescribeReplicasResponse;
import io.flotilla.wire.text.Amounts;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What {@link ClusterInspector} saw of a cluster. The parts come from several brokers, moments apart. Immutable.
 *
 * @param brokers all registered ones, by id
 * @param metadata the Raft group of the cluster metadata; its replicas are its voters
 * @param partitions those of all topics
 * @param balance empty while the metadata has no leader, and for a release without the balancer
 * @param groupLosses each broker's part of what groups have lost
 * @param mirrorReports each broker's view of each mirror link
 * @param topicRules empty while the metadata has no leader
 * @param unread what could not be read, and why
 */
@NullMarked
public record ClusterState(
        String clusterId,
        Optional<ClusterSplit> split,
        List<Broker> brokers,
        Reachability links,
        Partition metadata,
        List<Partition> partitions,
        Optional<Balancing.Status> balance,
        List<BlockedQueue> blockedQueues,
        List<KeptJobs> keptJobs,
        List<DescribeExpiredResponse.Loss> groupLosses,
        List<DescribeMemoryResponse.Problem> memoryProblems,
        List<Takeover> takeovers,
        List<DescribeMirrorsResponse.Link> mirrorReports,
        List<IcebergTable> tables,
        List<TopicRuleUse> topicRules,
        List<String> unread) {
    /** The {@link Partition#leader} of a partition that has none. */
    public static final int NO_LEADER = -1;

    /** What the check learned about a broker's process. */
    public enum Presence {
        ANSWERS,
        /** It gave no report, but it runs: another broker reaches it, or it refused the user. */
        UNREACHABLE,
        /** Neither the check nor any broker that answered reaches it. It may be running behind a network cut. */
        SILENT,
        /** The broker at its address belongs to another cluster. */
        FOREIGN,
        /** No broker reaches it, and its host refuses connections. */
        DOWN
    }

    /**
     * A broker with its own report, which is empty if it is down or did not answer.
     *
     * @param storeProblem why its last call to the object store failed
     */
    public record Broker(
            int id,
            HostPort address,
            Presence presence,
            DescribeBrokerStatusResponse status,
            List<Disk> disks,
            List<DescribeReplicasResponse.Replica> replicas,
            List<DescribeBackupResponse.Alert> backupAlerts,
            @Nullable String storeProblem) {
        /** Whether it is known to run. */
        public boolean alive() {
            return presence == Presence.ANSWERS || presence == Presence.UNREACHABLE;
        }
    }

    /**
     * A log directory. The sizes are those of its file system, in bytes, and -1 if unknown.
     *
     * @param failedMoves how many recent moves of replicas to it have failed in a row
     * @param moveFailure why the last of them failed
     */
    public record Disk(
            String path,
            boolean failed,
            boolean slow,
            boolean cordoned,
            long totalBytes,
            long freeBytes,
            DiskForecast forecast,
            int failedMoves,
            String moveFailure) {}

    /**
     * A Raft group. The lists hold broker ids.
     *
     * @param name such as {@code orders-0}
     * @param replicas including those that a move adds or removes
     * @param minInSync the topic's {@code min.insync.replicas}, capped at the replication factor
     */
    public record Partition(
            String name,
            int leader,
            List<Integer> replicas,
            List<Integer> inSync,
            List<Integer> adding,
            List<Integer> removing,
            int minInSync) {
        /** The replicas before the move in progress, if any. */
        public List<Integer> current() {
            return replicas.stream().filter(id -> !adding.contains(id)).toList();
        }

        /** The replicas after the move in progress, if any. */
        public List<Integer> target() {
            return replicas.stream().filter(id -> !removing.contains(id)).toList();
        }
    }

    /** Returns the ids of the brokers that are known to run. */
    public List<Integer> running() {
        return brokers.stream().filter(Broker::alive).map(Broker::id).toList();
    }

    /** Whether a running broker reaches none of at least two others that run. With only one other, neither end is to blame. */
    public boolean isCutOff(int broker) {
        List<Integer> running = running();
        return running.size() > 2 && links.reachedBy(broker, running).equals(List.of(broker));
    }

    /** Counts groups in words. The metadata is in no count of partitions that a user sees, so it is named instead. */
    public String count(List<String> groups) {
        if (!groups.contains(metadata.name())) {
            return Amounts.count(groups.size(), "partition");
        }
        return (groups.size() == 1 ? "" : Amounts.count(groups.size() - 1, "partition") + " and ")
                + "the cluster metadata";
    }

    /** The metadata's group, then all partitions. */
    public Stream<Partition> groups() {
        return Stream.concat(Stream.of(metadata), partitions.stream());
    }
}
