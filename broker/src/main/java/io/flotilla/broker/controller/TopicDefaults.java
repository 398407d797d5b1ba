package io.flotilla.broker.controller;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.BrokerProperties;
import io.flotilla.broker.config.GroupProperties;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.TopicNames;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** What a new topic is like where its creator does not say: {@link TopicNames#CONSUMER_OFFSETS} is unlike others. */
final class TopicDefaults {
    private final MetadataState state;
    private final BrokerConfig config;

    TopicDefaults(MetadataState state, BrokerConfig config) {
        this.state = state;
        this.config = config;
    }

    int partitions(String topic) {
        return config.get(isOffsets(topic) ? GroupProperties.OFFSETS_PARTITIONS : BrokerProperties.NUM_PARTITIONS);
    }

    int replicationFactor(String topic) {
        if (!isOffsets(topic)) {
            return config.get(BrokerProperties.DEFAULT_REPLICATION_FACTOR);
        }
        int factor = config.get(GroupProperties.OFFSETS_REPLICATION_FACTOR);
        boolean set = config.explicit(GroupProperties.OFFSETS_REPLICATION_FACTOR) != null;
        return set ? factor : Math.min(factor, expectedBrokers());
    }

    /**
     * Brokers that are registered, and those that vote on the metadata, which will be: a group that comes when they all start need
     * not have its partitions moved at once.
     */
    private int expectedBrokers() {
        Set<Integer> brokers = new HashSet<>(state.metadataVoters);
        brokers.addAll(state.brokers.keySet());
        return brokers.size();
    }

    /** Configuration of the topic's own. */
    Map<String, String> configs(String topic) {
        return isOffsets(topic)
                ? Map.of(
                        "cleanup.policy",
                        "compact",
                        "segment.bytes",
                        String.valueOf(config.get(GroupProperties.OFFSETS_SEGMENT_BYTES)))
                : Map.of();
    }

    private static boolean isOffsets(String topic) {
        return topic.equals(TopicNames.CONSUMER_OFFSETS);
    }
}
