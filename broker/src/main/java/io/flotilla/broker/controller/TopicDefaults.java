package io.flotilla.broker.controller;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.InternalTopic;
import io.flotilla.broker.metadata.MetadataState;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What a new topic is like where its creator does not say: an {@link InternalTopic} is unlike others. */
final class TopicDefaults {
    private final MetadataState state;
    private final BrokerConfig config;
    private final List<InternalTopic> internalTopics;

    TopicDefaults(MetadataState state, BrokerConfig config, List<InternalTopic> internalTopics) {
        this.state = state;
        this.config = config;
        this.internalTopics = internalTopics;
    }

    int partitions(String topic) {
        return internal(topic).map(InternalTopic::partitions).orElse(config.get(BrokerProperties.NUM_PARTITIONS));
    }

    int replicationFactor(String topic) {
        return internal(topic)
                .map(own -> own.strictReplication() ? own.replicationFactor() : internalFactor(own, expectedBrokers()))
                .orElseGet(this::defaultFactor);
    }

    /**
     * Returns how many replicas an internal topic gets on so many brokers. Two replicas stop with either broker, so two brokers get one,
     * unless the operator has chosen two for other topics: offsets and transactions must survive what their records survive.
     */
    int internalFactor(InternalTopic topic, int brokers) {
        int asked = topic.replicationFactor();
        return brokers == 2 && asked > 2 && defaultFactor() != 2 ? 1 : Math.min(asked, brokers);
    }

    private int defaultFactor() {
        return new ConfigLayers(state.brokerConfigs(config.nodeId()), state.clusterConfigs, config.explicit())
                .dynamicValue(BrokerProperties.DEFAULT_REPLICATION_FACTOR)
                .orElse(config.get(BrokerProperties.DEFAULT_REPLICATION_FACTOR));
    }

    /**
     * Brokers that are registered, and those that vote on the metadata, which will be: a group that comes when they all start need
     * not have its partitions moved at once.
     */
    int expectedBrokers() {
        Set<Integer> brokers = new HashSet<>(state.metadataVoters);
        brokers.addAll(state.brokers.keySet());
        brokers.removeIf(state.balance::isLeaving);
        return brokers.size();
    }

    /** Configuration of the topic's own. */
    Map<String, String> configs(String topic) {
        return internal(topic).map(InternalTopic::configs).orElse(Map.of());
    }

    List<InternalTopic> internalTopics() {
        return internalTopics;
    }

    private Optional<InternalTopic> internal(String topic) {
        return internalTopics.stream().filter(own -> own.name().equals(topic)).findFirst();
    }
}
