package io.flotilla.client.health;

import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.admin.ClusterState.Partition;
import io.flotilla.client.admin.Redundancy;
import io.flotilla.client.health.Finding.Kind;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The findings about the cluster's shape: a split, and what depends on one broker or rack. */
@NullMarked
final class TopologyChecks {
    private TopologyChecks() {}

    /** Critical only if the other cluster has a broker that this one misses. A mere caller may just be misconfigured. */
    static Stream<Finding> split(ClusterState cluster) {
        return cluster.split().stream().map(split -> {
            boolean missesMember = Stream.concat(
                            cluster.metadata().replicas().stream(),
                            cluster.brokers().stream().map(ClusterState.Broker::id))
                    .anyMatch(id -> split.involves(id) && !cluster.running().contains(id));
            return new Finding(missesMember ? Kind.CLUSTER_SPLIT : Kind.FOREIGN_BROKER, split.message());
        });
    }

    static Stream<Finding> differingMetadata(ClusterState cluster) {
        return cluster.brokers().stream()
                .filter(broker -> broker.status().metadataDiffersFrom() >= 0)
                .map(broker -> new Finding(
                        Kind.METADATA_DIFFERS,
                        "The cluster metadata of broker %d differs from that of broker %d"
                                .formatted(broker.id(), broker.status().metadataDiffersFrom())));
    }

    /** A single broker or rack is plainly deliberate, and gets no finding. */
    static Stream<Finding> singlePoints(ClusterState cluster) {
        return Redundancy.of(cluster).stream()
                .flatMap(redundancy -> Stream.concat(
                        forCount(cluster.brokers().size(), "a third broker", onOneBroker(cluster, redundancy)),
                        forCount(redundancy.rackCount(), "a broker in a third rack", onOneRack(redundancy))));
    }

    private static Stream<Finding> forCount(long count, String missing, Stream<Finding> findings) {
        if (count >= Redundancy.SAFE_COUNT) {
            return findings;
        }
        String advice = "Add " + missing + ", and then run `flotilla cluster replicate`.";
        return count == 1
                ? Stream.empty()
                : findings.map(found -> new Finding(found.kind(), found.message(), found.partitions(), advice));
    }

    private static Stream<Finding> onOneBroker(ClusterState cluster, Redundancy redundancy) {
        Kind kind = Kind.DEPENDS_ON_ONE_BROKER;
        List<Finding> findings = new ArrayList<>();
        List<Integer> voters = cluster.metadata().replicas();
        if (voters.size() < Redundancy.SAFE_COUNT) {
            findings.add(new Finding(
                    kind,
                    "The cluster metadata has only %s, and needs %s"
                            .formatted(Amounts.count(voters.size(), "voter"), Amounts.brokers(voters))));
        }
        List<Partition> few = redundancy.withTooFewReplicas();
        Predicate<Partition> internal = partition -> partition.name().startsWith("__");
        String problem = " have too few replicas to survive the loss of a broker";
        PartitionChecks.about(kind, "Internal topics" + problem, PartitionChecks.names(few.stream(), internal))
                .forEach(findings::add);
        PartitionChecks.about(kind, "Topics" + problem, PartitionChecks.names(few.stream(), internal.negate()))
                .forEach(findings::add);
        redundancy
                .lowDefaultFactor()
                .ifPresent(factor -> findings.add(new Finding(
                        kind,
                        "New topics get only " + Amounts.count(factor, "replica") + " (default.replication.factor)")));
        return findings.stream();
    }

    private static Stream<Finding> onOneRack(Redundancy redundancy) {
        return Stream.concat(
                redundancy.criticalRack(redundancy.voters()).stream()
                        .map(rack -> new Finding(
                                Kind.DEPENDS_ON_ONE_RACK,
                                "The metadata voters, %s, have no majority without %s"
                                        .formatted(
                                                Amounts.brokers(redundancy.voters()),
                                                rack.isEmpty() ? "the brokers that have no rack" : "rack " + rack))),
                PartitionChecks.about(
                        Kind.DEPENDS_ON_ONE_RACK,
                        "The loss of one rack would leave no majority",
                        redundancy.withCriticalRack().stream()
                                .map(Partition::name)
                                .toList()));
    }
}
