package io.flotilla.broker.metadata;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.GroupConfig;
import io.flotilla.broker.config.read.ConfigLayers;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Looks up a group's configuration. It parses each distinct one once, so a caller may ask for every request. Thread-safe. */
@NullMarked
public final class GroupConfigs {
    private static final int MAX_CACHED = 10_000;
    private static final int MAX_CACHED_VALUE_LENGTH = 256;

    private final BrokerConfig broker;
    private volatile @Nullable Cache cache;

    private record Cache(ConfigLayers layers, Map<Map<String, String>, GroupConfig> parsed) {}

    public GroupConfigs(BrokerConfig broker) {
        this.broker = broker;
    }

    /** Returns the configuration in effect on this broker. The group need not exist. */
    public GroupConfig of(MetadataImage image, String groupId) {
        ConfigLayers layers =
                new ConfigLayers(image.brokerConfigs(broker.nodeId()), image.clusterConfigs(), broker.explicit());
        Cache current = cache;
        if (current == null || current.parsed.size() >= MAX_CACHED || !current.layers.equals(layers)) {
            current = new Cache(layers, new ConcurrentHashMap<>());
            cache = current;
        }
        Map<String, String> settings = image.groupConfigs(groupId);
        // The cache outlives changed settings, and no pool counts it.
        return hasLongValue(settings)
                ? GroupConfig.of(settings, layers)
                : current.parsed.computeIfAbsent(settings, set -> GroupConfig.of(set, layers));
    }

    private static boolean hasLongValue(Map<String, String> settings) {
        return !settings.isEmpty()
                && settings.values().stream().anyMatch(value -> value.length() > MAX_CACHED_VALUE_LENGTH);
    }
}
