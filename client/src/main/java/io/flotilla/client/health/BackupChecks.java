package io.flotilla.client.health;

import io.flotilla.client.Amounts;
import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.health.Finding.Kind;
import io.flotilla.wire.message.DescribeBackupResponse.Alert;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The findings about backups and lost objects. */
final class BackupChecks {
    private BackupChecks() {}

    /** One finding for each kind that brokers report, with the first report as its example. */
    static Stream<Finding> alerts(ClusterState cluster) {
        return Stream.of(
                        Kind.TIERED_RECORDS_LOST,
                        Kind.BACKUP_LOST,
                        Kind.BACKUP_FAILING,
                        Kind.BACKUP_BEHIND,
                        Kind.BACKUP_STOPPED,
                        Kind.STORE_LOST_OBJECTS)
                .flatMap(kind -> summarize(cluster, kind));
    }

    private static Stream<Finding> summarize(ClusterState cluster, Kind kind) {
        List<String> reports = new ArrayList<>();
        List<String> partitions = new ArrayList<>();
        for (ClusterState.Broker broker : cluster.brokers()) {
            for (Alert alert : broker.backupAlerts()) {
                if (!alert.kind().equals(kind.name())) {
                    continue;
                }
                if (alert.partition().isEmpty()) {
                    reports.add("Broker " + broker.id() + ": " + alert.message());
                } else {
                    reports.add("Partition " + alert.partition() + ": " + alert.message());
                    partitions.add(alert.partition());
                }
            }
        }
        String more = reports.size() > 1 ? " (and " + Amounts.count(reports.size() - 1, "similar report") + ")" : "";
        return reports.stream().limit(1).map(first -> new Finding(kind, first + more, partitions));
    }
}
