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

    /** Raises a ready cluster to that level, and to the format version that transactions need. */
    static void raise(ClusterInstance cluster) {
        short level = cluster.config().features().get(Feature.TRANSACTION_VERSION);
        Map<String, FeatureUpdate> updates = new HashMap<>();
        updates.put("flotilla.version", new FeatureUpdate((short) 2, FeatureUpdate.UpgradeType.UPGRADE));
        if (level > 0) {
            updates.put("transaction.version", new FeatureUpdate(level, FeatureUpdate.UpgradeType.UPGRADE));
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
