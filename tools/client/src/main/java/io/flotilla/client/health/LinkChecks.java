package io.flotilla.client.health;

import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.admin.Reachability;
import io.flotilla.client.health.Finding.Kind;
import io.flotilla.wire.text.Amounts;
import java.util.List;
import java.util.stream.Stream;

/** The findings about links between running brokers. There are at most three for each broker, however many links are broken. */
final class LinkChecks {
    private LinkChecks() {}

    static Stream<Finding> cutOff(ClusterState cluster) {
        return cluster.running().stream()
                .filter(cluster::isCutOff)
                .map(id -> new Finding(
                        Kind.BROKER_CUT_OFF,
                        "Broker %d is running, but cut off from %s"
                                .formatted(
                                        id,
                                        Amounts.brokers(cluster.running().stream()
                                                .filter(other -> !other.equals(id))
                                                .toList()))));
    }

    /** Also for a broker that is cut off, since the direction points to the cause. */
    static Stream<Finding> oneWay(ClusterState cluster) {
        Reachability links = cluster.links();
        return cluster.running().stream()
                .flatMap(from -> broken(
                        "Broken link: broker %d cannot reach %s, but the opposite direction works",
                        from, cluster.running().stream().filter(to -> links.failsOnlyFrom(from, to))));
    }

    static Stream<Finding> bothWays(ClusterState cluster) {
        Reachability links = cluster.links();
        List<Integer> linked =
                cluster.running().stream().filter(id -> !cluster.isCutOff(id)).toList();
        return linked.stream()
                .flatMap(one -> broken(
                        "Broken link: broker %d and %s are running, but cannot reach each other",
                        one,
                        linked.stream()
                                .filter(other -> one < other && links.isBroken(one, other))
                                .filter(other ->
                                        !links.failsOnlyFrom(one, other) && !links.failsOnlyFrom(other, one))));
    }

    private static Stream<Finding> broken(String message, int broker, Stream<Integer> others) {
        List<Integer> ids = others.toList();
        return ids.isEmpty()
                ? Stream.empty()
                : Stream.of(new Finding(Kind.LINK_BROKEN, message.formatted(broker, Amounts.brokers(ids))));
    }
}
