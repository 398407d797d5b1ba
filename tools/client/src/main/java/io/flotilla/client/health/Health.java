package io.flotilla.client.health;

import io.flotilla.client.admin.ClusterState;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The verdict on a cluster.
 *
 * @param findings the most severe first
 */
public record Health(List<Finding> findings) {
    /** To watch something new, add its {@link Finding.Kind} and a check here. */
    private static final List<Function<ClusterState, Stream<Finding>>> CHECKS = List.of(
            TopologyChecks::split,
            TopologyChecks::differingMetadata,
            TopologyChecks::singlePoints,
            BrokerChecks::down,
            LinkChecks::cutOff,
            LinkChecks::oneWay,
            LinkChecks::bothWays,
            BrokerChecks::fitness,
            BrokerChecks::clocks,
            DiskChecks::disks,
            DiskChecks::failingMoves,
            DiskChecks::cordons,
            DiskChecks::repairs,
            DiskChecks::strayLogs,
            DiskChecks::topicRules,
            DiskChecks::slowDisks,
            BrokerChecks::restored,
            BrokerChecks::pausedCleanup,
            BrokerChecks::heldLevels,
            BrokerChecks::pausedGroups,
            BrokerChecks::memory,
            BrokerChecks::stoppedReplicas,
            BrokerChecks::objectStore,
            BrokerChecks::codecs,
            ListenerChecks::certificates,
            ListenerChecks::trust,
            ListenerChecks::connections,
            BrokerChecks::plannedWork,
            BrokerChecks::unread,
            PartitionChecks::replication,
            PartitionChecks::corruption,
            PartitionChecks::divergence,
            PartitionChecks::transactions,
            QueueChecks::blocked,
            QueueChecks::failedJobs,
            GroupChecks::lostRecords,
            PartitionChecks::moves,
            PartitionChecks::leaderPreferences,
            BackupChecks::alerts,
            RegistryChecks::limits,
            MirrorChecks::links,
            MirrorChecks::closedTopics,
            TableChecks::tables);

    /** The worst finding, in a word. */
    public enum Status {
        HEALTHY,
        DEGRADED,
        CRITICAL
    }

    public static Health of(ClusterState cluster) {
        return new Health(CHECKS.stream()
                .flatMap(check -> check.apply(cluster))
                .sorted(Comparator.comparing(Finding::severity).reversed().thenComparing(Finding::kind))
                .toList());
    }

    public Status status() {
        Finding.Severity worst = findings.stream()
                .map(Finding::severity)
                .max(Comparator.naturalOrder())
                .orElse(Finding.Severity.INFO);
        return switch (worst) {
            case INFO -> Status.HEALTHY;
            case WARNING -> Status.DEGRADED;
            case CRITICAL -> Status.CRITICAL;
        };
    }
}
