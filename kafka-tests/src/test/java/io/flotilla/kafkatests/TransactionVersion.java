package io.flotilla.kafkatests;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.server.common.Feature;

/** Gives a cluster the {@code transaction.version} that its test asks for. */
final class TransactionVersion {
    private TransactionVersion() {}

    /** Whether the test names a level, so that the brokers must not raise their levels by themselves. */
    static boolean isFixed(ClusterConfig config) {
        return config.features().containsKey(Feature.TRANSACTION_VERSION);
    }

    /** Raises a ready cluster to that level, and every other feature to its highest. */
    static void raise(ClusterInstance cluster) {
        short level = cluster.config().features().get(Feature.TRANSACTION_VERSION);
        Map<String, FeatureUpdate> updates = new HashMap<>();
        for (io.flotilla.broker.metadata.Feature feature : io.flotilla.broker.metadata.Feature.values()) {
            int wanted = feature.title().equals(Feature.TRANSACTION_VERSION.featureName()) ? level : feature.highest();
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
