package io.flotilla.client.admin;

import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.ClusterIdentity;
import io.flotilla.wire.message.DescribeReplicasRequest;
import io.flotilla.wire.message.DescribeReplicasResponse;
import io.flotilla.wire.text.Amounts;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Brokers that call each other, or answer at each other's addresses, but belong to different clusters.
 *
 * @param brokers by cluster; at least two entries
 */
@NullMarked
public record ClusterSplit(Map<ClusterIdentity, SortedSet<Integer>> brokers) {
    public static final String ADVICE =
            "Wipe no disk: if empty brokers founded a second cluster, the others have the only"
                    + " copy of the data. See docs/operate/recovery.md#the-cluster-has-split.";

    static Optional<ClusterSplit> in(Collection<DescribeReplicasResponse> reports) {
        Map<ClusterIdentity, SortedSet<Integer>> brokers = new HashMap<>();
        BiConsumer<ClusterIdentity, Integer> add = (cluster, broker) ->
                brokers.computeIfAbsent(cluster, id -> new TreeSet<>()).add(broker);
        for (DescribeReplicasResponse report : reports) {
            add.accept(clusterOf(report), report.brokerId());
            report.foreignCallers()
                    .forEach(caller -> add.accept(
                            new ClusterIdentity(caller.clusterId(), caller.foundingId()), caller.brokerId()));
        }
        List<ClusterIdentity> seen = List.copyOf(brokers.keySet());
        brokers.keySet().removeIf(cluster -> seen.stream().noneMatch(cluster::conflictsWith));
        return brokers.isEmpty() ? Optional.empty() : Optional.of(new ClusterSplit(brokers));
    }

    /** Returns the reports from another cluster than the bootstrap broker's. Asks that broker only if there is a split. */
    static List<DescribeReplicasResponse> foreign(KafkaClient client, Collection<DescribeReplicasResponse> reports) {
        if (in(reports).isEmpty()) {
            return List.of();
        }
        ClusterIdentity own = clusterOf(client.call(new DescribeReplicasRequest(List.of(), true)));
        return reports.stream()
                .filter(report -> own.conflictsWith(clusterOf(report)))
                .toList();
    }

    private static ClusterIdentity clusterOf(DescribeReplicasResponse report) {
        return new ClusterIdentity(report.clusterId(), report.foundingId());
    }

    /** Whether a broker with this id is in any of the clusters. */
    public boolean involves(int broker) {
        return brokers.values().stream().anyMatch(ids -> ids.contains(broker));
    }

    /** A sentence without a full stop. */
    public String message() {
        return brokers.entrySet().stream()
                .map(cluster -> Amounts.brokers(cluster.getValue()) + " to cluster " + cluster.getKey())
                .sorted()
                .collect(Collectors.joining("; ", "The brokers belong to different clusters: ", ""));
    }
}
