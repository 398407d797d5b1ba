package io.flotilla.broker.config;

import io.flotilla.broker.config.read.ConfigLayers;
import java.util.SortedMap;

/** Parsed topic configurations on one broker, each distinct one parsed once for as long as the layers stay. Thread-safe. */
public final class TopicConfigs {
    private final ParsedSettings<TopicConfig> parsed = new ParsedSettings<>(TopicConfig::of);

    /**
     * The configuration in effect.
     *
     * @param topic what is set on the topic; not changed afterwards
     */
    public TopicConfig of(SortedMap<String, String> topic, ConfigLayers layers) {
        return parsed.of(topic, layers);
    }
}
