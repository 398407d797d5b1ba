package io.flotilla.broker.config;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The settings of a topic that ask for more than a commit gives.
 *
 * @param minInSyncReplicas {@code min.insync.replicas}, not yet capped at the replication factor
 * @param maxLagMs the broker's {@code replica.lag.time.max.ms}
 * @param flushMessages {@code flush.messages}
 * @param flushMs {@code flush.ms}
 */
@NullMarked
public record Durability(int minInSyncReplicas, long maxLagMs, long flushMessages, long flushMs) {
    static Durability of(Map<String, String> topic, ConfigLayers layers) {
        return new Durability(
                TopicProperties.MIN_INSYNC_REPLICAS.value(topic, layers),
                layers.value(BrokerProperties.MAX_LAG_MS),
                TopicProperties.FLUSH_MESSAGES.value(topic, layers),
                TopicProperties.FLUSH_MS.value(topic, layers));
    }
}
