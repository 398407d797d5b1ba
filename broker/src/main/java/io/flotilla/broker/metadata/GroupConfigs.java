package io.flotilla.broker.metadata;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.GroupConfig;
import io.flotilla.broker.config.ParsedSettings;
import io.flotilla.broker.config.read.ConfigLayers;
import org.jspecify.annotations.NullMarked;

/** Looks up a group's configuration. It parses each distinct one once, so a caller may ask for every request. Thread-safe. */
@NullMarked
public final class GroupConfigs {
    private final BrokerConfig broker;
    private final ParsedSettings<GroupConfig> parsed = new ParsedSettings<>(GroupConfig::of);

    public GroupConfigs(BrokerConfig broker) {
        this.broker = broker;
    }

    /** Returns the configuration in effect on this broker. The group need not exist. */
    public GroupConfig of(MetadataImage image, String groupId) {
        ConfigLayers layers =
                new ConfigLayers(image.brokerConfigs(broker.nodeId()), image.clusterConfigs(), broker.explicit());
        return parsed.of(image.groupConfigs(groupId), layers);
    }
}
