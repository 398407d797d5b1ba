package io.flotilla.client.health;

import io.flotilla.client.admin.ClusterState;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.RegistryLimit;
import io.flotilla.wire.text.Amounts;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The findings about the schema registry. */
final class RegistryChecks {
    private RegistryChecks() {}

    /** All brokers hold the same schemas, so each limit is one finding, from the broker that has least left. */
    static Stream<Finding> limits(ClusterState cluster) {
        return cluster.brokers().stream()
                .flatMap(broker -> broker.status().registryLimits().stream())
                .collect(Collectors.toMap(
                        RegistryLimit::unit,
                        limit -> limit,
                        BinaryOperator.minBy(Comparator.comparingLong(limit -> limit.limit() - limit.used())),
                        TreeMap::new))
                .values()
                .stream()
                .map(RegistryChecks::finding);
    }

    private static Finding finding(RegistryLimit limit) {
        String message = "The schema registry is %s: it holds %s of at most %s %s"
                .formatted(
                        limit.used() < limit.limit() ? "nearly full" : "full",
                        Amounts.number(limit.used()),
                        Amounts.number(limit.limit()),
                        limit.unit());
        if (limit.largestUsed() > 0) {
            String name = limit.largestSubject().isEmpty() ? "which you may not read" : limit.largestSubject();
            message += "; the largest subject, " + name + ", has " + Amounts.number(limit.largestUsed());
        }
        String advice = "At the limit, it refuses new schemas and settings. Delete unused ones with"
                + " `flotilla schema delete --permanent`, or raise " + limit.property() + " on all brokers.";
        return new Finding(Finding.Kind.REGISTRY_FILLING, message, List.of(), advice);
    }
}
