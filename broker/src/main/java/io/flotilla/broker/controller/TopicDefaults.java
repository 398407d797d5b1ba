package io.flotilla.broker.controller;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.DerivedSettings;
import io.flotilla.broker.metadata.InternalTopic;
import io.flotilla.broker.metadata.MetadataState;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicKind;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What a new topic is like where its creator does not say: an {@link InternalTopic} and a {@link BuiltInDeadLetterTopic} are unlike others. */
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
        if (TopicKind.of(topic).followsSource()) {
            return 1;
        }
        return internal(topic).map(InternalTopic::partitions).orElse(config.get(BrokerProperties.NUM_PARTITIONS));
    }

    int replicationFactor(String topic) {
        return internal(topic)
                .map(own -> own.strictReplication() ? own.replicationFactor() : internalFactor(own, expectedBrokers()))
                .or(() -> source(topic).map(source -> source.targets().get(0).size()))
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

    /** The settings to store. A broker of 0.9.0 derives none, and would apply its default retention to dead letters. */
    Map<String, String> configs(String topic) {
        TopicKind kind = TopicKind.of(topic);
        return kind.followsSource() && !FormatGate.LETTERS_FOLLOW_JOBS.isOpenAt(state.features.formatVersion())
                ? DerivedSettings.of(kind, Map.of(), source(topic).orElse(null))
                : internal(topic).map(InternalTopic::configs).orElse(Map.of());
    }

    /** Returns the source of a built-in dead-letter topic, if it exists. */
    private Optional<TopicInfo> source(String topic) {
        return BuiltInDeadLetterTopic.parse(topic).map(builtIn -> state.topicsByName.get(builtIn.source()));
    }

    List<InternalTopic> internalTopics() {
        return internalTopics;
    }

    private Optional<InternalTopic> internal(String topic) {
        return internalTopics.stream().filter(own -> own.name().equals(topic)).findFirst();
    }
}
