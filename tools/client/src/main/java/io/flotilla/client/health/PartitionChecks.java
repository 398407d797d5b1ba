package io.flotilla.client.health;

import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.admin.ClusterState.Partition;
import io.flotilla.client.admin.ClusterState.Presence;
import io.flotilla.client.health.Finding.Kind;
import io.flotilla.wire.message.DescribeReplicasResponse.Replica;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The findings about partitions. Each kind is one finding, however many partitions it concerns. */
final class PartitionChecks {
    /** The default of {@code transaction.max.timeout.ms}, after which a coordinator has aborted any transaction. */
    private static final Duration MAX_TRANSACTION_AGE = Duration.ofMinutes(15);

    private PartitionChecks() {}

    static Stream<Finding> replication(ClusterState cluster) {
        List<Integer> silent = cluster.brokers().stream()
                .filter(broker -> broker.presence() == Presence.SILENT || broker.presence() == Presence.UNREACHABLE)
                .map(ClusterState.Broker::id)
                .toList();
        boolean uncertain =
                cluster.partitions().stream().anyMatch(partition -> !isLed(partition) && mayBeLedBy(silent, partition));
        List<String> leaderless = names(cluster.partitions().stream(), partition -> !isLed(partition));
        List<String> belowMinimum = names(
                cluster.partitions().stream(),
                partition -> isLed(partition) && partition.inSync().size() < partition.minInSync());
        List<String> underReplicated =
                names(cluster.groups(), partition -> isLed(partition) && isUnderReplicated(partition));
        return Stream.of(
                        metadataLeader(cluster, silent),
                        about(
                                Kind.LEADERLESS,
                                uncertain ? "No leader that this check can reach" : "No leader",
                                leaderless),
                        about(Kind.BELOW_MIN_IN_SYNC, "Fewer in-sync replicas than min.insync.replicas", belowMinimum),
                        underReplicated.isEmpty()
                                ? Stream.<Finding>empty()
                                : Stream.of(new Finding(
                                        Kind.UNDER_REPLICATED,
                                        "Under-replicated: " + cluster.count(underReplicated),
                                        underReplicated)))
                .flatMap(Function.identity());
    }

    private static Stream<Finding> metadataLeader(ClusterState cluster, List<Integer> silent) {
        Partition metadata = cluster.metadata();
        if (isLed(metadata)) {
            return Stream.empty();
        }
        boolean uncertain = mayBeLedBy(silent, metadata);
        boolean majorityRuns = StopCheck.isMajority(cluster.running(), metadata.replicas());
        return Stream.of(new Finding(
                Kind.METADATA_LEADERLESS,
                "The cluster metadata has no leader"
                        + (uncertain
                                ? " that this check can reach"
                                : ", so topics, settings and brokers cannot change"),
                List.of(),
                uncertain || majorityRuns
                        ? "`flotilla partition explain " + metadata.name() + "` says why."
                        : Kind.METADATA_LEADERLESS.advice()));
    }

    /** Whether brokers that gave no report could have elected a leader among themselves. */
    private static boolean mayBeLedBy(List<Integer> silent, Partition partition) {
        return partition.replicas().isEmpty() ? !silent.isEmpty() : StopCheck.isMajority(silent, partition.current());
    }

    private static boolean isLed(Partition partition) {
        return partition.leader() != ClusterState.NO_LEADER;
    }

    /** A replica that a move is still filling, or has already dropped, does not count. */
    private static boolean isUnderReplicated(Partition partition) {
        return !partition.inSync().containsAll(partition.current())
                && !partition.inSync().containsAll(partition.target());
    }

    static Stream<Finding> corruption(ClusterState cluster) {
        return about(
                Kind.RECORDS_CORRUPT,
                "Corrupt records that no other replica has",
                reported(cluster, replica -> replica.loss() != null));
    }

    static Stream<Finding> divergence(ClusterState cluster) {
        return about(
                Kind.REPLICAS_DIVERGED,
                "Replicas wait with records that their leaders may lack",
                reported(cluster, Replica::diverged));
    }

    static Stream<Finding> transactions(ClusterState cluster) {
        return about(
                Kind.TRANSACTION_STUCK,
                "A transaction has blocked read_committed consumers for over " + Amounts.duration(MAX_TRANSACTION_AGE),
                reported(cluster, replica -> replica.leading() && replica.txnAgeMs() > MAX_TRANSACTION_AGE.toMillis()));
    }

    static Stream<Finding> moves(ClusterState cluster) {
        String copied = cluster.balance()
                .filter(status -> status.moveBytesTotal() > 0)
                .map(status -> ", with %s of %s copied"
                        .formatted(Amounts.bytes(status.moveBytesDone()), Amounts.bytes(status.moveBytesTotal())))
                .orElse("");
        return about(
                Kind.MOVING,
                "Replicas are moving" + copied,
                names(
                        cluster.partitions().stream(),
                        partition -> !partition.current().equals(partition.target())));
    }

    /** One finding for each cause. */
    static Stream<Finding> leaderPreferences(ClusterState cluster) {
        return cluster.balance().stream()
                .flatMap(status -> status.unmetPreferences().stream())
                .map(unmet -> new Finding(
                        Kind.LEADER_PREFERENCE_UNMET,
                        "leaders.preference is not met, because %s: %s"
                                .formatted(unmet.cause(), Amounts.count(unmet.count(), "partition")),
                        unmet.partitions()));
    }

    /** Returns one finding, or none if no partition is concerned. */
    static Stream<Finding> about(Kind kind, String what, List<String> partitions) {
        return partitions.isEmpty()
                ? Stream.empty()
                : Stream.of(new Finding(kind, what + ": " + Amounts.count(partitions.size(), "partition"), partitions));
    }

    static List<String> names(Stream<Partition> partitions, Predicate<Partition> concerned) {
        return partitions.filter(concerned).map(Partition::name).toList();
    }

    static String name(Replica replica) {
        return replica.topic() + "-" + replica.partition();
    }

    private static List<String> reported(ClusterState cluster, Predicate<Replica> concerned) {
        return cluster.brokers().stream()
                .flatMap(broker -> broker.replicas().stream())
                .filter(concerned)
                .map(PartitionChecks::name)
                .distinct()
                .toList();
    }
}
