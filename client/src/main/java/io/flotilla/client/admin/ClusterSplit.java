package io.flotilla.client.admin;

import io.flotilla.client.Amounts;
import io.flotilla.wire.message.DescribeReplicasResponse;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Brokers that call each other, or answer at each other's addresses, but belong to different clusters.
 *
 * @param brokers by cluster id; at least two entries
 */
@NullMarked
public record ClusterSplit(SortedMap<String, SortedSet<Integer>> brokers) {
    public static final String ADVICE =
            "Wipe no disk: if empty brokers founded a second cluster, the others have the only"
                    + " copy of the data. See docs/operate/recovery.md#the-cluster-has-split.";

    static Optional<ClusterSplit> in(Collection<DescribeReplicasResponse> reports) {
        SortedMap<String, SortedSet<Integer>> brokers = new TreeMap<>();
        BiConsumer<String, Integer> add = (cluster, broker) ->
                brokers.computeIfAbsent(cluster, id -> new TreeSet<>()).add(broker);
        for (DescribeReplicasResponse report : reports) {
            if (report.clusterId() != null) {
                add.accept(report.clusterId(), report.brokerId());
            }
            report.foreignCallers().forEach(caller -> add.accept(caller.clusterId(), caller.brokerId()));
        }
        return brokers.size() > 1 ? Optional.of(new ClusterSplit(brokers)) : Optional.empty();
    }

    /** Whether a report is known to come from another cluster than this one, whose id is empty if unknown. */
    static boolean isForeign(DescribeReplicasResponse report, String clusterId) {
        return report.clusterId() != null && !clusterId.isEmpty() && !clusterId.equals(report.clusterId());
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
