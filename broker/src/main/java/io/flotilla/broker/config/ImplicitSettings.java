package io.flotilla.broker.config;

import io.flotilla.broker.config.properties.TopicProperty;
import io.flotilla.broker.config.properties.UnlistedTopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.ConfigSource;
import io.flotilla.broker.config.read.Setting;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The settings that a topic stores although its owner did not ask for them: defaults that were fixed at its creation, and {@link
 * StickySettings} that a request omitted. They apply like any other, but brokers describe them as defaults, so that a reconciler sees no
 * drift. One more setting of the topic lists their names.
 */
@NullMarked
public final class ImplicitSettings {
    public static final String NAME = UnlistedTopicProperties.IMPLICIT.name();

    private ImplicitSettings() {}

    public static List<String> of(Map<String, String> topic) {
        String names = topic.get(NAME);
        return names == null ? List.of() : List.of(names.split(",", -1));
    }

    /** Makes these settings implicit too, as far as the topic has them.  */
    public static void add(Map<String, String> topic, Collection<String> names) {
        String all = Stream.concat(of(topic).stream(), names.stream())
                .filter(topic::containsKey)
                .distinct()
                .sorted()
                .collect(Collectors.joining(","));
        if (all.isEmpty()) {
            topic.remove(NAME);
        } else {
            topic.put(NAME, all);
        }
    }

    /** Returns the value in effect, with the source that clients see. */
    public static Setting describe(TopicProperty<?> property, Map<String, String> topic, ConfigLayers layers) {
        Setting effective = property.effective(topic, layers);
        return effective.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG
                        && of(topic).contains(property.name())
                ? new Setting(effective.name(), effective.value(), ConfigSource.DEFAULT_CONFIG)
                : effective;
    }
}
