package io.flotilla.kafkatests;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.server.common.Feature;

/** Gives a cluster the {@code transaction.version} and {@code group.version} that its test asks for. */
final class FeatureVersions {
    private static final List<Feature> APPLIED = List.of(Feature.TRANSACTION_VERSION, Feature.GROUP_VERSION);

    private FeatureVersions() {}

    /** Whether the test names a level, so that the brokers must not raise their levels by themselves. */
    static boolean isFixed(ClusterConfig config) {
        return APPLIED.stream().anyMatch(config.features()::containsKey);
    }

    /** Raises a ready cluster to those levels, and every other feature to its highest. */
    static void raise(ClusterInstance cluster) {
        Map<String, Integer> levels = new HashMap<>();
        APPLIED.stream()
                .filter(cluster.config().features()::containsKey)
                .forEach(feature -> levels.put(
                        feature.featureName(), (int) cluster.config().features().get(feature)));
        Map<String, FeatureUpdate> updates = new HashMap<>();
        for (io.flotilla.broker.metadata.Feature feature : io.flotilla.broker.metadata.Feature.values()) {
            int wanted = levels.getOrDefault(feature.title(), feature.highest());
            if (wanted > feature.lowest()) {
                updates.put(feature.title(), new FeatureUpdate((short) wanted, FeatureUpdate.UpgradeType.UPGRADE));
            }
        }
        try (Admin admin = cluster.admin()) {
            admin.updateFeatures(updates)
                    .all()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
        }
    }
}
