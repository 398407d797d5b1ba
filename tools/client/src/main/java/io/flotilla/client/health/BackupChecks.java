package io.flotilla.client.health;

import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.health.Finding.Kind;
import io.flotilla.wire.message.DescribeBackupResponse.Alert;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The findings about backups and lost objects. */
final class BackupChecks {
    /** {@code --superseded-at} finds the histories within this distance of its time. */
    private static final long MAX_RESTORE_MS = TimeUnit.HOURS.toMillis(1);

    private record Report(int broker, Alert alert) {
        boolean hasPartition() {
            return !alert.partition().isEmpty();
        }

        long supersededMs() {
            return alert.supersededMs();
        }

        String text() {
            return (hasPartition() ? "Partition " + alert.partition() : "Broker " + broker) + ": " + alert.message();
        }
    }

    private BackupChecks() {}

    /** One finding for each kind that brokers report, with the first report as its example. */
    static Stream<Finding> alerts(ClusterState cluster) {
        Stream<Finding> problems = Stream.of(
                        Kind.TIERED_RECORDS_LOST,
                        Kind.BACKUP_LOST,
                        Kind.BACKUP_FAILING,
                        Kind.BACKUP_BEHIND,
                        Kind.BACKUP_CUT_OLD,
                        Kind.BACKUP_STOPPED,
                        Kind.STORE_CREDENTIAL_EXPIRING,
                        Kind.STORE_LOST_OBJECTS,
                        Kind.STORE_REFUSES_DELETIONS,
                        Kind.TOPIC_ONLY_IN_STORE)
                .flatMap(kind -> summarize(kind, reports(cluster, kind)));
        return Stream.concat(problems, superseded(reports(cluster, Kind.HISTORY_SUPERSEDED)));
    }

    private static List<Report> reports(ClusterState cluster, Kind kind) {
        return cluster.brokers().stream()
                .flatMap(broker -> broker.backupAlerts().stream().map(alert -> new Report(broker.id(), alert)))
                .filter(report -> report.alert().kind().equals(kind.name()))
                .toList();
    }

    /** Each restore has its own command, so it gets one finding for its partitions and one for the cluster's state. */
    private static Stream<Finding> superseded(List<Report> reports) {
        List<Report> byTime = reports.stream()
                .sorted(Comparator.comparingLong(Report::supersededMs))
                .toList();
        Stream<List<Report>> records =
                byRestore(byTime.stream().filter(Report::hasPartition).toList());
        Stream<List<Report>> state = byRestore(
                        byTime.stream().filter(report -> !report.hasPartition()).toList())
                .map(restore -> restore.subList(0, 1));
        return Stream.concat(records, state).flatMap(restore -> summarize(Kind.HISTORY_SUPERSEDED, restore));
    }

    private static Stream<List<Report>> byRestore(List<Report> byTime) {
        List<List<Report>> restores = new ArrayList<>();
        List<Report> restore = new ArrayList<>();
        Set<String> partitions = new HashSet<>();
        for (Report report : byTime) {
            if (restore.isEmpty()
                    || report.supersededMs() - restore.get(0).supersededMs() > MAX_RESTORE_MS
                    || (report.hasPartition()
                            && partitions.contains(report.alert().partition()))) {
                restore = new ArrayList<>();
                restores.add(restore);
                partitions.clear();
            }
            restore.add(report);
            partitions.add(report.alert().partition());
        }
        // The registry's topic has another command, so it makes a poor example.
        restores.forEach(each -> each.sort(
                Comparator.comparing(report -> report.alert().partition().startsWith("_"))));
        return restores.stream();
    }

    private static Stream<Finding> summarize(Kind kind, List<Report> reports) {
        List<String> partitions = reports.stream()
                .filter(Report::hasPartition)
                .map(report -> report.alert().partition())
                .toList();
        String more = reports.size() > 1 ? " (and " + Amounts.count(reports.size() - 1, "similar report") + ")" : "";
        return reports.stream().limit(1).map(first -> new Finding(kind, first.text() + more, partitions));
    }
}
